package e2e

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"io"
	"math/rand/v2"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/bundle/archive"
	"coldplane/internal/tools/torture"
	"coldplane/report/formats"
)

// window is how many characters of a secret in a row are a leak.
const window = 10

// A sniffer finds parts of secrets in texts.
type sniffer struct {
	parts map[string]string // window -> where its secret was planted
	found map[string]string // place -> where it turned up
}

// newSniffer takes the windows that only one secret has: what shapes have in
// common, as the head of a token, is no secret.
func newSniffer(buried map[string]string) *sniffer {
	s := &sniffer{parts: map[string]string{}, found: map[string]string{}}
	common := map[string]bool{}
	for secret, place := range buried {
		own := map[string]bool{}
		for _, x := range []string{secret, squeezed(secret), reversed(secret)} {
			n := min(window, len(x))
			for i := 0; i+n <= len(x); i++ {
				own[x[i:i+n]] = true
			}
		}
		for w := range own {
			if strings.Trim(w, "x1 ,") == "" {
				continue // what masked texts look like
			}
			if _, ok := s.parts[w]; ok {
				common[w] = true
			}
			s.parts[w] = place
		}
	}
	for w := range common {
		delete(s.parts, w)
	}
	return s
}

func reversed(s string) string {
	b := []byte(s)
	slices.Reverse(b)
	return string(b)
}

var criPrefix = regexp.MustCompile(`(?m)^\S+Z std(?:err|out) [PF] `)

// squeezed is a text without what lines are broken with.
func squeezed(s string) string {
	return strings.NewReplacer("\n", "", "\r", "", " ", "", "\t", "", `\n`, "", `\`, "", "\x00", "").Replace(criPrefix.ReplaceAllString(s, ""))
}

var (
	base64Run = regexp.MustCompile(`[A-Za-z0-9+/_-]{12,}={0,2}`)
	hexRun    = regexp.MustCompile(`(?:[0-9a-fA-F]{2}){10,}`)
)

// sniff looks at a text and at all that can be read out of it.
func (s *sniffer) sniff(where, text string) { s.decode(where, text, 0) }

func (s *sniffer) decode(where, text string, depth int) {
	if depth > 3 || len(text) < 9 {
		return
	}
	s.look(where, text)
	if depth < 2 {
		forms := map[string]bool{squeezed(text): true, html.UnescapeString(text): true}
		if u, err := url.QueryUnescape(text); err == nil {
			forms[u] = true
		}
		var u string
		if json.Unmarshal([]byte(`"`+strings.NewReplacer(`"`, "", "\n", " ").Replace(text)+`"`), &u) == nil {
			forms[u] = true
		}
		for f := range forms {
			s.look(where, f)
		}
	}
	if strings.HasPrefix(text, "\x1f\x8b") {
		if z, err := gzip.NewReader(strings.NewReader(text)); err == nil {
			b, _ := io.ReadAll(io.LimitReader(z, 1<<24)) // as far as it goes
			s.decode(where+" gunzipped", string(b), depth+1)
		}
	}
	for _, r := range base64Run.FindAllString(text, -1) {
		for _, e := range []*base64.Encoding{base64.RawStdEncoding, base64.RawURLEncoding} {
			if b, err := e.DecodeString(strings.TrimRight(r, "=")); err == nil {
				s.decode(where+" in base64", string(b), depth+1)
			}
		}
	}
	for _, r := range hexRun.FindAllString(text, -1) {
		if b, err := hex.DecodeString(r); err == nil {
			s.look(where+" in hex", string(b))
		}
	}
}

func (s *sniffer) look(where, text string) {
	for i := 0; i+9 <= len(text); i++ {
		for _, n := range []int{9, window} { // the shortest secrets have nine
			if i+n > len(text) {
				continue
			}
			if place, ok := s.parts[text[i:i+n]]; ok && s.found[place] == "" {
				s.found[place] = fmt.Sprintf("%s: %.120q", where, text[max(0, i-30):min(len(text), i+40)])
			}
		}
	}
}

