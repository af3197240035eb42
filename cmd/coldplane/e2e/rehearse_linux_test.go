package e2e

import (
	"bytes"
	"cmp"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/base64"
	"encoding/xml"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	scratch "github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"

	"coldplane/analyze/etcdstore/storetest"
	"coldplane/bundle/archive"
	"coldplane/cmd/coldplane/internal/clitest"
)

// expectRehearsal checks the exit code, and patterns of the output with its white space folded.
func expectRehearsal(t *testing.T, c *exec.Cmd, exit int, patterns ...string) {
	t.Helper()
	code, out, errs := runProgram(t, c)
	text := strings.Join(strings.Fields(out+errs), " ")
	for _, pattern := range patterns {
		if code != exit || !regexp.MustCompile(pattern).MatchString(text) {
			t.Errorf("want exit %d and %q, got %d:\n%s%s", exit, pattern, code, out, errs)
			return
		}
	}
}

const (
	healthyBundle  = "../../../testdata/corpus/untouched-one/cp1.tar.zst"
	previousBundle = "../../../testdata/previous-minor.tar.zst"

	smallCluster = `member 1f name=cp1 peer=https://10.0.0.11:2380 client=https://10.0.0.11:2379
object
{apiVersion: v1, kind: Namespace, metadata: {name: shop, creationTimestamp: '2026-01-01T00:00:00Z'}}
end
object count=600
{apiVersion: v1, kind: ConfigMap, metadata: {name: 'c-#####', namespace: shop}}
end
object key=/registry/apiextensions.k8s.io/customresourcedefinitions/widgets.shop.test
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: widgets.shop.test, uid: a}
spec:
  group: shop.test
  scope: Namespaced
  names: {plural: widgets, singular: widget, kind: Widget, listKind: WidgetList}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
  conversion: {strategy: Webhook, webhook: {conversionReviewVersions: [v1], clientConfig: {url: 'https://127.0.0.1:1'}}}
status:
  acceptedNames: {plural: widgets, singular: widget, kind: Widget, listKind: WidgetList}
  conditions: [{type: NamesAccepted, status: 'True'}, {type: Established, status: 'True'}]
  storedVersions: [v1]
end
object
{apiVersion: shop.test/v1, kind: Widget, metadata: {name: a, namespace: shop}}
end
`
)

func snapshotFile(t *testing.T, spec string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "snapshot.db")
	if err := storetest.Write(file, spec+"\ntrailer\n"); err != nil {
		t.Fatal(err)
	}
	return file
}

func keyFile(t *testing.T, key string) string {
	file := filepath.Join(t.TempDir(), "keys.yaml")
	writeTo(t, file, fmt.Appendf(nil, "apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\n"+
		"resources: [{resources: [secrets], providers: [{aesgcm: {keys: [{name: a, secret: %s}]}}]}]\n", base64.StdEncoding.EncodeToString([]byte(key))))
	return file
}

// encryptedSnapshot is smallCluster with one Secret under a key.
func encryptedSnapshot(t *testing.T, key string) string {
	const at = "/registry/secrets/shop/a"
	block, _ := aes.NewCipher([]byte(key))
	gcm, err := cipher.NewGCMWithRandomNonce(block)
	if err != nil {
		t.Fatal(err)
	}
	value := gcm.Seal([]byte("k8s:enc:aesgcm:v1:a:"), nil, []byte(`{"apiVersion":"v1","kind":"Secret","metadata":{"name":"a","namespace":"shop"}}`), []byte(at))
	room := strings.Repeat("Z", len(value))
	db, err := storetest.Build(smallCluster + "put " + at + " value=" + room)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "snapshot.db")
	writeTo(t, file, bytes.ReplaceAll(db, []byte(room), value))
	return file
}

func unpackedNode(t *testing.T, bundle string) string {
	root := t.TempDir()
	unpack(t, bundle, root)
	return root
}

func TestSlowRehearseASnapshot(t *testing.T) {
	key, junit := rand.Text()[:16], filepath.Join(t.TempDir(), "drill.xml")
	snapshot := encryptedSnapshot(t, key)
	expectRehearsal(t, clitest.Rehearse(t, snapshot, "--encryption-config", keyFile(t, key)), exitOK, "^PASSED", "lists 604 objects of 5 types", "A write succeeds", "conversion webhook of widgets")
	expectRehearsal(t, clitest.Rehearse(t, snapshot, "--encryption-config", keyFile(t, rand.Text()[:16])), exitFindings, "^FAILED .* cannot decrypt")
	expectRehearsal(t, clitest.Rehearse(t, snapshot, "-o", "json", "--report", "junit="+junit), exitIncomplete, `"result": "incomplete"`, `secrets \(1\) were not decrypted`, `"restoreSeconds"`, `"stored": 600, "listed": 600`)
	var suite struct {
		Errors int `xml:"errors,attr"`
	}
	if text, err := os.ReadFile(junit); cmp.Or(err, xml.Unmarshal(text, &suite)) != nil || suite.Errors != 1 {
		t.Errorf("%v: %s", err, text)
	}
	expectRehearsal(t, clitest.Rehearse(t, snapshotFile(t, smallCluster+`put /registry/deployments/shop/a value=garbage
put /registry/podsecuritypolicy/a size=100 gvk=policy/v1beta1/PodSecurityPolicy`)), exitFindings, "^FAILED .*deployments.* cannot be listed", "API that no longer exists")
	expectRehearsal(t, clitest.Rehearse(t, unpackedNode(t, previousBundle)+"/etcd/snapshot.db"), exitUsage, "no kube-apiserver 1.33; .* is 1.34", "images export")
	expectRehearsal(t, clitest.Rehearse(t, unpackedNode(t, healthyBundle)+"/etcd/snapshot.db"), exitIncomplete, "^INCOMPLETE .* scrubbed", "Its last write is .* old")

	changed := snapshotFile(t, smallCluster)
	editFile(t, changed, "WidgetList", "WidgetLost")
	expectRehearsal(t, clitest.Rehearse(t, changed), exitFindings, "damaged: .*SHA-256")
	writeTo(t, changed, append(readFile(t, changed), '\n'))
	expectRehearsal(t, clitest.Rehearse(t, changed), exitFindings, "damaged")
}

