package bundle

import (
	"bytes"
	"cmp"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"coldplane/bundle/archive"
	"coldplane/internal/text/inputname"
)

// A taken describes a bundle. The zero value is cp1 in its first boot. Times are in minutes.
type taken struct {
	name, host, machine, address, ca string
	booted, at, wrong, written       int
	labels                           []string
}

const (
	apiManifest = "etc/kubernetes/manifests/kube-apiserver.yaml"
	unsignedLog = "E0531 23:59:00.000000       1 run.go:1] failed\n"
)

func apiServerAt(address string) string {
	return "apiVersion: v1\nkind: Pod\nmetadata:\n  name: kube-apiserver\nspec:\n  - --advertise-address=" + address + "\n  - --token=xxxxx11\n"
}

func (b taken) String() string {
	minute := func(m int) time.Time { return time.Date(2026, 6, 1, 0, m+b.wrong, 0, 0, time.UTC) }
	name, address := cmp.Or(b.name, "cp1"), cmp.Or(b.address, "10.0.0.1")
	var out bytes.Buffer
	w, err := archive.NewWriter(&out, archive.Header{BundleID: fmt.Sprintf("%#v", b), Node: name, Labels: b.labels, CollectedAt: minute(b.at),
		Clock: archive.Clock{BootID: fmt.Sprint(b.name, b.host, b.machine, b.booted), BootSeconds: float64(b.at-b.booted) * 60}}, archive.Options{})
	files := map[string]string{
		"etc/machine-id":            cmp.Or(b.machine, name),
		"etc/kubernetes/pki/ca.crt": "-----BEGIN CERTIFICATE-----\n" + cmp.Or(b.ca, "AAAA") + "\n-----END CERTIFICATE-----\n",
		"host/node.json":            fmt.Sprintf(`{"hostname": %q, "bootTime": %q}`, cmp.Or(b.host, name), minute(b.booted).Format(time.RFC3339)),
		"host/interfaces.json":      `[{"addresses": ["127.0.0.1/8", "` + address + `/24", "172.17.0.1/16"]}]`,
		apiManifest:                 apiServerAt(address),
	}
	for _, file := range sortedKeys(files) {
		err = cmp.Or(err, w.AddBytes(archive.Entry{Path: file, Treatment: archive.Kept, Source: &archive.Source{Type: "file", UID: 1234, MTime: minute(b.written)}}, []byte(files[file])))
	}
	w.Dir("/etc/kubernetes/manifests")
	if _, closed := w.Close(archive.Complete, archive.Clock{}); cmp.Or(err, closed) != nil {
		panic(cmp.Or(err, closed))
	}
	return out.String()
}