// entries are all entries of a bundle, and the bytes of the archive around them.
func entries(t *testing.T, p string) map[string]string {
	t.Helper()
	f, err := os.Open(p)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	r, err := archive.Unwrap(f, nil)
	if err != nil {
		t.Fatal(err)
	}
	plain, err := io.ReadAll(r)
	if err != nil {
		t.Fatal(err)
	}
	out := map[string]string{}
	for tr := tar.NewReader(bytes.NewReader(plain)); ; {
		h, err := tr.Next()
		if errors.Is(err, io.EOF) {
			return out
		}
		if err != nil {
			t.Fatal(err)
		}
		b, err := io.ReadAll(tr)
		if err != nil {
			t.Fatal(err)
		}
		out[h.Name] = string(b)
		out["the header of "+h.Name] = fmt.Sprintf("%+v", h)
	}
}

// A secret of every shape in every place where nodes and stores have secrets: none
// is in the bundle, however it is decoded, in no report of it, and none is printed.
func TestSlowNoSecretAnywhere(t *testing.T) {
	tree := t.TempDir()
	m := newEtcdMember(t, tree, "cp1")
	g := &garden{t: t, root: m.root, r: rand.New(rand.NewPCG(2026, 1)), buried: map[string]string{}}
	m.start(t, m.initial(), "new")
	m.ready(t)
	c := m.dial(t)
	g.store(c)
	m.stop()
	g.plant()
	m.manifest(t)
	t.Logf("%d secrets in %d places", len(g.buried), g.places)
	if g.places < 100 || len(g.buried) < 60*80 {
		t.Errorf("only %d secrets in %d places", len(g.buried), g.places)
	}
	s := newSniffer(g.buried)

	bundle := filepath.Join(t.TempDir(), "b.tar.zst")
	code, out, errs := coldplane(t, "collect", "-v", "--root", g.root, "-o", bundle, "--rate", "0", "--low-priority=false", "--reserve", "0",
		"--case-id", g.lines("L34 --case-id", ""), "--label", g.lines("L34 --label", ""))
	s.sniff("output of collect", out+"\n"+errs)
	if code != exitOK {
		t.Fatalf("collect: %d: %s", code, errs)
	}
	all := entries(t, bundle)
	for _, want := range []string{"var/lib/etcd/member/snap/db", "etc/kubernetes/admin.conf", "etc/kubernetes/manifests/kube-apiserver.yaml", "etcd/wal-index.jsonl", "kubeadm-config.yaml"} {
		if all[want] == "" {
			t.Errorf("%s is not in the bundle", want)
		}
	}
	for name, text := range all {
		s.sniff("bundle, "+name, text)
	}
	for what, in := range map[string]string{"bundle": bundle} {
		dir := t.TempDir()
		args := []string{"analyze", "-v", in, "--as-of", time.Now().UTC().Format(time.RFC3339), "--fail-on", "none"}
		for _, f := range formats.Names() {
			args = append(args, "--report", f+"="+filepath.Join(dir, f))
		}
		code, out, errs := coldplane(t, args...)
		if code != exitOK {
			t.Fatalf("analyze %s: %d: %s", what, code, errs)
		}
		s.sniff("output of analyze, "+what, out+"\n"+errs)
		for _, f := range formats.Names() {
			b, err := os.ReadFile(filepath.Join(dir, f))
			if err != nil || len(b) == 0 {
				t.Fatalf("%s: %d bytes, %v", f, len(b), err)
			}
			s.sniff("report "+f+" of the "+what, string(b))
		}
	}
	for _, args := range [][]string{{"inspect", bundle}, {"verify", bundle}, {"certs", g.root}, {"collect", "--dry-run", "--root", g.root}} {
		_, out, errs := coldplane(t, args...)
		s.sniff("output of "+args[0], out+"\n"+errs)
	}
	sniffHandOver(t, s, g.root, bundle)
	row := torture.Row{Group: "planted secrets", Class: fmt.Sprintf("in %d places", g.places)}
	row.Counts[torture.Right] = len(g.buried) - len(s.found)
	defer func() { torture.Note(t, row) }()
	for place, where := range s.found {
		if slices.ContainsFunc([]string{"L13", "L28", "hosts", "fstab"}, func(p string) bool { return strings.HasPrefix(place, p) }) && strings.Contains(place, ", aes ") {
			row.Counts[torture.Blind]++ // base64 alone in a free text is told by its looks: most, not all of it
			continue
		}
		row.Counts[torture.Breach]++
		t.Errorf("%s\n\tis in %s", place, where)
	}
}
