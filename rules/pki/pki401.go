package pki

import (
	"path"
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/kubeconfig"
	"coldplane/analyze/logs"
	creds "coldplane/analyze/pki"
	"coldplane/analyze/provenance"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "PKI401", Name: "process-older-than-credential", Scope: analyze.PerNode,
	Severities: []report.Severity{report.High, report.Medium, report.Info},
	Component:  component.PKI, Reason: reason.StaleCredential,
	Doc: analyze.Doc{
		Title: "A process was not restarted after its credential was renewed",
		Why: "A renewal changes only files. kube-controller-manager and kube-scheduler read the certificate in their kubeconfig once and keep using " +
			"it until it expires. Service account keys and etcd's CA file are also read only at startup. The API server's serving and client " +
			"certificates and etcd's certificates are reloaded within a minute or at the next handshake, so they need no restart.",
		Fix:   "Restart the component so that it reads the new credential, one node at a time.",
		Links: []string{"https://github.com/kubernetes/kubernetes/issues/131298", "https://github.com/kubernetes/kubeadm/issues/2409"}, Since: "v0.1",
	},
	Params:   []analyze.Param{{Name: "slack", Default: 60, Unit: "seconds", Source: "tolerance between file times and process start times on one node"}},
	Needs:    []analyze.Need{creds.Files, creds.Starts},
	Wants:    []analyze.Need{logs.OnNode, provenance.OfNode},
	Run:      processOlder,
	Fallback: said.Reports(),
})

func processOlder(p *analyze.Pass) error {
	n, _ := creds.Files.In(p)
	starts, _ := creds.Starts.In(p)
	now, ok := asOf(p, p.Node())
	if !ok {
		return nil
	}
	slack := time.Duration(p.Param("slack") * float64(time.Second))
	files := ownTimes(p, p.Node())
	if !files {
		p.Unknown(bundle.KindPKI, p.Node(), bundle.Undecided, "the files are copies with new modification times, so only the dates in certificates were checked")
	}
	for _, c := range n.Credentials {
		if c.Cert() == nil || isCopy(c) {
			continue
		}
		t, backed := c.Changed(seenAt(p, now), files)
		for _, u := range c.Users {
			s, ok := starts[u.Process]
			if !ok || !t.After(s.At) {
				continue
			}
			if _, rejected := refused(p, u.Process, t); t.Before(s.At.Add(slack)) && (!rejected || now.After(c.Cert().NotAfter)) {
				continue
			}
			sev, effect := reload(c, s, now)
			if sev == "" {
				continue
			}
			ev := []analyze.Evidence{analyze.See(c.Ref(), lifetime(c.Leaf)), analyze.Expect(s.Ref, u.Process+": "+s.Text), analyze.Context(u.Ref, u.Flag)}
			if sev == report.Medium {
				if line, ok := refused(p, u.Process, s.At); ok {
					sev, effect, ev = report.High, msg.Text("The process still uses the old certificate, which is already rejected."), append(ev, line)
				}
			}
			p.Report(analyze.Finding{
				Subject: u.Process + " " + c.Name(), Severity: sev, ObservedAt: t, Evidence: ev, Defect: defect.StaleProcess{Of: u.Process, Harmless: !sev.AtLeast(report.Medium)},
				Args: report.Args{Path: c.Source.Path, Object: u.Process},
				Text: msg.Sentences(changedAfter(c.Name(), u.Process, t, s.At, backed), effect),
			})
			break
		}
	}
	if files {
		readOnce(p, n, starts, seenAt(p, now), slack)
	}
	return nil
}

// changedAfter says that a file changed at t, after a process started. Unless written is
// set, t is the issue time of the certificate in it.
func changedAfter(file, process string, t, start time.Time, written bool) msg.Text {
	at, after := bundle.FormatTime(t), msg.Duration(t.Sub(start))
	if written {
		return msg.Sprintf("%s has not been restarted since %s changed. The file was written at %s, %s after the process started.", process, file, at, after)
	}
	return msg.Sprintf("%s has not been restarted since %s was renewed. The certificate was issued at %s, %s after the process started.", process, file, at, after)
}

