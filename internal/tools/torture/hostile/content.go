package hostile

import (
	"bytes"
	"encoding/pem"
	"fmt"
	"math/rand/v2"
	"strings"

	"coldplane/bundle/archive"
	"coldplane/report/reporttest"
)

// damage changes bytes in the ways of disks, memory and copies.
func damage(r *rand.Rand, b []byte) []byte {
	if len(b) == 0 {
		return []byte{byte(r.Uint32())}
	}
	at := r.IntN(len(b))
	end := min(len(b), at+1+r.IntN(4096))
	switch r.IntN(8) {
	case 0:
		return b[:at]
	case 1:
		clear(b[at:end])
	case 2:
		for i := at; i < end; i++ {
			b[i] = byte(r.Uint32())
		}
	case 3:
		return append(b[:at:at], b[end:]...)
	case 4:
		return bytes.Join([][]byte{b[:at], b[at:end], b[at:end], b[end:]}, nil)
	case 5:
		return bytes.Join([][]byte{b[:at], []byte(anyString(r)), b[at:]}, nil)
	default:
		for range 1 + r.IntN(16) {
			b[r.IntN(len(b))] ^= 1 << r.IntN(8)
		}
	}
	return b
}

func anyString(r *rand.Rand) string {
	hs := reporttest.HostileStrings()
	return hs[r.IntN(len(hs))]
}

// among puts a text before, behind or in place of a content.
func among(r *rand.Rand, b []byte, text string) []byte {
	switch r.IntN(3) {
	case 0:
		return append([]byte(text+"\n"), b...)
	case 1:
		return append(b, "\n"+text...)
	}
	return []byte(text)
}

func hostileYAML(r *rand.Rand, b []byte) []byte {
	n := 1 << r.IntN(15)
	laughs := "a0: &a0 [x,x,x,x,x,x,x,x,x]\n"
	for i := range 9 {
		laughs += fmt.Sprintf("a%d: &a%d [%s]\n", i+1, i+1, strings.Repeat(fmt.Sprintf("*a%d,", i), 9))
	}
	forms := []string{
		laughs, "big: &b " + strings.Repeat("y", n) + "\nmany: [" + strings.Repeat("*b,", n) + "]",
		"me: &m\n  again: *m", strings.Repeat("[", n), strings.Repeat("- ", n), strings.Repeat("? ", n), "a: " + strings.Repeat("{a: ", n) + strings.Repeat("}", n),
		strings.Repeat("---\nkind: Pod\n", n/64+1), strings.Repeat("k: 1\n", n), "x: !!binary " + strings.Repeat("QUFB", n), "\xef\xbb\xbf---\n...\n%YAML 9.9\n---\nx: 1",
		"spec: {containers: [{command: [kube-apiserver, " + strings.Repeat(`"--x=1",`, n) + "]}]}", "apiVersion: v1\nkind: Pod\nmetadata: 7\nspec: []\n", "apiVersion: 1\nkind: {}\n",
		"kind: Pod\nspec:\n  containers:\n  - command: 5\n    volumeMounts: x\n  volumes: {}\n", "<<: {kind: Pod}\n", "a: .nan\nb: 0x" + strings.Repeat("f", 400) + "\nc: 1e999999\n",
		"users: [{user: {client-certificate-data: " + strings.Repeat("!", 40) + "}}]\nclusters: [null]\ncontexts: 3\ncurrent-context: []",
	}
	if r.IntN(3) == 0 {
		return damage(r, b)
	}
	return among(r, b, forms[r.IntN(len(forms))])
}

func hostileJSON(r *rand.Rand, b []byte) []byte {
	n := 1 << r.IntN(17)
	forms := []string{
		strings.Repeat("[", n), strings.Repeat(`{"a":`, n), strings.Repeat("[", n) + strings.Repeat("]", n), `{"a":1e99999999}`, `{"items":[` + strings.Repeat("null,", n) + `null]}`,
		`{"` + strings.Repeat("k", n) + `":"\ud800"}`, strings.Repeat(`{"containers":[{"id":7,"state":[]}]}`+"\n", n/64+1), `{"containers":{"0":1}}`, `[]`, `null`, `"` + strings.Repeat(`\u0000`, n/8),
	}
	if r.IntN(3) == 0 {
		return damage(r, b)
	}
	return among(r, b, forms[r.IntN(len(forms))])
}

