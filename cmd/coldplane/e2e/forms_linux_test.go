package e2e

import (
	"bytes"
	"compress/gzip"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"coldplane/analyze/etcdstore/storetest"
	"coldplane/report"
)

func (c changed) replace(name, old, new string) {
	c.Helper()
	text := c.read(name)
	if !strings.Contains(text, old) {
		c.Fatalf("%s has no %q", name, old)
	}
	c.write(name, strings.ReplaceAll(text, old, new))
}

func (c changed) store(spec string) {
	db, err := storetest.Build(spec)
	c.must(err)
	c.write(cp2DB, string(db))
}

// holds checks which texts are in an uncompressed bundle.
func (c changed) holds(bundle string, texts map[string]bool) {
	c.Helper()
	b, err := os.ReadFile(bundle)
	c.must(err)
	for text, there := range texts {
		if bytes.Contains(b, []byte(text)) != there {
			c.Errorf("%q: want it there: %t", text, there)
		}
	}
}

// TestSlowBundleAnswersAsItsNode, in whatever form the node has its files.
func TestSlowBundleAnswersAsItsNode(t *testing.T) {
	const dataDir, crt = "--data-dir=/var/lib/etcd", "etc/kubernetes/pki/etcd/server.crt"
	script := func(head, between string) func(changed) {
		return func(c changed) {
			c.replace(cp2Etcd, "- etcd\n", "- sh\n    - -c\n    - "+head+"exec etcd\n")
			c.replace(cp2Etcd, "\n    - --", between+"--")
			c.replace(cp2Etcd, dataDir, `--data-dir="/elsewhere" --other='of the-node'`)
		}
	}
	for _, x := range []struct {
		name, rule string
		want       report.Outcome
		edit       func(changed)
	}{
		{"escapes", "DIR101", report.Fail, func(c changed) { c.replace(cp2Etcd, dataDir, `"--data-dir\u003d/elsewhere"`) }},
		{"script in a line", "DIR101", report.Fail, script("", " ")},
		{"folded script", "DIR101", report.Fail, script(">-\n      ", "\n      ")},
		{"script of lines", "DIR101", report.Fail, script("|\n      login the-node\n      ", " \\\n        ")},
		{"UTF-16", "DIR101", report.Pass, func(c changed) {
			text, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(c.read(cp2Etcd) + "# the-node\n")
			c.write(cp2Etcd, text)
		}},
		{"2 MiB", "DIR101", report.Pass, func(c changed) { c.write(cp2Etcd, c.read(cp2Etcd)+strings.Repeat("#the-node", 256<<10)) }},
		{"managed fields", "STA102", report.Pass, func(c changed) {
			c.replace(cp2Etcd, "\nmetadata:\n", "\nmetadata:\n  managedFields:\n  - fieldsV1:\n      f:name: {}\n      f:args: {}\n")
		}},
		{"11 MiB", "STA102", report.Fail, func(c changed) { c.write(cp2Etcd, c.read(cp2Etcd)+strings.Repeat("#", 11<<20)) }},
		{"Latin-1", "STA102", report.Fail, func(c changed) { c.write(cp2Etcd, c.read(cp2Etcd)+"# the-node \xe9\n") }},
		{"an archive among manifests", "STA101", report.Fail, func(c changed) { c.write(cp2Etcd+".gz", "\x1f\x8b\x08\x00the-node") }},
		{"DER", "PKI201", report.Fail, func(c changed) {
			block, _ := pem.Decode([]byte(c.read(crt)))
			c.write(crt, string(block.Bytes))
		}},
		{"half a key", "PKI201", report.Fail, func(c changed) {
			_, key, _ := ed25519.GenerateKey(nil)
			der, _ := x509.MarshalPKCS8PrivateKey(key)
			c.must(os.RemoveAll(filepath.Join(c.root, "coldplane")))
			c.write("etc/kubernetes/pki/etcd/server.key", string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: bytes.Repeat(der, 3)})[:150]))
		}},
		{"raft snapshot", "DIR105", report.Fail, func(c changed) {
			c.write("var/lib/etcd/member/snap/00000000000000ff-00000000000fffff.snap", "the-node")
		}},
		{"syslog", "NOD108", report.Fail, func(c changed) {
			c.write("var/log/syslog", "May 12 08:59:00 cp2 sshd[7]: the-node\nMay 12 09:00:00 cp2 kernel: Out of memory: Killed process 123 (etcd)")
		}},
		{"modes of a copy", "STA104", report.Unknown, func(c changed) {
			c.must(filepath.WalkDir(c.root, func(p string, _ fs.DirEntry, _ error) error { return os.Chmod(p, 0o755) }))
		}},
		{"a CA encoded twice", "ADM104", report.Fail, func(c changed) {
			twice := b64(b64(c.read("etc/kubernetes/pki/ca.crt")))
			c.store("object\napiVersion: admissionregistration.k8s.io/v1\nkind: ValidatingWebhookConfiguration\nmetadata: {name: a}\n" +
				"webhooks: [{name: a.b.c, failurePolicy: Fail, clientConfig: {service: {name: a, namespace: b}, caBundle: " + twice + "}}]\nend")
		}},
	} {
		t.Run(x.name, func(t *testing.T) {
			c := change(t)
			x.edit(c)
			c.says(x.rule, x.want, c.root)
			b := c.bundle()
			c.says(x.rule, x.want, b)
			c.holds(b, map[string]bool{"the-node": false})
		})
	}
}