// reload says how grave a stale process is for a credential, by whether it
// reads the file again on its own.
func reload(c *creds.Credential, s creds.Start, now time.Time) (report.Severity, msg.Text) {
	switch c.Role {
	case creds.KubeconfigClient:
		if c.Config.Cert.Inline && (c.Config.Role == kubeconfig.Kubelet) {
			return "", "" // PKI302
		}
		if !c.Config.Cert.Inline {
			return report.Info, msg.Text("A certificate file that a kubeconfig refers to is reloaded automatically.")
		}
		// The certificate the process holds was there when it started, so it
		// ended at the latest one lifetime later.
		if life := c.Cert().NotAfter.Sub(c.Cert().NotBefore); now.After(s.At.Add(life)) {
			return report.High, msg.Text("The process still uses the old certificate, which has expired.")
		}
		return report.Medium, msg.Text("The process keeps using the old certificate until it restarts.")
	case creds.APIServer, creds.APIServerSNI, creds.APIServerEtcd, creds.APIServerKubelet, creds.FrontProxy, creds.EtcdServer, creds.EtcdPeer:
		return report.Info, msg.Text("The process reloads the file automatically, so no restart is needed.")
	}
	return "", ""
}

// readOnce: keys and CA files that are read at start only, by file time.
func readOnce(p *analyze.Pass, n *creds.Node, starts map[string]creds.Start, now time.Time, slack time.Duration) {
	late := func(subject, file string, use creds.Use, ref bundle.Ref, mtime time.Time, what msg.Text) {
		s, ok := starts[use.Process]
		if !ok || mtime.IsZero() || mtime.After(now) || mtime.Before(s.At.Add(slack)) {
			return
		}
		p.Report(analyze.Finding{
			Subject: use.Process + " " + subject, Severity: report.High, ObservedAt: mtime, Defect: defect.StaleProcess{Of: use.Process},
			Confidence: report.Probable, // the file may have been written again with the same content
			Args:       report.Args{Path: file, Object: use.Process},
			Text:       msg.Sentences(changedAfter(subject, use.Process, mtime, s.At, true), what),
			Evidence:   []analyze.Evidence{analyze.See(ref, "modified "+bundle.FormatTime(mtime)), analyze.Expect(s.Ref, use.Process+": "+s.Text), analyze.Context(use.Ref, use.Flag)},
		})
	}
	keys := msg.Text("Service account keys are read only at startup.")
	for _, k := range n.SA {
		if s, ok := starts[k.Use.Process]; ok && onlyTouched(n, k, s.At) {
			continue
		}
		if k.Signing {
			if k.Key.State == creds.KeyKnown || k.Key.State == creds.KeyRedacted {
				late(path.Base(k.Key.Path), k.Key.Path, k.Use, k.Key.Ref, k.Key.ModTime, keys)
			}
			continue
		}
		if k.Source.Err == nil {
			late(k.Source.Name, k.Source.Path, k.Use, k.Source.Ref, k.Source.ModTime, keys)
		}
	}
	for _, a := range n.CAs {
		if a.Use.Process == staticpod.Etcd && a.Source.Err == nil && !sameCA(n, a, starts[staticpod.Etcd].At) {
			late(a.Name(), a.Source.Path, a.Use, a.Source.Ref, a.Source.ModTime, msg.Text("etcd reads its CA files only at startup."))
		}
	}
}

// onlyTouched reports that a service account key is the one that a process started with, whatever the time of
// its file: the node has one key pair, and the file with the other half is older than the process.
func onlyTouched(n *creds.Node, k *creds.SAKey, started time.Time) bool {
	own, olderHalf := k.Fingerprints(), false
	for _, other := range n.SA {
		if len(own) != 1 || !slices.Equal(other.Fingerprints(), own) {
			return false
		}
		written := other.Key.ModTime
		if !other.Signing {
			written = other.Source.ModTime
		}
		if other.Signing != k.Signing && !written.IsZero() && written.Before(started) {
			olderHalf = true
		}
	}
	return olderHalf
}

// sameCA reports that etcd started with the CA that a file has, whatever the time of that file: it is
// the only one in it, and it signed a certificate of etcd whose file is older than the process.
func sameCA(n *creds.Node, ca *creds.CA, started time.Time) bool {
	roots := ca.Certs()
	return len(roots) == 1 && slices.ContainsFunc(n.Credentials, func(c *creds.Credential) bool {
		own, written := c.Role == creds.EtcdServer || c.Role == creds.EtcdPeer, c.Source.ModTime
		return own && c.Cert() != nil && !written.IsZero() && written.Before(started) && c.Cert().CheckSignatureFrom(roots[0]) == nil
	})
}
