package nodestate

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/host"
	"coldplane/bundle"
	"coldplane/bundle/hostfacts"
	"coldplane/bundle/redact"
	"coldplane/internal/text/lazyregexp"
	"coldplane/report"
)

// tableOf reads one of the collector's lists. Saved output of a tool does not count, because it may be any part of the list.
func tableOf[T any](c *analyze.Ctx, fact *analyze.Fact[*host.List[T]], add func(table, T, bundle.Ref)) table {
	l, err := fact.Get(c)
	if err != nil || l.Items == nil || len(l.Refs) > 0 && path.Ext(l.Refs[0].Origin) != ".json" {
		return nil
	}
	t := table{}
	for i, x := range l.Items {
		add(t, x, l.Refs[i])
	}
	return t
}

func machine(c *analyze.Ctx) table {
	m, err := host.Machine.Get(c)
	if err != nil {
		return nil
	}
	t := table{}
	set := func(name, value string, known bool) {
		if t[name] = (item{value: unknown}); known && value != "" {
			t[name] = item{value: value, ref: m.Ref}
		}
	}
	for name, value := range map[string]string{"hostname": m.Hostname, "ID": m.MachineID, "kernel": m.Kernel, "OS": m.OS, "SELinux": m.SELinux} {
		set(name, value, true)
	}
	set("CPUs", strconv.Itoa(m.CPUs), m.CPUs > 0)
	set("memory", bundle.FormatBytes(m.MemTotal), m.MemTotal > 0)
	set("cgroup v2", strconv.FormatBool(m.CgroupV2 != nil && *m.CgroupV2), m.CgroupV2 != nil)
	set(BootID, m.BootID[:min(len(m.BootID), 8)], true)
	var swaps []string
	for _, s := range m.Swaps {
		swaps = append(swaps, s.Device)
	}
	slices.Sort(swaps)
	set("swap", cmp.Or(strings.Join(swaps, ", "), "off"), m.Swaps != nil)
	clock, err := host.Clock.Get(c)
	if err != nil {
		clock = &host.ClockInfo{}
	}
	set("time zone", clock.Zone, true)
	set("NTP synchronization", strconv.FormatBool(clock.Synchronized != nil && *clock.Synchronized), clock.Synchronized != nil)
	return t
}

// BootID is the name of the machine's property that shows a reboot.
const BootID = "boot ID"

func sysctls(c *analyze.Ctx) table {
	s, err := host.Sysctls.Get(c)
	if err != nil || len(s.Values) == 0 {
		return nil
	}
	t := table{}
	for name, value := range s.Values {
		t[name] = item{value: strings.Join(strings.Fields(value), " "), ref: s.Ref}
	}
	delete(t, "net.netfilter.nf_conntrack_count")
	return t
}

// transientMount matches the mounts of pods, containers, logins and snaps, and those that the kernel makes on first use.
var transientMount = lazyregexp.New(`/kubelet/(?:pods|plugins)/|/pods/[0-9a-f-]{32,36}/|/plugins/kubernetes\.io/|/io\.containerd\.|/containers/storage/|/docker/(?:overlay2|containers|rootfs|netns)/|` +
	`^(?:/var)?/run/(?:(?:net|ipc|uts)ns|user|credentials|snapd|calico|cilium)(?:/|$)|/snap/[^/]+/x?\d+$|^/sys/kernel/|/binfmt_misc$`)

func mounts(c *analyze.Ctx) table {
	return tableOf(c, host.Mounts, func(t table, m hostfacts.Mount, ref bundle.Ref) {
		if transientMount.MatchString(m.MountPoint) {
			return
		}
		device, size := m.Device, unknown
		if strings.HasPrefix(device, "/dev/loop") { // numbered in the order of use
			device = "/dev/loop"
		}
		if m.Size > 0 && m.FSType != "zfs" { // whose size is what the pool has left
			size = bundle.FormatBytes(m.Size)
		}
		options := redact.String(m.Options)
		t[m.MountPoint] = item{value: redact.String(device) + " " + m.FSType, details: strings.Fields(options), fields: fields{"options": cmp.Or(options, unknown), "size": size}, ref: ref}
	})
}

// transientDisk matches devices that snaps and the volumes of pods come and go with.
var transientDisk = lazyregexp.New(`^(?:loop|ram|zram|nbd|rbd)\d`)

