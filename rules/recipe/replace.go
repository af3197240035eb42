package recipe

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"coldplane/analyze/etcdstore"
	"coldplane/internal/lazyregexp"
	"coldplane/report"
)

// A Replacement removes one etcd member from a cluster that has quorum, and adds it again
// without data.
type Replacement struct {
	Node, Healthy string // the member's node, and a node of the majority
	Member        etcdstore.Member
	Members       []etcdstore.Member // as the majority lists them

	// Manifests are the control-plane manifests on Node and EtcdManifests those of etcd, copies
	// included. DataDir is the one in kubeadm-config, "" unless kubeadm runs this etcd.
	Manifests, EtcdManifests []string
	DataDir                  string
}

// sedSafe matches what means nothing to the shell or to sed inside s|||.
var sedSafe = lazyregexp.New(`^[\w.:/=,\[\]-]+$`)

// Steps backs up the majority first, and does not stop any of its members.
func (r Replacement) Steps() []report.Step {
	steps := []report.Step{
		{Text: fmt.Sprintf("On %s, check that etcd has quorum. If it is not healthy, stop here. Keep every member except %s running.", r.Healthy, r.Node),
			Command: "etcdctl endpoint health && etcdctl member list -w table"},
		{Text: fmt.Sprintf("On %s, save a snapshot and copy it to another machine.", r.Healthy), Command: "etcdctl snapshot save /var/lib/etcd/before-rejoin.db"},
	}
	remove := report.Step{Text: fmt.Sprintf("On %s, remove the member %s.", r.Healthy, r.Node), Command: "etcdctl member remove " + etcdstore.MemberID(r.Member.ID)}
	add := "etcdctl member add " + Quote(r.Member.Name) + " --peer-urls=" + Quote(strings.Join(r.Member.PeerURLs, ","))
	cluster, ok := initialCluster(r.Members)
	if r.DataDir == "" || len(r.EtcdManifests) == 0 || r.Member.Name != r.Node || !ok || !sedSafe.MatchString(cluster) {
		return append(steps,
			report.Step{Text: fmt.Sprintf("On %s, stop etcd and rename its data directory. Writes that only this node accepted stay in that directory and do not reach the cluster.", r.Node)},
			remove,
			report.Step{Text: fmt.Sprintf("Join %s to the cluster again as a new member with an empty data directory.", r.Node)})
	}
	const parked, draft = "/root/before-rejoin/", "/root/etcd-rejoin.yaml"
	dir := Quote(path.Dir(r.EtcdManifests[0]))
	var out, back string
	for _, m := range slices.Concat(r.Manifests, r.EtcdManifests) {
		out += " " + Quote(m)
	}
	for _, m := range r.Manifests {
		back += " " + Quote(parked+path.Base(m))
	}
	old := Quote(path.Join(r.DataDir, "member"))
	steps = append(steps,
		report.Step{Text: fmt.Sprintf("On %s, prepare an etcd manifest that joins the existing cluster and uses %s, as kubeadm-config does.", r.Node, r.DataDir),
			Command: staged("etcd local", nil, `sed -e '/--initial-cluster-state=/d' -e 's|--initial-cluster=.*|--initial-cluster=`+cluster+`\n    - --initial-cluster-state=existing|' "$d"/etc/kubernetes/manifests/etcd.yaml > `+draft)},
		report.Step{Text: fmt.Sprintf("On %s, stop the control plane and set the old etcd data aside. Writes that only this node accepted stay on its disk and do not reach the cluster.", r.Node),
			Command: "test -s " + draft + " && mkdir " + parked + " && mv" + out + " " + parked +
				` && while ids=$(crictl ps -q --name '^(etcd|kube-apiserver)$') || ids=unknown; [ -n "$ids" ]; do sleep 2; done` +
				" && if [ -e " + old + " ]; then mv -T " + old + " " + old + ".before-rejoin; fi"},
		report.Step{Text: fmt.Sprintf("On %s, remove the member %s and add it again.", r.Healthy, r.Node), Command: remove.Command + " && " + add},
		report.Step{Text: fmt.Sprintf("On %s, start etcd. It copies the data from the other members.", r.Node), Command: "test ! -e " + old + " && mv " + draft + " " + dir + "/etcd.yaml"},
		report.Step{Text: fmt.Sprintf("On %s, check that all members are healthy. This can take a minute.", r.Healthy), Command: "etcdctl endpoint health --cluster"})
	if back != "" {
		steps = append(steps, report.Step{Text: fmt.Sprintf("On %s, start the rest of the control plane.", r.Node), Command: "mv" + back + " " + dir + "/ && systemctl restart kubelet"})
	}
	return steps
}
