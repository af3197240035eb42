package sta

import (
	"coldplane/analyze"
	"coldplane/analyze/endpoint"
	"coldplane/analyze/etcdservice"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/model/blame"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/internal/partly"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "STA204", Name: "unsafe-etcd-flags", Scope: analyze.PerNode,
	Severities: []report.Severity{report.Critical, report.High, report.Medium},
	Component:  component.Etcd, Reason: reason.UnsafeFlag,
	Doc: analyze.Doc{
		Title: "etcd runs with an unsafe or leftover flag",
		Why: "--force-new-cluster makes a member remove all other members at every start. If it stays in the manifest, the next restart splits the " +
			"cluster. With --unsafe-no-fsync, a power failure loses acknowledged writes. Without client certificates, anyone who can reach the port can " +
			"read and write everything, including Secrets.",
		Fix: "Remove the flag. For --force-new-cluster, check the member list first. Do not restart etcd or add members while that flag is set.",
		Links: []string{
			"https://etcd.io/docs/latest/op-guide/configuration/",
			"https://etcd.io/docs/latest/op-guide/recovery/",
		},
		Since: "v0.1",
	},
	Needs: []analyze.Need{},
	Wants: []analyze.Need{config.ControlPlane, etcdservice.OnNode},
	Run:   unsafeEtcd,
})

func unsafeEtcd(p *analyze.Pass) error {
	etcd := config.Of(p, p.Node(), staticpod.Etcd)
	if _, err := etcdservice.OnNode.Try(p, p.Node()); etcd == nil && err != nil {
		p.UnknownErr(bundle.KindHost, p.Node(), err)
		return nil
	} else if etcd == nil {
		return config.Absent(p, staticpod.Etcd)
	}
	config.NoteRival(p, staticpod.Etcd)
	judgeEtcd(p, etcd)
	return nil
}

func judgeEtcd(p *analyze.Pass, c *config.Component) {
	// An exposed port breaks nothing, so it is no cause.
	say := func(subject string, sev report.Severity, f staticpod.Flag, message, change msg.Text) {
		ref, text := f.Ref, f.Text()
		if ref.IsZero() {
			ref, text = c.At, "no --"+f.Name
		}
		p.Report(analyze.Finding{Subject: "etcd " + subject, Kind: report.Risk, Severity: sev, Text: message,
			Evidence: []analyze.Evidence{analyze.See(ref, text)}, Defect: defect.Misconfigured{At: ref, Edit: change}})
	}
	remove := func(f staticpod.Flag) defect.Flag {
		return defect.Flag{Of: staticpod.Etcd, Name: "--" + f.Name, At: blame.EditableAt(p.Node(), f.Ref), State: defect.Unwanted}
	}
	drop := func(sev report.Severity, f staticpod.Flag, message msg.Text) {
		p.Report(analyze.Finding{Subject: "etcd --" + f.Name, Severity: sev, Text: message, Args: report.Args{Change: blame.RemoveFlag(p.Node(), f)},
			Evidence: []analyze.Evidence{analyze.See(f.Ref, f.Text())}, Defect: remove(f)})
	}
	dynamic := false
	get := func(name string) staticpod.Flag {
		f, ok := c.Flag(name)
		if !ok {
			return staticpod.Flag{Name: name, Value: "\x00"}
		}
		dynamic = dynamic || f.Dynamic
		return f
	}
	partly.EtcdSettings(p, c.Flag)
	if f := get("force-new-cluster"); f.True() {
		p.Report(analyze.Finding{Subject: "etcd --force-new-cluster", Reason: reason.ForceNewCluster, Severity: report.Critical,
			Text:     msg.Sprintf("etcd is configured with %s. At every start, it forms a new cluster with itself as the only member.", f.Text()),
			Evidence: []analyze.Evidence{analyze.See(f.Ref, f.Text())},
			Args:     report.Args{Change: blame.RemoveFlag(p.Node(), f)},
			Defect:   remove(f),
		})
	}
	if f := get("unsafe-no-fsync"); f.True() {
		drop(report.High, f, msg.Sprintf("etcd can lose data because %s is set. Acknowledged writes are lost if the machine crashes or loses power.", f.Text()))
	}
	access(say, get, msg.Text("clients"), "listen-client-urls", "client-cert-auth", "trusted-ca-file", "auto-tls")
	access(say, get, msg.Text("peers"), "listen-peer-urls", "peer-client-cert-auth", "peer-trusted-ca-file", "peer-auto-tls")
	if f := get("strict-reconfig-check"); isFalse(f) {
		drop(report.Medium, f, msg.Sprintf("etcd accepts membership changes that break quorum, because %s is set.", f.Text()))
	}
	if f := get("pre-vote"); isFalse(f) {
		drop(report.Medium, f, msg.Sprintf("An etcd member that rejoins forces a leader election, because %s is set.", f.Text()))
	}
	if dynamic {
		p.Unknown(bundle.KindManifests, p.Node(), bundle.Undecided, "an etcd flag contains a variable")
	}
}

func isFalse(f staticpod.Flag) bool {
	switch f.Value {
	case "\x00":
		return false
	case "0", "f", "F", "false", "False", "FALSE":
		return true
	}
	return false
}

// access judges who may talk to one of etcd's two ports.
func access(say func(string, report.Severity, staticpod.Flag, msg.Text, msg.Text), get func(string) staticpod.Flag, who msg.Text, listen, auth, ca, auto string) {
	urls := get(listen)
	if urls.Value == "\x00" || urls.Dynamic {
		return // the default is http on localhost
	}
	list, _ := endpoint.List(urls.Value)
	var plain []string
	secure := false
	for _, u := range list {
		switch {
		case u.Unix() || u.Loopback() && u.Scheme == "http":
		case u.Scheme == "http":
			plain = append(plain, u.String())
		case !u.Loopback():
			secure = true
		}
	}
	if len(plain) > 0 {
		say("--"+listen, report.High, urls, msg.Sprintf("etcd serves %s without TLS on %s. Anyone who can reach the port can read and write everything.", who, msg.List(plain, 0)),
			msg.Sprintf("Change %s to https, and give etcd a certificate, key and CA for it. Update every client and member at the same time.", "--"+listen))
	}
	if f := get(auto); f.True() {
		say("--"+auto, report.High, f, msg.Sprintf("etcd does not verify %s because %s is set. It uses a self-signed certificate.", who, f.Text()),
			msg.Sprintf("Replace %s with a certificate, key and CA of your own.", "--"+auto))
		return
	}
	if !secure {
		return
	}
	authFlag, caFlag := get(auth), get(ca)
	if authFlag.True() || authFlag.Dynamic {
		return
	}
	if authFlag.Value == "\x00" {
		authFlag.Value = ""
	}
	if caFlag.Value != "\x00" && caFlag.Value != "" {
		say("--"+auth, report.Medium, authFlag, msg.Sprintf("etcd does not have --%s enabled. It requires a certificate from %s only because --%s is set.", auth, who, ca), msg.Sprintf("Set %s for %s.", "--"+auth+"=true", staticpod.Etcd))
		return
	}
	say("--"+auth, report.High, authFlag, msg.Sprintf("etcd accepts %s without a certificate. It has neither --%s=true nor --%s.", who, auth, ca),
		msg.Sprintf("Set --%s=true and --%s. Check first that everything that connects has a certificate from that CA.", auth, ca))
}