func disks(c *analyze.Ctx) table {
	return tableOf(c, host.Blocks, func(t table, b hostfacts.Block, ref bundle.Ref) {
		if !transientDisk.MatchString(b.Name) {
			t[b.Name] = item{value: bundle.FormatBytes(b.Size), fields: fields{"model": cmp.Or(b.Model, unknown), "scheduler": cmp.Or(b.Scheduler, unknown)}, ref: ref}
		}
	})
}

func units(c *analyze.Ctx) table {
	return tableOf(c, host.Units, func(t table, u hostfacts.Unit, ref bundle.Ref) {
		if u.LoadState != "not-found" || u.ActiveState != "inactive" {
			t[u.Name] = item{value: cmp.Or(u.ActiveState, unknown), fields: fields{"LoadState": cmp.Or(u.LoadState, unknown), "UnitFileState": cmp.Or(u.FileState, unknown)}, ref: ref}
		}
	})
}

// perContainer matches the helpers of a runtime.
var perContainer = lazyregexp.New(`^(?:containerd-shim|conmon|runc|crun|pause)`)

// processes has the first process of each program, which is the parent of its workers.
func processes(c *analyze.Ctx) table {
	return tableOf(c, host.Processes, func(t table, p hostfacts.Process, ref bundle.Ref) {
		name := p.Comm
		if len(p.Args) > 0 && strings.HasPrefix(path.Base(p.Args[0]), name) { // the kernel cuts names
			name, _, _ = strings.Cut(path.Base(p.Args[0]), " ")
		}
		if p.Foreign || p.State == "Z" || len(p.Args) == 0 || perContainer.MatchString(name) || t[name].value != "" {
			return
		}
		x := item{value: "running", fields: fields{"file limit": unknown}, ref: ref}
		if p.Stopped() {
			x.value = "suspended"
		}
		if p.FileLimit > 0 {
			x.fields["file limit"] = fmt.Sprint(p.FileLimit)
		}
		if p.StartedAt != nil && !p.Stopped() {
			x.modified = *p.StartedAt
		}
		x.fields.addArguments(redact.Args(p.Args)[1:])
		t[name] = x
	})
}

// addArguments adds flags by their names, and other words as they are.
func (f fields) addArguments(args []string) {
	for i := 0; i < len(args); i++ {
		name, value, joined := strings.Cut(args[i], "=")
		switch {
		case joined:
			value = cmp.Or(value, `""`)
		case strings.HasPrefix(name, "-") && i+1 < len(args) && !strings.HasPrefix(args[i+1], "-"):
			i++
			value = args[i]
		}
		f.add(name, cmp.Or(value, report.Present))
	}
}

func timers(c *analyze.Ctx) table {
	return tableOf(c, host.Timers, func(t table, x hostfacts.Timer, ref bundle.Ref) {
		t[x.Name] = item{value: report.Present, fields: fields{"ActiveState": cmp.Or(x.ActiveState, unknown)}, ref: ref}
	})
}

func cronFiles(c *analyze.Ctx) table {
	return tableOf(c, host.CronFiles, func(t table, x hostfacts.CronFile, ref bundle.Ref) {
		t[x.Path] = item{value: report.Present, version: fmt.Sprint(x.Modified.Unix()), modified: x.Modified, ref: ref}
	})
}

// Packages are the recent changes that a node's package manager has logged.
func Packages(c *analyze.Ctx) (out []Difference) {
	l, err := host.Packages.Get(c)
	if err != nil {
		return nil
	}
	for i, p := range l.Items {
		d := report.Delta{Name: p.Name, A: cmp.Or(p.From, report.NotKnown), B: cmp.Or(p.To, report.NotKnown)}
		switch p.Action {
		case hostfacts.PackageInstalled:
			d.A = ""
		case hostfacts.PackageRemoved:
			d.A, d.B = cmp.Or(p.From, report.Present), ""
		}
		out = append(out, Difference{report.NodeChange{What: report.PropPackage, Delta: d}, p.At, l.Refs[i]})
	}
	return out
}

// packages are the records of b that are newer than a. They have their times, so a needs no list of its own.
func packages(a, b *analyze.Ctx) []Difference {
	since := a.Node().CollectedAt
	if _, err := host.Packages.Get(a); err != nil && since.IsZero() {
		return nil
	}
	for _, d := range Packages(a) {
		if d.Modified.After(since) {
			since = d.Modified
		}
	}
	return slices.DeleteFunc(Packages(b), func(d Difference) bool { return !d.Modified.After(since) })
}