func hostilePEM(r *rand.Rand, b []byte) []byte {
	n := 1 << r.IntN(13)
	label := []string{"CERTIFICATE", "PUBLIC KEY", "X509 CRL", "TRUSTED CERTIFICATE", "CERTIFICATE REQUEST"}[r.IntN(5)]
	if p, _ := pem.Decode(b); p != nil && r.IntN(2) == 0 {
		p.Bytes = damage(r, p.Bytes)
		return pem.EncodeToMemory(p)
	}
	forms := []string{
		strings.Repeat("-----BEGIN "+label+"-----\n", n), strings.Repeat("-----BEGIN "+label+"-----\nQUFB\n-----END "+label+"-----\n", n), strings.Repeat(string(b), 1+r.IntN(300)),
		"-----BEGIN " + label + "-----\n" + strings.Repeat("MIIB", n) + "\n-----END " + label + "-----\n", "-----BEGIN " + label + "-----\n" + strings.Repeat("X-Header: y\n", n) + "\n\n-----END " + label + "-----\n",
	}
	return among(r, b, forms[r.IntN(len(forms))])
}

func hostileLog(r *rand.Rand, b []byte) []byte {
	n := 1 << r.IntN(21)
	const cri = "2026-05-12T09:00:00.000000000Z stderr F "
	forms := []string{
		strings.Repeat("x", n), cri + strings.Repeat(`{"level":"warn",`, n/16), strings.Repeat("\x00", n), strings.Repeat("\r\n", n), strings.Repeat(cri+anyString(r)+"\n", 1+n/8192),
		strings.Repeat("2026-05-12T09:00:00Z stderr P part ", n/64+1), "9999-99-99T99:99:99Z stderr F x\n0000-01-01T00:00:00Z stdout F y\n",
		cri + `{"level":"fatal","ts":"` + strings.Repeat("9", 400) + `","msg":{"a":[1]},"error":7}` + "\n", "\x1f\x8b\x08\x00 no gzip", cri + "E0512 99:99:99.999999 99999999999999999999 x.go:-1] " + anyString(r) + "\n",
	}
	if r.IntN(3) == 0 {
		return damage(r, b)
	}
	return among(r, b, forms[r.IntN(len(forms))])
}

// strange puts strings that act on whoever shows them where reports quote: names,
// values of flags, log lines, names of files.
func strange(r *rand.Rand, b *Base) Input {
	c := b.with(func(files []File) []File {
		for i := range files {
			f := &files[i]
			s := strings.Map(func(r rune) rune {
				if r == '\n' || r == 0 {
					return ' '
				}
				return r
			}, strings.ToValidUTF8(anyString(r), "?"))
			if strings.HasSuffix(f.Path, ".yaml") || strings.HasSuffix(f.Path, ".conf") {
				quoted := fmt.Sprintf("%q", s)
				for _, old := range []string{"/etc/kubernetes/pki", "/var/lib/etcd", "cp1"} {
					if r.IntN(3) == 0 {
						f.Body = bytes.ReplaceAll(f.Body, []byte(old), []byte(old+strings.Trim(quoted, `"`)))
					}
				}
			}
			if strings.Contains(f.Path, "/log/") {
				f.Body = bytes.ReplaceAll(f.Body, []byte("failed"), []byte("failed "+s))
			}
		}
		s := strings.Trim(strings.NewReplacer("/", "_", "\\", "_", "\x00", "_").Replace(strings.ToValidUTF8(anyString(r), "?")), ".")
		if s != "" && len(s) < 200 {
			files = append(files, File{"etc/kubernetes/manifests/" + s + ".yaml", files[b.pick(r, "manifests/")].Body})
		}
		return files
	})
	return Input{Data: c.tar(archive.Zstd), Want: Free}
}
