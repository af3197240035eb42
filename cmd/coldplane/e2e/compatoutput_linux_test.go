package e2e

import (
	"bytes"
	"encoding/json"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"coldplane/analyze/etcdstore/storetest"
	"coldplane/bundle/bundletest"
	"coldplane/bundle/decode/walframe/walframetest"
	"coldplane/cmd/coldplane/internal/clitest"
)

// jsonCommands are the command lines whose output is recorded for a release, by the name that
// their fields have in the record. $MADE is the directory of compatInputs.
var jsonCommands = map[string][]string{
	"status": {"etcd status $NODES --second-opinion on", "etcd status $BUNDLE", "etcd status $MADE/a.db $MADE/b.db",
		"etcd status $MADE/holed.db $MADE/rootless.db $MADE/stub.db"},
	"top":     {"etcd top $NODES", "etcd top $MADE/a.db $MADE/holed.db"},
	"members": {"etcd members $NODES", "etcd members $MADE/a.db $MADE/rootless.db"},
	"history": {"etcd history $NODES", "etcd history $MADE/a.db", "etcd history $MADE/holed.db"},
	"wal":     {"etcd wal $NODES", "etcd wal $MADE/logs"},
	"get":     {"get cm settings -n shop $MADE/a.db"},
	"secret":  {"get secret db -n shop $MADE/a.db"},
	"list":    {"get cm -A --rev 6 $MADE/a.db"},
	"unread":  {"get secret sealed -n shop $MADE/a.db"},
	"inspect": {"inspect $BUNDLE"},
	"rules":   {"rules"},
	"certs":   {"certs $BUNDLE", "certs ../../../testdata/corpus/lived-in-healthy"},
	"diff":    {"diff $NODES/nodes/cp1 $NODES/nodes/cp2"},

	// Since c12b6eab:
	"audit":     {"audit $STORED/bundle.tar.zst"},
	"audit-top": {"audit $STORED/bundle.tar.zst --top user"},
	"timeline":  {"timeline $NODES"},
	"fleet":     {"fleet report $STORED/fleet"},

	// Since 682703d5:
	"logs":        {"logs $NODES"},
	"logs-errors": {"logs $NODES --errors"},
	"changes":     {"timeline ../../../testdata/corpus/wrong-etcd-port --changes"},
	"rescue":      {"rescue $MADE/a.db --dry-run"},
}

// JSON fields are only added, also by the commands whose output has no exported type.
func TestCompatJSONOutput(t *testing.T) {
	now := printedShapes(t, clitest.Program(t))
	for _, release := range releases {
		now.keep(t, filepath.Join(releasedDir, release, "json-output.txt"))
	}
}

// TestRecordJSON is a step of scripts/record-release. The types are those of the working tree.
func TestRecordJSON(t *testing.T) {
	dir := os.Getenv("COLDPLANE_RECORD")
	if dir == "" {
		t.Skip("only scripts/record-release starts it")
	}
	for name, shapes := range map[string]func() jsonShapes{
		"json-fields.txt": typeShapes,
		"json-output.txt": func() jsonShapes { return printedShapes(t, os.Getenv("COLDPLANE_RECORD_BINARY")) },
	} {
		file := filepath.Join(dir, name)
		if _, err := os.Stat(file); err == nil {
			continue
		}
		now := shapes()
		text := "# PATH TYPE... [optional] [null]. No line is ever changed or removed.\n"
		for _, path := range slices.Sorted(maps.Keys(now)) {
			if !strings.Contains(path, " ") { // the key of a map, and no field
				text += path + " " + strings.Join(now[path], " ") + "\n"
			}
		}
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
		now.keep(t, file)
	}
}

