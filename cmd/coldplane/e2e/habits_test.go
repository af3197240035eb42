package e2e

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"coldplane/analyze/etcdstore/storetest"
	"coldplane/bundle/bundletest"
)

// inHabitsDir is inDeletionDir with the demo's bundles in the directory "bundles".
func inHabitsDir(t *testing.T) {
	t.Helper()
	files := map[string]string{}
	for _, name := range []string{"cp1.tar.zst", "cp2.tar.zst", "cp3.tar.zst"} {
		files["bundles/"+name] = string(readFile(t, filepath.Join(demoBundles, name)))
	}
	inDeletionDir(t)
	bundletest.Write(t, ".", files)
}

func typed(t *testing.T, line string) (code int, out, errs string) {
	t.Helper()
	return command(t, strings.Fields(line)...)
}

func TestSlowHabitSameResult(t *testing.T) {
	inHabitsDir(t)
	const each = "bundles/cp1.tar.zst bundles/cp2.tar.zst bundles/cp3.tar.zst"
	for line, released := range map[string]string{
		"get before.db cm -n shop":                  "get cm before.db -n shop",
		"get before.db cm settings -n shop -o yaml": "get cm settings before.db -n shop -o yaml",
		"get before.db cm/settings -n shop":         "get cm/settings before.db -n shop",
		"get bundles nodes":                         "get nodes " + each,
		"undelete after.db cm settings -n shop":     "undelete cm settings after.db -n shop",
		"undelete compacted.db cm before.db -A":     "undelete cm compacted.db before.db -A",
		"undelete after.db -n shop -o yaml":         "undelete after.db -n shop",
		"etcd after.db history -n 3":                "etcd history after.db -n 3",
		"-q etcd before.db after.db top":            "etcd top before.db after.db",
		"logs etcd/1.log:3 bundles":                 "logs " + each + " etcd/1.log:3",
		"verify bundles":                            "verify " + each,
		"certs bundles":                             "certs " + each,
		"etcd members bundles":                      "etcd members " + each,
		"etcd wal bundles":                          "etcd wal " + each,
		"kubeadm-config bundles --node cp2":         "kubeadm-config bundles/cp2.tar.zst",
	} {
		_, want, _ := typed(t, released)
		if code, got, errs := typed(t, line); code != exitOK || got != want || got == "" {
			t.Errorf("%s: exit %d: %s%.500s\nwant %.500s", line, code, errs, got, want)
		}
	}
}

func TestHabitMessages(t *testing.T) {
	inHabitsDir(t)
	for _, c := range []struct {
		line string
		code int
		errs string // "" for none
	}{
		{"analyze after.db --fail-on none --out r.html", exitOK, "r.html gets the format text, although its name ends in .html. For html, use -o html\n"},
		{"analyze after.db --fail-on none --report json=r.md", exitOK, "use --report markdown=r.md"},
		{"analyze after.db --fail-on none --out r.html -q", exitOK, ""},
		{"analyze after.db --fail-on none -o wide --out r.txt --report sarif=r.json --report csv-gaps=r.csv --report MD=r.md --report html=r.out", exitOK, ""},
		{"etcd top after.db --out r.html", exitOK, "ends in .html\n"},
		{"get ns before.db -o jsonpath={.items} --out r.json", exitOK, ""},
		{"undelete after.db -A --out u.json", exitOK, "gets the format yaml"},
		{"scrub after.db -o json", exitOK, "-o names the file here"},
		{"etcd top after.db -n default", exitUsage, "-n is --rows here"},
		{"etcd history after.db --namespace shop", exitUsage, "coldplane get TYPE INPUT -n NAMESPACE"},
		{"etcd top after.db --top 5", exitUsage, "use --rows"},
		{"logs bundles --errors -n 5", exitUsage, "use --rows"},
		{"audit bundles --top 5", exitUsage, "add --rows 5"},
		{"audit after.db --top user -n 5", exitUsage, "use --rows 5"},
		{"fleet report bundles --top user", exitUsage, "coldplane audit INPUT --top FIELD"},
		{"fleet bundles report --rows 5", exitUsage, "use --top"},
		{"rescue after.db -o report.json", exitUsage, "--out the snapshot"},
		{"rescue after.db -o jsno", exitUsage, "--out the snapshot"},
		{"rescue after.db -o after.db", exitUsage, "is an input"},
		{"undelete after.db -A -o json", exitUsage, "always yaml"},
		{"undelete after.db -A -o a.yaml --out b.yaml", exitUsage, "only one"},
		{"fleet analyze bundles -o html", exitUsage, "always json"},
		{"fleet analyze bundles -o reports --jobs -1", exitUsage, "invalid --jobs"},
		{"kubeadm-config bundles -o bundles/k.yaml", exitUsage, "inside the input"},
		{"verify bundles -o bundles/v.json", exitUsage, "inside the input"},
		{"verify bundles --cluster bundles", exitUsage, "is a directory"},
		{"inspect bundles --cat x", exitUsage, "such as bundles"},
	} {
		if code, _, errs := typed(t, c.line); code != c.code || !strings.Contains(errs, c.errs) || c.errs == "" && errs != "" {
			t.Errorf("%s: exit %d, want %d with %q: %s", c.line, code, c.code, c.errs, errs)
		}
	}
}

