package recipe

import (
	"strings"
	"testing"

	"coldplane/analyze"
	"coldplane/analyze/etcdservice"
	"coldplane/analyze/kubeadm"
	"coldplane/bundle/bundletest"
	"coldplane/report"
)

func TestRunnable(t *testing.T) {
	steps := []report.Step{
		{Text: "look", Command: "kubectl get nodes"},
		{Text: "ask", Command: "etcdctl endpoint health --cluster && etcdctl member list"},
		{Text: "again", Command: "etcdctl alarm list"},
		{Text: "renew", Command: "kubeadm certs renew all --config full.yaml"},
	}
	out := Runnable(steps, nil, nil, nil)
	if !strings.HasPrefix(out[1].Command, "# once per shell") || !strings.HasSuffix(out[1].Command, "\n"+steps[1].Command) || out[2] != steps[2] {
		t.Errorf("%+v", out)
	}
	if !strings.Contains(out[3].Command, "coldplane kubeadm-config / --out full.yaml && kubeadm certs renew") {
		t.Errorf("%+v", out[3])
	}
	if strings.HasPrefix(steps[1].Command, "#") {
		t.Error("the steps given were changed")
	}
	if again := Runnable(out, nil, nil, nil); again[1] != out[1] || again[2] != out[2] || again[3] != out[3] {
		t.Errorf("prepared twice: %+v", again)
	}
	external := &kubeadm.Config{}
	external.Etcd.External = &kubeadm.ExternalEtcd{Endpoints: []string{"https://10.0.0.1:2379", "https://10.0.0.2:2379"}, CAFile: "/pki/ca.crt"}
	if got := Runnable(steps, external, nil, nil)[1].Command; !strings.Contains(got, "\nmember=https://10.0.0.1:2379\netcdctl() { command etcdctl --endpoints=\"$member\" --cacert=/pki/ca.crt \"$@\"") {
		t.Error(got)
	}
	if own := []report.Step{{Command: Etcdctl("member list")}}; Runnable(own, nil, nil, nil)[0] != own[0] {
		t.Error("a command that reaches etcd by itself got a definition")
	}
}

// TestRunnableReachesAnEtcdOfSystemd: such a machine has no container and other certificates.
func TestRunnableReachesAnEtcdOfSystemd(t *testing.T) {
	set := bundletest.Open(t, map[string]string{"etc/etcd/etcd.env": "ETCD_LISTEN_CLIENT_URLS=https://10.0.0.21:2379,https://127.0.0.1:2379\nETCD_TRUSTED_CA_FILE=/etc/etcd/pki/ca.crt\n"})
	s, err := etcdservice.OnNode.Get(analyze.New(t.Context(), set, analyze.Options{}).Ctx(set.Nodes[0]))
	if err != nil {
		t.Fatal(err)
	}
	steps := []report.Step{{Command: "etcdctl alarm list"}}
	if got := Runnable(steps, nil, s, nil)[0].Command; !strings.Contains(got, "command etcdctl --endpoints=https://127.0.0.1:2379 --cacert=/etc/etcd/pki/ca.crt \"$@\"") {
		t.Error(got)
	}
}
