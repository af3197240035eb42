package helm

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"runtime"
	"strings"
	"testing"

	"coldplane/internal/evidence/helm/helmtest"
)

func decoded(payload string) (string, Problem) {
	apis, problem := decode([]byte(payload), &budget{work: maxReleaseWork, objects: maxObjects})
	return strings.Trim(fmt.Sprint(apis), "[]"), problem
}

func payloadOf(manifest string) string { return helmtest.Payload(helmtest.JSON(manifest, "planted")) }

// realRelease was printed by helm 4.2.0: helm install --dry-run=client -o json.
func realRelease(t testing.TB) []byte {
	b, err := os.ReadFile("testdata/release.json")
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestRealRelease(t *testing.T) {
	const want = "{policy/v1beta1 PodDisruptionBudget [shop]} {v1 Secret [shop-db]} {flowcontrol.apiserver.k8s.io/v1beta3 FlowSchema [shop]}"
	for _, payload := range []string{helmtest.Payload(realRelease(t)), base64.StdEncoding.EncodeToString(realRelease(t))} {
		if got, problem := decoded(payload); got != want || problem != "" {
			t.Errorf("got %s, problem %q", got, problem)
		}
	}
}

func TestManifests(t *testing.T) {
	const pod, one = "apiVersion: v1\nkind: Pod\nmetadata:\n  name: a\n", "{v1 Pod [a]}"
	for name, c := range map[string]struct {
		manifest, want string
		problem        Problem
	}{
		"empty documents":   {"---\n# Source: a\n--- # b\n\n---\nnull\n---\n" + pod, one, ""},
		"CRLF":              {strings.ReplaceAll("---\n"+pod+"spec:\n  a: b\n---\n"+pod, "\n", "\r\n"), "{v1 Pod [a a]}", ""},
		"indented":          {"  apiVersion: v1\n  spec:\n    kind: Planted\n  kind: Pod\n  metadata:\n    name: a", one, ""},
		"quoted keys":       {"\"apiVersion\": 'v1'\n'kind' : Pod\nmetadata: {name: a}", one, ""},
		"flow over lines":   {"apiVersion: v1\nspec: {\n  a: b\n}\nkind: Pod\nmetadata: {\n  name: a\n}", one, ""},
		"JSON":              {"{\n \"kind\": \"Pod\",\n \"spec\": {},\n \"apiVersion\": \"v1\",\n \"metadata\": {\"name\": \"a\"}\n}", one, ""},
		"folded name":       {"apiVersion: v1\nkind: Pod\nmetadata:\n  name: >-\n    a\n", one, ""},
		"unindented list":   {"rules:\n- kind: Planted\n  name: planted\n-\n  name: planted\n" + pod, one, ""},
		"owner":             {"apiVersion: v1\nkind: Pod\nmetadata:\n  ownerReferences:\n  - name: planted\n  name: a", one, ""},
		"list":              {"apiVersion: v1\nitems:\n- data:\n    kind: Planted\n  apiVersion: v1\n  kind: Pod\n  metadata:\n    name: a\n  spec: {}\n- {apiVersion: v1, kind: Pod}\nkind: List", "{v1 Pod [a ]}", ""},
		"role":              {"apiVersion: a.b/v1\nkind: Role\nmetadata:\n  name: system:a", "{a.b/v1 Role [system:a]}", ""},
		"large value":       {"data:\n  a: " + strings.Repeat("é\\\"", maxOutline) + "\n" + pod, one, ""},
		"repeated key":      {pod + "apiVersion: v1\n", one, ""},
		"invalid name":      {"apiVersion: v1\nkind: Pod\nmetadata:\n  name: Planted=1", "{v1 Pod []}", ""},
		"alias as name":     {"apiVersion: &planted v1\nkind: Pod\nmetadata:\n  name: *planted", "{v1 Pod []}", ""},
		"invalid kind":      {"apiVersion: v1\nkind: planted secret\n---\n" + pod, one, Damaged},
		"invalid version":   {"apiVersion: planted\nkind: Pod", "", Damaged},
		"key inside a text": {pod + "data: \"a\nkind: Planted\n\"", "", Damaged},
		"not YAML":          {"kind: [\n---\n" + pod, one, Damaged},
		"large JSON":        {`{"a": "` + strings.Repeat("a", maxOutline) + "\"}\n---\n" + pod, one, TooLarge},
	} {
		if got, problem := decoded(payloadOf(c.manifest)); got != c.want || problem != c.problem {
			t.Errorf("%s: got %s, problem %q", name, got, problem)
		}
	}
}

func TestOnlyTheManifestIsRead(t *testing.T) {
	const decoy = `"apiVersion: v1\nkind: Planted"`
	for pad := range 6 { // escapes on both sides of the end of the buffer
		release := `{"a": "` + strings.Repeat("a", 4084+pad) + `\\\"\\", "config": {"manifest": ` + decoy + `}, "b": "manifest", "manifests": ` + decoy +
			`, "manifest": "apiVersion: v1\n\u006bind: Pod", "hooks": [{"manifest": ` + decoy + `}]}`
		if got, problem := decoded(base64.StdEncoding.EncodeToString([]byte(release))); got != "{v1 Pod []}" || problem != "" {
			t.Errorf("%d: got %s, problem %q", pad, got, problem)
		}
	}
}

func TestDamagedPayloadGivesNothing(t *testing.T) {
	whole, _ := base64.StdEncoding.DecodeString(helmtest.Payload(realRelease(t)))
	wrongSum := bytes.Clone(whole)
	wrongSum[len(whole)-8] ^= 1
	for i, b := range [][]byte{wrongSum, whole[:len(whole)-20], whole[:5], []byte("text"), []byte(`{"manifest": "kind`)} {
		if got, problem := decoded(base64.StdEncoding.EncodeToString(b)); got != "" || problem != Damaged {
			t.Errorf("%d: got %s, problem %q", i, got, problem)
		}
	}
}

func TestBombs(t *testing.T) {
	for name, payload := range map[string]string{
		"values":    helmtest.Payload([]byte(`{"config": "` + strings.Repeat("a", 16<<20) + `"}`)),
		"line":      payloadOf(strings.Repeat("a", 16<<20)),
		"documents": payloadOf(strings.Repeat("---\na\n", 1<<20)),
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, problem := decode([]byte(payload), &budget{work: 1 << 20, objects: maxObjects})
		runtime.ReadMemStats(&after)
		if used := after.TotalAlloc - before.TotalAlloc; problem != TooLarge || used > 4<<20 {
			t.Errorf("%s: problem %q after %d bytes of memory", name, problem, used)
		}
	}
	if _, problem := decode([]byte(payloadOf(strings.Repeat("---\napiVersion: v1\nkind: Pod\n", 3))), &budget{work: maxWork, objects: 2}); problem != TooLarge {
		t.Errorf("too many objects: problem %q", problem)
	}
}

func secretJSON(status, payload string) []byte {
	b, _ := json.Marshal(map[string]any{"kind": "Secret", "metadata": map[string]any{"labels": map[string]string{"status": status}}, "data": map[string][]byte{"release": []byte(payload)}})
	return b
}

func TestChoiceOfRevision(t *testing.T) {
	for history, want := range map[string]string{
		"superseded deployed":            "2 of 2",
		"deployed deployed failed":       "2 of 3",
		"deployed pending-upgrade":       "1 of 2",
		"superseded failed":              "2 of 2",
		"deployed deleted":               "1 of 1",
		"deployed uninstalled":           "",
		"uninstalled deployed":           "2 of 2",
		"deployed encrypted failed":      "2 of 3 encrypted",
		"encrypted deployed":             "2 of 2",
		strings.Repeat("deployed ", 101): "101 of 101",
	} {
		var index Index
		statuses := strings.Fields(history)
		for i, status := range statuses {
			key := fmt.Sprintf("/custom/secrets/web/%sshop.v2.v%d", NamePrefix, i+1)
			index.Add(Record{Key: key, Rev: 2, Off: int64(i), Deleted: status == "deleted"})
			index.Add(Record{Key: key, Rev: 1, Off: -1})
		}
		index.Add(Record{Key: "/custom/secrets/web/" + NamePrefix + "not a name.v1"})
		got := ""
		for _, r := range index.Read(t.Context(), func(r Record) ([]byte, error) {
			if statuses[r.Off] == "encrypted" {
				return []byte("k8s:enc:aescbc:v1:key1:abc"), nil
			}
			return secretJSON(statuses[r.Off], payloadOf("")), nil
		}).Releases {
			got += strings.TrimSpace(fmt.Sprintf("%d of %d %s", r.Revision, r.Latest, r.Problem))
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", history, got, want)
		}
	}
}

// FuzzRelease takes the input as a stored value, a payload, the JSON of a release and a manifest.
// None may panic, and every string that comes out is valid.
func FuzzRelease(f *testing.F) {
	f.Add(realRelease(f))
	f.Add(secretJSON("deployed", helmtest.Payload(realRelease(f))))
	f.Add([]byte(helmtest.Payload(realRelease(f))))
	f.Add([]byte("---\nkind: List\nitems:\n- spec:\n  - a\n  apiVersion: &a v1\n  kind: Pod\n  metadata: {name: *a}\n"))
	f.Fuzz(func(t *testing.T, b []byte) {
		for _, payload := range [][]byte{unwrap(b).payload, b, base64.StdEncoding.AppendEncode(nil, b), base64.StdEncoding.AppendEncode(nil, helmtest.JSON(string(b), ""))} {
			apis, _ := decode(payload, &budget{work: 1 << 20, objects: 100})
			for _, api := range apis {
				if !validAPIVersion(api.APIVersion) || !validKind(api.Kind) {
					t.Errorf("invalid API: %q", api)
				}
				for _, name := range api.Names {
					if name != "" && !validName(name) {
						t.Errorf("invalid name: %q", name)
					}
				}
			}
		}
	})
}

// BenchmarkDecode reads a release of 100 objects and 1 MB of JSON.
func BenchmarkDecode(b *testing.B) {
	object := "---\napiVersion: apps/v1\nkind: Deployment\nmetadata:\n  name: a\nspec:\n" + strings.Repeat("  field: some value\n", 250)
	release := helmtest.JSON(strings.Repeat(object, 100), strings.Repeat(string(realRelease(b)), 80))
	payload := helmtest.Payload(release)
	b.SetBytes(int64(len(release)))
	for b.Loop() {
		if _, problem := decoded(payload); problem != "" {
			b.Fatal(problem)
		}
	}
}