// openTicket opens a folder T, and describes its nodes and its notes.
func openTicket(t *testing.T, files map[string]string, o Options) (s *Set, told string) {
	t.Helper()
	folder := fstest.MapFS{}
	for name, content := range files {
		folder[name] = &fstest.MapFile{Data: []byte(content)}
	}
	dir := t.TempDir() + "/T"
	if err := os.CopyFS(dir, folder); err != nil {
		t.Fatal(err)
	}
	s, err := Open(t.Context(), []string{dir}, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	for _, n := range s.Nodes {
		told += n.Name + "=" + strings.TrimPrefix(n.Inputs()[0].Path, dir) + " "
	}
	told += "|"
	for _, in := range s.Inputs {
		told += strings.ReplaceAll(fmt.Sprint(in.Notes), "[]", "")
	}
	return s, told
}

func expectTold(t *testing.T, name, told, want string) {
	t.Helper()
	if !regexp.MustCompile("^" + strings.Replace(want, "|", `\|.*`, 1)).MatchString(told) {
		t.Errorf("%s: got %s\nwant %s", name, told, want)
	}
}

func TestTwoBundlesOfOneName(t *testing.T) {
	first := taken{at: 60}
	for name, c := range map[string]struct {
		second taken
		want   string
	}{
		"a copy":                    {first, "cp1=/a |T/b is a copy of T/a"},
		"later":                     {taken{at: 90}, "cp1=/b |T/a .* is an older bundle of cp1"},
		"earlier":                   {taken{at: 30}, "cp1=/a |T/b .* is an older"},
		"rebooted":                  {taken{booted: 70, at: 90}, "cp1=/b |is an older"},
		"the clock was set back":    {taken{at: 90, wrong: -600}, "cp1=/b |is an older"},
		"and the node was rebooted": {taken{booted: 70, at: 90, wrong: -600, written: 650}, "cp1=/a |in doubt"},
		"two boots at once":         {taken{booted: 50, at: 61}, "cp1=/b |in doubt"},
		"a new address":             {taken{booted: 70, at: 90, address: "10.0.0.9"}, "cp1=/b |is an older"},
		"renamed":                   {taken{name: "new", machine: "cp1", booted: 70, at: 90}, "new=/b |is an older bundle of new"},
		"set up again":              {taken{at: 90, ca: "BBBB"}, "cp1=/b |is an older"},
		"rebuilt":                   {taken{machine: "2", booted: 70, at: 90}, "cp1=/b |another machine, before cp1 was rebuilt"},
		"a clone":                   {taken{host: "cp3", address: "10.0.0.3", booted: 70, at: 90}, "cp1=/a cp3=/b |under its host name"},
		"a clone with its name":     {taken{address: "10.0.0.3", booted: 10, at: 61}, "cp1=/a cp1~2=/b |another machine"},
		"from one template":         {taken{name: "cp2", machine: "cp1", address: "10.0.0.2", booted: 70, at: 90}, "cp1=/a cp2=/b |"},
		"a namesake":                {taken{machine: "2", ca: "BBBB", booted: 70, at: 90}, "cp1=/a cp1~2=/b |another machine"},
	} {
		files := map[string]string{"a": first.String(), "b": c.second.String()}
		_, told := openTicket(t, files, Options{})
		expectTold(t, name, told, c.want)
		if s, told := openTicket(t, files, Options{EveryInput: true}); len(s.Nodes) != 2 && name != "a copy" {
			t.Errorf("%s: not every input is kept: %s", name, told)
		}
	}
}

func TestNodeThatWasNotCollectedAgain(t *testing.T) {
	for at, want := range map[int]string{61: "cp1=/new |and cp2 was not", 89: "cp1=/new cp2=/other |"} {
		_, told := openTicket(t, map[string]string{"old": taken{at: 60}.String(), "new": taken{at: 90}.String(), "other": taken{name: "cp2", address: "10.0.0.2", at: at}.String()}, Options{})
		expectTold(t, fmt.Sprint(at), told, want)
	}
}

func TestTimersOfSeveralNodes(t *testing.T) {
	files := map[string]string{}
	for node, minutes := range map[string][]int{"1": {10, 20, 23, 30}, "2": {11, 26, 40}} {
		for _, at := range minutes {
			files[fmt.Sprint(at)] = taken{name: "cp" + node, address: "10.0.0." + node, at: at, labels: []string{inputname.TimerLabel}}.String()
		}
	}
	s, told := openTicket(t, files, Options{})
	expectTold(t, "the present", told, "cp2=/40 |and cp1 was not")
	var rounds [][]int
	for _, round := range s.History {
		var minutes []int
		for _, n := range round {
			minutes = append(minutes, n.CollectedAt.Minute())
		}
		rounds = append(rounds, minutes)
	}
	if got := fmt.Sprint(rounds); got != "[[10 11] [20] [23] [26] [30]]" {
		t.Errorf("the rounds are %s", got)
	}
}

func TestLooseFilesBesideBundles(t *testing.T) {
	const both = "cp1=/one/a cp2=/b |"
	own := apiServerAt("10.0.0.2")
	journal := func(host string) string { return "May 31 23:59:00 " + host + " kubelet[1]: failed\n" }
	for _, c := range []struct{ file, content, want string }{
		{"x.bin", own, both + "Already on a node"},
		{apiManifest, own, both + "Already on a node"},
		{"raw.yaml", strings.Replace(own, "xxxxx11", "Otter42", 1), both + "Already on a node"},
		{"windows.yaml", "\ufeff" + strings.ReplaceAll(own, "\n", "\r\n"), both + "Already on a node"},
		{"mac.yaml", strings.ReplaceAll(own, "\n", "\r"), both + "Already on a node"},
		{"edited.yaml", own + "  - --v=4\n", both + "differs from /" + apiManifest + " of cp2"},
		{"cp1-api.yaml", own, both + "differs from .* of cp1"},
		{"whose.yaml", apiServerAt("10.0.0.3"), both + "its node is in doubt"},
		{"cp1/etcd.yaml", "kind: Pod\nname: etcd\n", both + "cp1 had no /etc/kubernetes/manifests/etcd.yaml"},
		{"kubeadm-config.yaml", "kind: ClusterConfiguration\n", both + "Assigned to cp"},
		{"logs/kubelet.log", journal("cp2.example"), both + "Assigned to cp2"},
		{"scheduler-cp2.log", unsignedLog, both + "Assigned to cp2"},
		{"one/scheduler.log", unsignedLog, both + "Assigned to cp1"},
		{"scheduler.log", unsignedLog, both + "Read without a node"},
		{"kubelet.log", journal("w1"), "cp1=/one/a cp2=/b w1= |"},
		{"logs/w.log", journal("w1"), "cp1=/one/a cp2=/b w1= |"},
		{"cp3-scheduler.log", unsignedLog, "cp1=/one/a cp2=/b cp3= |"},
		{"cp3/kube-apiserver.yaml", apiServerAt("10.0.0.3"), "cp1=/one/a cp2=/b cp3= |"},
		{"screen.png", "\x89PNG\x00", both},
	} {
		_, told := openTicket(t, map[string]string{"one/a": taken{}.String(), "b": taken{name: "cp2", address: "10.0.0.2"}.String(), c.file: c.content}, Options{})
		expectTold(t, c.file, told, c.want)
	}
}

func TestLooseFilesBesideRoots(t *testing.T) {
	own := apiServerAt("10.0.0.2")
	for content, want := range map[string]string{own: "Already on a node", own + "  - --v=4\n": "differs from .* of cp2", apiServerAt("10.0.0.3"): "its node is in doubt"} {
		s, told := openTicket(t, map[string]string{"cp1/" + apiManifest: apiServerAt("10.0.0.1"), "cp2/" + apiManifest: own, "api.yaml": content}, Options{})
		expectTold(t, "in a folder", told, "cp1= cp2= |"+want)

		dir := s.Inputs[0].Path
		s, err := Open(t.Context(), []string{dir + "/api.yaml", dir + "/cp1", dir + "/cp2"}, Options{})
		if err != nil {
			t.Fatal(err)
		}
		expectTold(t, "one by one", fmt.Sprint(len(s.Nodes), "|", s.Inputs[0].Notes), "2|"+want)
		s.Close()

		folder := t.TempDir()
		if err := cmp.Or(os.Rename(dir+"/api.yaml", folder+"/api.yaml"), os.WriteFile(folder+"/kubelet.log", []byte(unsignedLog), 0o600)); err != nil {
			t.Fatal(err)
		}
		if s, err = Open(t.Context(), []string{dir, folder}, Options{}); err != nil {
			t.Fatal(err)
		}
		expectTold(t, "in another folder", fmt.Sprint("|", s.Inputs[1].Notes), "|"+want)
		s.Close()
	}
}

func TestUnpackedBundleWithEdits(t *testing.T) {
	packed, _ := openTicket(t, map[string]string{"a": taken{}.String()}, Options{})
	files := map[string]string{"b": taken{name: "cp2", address: "10.0.0.2"}.String(), "etc/hosts": "added"}
	for name, e := range packed.Nodes[0].layers[0].tree.(tidy).tree.(*memTree).nodes {
		if e.mode&fs.ModeDir == 0 && name != apiManifest {
			files[name] = string(e.content.(memoryContent))
		}
	}
	files["etc/machine-id"] = "changed"
	s, told := openTicket(t, files, Options{})
	expectTold(t, "in the ticket's own folder", told, "cp1= cp2=/b |unpacked bundle. Changed .*: etc/machine-id. Added .*: etc/hosts. Removed .*: "+apiManifest)
	for file, want := range map[string]string{"host/node.json": "1234 true", "etc/machine-id": "1234 false", "etc/hosts": "-1 false"} {
		f, err := s.Nodes[0].Stat(file)
		if err != nil {
			t.Fatal(err)
		}
		if b, _ := f.Bytes(1000); fmt.Sprint(f.UID, f.Collected()) != want || string(b) != files[file] {
			t.Errorf("%s: owner %d, collected %v, content %q", file, f.UID, f.Collected(), b)
		}
	}
	if _, err := s.Nodes[0].Stat(apiManifest); ReasonOf(err) != NotCollected {
		t.Errorf("a file that the analyst removed is missing on the node: %v", err)
	}
}

func TestFolderOfManifestsAndOtherConfiguration(t *testing.T) {
	s, _ := openTicket(t, map[string]string{"kube-apiserver.yaml": apiServerAt("10.0.0.1"), "etcd.yaml": "kind: Pod\nname: etcd\n", "config.yaml": "kind: KubeletConfiguration\n"}, Options{})
	if manifests, config := s.Nodes[0].Glob("/etc/kubernetes/manifests/*"), s.Nodes[0].Glob("/var/lib/kubelet/*"); len(manifests) != 2 || len(config) != 1 {
		t.Errorf("%d manifests and %d files of the kubelet", len(manifests), len(config))
	}
}
