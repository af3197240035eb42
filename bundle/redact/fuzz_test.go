package redact

import (
	"bytes"
	"encoding/json"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"coldplane/bundle/decode/kubevalue"
	"coldplane/bundle/redact/redacttest"
)

// alarm is what the scanner over a finished bundle says of an entry.
func alarm(s *Scanner, b []byte) error {
	s.err = nil
	s.Begin("entry")
	_, _ = s.Write(b) // it does not fail
	return s.End()
}

// fileScrubbers are the treatments of files, each with a file that it is made for.
var fileScrubbers = []struct {
	scrub  func([]byte)
	sample string
}{
	{Arguments, "[Service]\nDescription=kubelet\nEnvironment=\"A=--config=/a --token b\"\nExecStart=/bin/kubelet \\\n  --v 2 $A # c\n"},
	{RuntimeConfig, "version = 2\n[plugins.\"cri\".registry.auth]\n  password = \"a\"\n[b]\nendpoint = [\n \"https://u:p@h\",\n] # c\n"},
	{HostFile, "192.0.2.1 cp1 # c\n; d\n"},
	{KubeadmText, "kind: ClusterConfiguration\napiServer:\n  extraArgs:\n  - {name: v, value: '2'}\ntoken: a\n"},
	{func(b []byte) { Config(b) }, "kind: ConfigMap\ndata:\n  ClusterConfiguration: |\n    etcd: {local: {dataDir: /a}}\n    certificateKey: b\n"},
	{func(b []byte) { Manifest(b) }, "kind: Pod\nspec:\n  containers:\n  - command: [etcd, --name, a, '--b=c']\n    image: u:p@r/i\n    env:\n    - {name: ETCD_NAME, value: \"a\"} # c\n"},
	{func(b []byte) { KubeconfigKeys(b); Kubeconfig(b) }, "clusters:\n- cluster: {server: 'https://u:p@h'}\nusers:\n- name: u\n  user:\n    client-key-data: QUJDREVGR0hJ\n    token: >\n      a\n"},
	{func(b []byte) { EncryptionConfig(b) }, "resources:\n- providers:\n  - aescbc: {keys: [{name: a, secret: QUJDREVGR0hJ}]}\n"},
	{func(b []byte) { OtherConfig(b) }, "kind: Policy\n---\nrules: [a]\n"},
	{func(b []byte) { Manifest(b) }, "spec:\n  containers:\n  - args:\n    - |\n      a; exec etcd --name='a b' \\\n        --c d\n    - \"--v\\u003d$(V)\\\n      \\n\"\n    - 'a''b\n      c'\n    env: [{name: V, value: a}]\n"},
}

type inMemory struct {
	io.ReaderAt
	io.WriterAt
}

// FuzzText: whatever stands in the lines before it, a secret of a known shape or value is
// overwritten. No treatment of a text moves a line, or leaves what raises the alarm:
// one odd line would cost the whole bundle. pick chooses the secret and the treatment.
func FuzzText(f *testing.F) {
	shapes := redacttest.Shapes(rand.New(rand.NewPCG(2, 2)))
	for i, s := range redacttest.Shapes(rand.New(rand.NewPCG(1, 1))) {
		f.Add([]byte(s.Text), uint16(i))
	}
	for i, s := range fileScrubbers {
		f.Add([]byte(s.sample), uint16(i))
	}
	for _, c := range []string{"\x14", "x"} { // the scanner shortens such runs
		f.Add([]byte("https://somebody:p"+strings.Repeat(c, 3000)+"@h/"), uint16(0))
	}
	scanner := NewScanner()
	f.Fuzz(func(t *testing.T, in []byte, pick uint16) {
		treat := func(scrub func([]byte), text []byte) []byte {
			out := bytes.Clone(text)
			scrub(out)
			if !slices.Equal(lineStarts(text), lineStarts(out)) {
				t.Fatalf("lines moved: %q became %q", text, out)
			}
			if err := alarm(scanner, out); err != nil {
				t.Fatalf("%v: %q became %q", err, text, out)
			}
			return out
		}
		treat(fileScrubbers[int(pick)%len(fileScrubbers)].scrub, in)
		known := &Scanner{known: scanner.known}
		for _, password := range append(Named(in), []byte("Winter26!")) {
			known.Password(password)
		}
		treat(func(b []byte) {
			Text(b)
			if _, err := known.Conceal(inMemory{bytes.NewReader(b), &fileAt{b}}, 0, int64(len(b))); err != nil || bytes.Contains(b, []byte("Winter26!")) {
				t.Fatalf("a known password is left in %q: %v", b, err)
			}
		}, slices.Concat(in, []byte("Winter26!")))
		s := shapes[int(pick)%len(shapes)]
		out := treat(func(b []byte) { Text(b) }, slices.Concat(in, []byte("\n"+s.Text+"\n")))
		if leaks(out[len(in):], s.Secret) {
			t.Fatalf("%s is left behind %q: %q", s.Name, in, out)
		}
	})
}