func TestHabitOutputFile(t *testing.T) {
	inHabitsDir(t)
	for line, want := range map[string]string{
		"rescue before.db -o rescued.db":                   "/registry/configmaps/shop/settings",
		"undelete after.db -n shop -o shop.yaml":           "name: settings",
		"kubeadm-config bundles/cp2.tar.zst -o kube.yaml":  "kind: InitConfiguration",
		"verify bundles -o verified.json":                  `"kind": "Verification"`,
		"verify after.db -o verified.txt":                  "after.db: unsealed",
		"inspect bundles -o inspected.json":                `"path": "` + strings.ReplaceAll(filepath.Join("bundles", "cp3.tar.zst"), `\`, `\\`),
		"inspect bundles -o inspected.txt":                 "cp2.tar.zst:\nintact  node cp2",
		"inspect bundles/cp1.tar.zst -o inspected-one.txt": "intact  node cp1",
		"rules -o rules.md":                                "RST106",
	} {
		code, _, errs := typed(t, line)
		got, err := os.ReadFile(line[strings.LastIndexByte(line, ' ')+1:])
		if code > exitFindings || err != nil || !strings.Contains(string(got), want) {
			t.Errorf("%s: exit %d, %v: %s%.300q", line, code, err, errs, got)
		}
	}
}

func TestHabitVerifyDirectory(t *testing.T) {
	inHabitsDir(t)
	whole := readFile(t, "bundles/cp2.tar.zst")
	bundletest.Write(t, "bundles", map[string]string{"cp0.tar.zst": "", "notes.txt": "hello"})
	if err := storetest.Write("bundles/monday", beforeDeletionSpec+"trailer\n"); err != nil {
		t.Fatal(err)
	}
	type verifiedFile struct {
		State    string
		OK       bool
		Problems []any
		Bundle   struct{ Node, Fingerprint string }
		Snapshot struct {
			Restorable, SkipHashCheck bool
			Keys                      *int
			LastWrite                 time.Time
		}
	}
	verified := func(wantCode int, wantStates string) []verifiedFile {
		t.Helper()
		code, _, errs := typed(t, "verify bundles -o v.json")
		var v struct{ Files []verifiedFile }
		if err := json.Unmarshal(readFile(t, "v.json"), &v); err != nil {
			t.Fatal(err)
		}
		var states []string
		for _, f := range v.Files {
			states = append(states, f.State)
			if f.OK != (f.State == "intact") || f.OK == (len(f.Problems) > 0) {
				t.Errorf("%+v", f)
			}
		}
		if code != wantCode || strings.Join(states, " ") != wantStates || !strings.Contains(errs, "not read in bundles: notes.txt") {
			t.Fatalf("exit %d, %v: %s", code, states, errs)
		}
		if code, _, errs := typed(t, "inspect bundles"); code != wantCode {
			t.Errorf("inspect: exit %d: %s", code, errs)
		}
		return v.Files
	}
	files := verified(exitUsage, "refused intact intact intact intact")
	if b := files[1].Bundle; b.Node != "cp1" || b.Fingerprint != "0113f8913f9331efed80bc46ddbf823e23b5533fa8b576bd943daac751a9d796" {
		t.Errorf("bundle %+v", b)
	}
	if s := files[4].Snapshot; !s.Restorable || s.SkipHashCheck || *s.Keys != 5 || s.LastWrite.Format("2006-01-02") != "2026-05-01" {
		t.Errorf("snapshot %+v", s)
	}
	bundletest.Write(t, "bundles", map[string]string{"cp2.tar.zst": string(whole[:len(whole)/2])})
	verified(exitIncomplete, "refused intact incomplete intact intact")

	if code, _, errs := command(t, "verify", t.TempDir()); code != exitUsage || !strings.Contains(errs, "without bundles or snapshots") {
		t.Errorf("an empty directory: exit %d: %s", code, errs)
	}
}
