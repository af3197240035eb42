package rst

import (
	"encoding/pem"
	"fmt"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"coldplane/analyze"
	"coldplane/analyze/kubeconfig"
	"coldplane/analyze/logs"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/etcddata"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "RST107", Name: "restored-data-foreign-identity", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.Critical, report.High},
	Component:  component.EtcdCluster, Reason: reason.RestoredForeignData,
	Doc: analyze.Doc{
		Title: "The restored etcd data does not match this node's certificates and keys",
		Why: "etcd contains data that belongs to the earlier credentials, such as the CA that pods trust and the bindings that grant admin.conf its " +
			"permissions. If that data is restored next to newer files, pods reject the API server or the administrator has no permissions.",
		Fix: "Restore the certificates, keys and encryption configuration from the same backup as the snapshot. " +
			"If only the administrators' ClusterRoleBinding is missing, create it with credentials in the group system:masters.",
		Links: []string{"https://kubernetes.io/docs/tasks/administer-cluster/configure-upgrade-etcd/"},
		Since: "v0.1",
	},
	Needs: []analyze.Need{objects.Any},
	Wants: []analyze.Need{kubeconfig.Files, config.ControlPlane, logs.OnNode},
	Run:   foreignIdentity,
})

const (
	adminsBinding = "kubeadm:cluster-admins"
	caPath        = "/etc/kubernetes/pki/ca.crt"
)

func foreignIdentity(p *analyze.Pass) error {
	s, ok := objects.Any.In(p)
	if !ok {
		return nil
	}
	why, back := restoredObjects(p, s)
	if !back && s.Exported() {
		p.Unknown(bundle.KindStore, nil, bundle.NotCollected, "an export does not show whether etcd was restored")
		return nil
	}
	if !back {
		return p.NotApplicable("no sign of an etcd restore")
	}
	looked := storedCA(p, s, why)
	looked = unknownNodes(p, s, why) || looked
	looked = storedIssuer(p, s, why) || looked
	for _, n := range p.Nodes() {
		ks, err := kubeconfig.Files.Try(p, n)
		if err != nil {
			continue
		}
		admin := ks.Role(kubeconfig.Admin)
		if admin == nil || !hasGroup(admin, adminsBinding) {
			continue
		}
		looked = true
		if s.Has(s.Prefix()+"/clusterrolebindings/"+adminsBinding) || !s.ClusterRoleBindings().Complete() {
			continue
		}
		p.Report(analyze.Finding{
			Node: n, Subject: admin.Name, Severity: report.High,
			Text:     msg.Sprintf("%s has no permissions in the restored cluster. It belongs to group %s, but etcd has no ClusterRoleBinding of that name. Evidence of the restore: %s.", admin.Name, adminsBinding, why),
			Evidence: []analyze.Evidence{analyze.See(admin.Cert.Ref, "O="+adminsBinding), analyze.Expect(s.Origin().AtKey(s.Prefix()+"/clusterrolebindings/"+adminsBinding, 0), "not in etcd")},
			Defect:   defect.BindingLost{Name: adminsBinding},
		})
	}
	if !looked {
		p.Unknown(bundle.KindPKI, nil, bundle.NotCollected, "no cluster CA and no admin.conf from any node")
	}
	return nil
}

// restoredObjects says what shows that the objects come from a restore: their database,
// or for an export the log of an etcd member.
func restoredObjects(p *analyze.Pass, s *objects.Set) (why msg.Text, ok bool) {
	if !s.Exported() {
		sign := etcddata.RestoreSign(s.Store)
		return sign, sign != ""
	}
	for _, n := range p.Nodes() {
		if l, err := logs.OnNode.Try(p, n); err == nil {
			if at, _, ok := restoreTime(p, n, l); ok {
				return msg.Sprintf("etcd's log shows a restore at %s", bundle.FormatTime(at)), true
			}
		}
	}
	return "", false
}

func hasGroup(c *kubeconfig.Config, group string) bool {
	for _, b := range c.Cert.PEM.Blocks {
		if b.Cert != nil && slices.Contains(b.Cert.Subject.Organization, group) {
			return true
		}
	}
	return false
}

