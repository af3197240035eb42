package bundle

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// Logs are of the node that wrote them, however they are handed over.
func TestWriters(t *testing.T) {
	const (
		at    = `{"level":"info","ts":"2026-01-02T03:04:05.678Z","caller":"embed/etcd.go:321","msg":"starting an etcd server",`
		other = "I0102 03:04:05.678901       1 server.go:1] \"Started\"\n"
	)
	etcd := func(name string) string { return at + `"name":"` + name + `","data-dir":"/var/lib/etcd"}` + "\n" }
	member := func(id string) string {
		return `{"level":"info","ts":"2026-01-02T03:04:05.678Z","msg":"` + id + ` became follower at term 2"}` + "\n"
	}
	kubelet := func(host string) string {
		return fmt.Sprintf("Jan 02 03:04:05 %s kubelet[812]: I0102 03:04:05.678901     812 kubelet.go:1] \"Started\"\n", host)
	}
	for name, c := range map[string]struct {
		files map[string]string
		want  string
	}{
		"one for each node":  {map[string]string{"a-etcd.log": etcd("cp1"), "b-etcd.log": etcd("cp2")}, "cp1 cp2"},
		"directories":        {map[string]string{"x/etcd.log": etcd("cp1"), "y/etcd.log": etcd("cp2"), "y/apiserver.log": other}, "cp1 cp2"},
		"only ids":           {map[string]string{"m1.log": member("15309eb48fb80c71"), "m2.log": member("4cb81874f3994215")}, "m1 m2"},
		"only names":         {map[string]string{"cp1-apiserver.log": other, "cp2-apiserver.log": other}, "cp1 cp2"},
		"names and programs": {map[string]string{"cp1-etcd.log": etcd("k8s-cp1"), "cp2-etcd.log": etcd("k8s-cp2"), "cp2-scheduler.log": other}, "k8s-cp1 k8s-cp2"},
		"journals":           {map[string]string{"a.log": kubelet("cp1"), "b.log": kubelet("cp2")}, "cp1 cp2"},
		"programs of one":    {map[string]string{"etcd.log": etcd("cp1"), "kube-apiserver-3-cebabc5229332.log": other, "kubelet.log": other}, "cp1"},
		"attempts of one": {map[string]string{"kube-system_etcd-cp1_0db570d6a6ba4a17ceb9095cd7f58098_etcd_0.log": etcd("cp1"),
			"kube-system_kube-scheduler-cp1_ffdae8745d11a908b000acd659397c4e_kube-scheduler_1.log": other}, "cp1"},
		"parts of one": {map[string]string{"etcd-part1.log": etcd("cp1"), "etcd-part2.log": other}, "cp1"},
		"below logs":   {map[string]string{"logs/cp1/etcd.log": etcd("cp1"), "logs/cp2/etcd.log": etcd("cp2")}, "cp1 cp2"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := write(t, c.files)
			if got := nodesOf(open(t, dir)); got != c.want {
				t.Errorf("the directory: %s, want %s", got, c.want)
			}
			var each []string
			for _, f := range sortedKeys(c.files) {
				each = append(each, dir+"/"+f)
			}
			if got := nodesOf(open(t, each...)); got != c.want {
				t.Errorf("file by file: %s, want %s", got, c.want)
			}
		})
	}
}

// The directory of a log that tells nothing by itself is a host's only where it is
// numbered like one, or others lie beside it.
func TestDirectoryOfOneLog(t *testing.T) {
	const line = "I0102 03:04:05.678901       1 server.go:1] \"Started\"\n"
	dir := write(t, map[string]string{"Downloads/kube-apiserver.log": line, "cp1/kube-apiserver.log": line, "master/kube-apiserver.log": line})
	for in, want := range map[string]string{"Downloads": "unnamed", "cp1": "cp1", "master": "unnamed"} {
		if got := open(t, dir+"/"+in+"/kube-apiserver.log").Nodes[0].Name; got != want {
			t.Errorf("%s: %s, want %s", in, got, want)
		}
	}
	if got := nodesOf(open(t, dir+"/cp1/kube-apiserver.log", dir+"/master/kube-apiserver.log")); got != "cp1 master" {
		t.Errorf("two directories: %s", got)
	}
}

// Logs beside a node's own files are that node's, whatever is named first.
func TestLogsJoinTheirNode(t *testing.T) {
	dir := write(t, map[string]string{
		"root/etc/kubernetes/kubelet.conf": "user: system:node:cp1", "root/etc/hostname": "cp1", "root/var/log/x": "",
		"etcd.log": `{"level":"info","ts":"2026-01-02T03:04:05.678Z","msg":"starting an etcd server","name":"cp1","data-dir":"/var/lib/etcd"}` + "\n",
	})
	for _, in := range [][]string{{dir + "/root", dir + "/etcd.log"}, {dir + "/etcd.log", dir + "/root"}} {
		if got := nodesOf(open(t, in...)); got != "cp1" {
			t.Errorf("%v: %s", in, got)
		}
	}
}

func nodesOf(s *Set) string {
	var out []string
	n := 0
	for _, x := range s.Nodes {
		out = append(out, x.Name)
		n += len(x.Glob("/*.log")) + len(x.Glob("/*/*.log"))
	}
	slices.Sort(out)
	if n == 0 {
		return "no log"
	}
	return strings.Join(out, " ")
}
