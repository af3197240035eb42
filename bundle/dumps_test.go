package bundle

import (
	"strings"
	"testing"
)

// TestSavedByAPI: logs of static pods are those of the node in the pod's name, under
// the path that the reader has; other pods' are nobody's.
func TestSavedByAPI(t *testing.T) {
	for format, files := range map[Format]map[string]string{
		FormatDump: {
			"nodes.json": "{}", "kube-system/pods.json": "{}", "kube-system/coredns-x/logs.txt": "dns", "kube-system/etcd-cp1/logs.txt": "one", "kube-system/kube-apiserver-cp2.example.com/logs.txt": "two",
		},
		FormatSupport: {
			"support-bundle-1/version.yaml": "x", "support-bundle-1/cluster-resources/nodes.json": "{}", "support-bundle-1/etcd/member-list.json": "{}",
			"support-bundle-1/cluster-resources/pods/logs/kube-system/etcd-cp1/etcd.log":                                 "one",
			"support-bundle-1/cluster-resources/pods/logs/kube-system/kube-apiserver-cp2.example.com/kube-apiserver.log": "two",
		},
		FormatGather: {
			"timestamp": "x", "quay-io-1/timestamp": "x", "quay-io-1/cluster-scoped-resources/core/nodes/cp1.yaml": "x", "quay-io-1/etcd_info/member_list.json": "{}",
			"quay-io-1/namespaces/openshift-etcd/pods/etcd-cp1/etcd/etcd/logs/current.log":                                                     "one",
			"quay-io-1/namespaces/openshift-etcd/pods/etcd-cp1/etcd/etcd/logs/previous.log":                                                    "",
			"quay-io-1/namespaces/openshift-kube-apiserver/pods/kube-apiserver-cp2.example.com/kube-apiserver/kube-apiserver/logs/current.log": "two",
		},
	} {
		s := open(t, write(t, files))
		if s.Inputs[0].Format != format || len(s.Nodes) != 2 {
			t.Errorf("%s: read as %q, nodes %s", format, s.Inputs[0].Format, nodesOf(s))
			continue
		}
		for _, want := range []struct{ node, log, text string }{{"cp1", "etcd", "one"}, {"cp2.example.com", "kube-apiserver", "two"}} {
			logs := s.Node(want.node).Glob("/*/*/*.log")
			if len(logs) != 1 || logs[0].Origin != "/crictl/logs/"+want.log+".log" || files[logs[0].Path] != want.text {
				t.Errorf("%s: %s has %v", format, want.node, logs)
			}
		}
		if got := len(s.Shared.Glob("/etcdctl/*")); got != 1 && format != FormatDump {
			t.Errorf("%s: %d outputs of etcdctl", format, got)
		}
	}
}

func TestObjectFiles(t *testing.T) {
	const (
		node = "apiVersion: v1\nkind: Node\nmetadata:\n  name: cp1\n  uid: 1a\n"
		list = `{"items": [{"metadata": {"name": "cp1", "uid": "1a"}}]}`
	)
	for _, c := range []struct {
		format Format
		files  map[string]string
		want   string
	}{
		{FormatDump, map[string]string{"nodes.json": list, "kube-system/pods.json": list}, "kube-system/pods.json nodes.json"},
		{FormatSupport, map[string]string{"b/cluster-resources/nodes.json": "[]"}, "b/cluster-resources/nodes.json"},
		{FormatBundleKit, map[string]string{"metadata.yaml": "a: b", "yamls/cluster/v1/nodes.yaml": node}, "yamls/cluster/v1/nodes.yaml"},
		{FormatInsights, map[string]string{"insights-operator/gathers.json": "{}", "config/node/cp1.json": list}, "config/node/cp1.json"},
		{FormatSOS, map[string]string{"sos_commands/kubernetes/kubectl_get_-o_json_nodes": list}, "sos_commands/kubernetes/kubectl_get_-o_json_nodes"},
		{FormatObjects, map[string]string{"a/b/nodes.yaml": node, "pod.yaml": "kind: Pod\nmetadata:\n  creationTimestamp: null\n"}, "a/b/nodes.yaml"},
	} {
		s := open(t, write(t, c.files))
		var got []string
		for _, f := range s.ObjectFiles() {
			got = append(got, f.Path)
		}
		if s.Inputs[0].Format != c.format || strings.Join(got, " ") != c.want {
			t.Errorf("%s: read as %q with objects in %q", c.format, s.Inputs[0].Format, got)
		}
	}
	if s := open(t, write(t, map[string]string{"nodes.txt": node})+"/nodes.txt"); len(s.ObjectFiles()) != 1 {
		t.Errorf("a single file: %v", s.ObjectFiles())
	}
}