func TestSlowRehearseAnEdit(t *testing.T) {
	expectRehearsal(t, clitest.Rehearse(t, healthyBundle), exitOK, "^PASSED", "kube-controller-manager 1.34.3 starts", "Not tried .*private keys.*kubelet")

	root := unpackedNode(t, healthyBundle)
	addFlags(t, root, "kube-controller-manager", "--concurrent-job-syncs=0")
	editFile(t, root+"/etc/kubernetes/manifests/etcd.yaml", " path: /var/lib/etcd", " path: /var/lib/ectd")
	editFile(t, root+"/etc/kubernetes/manifests/kube-scheduler.yaml", "imagePullPolicy: IfNotPresent", "imagePullPolicy: Sometimes")
	expectRehearsal(t, clitest.Rehearse(t, root), exitFindings, "^FAILED", `concurrent-job-syncs.* See /etc/kubernetes/manifests/kube-controller-manager.yaml, line 13\.`, "refuses the pod of kube-scheduler", "its data in /var/lib/ectd")

	root = unpackedNode(t, healthyBundle)
	addFlags(t, root, "kube-scheduler", "--leader-elect-resource-namespace=nowhere", "--leader-elect-retry-period=200ms")
	editFile(t, root+"/etc/kubernetes/manifests/etcd.yaml", "    image:", "    securityContext: {runAsNonRoot: true, readOnlyRootFilesystem: true}\n    image:")
	expectRehearsal(t, clitest.Rehearse(t, root), exitFindings, "kube-scheduler .* does not get its lease", `"nowhere" not found`, "runAsNonRoot and would run as root")

	// The throwaway keys keep a mismatch.
	expectRehearsal(t, clitest.Rehearse(t, "../../../testdata/corpus/apiserver-key-mismatch"), exitFindings, "private key does not match")
}

func TestSlowRehearseAnUpgrade(t *testing.T) {
	expectRehearsal(t, clitest.Rehearse(t, previousBundle, "--target", "next"), exitOK, "^READY", "PASSED", "kubeadm 1.34.3 writes")
	for flag, want := range map[string]struct {
		exit    int
		pattern string
	}{
		"--watch-cache-sizes=pods": {exitFindings, `^BLOCKED .* FAILED .* See /etc/kubernetes/patches/kube-apiserver\+json.yaml, line 2`},
		"--etcd-prefix=/other":     {exitIncomplete, "^INCOMPLETE .* accepts, but .* PASSED"},
	} {
		root := unpackedNode(t, previousBundle)
		if err := os.Remove(filepath.Join(root, archive.ManifestPath)); err != nil { // it is no bundle that somebody has altered
			t.Fatal(err)
		}
		writeTo(t, root+"/etc/kubernetes/patches/kube-apiserver+json.yaml", []byte("\n- {op: add, path: /spec/containers/0/command/-, value: "+flag+"}\n"))
		expectRehearsal(t, clitest.Rehearse(t, root, "--target", "next"), want.exit, want.pattern)
	}
}

func TestSlowRehearseFromASavedImage(t *testing.T) {
	dirs, saved := clitest.RealPrograms(t), t.TempDir()
	layer, err := tarball.LayerFromFile(tarOf(t, filepath.Dir(dirs[1]), ""))
	if err != nil {
		t.Fatal(err)
	}
	image, err := mutate.AppendLayers(scratch.Image, layer)
	if err := cmp.Or(err, tarball.WriteToFile(saved+"/images.tar", name.MustParseReference("registry.example/etcd:3.6.5-0"), image)); err != nil {
		t.Fatal(err)
	}
	expectRehearsal(t, clitest.Rehearse(t, snapshotFile(t, smallCluster), "--programs", dirs[0], "--programs", saved, "-o", "json"), exitOK, `"source": "\S+/images.tar"`)
}

func TestRehearseUsage(t *testing.T) {
	dir := t.TempDir()
	for want, args := range map[string][]string{
		"needs --programs":   {dir},
		"overlaps the input": {filepath.Dir(dir), "--programs", dir},
		"invalid --memory":   {healthyBundle, "--programs", dir, "--memory", "4"},
		"invalid --timeout":  {healthyBundle, "--programs", dir, "--timeout", "soon"},
	} {
		if code, _, errs := command(t, append([]string{"rehearse"}, args...)...); code != exitUsage || !strings.Contains(errs, want) {
			t.Errorf("%q: exit %d: %s", args, code, errs)
		}
	}
}