// secretIn decodes a stored value with Kubernetes' own code, when it is a Secret.
func secretIn(v []byte) (s corev1.Secret, ok bool) {
	if envelope, is := bytes.CutPrefix(v, []byte("k8s\x00")); is {
		var u runtime.Unknown
		ok = u.Unmarshal(envelope) == nil && u.Kind == "Secret" && u.APIVersion == "v1" && s.Unmarshal(u.Raw) == nil
		return s, ok
	}
	ok = json.Unmarshal(v, &s) == nil && s.Kind == "Secret" && s.APIVersion == "v1"
	return s, ok
}

// FuzzScrubValue: at every level and under any key, Kubernetes' decoder finds no
// canary in the data of a Secret that was scrubbed, and protobuf and ciphertext can
// still be told as such.
func FuzzScrubValue(f *testing.F) {
	const planted = "CANARY"
	meta := metav1.ObjectMeta{Name: "a", Namespace: "kube-system", Labels: map[string]string{"b": "c"}, Annotations: map[string]string{"d": "e"}}
	secret := &corev1.Secret{ObjectMeta: meta, Data: map[string][]byte{"tls.crt": []byte(planted), "expiration": []byte(planted)}, StringData: map[string]string{"a": planted}}
	for _, s := range []struct {
		key, kind string
		object    runtime.Object
	}{
		{"/registry/secrets/kube-system/bootstrap-token-a", "Secret", secret},
		{"/x", "Secret", secret},
		{"/registry/configmaps/kube-system/kubeadm-config", "ConfigMap", &corev1.ConfigMap{ObjectMeta: meta, Data: map[string]string{"ClusterConfiguration": "kind: a", "Corefile": "b"}}},
		{"/registry/pods/kube-system/a", "Pod", &corev1.Pod{ObjectMeta: meta, Spec: corev1.PodSpec{Containers: []corev1.Container{{Image: "a", Command: []string{"--b=c"}}}}}},
		{"/registry/events/kube-system/a", "Event", &corev1.Event{ObjectMeta: meta, Message: "password=a"}},
	} {
		f.Add([]byte(s.key), protoValue(f, s.object, "v1", s.kind))
		b, err := json.Marshal(s.object)
		if err != nil {
			f.Fatal(err)
		}
		f.Add([]byte(s.key), b)
	}
	f.Add([]byte("/x"), []byte(`{"apiVersion":"v1","kind":"Secret","stringData":{"a":"CANARY"}}`))
	f.Add([]byte("/x"), []byte(`{"apiVersion":"v1","kind":"S\u0065cret","stringData":{"a":"CANARY"}}`))
	f.Add([]byte("/x"), []byte("k8s:enc:aescbc:v1:key:abc"))
	f.Add([]byte("/x"), []byte(`{"apiVersion":"apiregistration.k8s.io/v1","kind":"APIService","spec":{"caBundle":"`+strings.Repeat("QUJD", 200)+`"}}`))
	f.Add([]byte("/kube-system/a"), []byte(`{"apiVersion":"v1","kind":"Event","message":"a\n\u003c\ud83d\ude00 password=\"b\/c\""}`))
	levels := []*Values{NewValues(LevelSecrets, nil), NewValues(LevelValues, NewScanner().Secret), NewValues(LevelStructure, nil)}
	f.Fuzz(func(t *testing.T, key, v []byte) {
		for _, values := range levels {
			b := bytes.Clone(v)
			values.Scrub(key, b)
			if s, ok := secretIn(b); ok {
				var data []byte
				for _, d := range s.Data {
					data = append(data, d...)
				}
				for _, d := range s.StringData {
					data = append(data, d...)
				}
				if bytes.Contains(data, []byte(planted)) {
					t.Fatalf("level %s leaves %q", values.level, b)
				}
			}
			form := kubevalue.FormOf(v)
			if (form == kubevalue.Protobuf || kubevalue.EncryptionPrefix(v) != nil) && kubevalue.FormOf(b) != form {
				t.Fatalf("form %v became %v", form, kubevalue.FormOf(b))
			}
		}
	})
}

// FuzzScrubStore: however the pointers, positions and lengths of a database are
// damaged, no canary is in its scrubbed copy, and no value meets a defect. Each three
// bytes of edits name a byte of the structure and its new value; before that, one
// sector is written over another.
func FuzzScrubStore(f *testing.F) {
	db, structure := smallStore(f)
	f.Add([]byte{}, false, uint8(0), uint8(0))
	f.Add([]byte{0, 90, 255, 1, 0, 7}, true, uint8(17), uint8(42))
	f.Fuzz(func(t *testing.T, edits []byte, inPlace bool, from, to uint8) {
		in := bytes.Clone(db)
		copy(sector(in, int(to)), sector(db, int(from)))
		for ; len(edits) >= 3; edits = edits[3:] {
			in[structure[int(le16(edits))%len(structure)]] = edits[2]
		}
		scrubDamaged(t, in, inPlace)
	})
}
