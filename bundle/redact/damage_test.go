package redact

import (
	"bytes"
	"encoding/base64"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"coldplane/bundle/decode/boltpage"
	"coldplane/internal/tools/torture"
)

// smallStore returns a database with canaries, and the offsets of the bytes that say
// where something lies: page headers, element tables, the heads of buckets.
func smallStore(t testing.TB) (db []byte, structure []int) {
	path := filepath.Join(t.TempDir(), "db")
	writeStore(t, path, 1)
	db, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	f, err := boltpage.Open(bytes.NewReader(db), int64(len(db)))
	if err != nil {
		t.Fatal(err)
	}
	db = db[:f.DBSize()]
	add := func(from, n int) {
		for i := range n {
			structure = append(structure, from+i)
		}
	}
	for id := range f.HWM() {
		if at := int(id) * int(f.PageSize()); le64(db[at:]) == id {
			add(at, 16+16*max(1, int(le16(db[at+10:]))))
		}
	}
	buckets, err := f.NewWalk(boltpage.Limits{}).Buckets(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, b := range buckets {
		add(int(b.ValOff), 8)
		if at := int(b.ValOff) + 16; b.Inline() {
			add(at, 16+16*int(le16(db[at+10:])))
		}
	}
	return db, structure
}

func sector(db []byte, n int) []byte { return db[n*512%len(db):][:512] }

var defaultValues = sync.OnceValue(func() *Values { return NewValues(LevelValues, nil) })

// canaryFree judges what a scrub left.
func canaryFree(t *testing.T, b []byte) torture.Outcome {
	t.Helper()
	if at := bytes.Index(b, []byte("CANARY-")); at >= 0 {
		t.Errorf("a canary is left at %d, behind %q", at, b[max(0, at-48):at])
		return torture.Breach
	}
	return torture.Right
}

func scrubDamaged(t *testing.T, in []byte, inPlace bool) torture.Outcome {
	t.Helper()
	out := &fileAt{in}
	if !inPlace {
		out.b = make([]byte, len(in))
	}
	res, err := defaultValues().store(t.Context(), bytes.NewReader(in), int64(len(in)), out, StoreOptions{InPlace: inPlace})
	if err != nil {
		return torture.Refused
	}
	if res.Defects > 0 {
		t.Errorf("%d defects", res.Defects)
		return torture.Panic
	}
	return canaryFree(t, out.b)
}

func flipped(b []byte, at, bit int) []byte {
	b = bytes.Clone(b)
	b[at] ^= 1 << bit
	return b
}

// TestDamageLeaksNoSecret: a wrong length, tag or pointer, or what a sector held before,
// must not make a key or a name of a Secret's value.
func TestDamageLeaksNoSecret(t *testing.T) {
	const group = "scrubs of damaged stores"
	tables, sectors, secrets := torture.Row{Group: group, Class: "a bit of a page table"}, torture.Row{Group: group, Class: "a stale sector"}, torture.Row{Group: group, Class: "a bit of a Secret"}
	db, structure := smallStore(t)
	for bit := 0; bit < 8*len(structure); bit += torture.Count(7, 1, 1) {
		start := time.Now()
		tables.Add(scrubDamaged(t, flipped(db, structure[bit/8], bit%8), bit%3 == 0), time.Since(start))
	}
	for n := range len(db) / 512 {
		start, in := time.Now(), bytes.Clone(db)
		copy(sector(in, n), bytes.Repeat([]byte("CANARY-"), 80))
		sectors.Add(scrubDamaged(t, in, n%3 == 0), time.Since(start))
	}
	for n := range 64 { // lengths that one bit turns into those of their neighbours
		value := "CANARY-" + strings.Repeat("z", n)
		meta := metav1.ObjectMeta{Name: "b", Labels: map[string]string{"c": "d"}, Annotations: map[string]string{"e": value}}
		whole := protoValue(t, &corev1.Secret{ObjectMeta: meta, Type: "Opaque", Data: map[string][]byte{"f": []byte(value), "g": []byte(value)}}, "v1", "Secret")
		for bit := range 8 * len(whole) {
			start, b := time.Now(), flipped(whole, bit/8, bit%8)
			defaultValues().Scrub([]byte("/registry/secrets/a/b"), b)
			secrets.Add(canaryFree(t, b), time.Since(start))
		}
	}
	torture.Note(t, tables, sectors, secrets)
}

// TestBranchesStay: with its header broken a branch still leads to all its leaves.
func TestBranchesStay(t *testing.T) {
	db, _ := smallStore(t)
	hit := 0
	for at := 0; at < len(db); at += os.Getpagesize() {
		if le16(db[at+8:]) != 0x01 {
			continue
		}
		in := flipped(db, at, 6)
		want, _, damage := layout(t, in)
		if got, _, d := layout(t, scrub(t, in, LevelValues, false)); got != want || d != damage {
			t.Errorf("branch at %d: %d places of damage became %d; same elements: %t", at, damage, d, got == want)
		}
		hit += damage
	}
	if hit == 0 {
		t.Error("no branch in use was damaged")
	}
}

// TestForeignSectorInWhatIsKept: at no place of a long field does it pass for a part of it.
func TestForeignSectorInWhatIsKept(t *testing.T) {
	ca, err := os.ReadFile("../../testdata/incident/nodes/cp1/etc/kubernetes/pki/ca.crt")
	if err != nil {
		t.Fatal(err)
	}
	ca = bytes.Repeat(ca, 3)
	inJSON := base64.StdEncoding.EncodeToString(ca)
	hook := &admissionv1.ValidatingWebhookConfiguration{Webhooks: []admissionv1.ValidatingWebhook{{ClientConfig: admissionv1.WebhookClientConfig{CABundle: ca}}}}
	ends := &corev1.Endpoints{Subsets: []corev1.EndpointSubset{{Addresses: slices.Repeat([]corev1.EndpointAddress{{IP: "192.0.2.1"}}, 80)}}}
	for kept, whole := range map[string][]byte{
		inJSON:      []byte(`{"apiVersion":"apiregistration.k8s.io/v1","kind":"APIService","spec":{"caBundle":"` + inJSON + `"}}`),
		string(ca):  protoValue(t, hook, "admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration"),
		"192.0.2.1": protoValue(t, ends, "v1", "Endpoints"),
	} {
		for at := 0; at+sectorBytes < len(whole); at += 3 {
			b := bytes.Clone(whole)
			copy(b[at:], bytes.Repeat([]byte("CANARY77"), sectorBytes/8))
			if defaultValues().Scrub([]byte("/registry/a/b"), b); bytes.Contains(b, []byte("CANARY")) {
				t.Fatalf("at %d: %q", at, b)
			}
		}
		if defaultValues().Scrub([]byte("/registry/a/b"), whole); !bytes.Contains(whole, []byte(kept)) {
			t.Errorf("sound, and overwritten: %q", whole)
		}
	}
}

func TestDrawnKeysOfCustomResources(t *testing.T) {
	b := []byte(`{"apiVersion":"a.io/v1","kind":"A","spec":{"x509v3Tokens":{"Zq8Le3kMe4Xy7Tk2":"admin"}}}`)
	if defaultValues().Scrub([]byte("/registry/a.io/as/b"), b); bytes.Contains(b, []byte("Zq8")) || !bytes.Contains(b, []byte("x509v3Tokens")) {
		t.Errorf("%s", b)
	}
}
