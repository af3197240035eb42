package kubeadmedit

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestApply(t *testing.T) {
	for name, c := range map[string]struct {
		config string
		edit   Edit
		want   string
	}{
		"list": {`{"etcd":{"local":{"extraArgs":[{"name":"a","value":"1"},{"name":"b","value":"2"}]}}}`, Edit{Remove: []string{"etcd:a"}, Set: []string{"etcd:b=x=y"}, EtcdDataDir: "/d"},
			`{"etcd":{"local":{"dataDir":"/d","extraArgs":[{"name":"b","value":"x=y"}]}}}`},
		"map": {`{"apiVersion":"kubeadm.k8s.io/v1beta3","scheduler":{"extraArgs":{"a":"1"}}}`, Edit{Remove: []string{"kube-scheduler:a"}, Set: []string{"kube-scheduler:--b=2"}},
			`{"apiVersion":"kubeadm.k8s.io/v1beta3","scheduler":{"extraArgs":{"b":"2"}}}`},
		"rename":            {`{"scheduler":{"extraArgs":[{"name":"a","value":"1"}]}}`, Edit{Rename: []string{"kube-scheduler:a=b"}}, `{"scheduler":{"extraArgs":[{"name":"b","value":"1"}]}}`},
		"renamed before":    {`{"scheduler":{"extraArgs":{"b":"1"}}}`, Edit{Rename: []string{"kube-scheduler:a=b"}}, `{"scheduler":{"extraArgs":{"b":"1"}}}`},
		"rename in a map":   {`{"scheduler":{"extraArgs":{"a":"1"}}}`, Edit{Rename: []string{"kube-scheduler:a=b"}}, `{"scheduler":{"extraArgs":{"b":"1"}}}`},
		"rename to a twin":  {`{"scheduler":{"extraArgs":{"a":"1","b":"1"}}}`, Edit{Rename: []string{"kube-scheduler:a=b"}}, `{"scheduler":{"extraArgs":{"b":"1"}}}`},
		"rename to a rival": {`{"scheduler":{"extraArgs":{"a":"1","b":"2"}}}`, Edit{Rename: []string{"kube-scheduler:a=b"}}, "cannot rename a: extraArgs already have b"},
		"nothing to rename": {`{}`, Edit{Rename: []string{"kube-scheduler:a=b"}}, "cannot rename a: extraArgs do not have it"},
		"names":             {`{"apiServer":{"certSANs":["a"]}}`, Edit{CertSANs: []string{"a", "b"}}, `{"apiServer":{"certSANs":["a","b"]}}`},
		"external":          {`{"etcd":{"external":{}}}`, Edit{EtcdDataDir: "/d"}, "etcd is external"},
		"no value":          {`{}`, Edit{Set: []string{"etcd:a"}}, "invalid argument"},
		"unknown":           {`{}`, Edit{Remove: []string{"kubelet:a"}}, `unknown component "kubelet"`},
	} {
		var config map[string]any
		if err := json.Unmarshal([]byte(c.config), &config); err != nil {
			t.Fatal(err)
		}
		err := c.edit.Apply(config)
		got, _ := json.Marshal(config)
		if err != nil {
			got = []byte(err.Error())
		}
		if !strings.HasPrefix(string(got), c.want) {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestIsSAN(t *testing.T) {
	for name, want := range map[string]bool{"api.example.com": true, "*.example.com": true, "192.0.2.1": true, "2001:db8::1": true,
		"": false, "a.com,b.com": false, "https://a.com": false, "a.com:6443": false} {
		if IsSAN(name) != want {
			t.Errorf("IsSAN(%q) is not %v", name, want)
		}
	}
}