// storedCA compares the CA that the store gives to pods with the one on disk.
func storedCA(p *analyze.Pass, s *objects.Set, why msg.Text) bool {
	want, from := publishedCA(s)
	if len(want) == 0 {
		return false
	}
	looked := false
	for _, n := range p.Nodes() {
		f, err := n.Stat(caPath)
		if err != nil {
			continue
		}
		b, err := f.Within(bundle.MaxFile)
		if err != nil {
			continue
		}
		got := blocks(b)
		if len(got) == 0 {
			continue
		}
		looked = true
		if slices.ContainsFunc(got, func(x string) bool { return slices.Contains(want, x) }) {
			continue
		}
		p.Report(analyze.Finding{
			Node: n, Subject: "cluster CA", Severity: report.Critical,
			Text:     msg.Sprintf("The CA in the restored etcd data does not match %s. Pods trust the restored CA and will reject the API server. Evidence of the restore: %s.", caPath, why),
			Evidence: []analyze.Evidence{analyze.See(f.Ref(), "the CA on disk"), analyze.Expect(from, "the CA in etcd")},
		})
	}
	return looked
}

// publishedCA is the CA that the store gives to pods, or else to joining nodes.
func publishedCA(s *objects.Set) (certs []string, from bundle.Ref) {
	if cm, err := s.ConfigMap("kube-system", "kube-root-ca.crt"); err == nil {
		if certs = blocks([]byte(cm.Value.Data["ca.crt"])); len(certs) > 0 {
			return certs, cm.Ref
		}
	}
	cm, err := s.ConfigMap("kube-public", "cluster-info")
	if err != nil {
		return nil, bundle.Ref{}
	}
	var info struct {
		Clusters []struct {
			Cluster struct {
				CA []byte `json:"certificate-authority-data"`
			} `json:"cluster"`
		} `json:"clusters"`
	}
	text := cm.Value.Data["kubeconfig"]
	if len(text) > 64<<10 || yaml.Unmarshal([]byte(text), &info) != nil {
		return nil, bundle.Ref{}
	}
	for _, c := range info.Clusters {
		certs = append(certs, blocks(c.Cluster.CA)...)
	}
	return certs, cm.Ref
}

// unknownNodes compares the Nodes of the store with the machines of the evidence:
// when it knows none of them it is a snapshot of another cluster.
func unknownNodes(p *analyze.Pass, s *objects.Set, why msg.Text) bool {
	nodes := s.Nodes()
	if !nodes.Complete() || len(nodes.Items) == 0 {
		return false
	}
	known := map[string]bool{}
	var names []string
	for _, n := range nodes.Items {
		known[short(n.Value.Name)] = true
		names = append(names, n.Value.Name)
	}
	var here []string
	for _, n := range p.Nodes() {
		if !n.Named {
			continue
		}
		if known[short(n.Name)] {
			return true
		}
		here = append(here, n.Name)
	}
	if len(here) == 0 {
		return false
	}
	p.Report(analyze.Finding{
		Subject: "nodes", Severity: report.High, Confidence: report.Possible,
		Text: msg.Sprintf("etcd may have been restored from a snapshot of another cluster. It has Node objects for %s, but none for %s. Evidence of the restore: %s.",
			msg.List(names, 5), msg.List(here, 0), why),
		Evidence: []analyze.Evidence{analyze.See(nodes.Items[0].Ref, fmt.Sprintf("Node objects: %d", len(names)))},
	})
	return true
}

// short is a host's name without its domain: evidence is often named by the one,
// the Node by the other.
func short(name string) string {
	s, _, _ := strings.Cut(strings.ToLower(name), ".")
	return s
}

// blocks returns the certificates of a PEM text, as DER.
func blocks(b []byte) (out []string) {
	for len(out) < 100 {
		var blk *pem.Block
		if blk, b = pem.Decode(b); blk == nil {
			return out
		}
		if blk.Type == "CERTIFICATE" {
			out = append(out, string(blk.Bytes))
		}
	}
	return out
}