// printedShapes runs jsonCommands. A field is optional if some object in its place lacks it.
func printedShapes(t *testing.T, exe string) jsonShapes {
	places := strings.NewReplacer("$NODES", incident, "$BUNDLE", "../../../testdata/golden/bundle-1.tar.zst", "$STORED", releasedDir+"/c12b6eab", "$MADE", compatInputs(t))
	shapes := jsonShapes{}
	for name, lines := range jsonCommands {
		var outputs []any
		for _, line := range lines {
			args := strings.Fields(line + " -o json")
			for i := range args {
				args[i] = places.Replace(args[i])
			}
			var errs bytes.Buffer
			c := exec.CommandContext(t.Context(), exe, args...)
			c.Stderr = &errs
			out, exit := c.Output() // not 0 for findings or damage
			var v any
			if err := json.Unmarshal(out, &v); err != nil {
				t.Fatalf("%s: %v (%v): %s", line, err, exit, &errs)
			}
			outputs = append(outputs, v)
		}
		shapes.addValues(name, outputs, false)
	}
	return shapes
}

// addValues records the decoded values that were seen at a path, and all that is in them.
func (s jsonShapes) addValues(path string, values []any, optional bool) {
	var words []string
	var elements []any
	fields, objects := map[string][]any{}, 0
	for _, v := range values {
		kind := "null"
		switch v := v.(type) {
		case string:
			kind = "string"
		case bool:
			kind = "boolean"
		case float64:
			kind = "number"
		case []any:
			kind, elements = "array", append(elements, v...)
		case map[string]any:
			kind = "object"
			objects++
			for name, field := range v {
				fields[name] = append(fields[name], field)
			}
		}
		words = append(words, kind)
	}
	slices.Sort(words)
	if s[path] = slices.Compact(words); optional {
		s[path] = append(s[path], "optional")
	}
	if len(elements) > 0 {
		s.addValues(path+"[]", elements, false)
	}
	for name, seen := range fields {
		s.addValues(path+"."+name, seen, len(seen) < objects)
	}
}

// compatInputs writes databases and logs that fill the fields which sound ones leave out.
func compatInputs(t *testing.T) string {
	const more = `removed 3f
meta consistent_index=10 term=2 voters=1f learners=2f clusterVersion=3.6.0
put /registry/secrets/shop/sealed enc=aescbc:key1 size=100
put /registry/pods/shop/web gvk=v1/Pod size=300 count=200
`
	const snap = "put /registry/pods/shop/web size=100 times=9\nstate\nmark 5 2\nsnap 2 5 members=a,b v2keys=flannel\n"
	build := func(spec string) []byte {
		db, err := storetest.Build(storeSpec + more + spec)
		if err != nil {
			t.Fatal(err)
		}
		return db
	}
	a := build("put /other value=a\n")
	holed := bytes.Clone(a)
	clear(holed[len(a)/8192*4096:][:4096]) // a page of pods
	files := map[string][]byte{
		"a.db":        a,
		"b.db":        build("put /other value=b\nmember 4f peer=https://192.0.2.14:2380\n"),
		"rootless.db": build("rootless\n"),
		"holed.db":    holed,
		"stub.db":     a[:3000],

		"logs/nodes/cp1/var/lib/etcd!wal":                                                []byte(walSpec + snap + "conf add-learner b\nconf force b\nstate vote=a\n"),
		"logs/nodes/cp1/var/lib/etcd/member/wal/0.tmp":                                   make([]byte, 64),
		"logs/nodes/cp2/var/lib/etcd!wal":                                                []byte(walSpec + "flip 900\n"),
		"logs/nodes/cp3/var/lib/etcd!wal":                                                []byte(walSpec + snap + "lost\n"),
		"logs/nodes/cp4/var/lib/etcd!wal":                                                []byte("node a cluster d\nmember a peer=https://192.0.2.11:2380\nmember b peer=https://192.0.2.12:2380\nconf add a\nconf add-learner b\nstate\n"),
		"logs/nodes/cp3/var/lib/etcd/member/snap/0000000000000001-0000000000000001.snap": []byte("damaged"),
	}
	if err := walframetest.Make(files); err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	bundletest.Write(t, dir, files)
	return dir
}
