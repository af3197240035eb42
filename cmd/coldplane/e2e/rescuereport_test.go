package e2e

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"coldplane/analyze/etcdstore/storetest"
	"coldplane/bundle/decode/walframe/walframetest"
)

func TestRescueListsAccessFirst(t *testing.T) {
	var spec strings.Builder
	for _, o := range []string{
		"apiVersion: v1, kind: Secret, metadata: {name: plain, namespace: shop}, type: Opaque",
		"apiVersion: v1, kind: Secret, metadata: {name: ci, namespace: shop}, type: kubernetes.io/service-account-token",
		"apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: admin, namespace: shop}",
		"apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: admins, namespace: shop}",
	} {
		fmt.Fprintf(&spec, "object\n{%s}\nend\n", o)
	}
	backup, dir := specFile(t, spec.String()+"trailer\n"), t.TempDir()
	log := walframetest.New(1, 2, 4096)
	log.Mark(90_000, 9, 1)
	log.Put(9, "/later", 10)
	writeTo(t, filepath.Join(dir, "member/wal", log.Files()[0].Name), log.Files()[0].Data)
	writeTo(t, filepath.Join(dir, "member/snap/db.tmp.123"), []byte("x"))

	const key = "/registry/rolebindings/shop/admin"
	_, text, _ := coldplane(t, "rescue", dir, backup, "--dry-run")
	expectPatterns(t, text, `revoked comes back with 3 objects.*shop/admin .*shop/ci .*--exclude-key `+key+`$.*^Sources.*shop/plain`, `db\.tmp\.123: not read`)
	_, _, out := rescued(t, dir, backup, "--exclude-key", key)
	if values := valuesIn(t, out); values[key] != "" || values[key+"s"] == "" {
		t.Errorf("with --exclude-key: %q", values)
	}
}

func TestRescueBumpsPastTheOtherHistory(t *testing.T) {
	other := filepath.Join(t.TempDir(), "bumped.db")
	if err := storetest.Write(other, "put /registry/pods/a/b count=30 size=200 gvk=v1/Pod\nput /registry/pods/a/c rev=3000000000 size=200 gvk=v1/Pod\ntrailer\n"); err != nil {
		t.Fatal(err)
	}
	_, text, errs := coldplane(t, "rescue", specFile(t, shopSpec+"trailer\n"), other, "--history", "2", "--out", filepath.Join(t.TempDir(), "o.db"))
	expectPatterns(t, text+errs, `^COMPLETE.* at revision 10 `, `bumped.db: not used`, `--name cp1 .*--bump-revision 4000000000 --mark-compacted`)
}

func TestRescueDecryptsForItsChecks(t *testing.T) {
	secret, config := []byte(rand.Text()[:16]), filepath.Join(t.TempDir(), "enc.yaml")
	writeTo(t, config, fmt.Appendf(nil, "kind: EncryptionConfiguration\nresources: [{providers: [{aesgcm: {keys: [{name: k, secret: %s}]}}]}]", base64.StdEncoding.EncodeToString(secret)))
	block, _ := aes.NewCipher(secret)
	gcm, _ := cipher.NewGCMWithRandomNonce(block)
	const key, prefix = "/registry/namespaces/shop", "k8s:enc:aesgcm:v1:k:"
	put := func(more string) clientv3.Op {
		plain := `{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"shop"` + more + `}}`
		return clientv3.OpPut(key, prefix+string(gcm.Seal(nil, nil, []byte(plain), []byte(key))))
	}
	m := newEtcdMember(t, t.TempDir(), "cp1")
	m.start(t, m.initial(), "new")
	m.ready(t)
	c := m.dial(t)
	for _, op := range []clientv3.Op{put(""), put(`,"labels":{"a":"b"}`), put(`,"deletionTimestamp":"2026-03-01T10:00:30Z"`), clientv3.OpDelete(key)} {
		if _, err := c.Do(t.Context(), op); err != nil {
			t.Fatal(err)
		}
	}
	m.stop()
	if code, r, _ := rescued(t, m.dir(), "--rev", "4"); code != exitFindings || len(r.Unmet) != 1 || r.Unmet[0].Condition != "no-deletion" {
		t.Errorf("without the key: exit %d, %v", code, r.Unmet)
	}
	_, _, errs := coldplane(t, "rescue", m.dir(), "--dry-run", "--rev", "4", "--encryption-config", config)
	expectPatterns(t, errs, "use --rev 3")
	code, r, out := rescued(t, m.dir(), "--before-deletion", "shop", "--encryption-config", config)
	if value := valuesIn(t, out)[key]; code != exitOK || r.Revision != 3 || !strings.Contains(value, prefix) {
		t.Errorf("exit %d, revision %d, value %q", code, r.Revision, value)
	}
}

// expectPatterns checks that a text matches each pattern, and none that begins with "!".
func expectPatterns(t *testing.T, text string, patterns ...string) {
	t.Helper()
	for _, p := range patterns {
		if pattern, absent := strings.CutPrefix(p, "!"); regexp.MustCompile("(?ms)"+pattern).MatchString(text) == absent {
			t.Errorf("want %s in:\n%s", p, text)
		}
	}
}
