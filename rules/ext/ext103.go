package ext

import (
	"fmt"

	"coldplane/analyze"
	"coldplane/analyze/endpoint"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/internal/advice/look"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "EXT103", Name: "local-etcd-beside-external", Scope: analyze.PerNode,
	Severities: []report.Severity{report.High, report.Low},
	Component:  component.Etcd,
	Latent:     true,
	Doc: analyze.Doc{
		Title: "Control-plane node runs etcd although an external etcd is configured",
		Why: "kubeadm does not manage a local etcd when its configuration specifies an external one, so the local etcd becomes outdated. An API server or script " +
			"that uses it sees different data from the rest of the cluster. External members that run on control-plane nodes fail together with the API servers.",
		Fix:   "Find out which etcd holds the cluster's data. Stop the other one and archive its data. If a migration is in progress, finish it.",
		Links: []string{"https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/ha-topology/"},
		Since: "v0.1",
	},
	Needs: []analyze.Need{config.ControlPlane, running.Config},
	Run:   mixed,
})

func mixed(p *analyze.Pass) error {
	cfg, _ := running.Config.In(p)
	if !cfg.External() {
		return p.NotApplicable("kubeadm-config does not specify an external etcd")
	}
	api := config.Of(p, p.Node(), staticpod.APIServer)
	if api == nil {
		return config.Absent(p, staticpod.APIServer)
	}
	flag, _ := api.Flag("etcd-servers")
	where := analyze.Expect(cfg.Ref("/etcd/external/endpoints"), "external: "+join(cfg.Etcd.External.Endpoints))
	if local := config.Of(p, p.Node(), staticpod.Etcd); local != nil && local.Pod != nil {
		etcd := local.Pod
		evidence := []analyze.Evidence{analyze.See(etcd.Ref("/metadata/name"), "name: "+etcd.Name), where}
		if !flag.Ref.IsZero() {
			evidence = append(evidence, analyze.Context(flag.Ref, flag.Text()))
		}
		p.Report(analyze.Finding{
			Subject: "local etcd", Severity: report.High,
			Text:     msg.Sprintf("%s runs a local etcd, but kubeadm-config specifies an external etcd. The external endpoints are %s.", etcd.File().Name(), join(cfg.Etcd.External.Endpoints)),
			Evidence: evidence,
			Fix: []report.Step{
				look.Host("Check which etcd the API servers use, and which has the newer data. Do not remove anything before you know.", "grep -H etcd-servers "+shell.Quote(api.At.Origin)),
				look.Kubeadm("Save a snapshot of the local etcd. Stop it if the external one is right. Otherwise correct kubeadm-config before the next upgrade.", ""),
			},
		})
		return nil
	}
	own, _ := api.Flag("advertise-address")
	for i, e := range cfg.Etcd.External.Endpoints {
		u, ok := endpoint.Parse(e)
		if ok && own.Value != "" && u.Host == endpoint.Host(own.Value) {
			p.Report(analyze.Finding{
				Subject: "external etcd member", Severity: report.Low,
				Text:     msg.Sprintf("External etcd endpoint %s is on this control-plane node. If the node fails, both the API server and the etcd member are lost.", e),
				Evidence: []analyze.Evidence{analyze.See(cfg.Ref(fmt.Sprintf("/etcd/external/endpoints/%d", i)), e), analyze.Context(own.Ref, own.Text())},
			})
		}
	}
	return nil
}