func b64(s string) string { return base64.StdEncoding.EncodeToString([]byte(s)) }

// TestSlowKnownPasswordsLeaveLogs: a password goes even where nothing calls it one. What a Secret
// shares with the names of the cluster neither goes nor ends the collection.
func TestSlowKnownPasswordsLeaveLogs(t *testing.T) {
	const uid, namespace = "6f1c2b9e-4d7a-4e3b-9a58-0c2d7e91b3f4", "payments-prod-eu-2026"
	c := change(t)
	c.write("root/.kube/config", "users:\n- name: a\n  user:\n    password: Winter26&Snow\n")
	c.replace(cp2Etcd, "    image:", "    env:\n    - name: DB_PASSWORD\n      value: Spring27!Rain\n    image:")
	c.store("object\napiVersion: v1\nkind: ServiceAccount\nmetadata: {name: a, namespace: " + namespace + ", uid: " + uid + "}\nend\n" +
		"object\napiVersion: v1\nkind: Secret\nmetadata: {name: a, namespace: " + namespace + ", annotations: {kubernetes.io/service-account.uid: " + uid + "}}\n" +
		"data: {namespace: " + b64(namespace) + ", password: " + b64("summer-28-sun") + ", dsn: " + b64("pg://a:Autumn29Wind@db/a") + ", key: " + b64(uid) + ", pass: " + b64("corrupted,") +
		", token: " + b64("CrashLoopBackOff") + "}\nend")
	texts := map[string]bool{"Winter26&Snow": false, url.QueryEscape("Winter26&Snow"): false, `Winter26\u0026Snow`: false, "Spring27!Rain": false, "summer-28-sun": false,
		"Autumn29Wind": false, "in " + namespace: true, "in CrashLoopBackOff": true, "log corrupted,": true}
	log := strings.Repeat("\n", 256<<10-4) + "summer-28-sun\n"
	for text := range texts {
		log += "tried " + text + " and failed\n"
	}
	c.write(cp2Log, log+c.read(cp2Log))
	c.says("QRM106", report.Pass, c.root)
	for _, level := range []string{"values", "structure"} {
		b := c.bundle("--level", level)
		c.holds(b, texts)
		c.says("QRM106", report.Unknown, b) // a Secret may have been made to hide its line
	}
}

func TestUnreadableObjectsNeverPass(t *testing.T) {
	c := change(t)
	const job = "put /registry/jobs/a/b "
	const sound = "object\napiVersion: batch/v1\nkind: Job\nmetadata: {name: a, namespace: b, creationTimestamp: '2026-05-12T09:00:00Z'}\nend\n"
	c.store(sound)
	c.says("CAP112", report.Pass, c.root)
	for _, spec := range []string{job + "value=junk", job + "enc=aescbc:key1", "put /registry/secrets/kube-system/bootstrap-token-abcdef value=junk"} {
		c.store(sound + spec)
		c.says("CAP112", report.Unknown, c.root)
	}
}

func TestOneLineSetsNoClock(t *testing.T) {
	c := change(t)
	c.must(os.RemoveAll(filepath.Join(c.root, "coldplane")))
	c.write(cp2Log, c.read(cp2Log)+"2126-11-30T15:57:06.298158501Z stderr F x\n")
	_, out, _ := coldplane(t, "analyze", c.root, "-o", "json", "--rules", "PKI101")
	var r struct{ AsOf string }
	c.must(json.Unmarshal([]byte(out), &r))
	if !strings.HasPrefix(r.AsOf, "2026-05-12") || !strings.Contains(out, "that are newer than the file are ignored") {
		t.Errorf("%.600s", out)
	}
}

// TestNothingRidesAlong: what no sum covers makes a bundle or a snapshot ambiguous.
func TestNothingRidesAlong(t *testing.T) {
	c := change(t)
	var comment bytes.Buffer
	z := gzip.NewWriter(&comment)
	z.Comment = "more"
	c.must(z.Close())
	snapshot, err := storetest.Build("trailer\nput a")
	c.must(err)
	c.write("../snapshot", string(snapshot))
	for file, more := range map[string]string{
		c.bundle("--compress", "zstd"):       "\x50\x2a\x4d\x18\x04\x00\x00\x00more",
		c.bundle("--compress", "gzip"):       comment.String(),
		filepath.Join(c.root, "../snapshot"): strings.Repeat("\x00", 4096-32),
	} {
		b, err := os.ReadFile(file)
		c.must(err)
		c.must(os.WriteFile(file, append(b, more...), 0o600))
		if code, out, _ := coldplane(t, "verify", file); code == 0 || !strings.Contains(out, ": ambiguous") {
			t.Errorf("exit %d: %s", code, out)
		}
		if _, out, _ := coldplane(t, "analyze", file, "-o", "json", "--rules", "BUN"); len(more) < 100 && !strings.Contains(out, `"state": "ambiguous"`) {
			t.Errorf("%.900s", out)
		}
	}
}
