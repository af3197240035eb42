package fleetreport

import (
	"cmp"
	"slices"
	"time"

	"coldplane/analyze/releases"
	"coldplane/report"
)

// A Certificate is the one in use that expires first, or has expired.
type Certificate struct {
	Name     string    `json:"name"`
	Node     string    `json:"node,omitempty"`
	NotAfter time.Time `json:"notAfter"`
	DaysLeft *int      `json:"daysLeft,omitempty"` // at the cluster's reference time
}

// nextExpiry returns nil if only CAs are known, as from a snapshot: they outlive what they issue.
func nextExpiry(r *report.Report) *Certificate {
	certs, _ := report.Fact[[]report.Certificate](r, report.FactCertificates)
	certs = slices.DeleteFunc(slices.Clone(certs), func(c report.Certificate) bool { return len(c.UsedBy) == 0 || c.NotAfter.IsZero() })
	if !slices.ContainsFunc(certs, func(c report.Certificate) bool { return !c.CA }) {
		return nil
	}
	c := slices.MinFunc(certs, func(a, b report.Certificate) int { return a.NotAfter.Compare(b.NotAfter) })
	return &Certificate{short(cmp.Or(c.Role, c.Origin, c.Path)), short(c.Node), c.NotAfter.UTC(), c.DaysLeft}
}

// A Database is the etcd database nearest its quota or, if no quota is known, the largest.
type Database struct {
	Node    string `json:"node,omitempty"`
	Size    int64  `json:"size"`              // of the file, which is what the quota limits
	Quota   int64  `json:"quota,omitempty"`   // 0 if unknown or disabled
	NoSpace bool   `json:"noSpace,omitempty"` // the alarm is raised on any member
}

// percent is the used part of the quota, or -1 without one.
func (d *Database) percent() float64 {
	if d.Quota == 0 {
		return -1
	}
	return 100 * float64(d.Size) / float64(d.Quota)
}

func fullerFirst(a, b *Database) int {
	return cmp.Or(cmp.Compare(b.percent(), a.percent()), cmp.Compare(b.Size, a.Size))
}

func fullestDatabase(r *report.Report) (fullest *Database) {
	stores, _ := report.Fact[[]report.Store](r, report.FactStore)
	noSpace := false
	for _, s := range stores {
		d := &Database{Node: short(s.Node), Size: s.Size}
		if s.Quota != nil {
			d.Quota = max(*s.Quota, 0)
		}
		if fullest == nil || fullerFirst(d, fullest) < 0 {
			fullest = d
		}
		noSpace = noSpace || slices.ContainsFunc(s.Alarms, func(a report.Alarm) bool { return a.Type == "NOSPACE" })
		fullest.NoSpace = noSpace
	}
	return fullest
}

// maxVersions bounds the versions of one program in one cluster.
const maxVersions = 8

// versionsOf returns the versions in use, each from the best source that has any.
func versionsOf(r *report.Report) (kubernetes, etcd []string) {
	all, _ := report.Fact[[]report.Version](r, report.FactVersions)
	first := func(components ...string) (found []string) {
		for _, component := range components {
			for _, v := range all {
				parsed, ok := releases.Parse(v.Version)
				if !ok || v.Component != component {
					continue
				}
				// With the v, no CSV reader takes 3.5.21 for a date.
				text := "v" + short(parsed.String())
				if component == etcdCluster {
					text = "v" + parsed.MinorString()
				}
				found = append(found, text)
			}
			if len(found) > 0 {
				break
			}
		}
		slices.SortFunc(found, compareVersions)
		found = slices.Compact(found)
		return slices.Clone(found[:min(len(found), maxVersions)])
	}
	return first("kube-apiserver", "kubeadm-config", "kubelet"), first("etcd", etcdCluster)
}

// etcdCluster is the version that a database stores. It has no patch number.
const etcdCluster = "etcd cluster"

func compareVersions(a, b string) int {
	x, _ := releases.Parse(a)
	y, _ := releases.Parse(b)
	return cmp.Or(x.Compare(y), cmp.Compare(a, b))
}
