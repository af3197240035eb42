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
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}, {name: v1beta1, served: true, storage: false, schema: {openAPIV3Schema: {type: object}}}]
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

// keyConfig gives some resources a key, and a KMS named vault.
func keyConfig(resources, key string) []byte {
	return fmt.Appendf(nil, "apiVersion: apiserver.config.k8s.io/v1\nkind: EncryptionConfiguration\n"+
		"resources: [{resources: ['%s'], providers: [{aesgcm: {keys: [{name: a, secret: %s}]}}, {kms: {apiVersion: v2, name: vault, endpoint: 'unix:///none'}}, {identity: {}}]}]\n",
		resources, base64.StdEncoding.EncodeToString([]byte(key)))
}

func keyFile(t *testing.T, key string) string {
	file := filepath.Join(t.TempDir(), "keys.yaml")
	writeTo(t, file, keyConfig("secrets", key))
	return file
}

const (
	secretKey, secretObject = "/registry/secrets/shop/a", `{"apiVersion":"v1","kind":"Secret","metadata":{"name":"a","namespace":"shop"}}`
	widgetKey, widgetObject = "/registry/shop.test/widgets/shop/z", `{"apiVersion":"shop.test/v1","kind":"Widget","metadata":{"name":"z","namespace":"shop"}}`
)

// encryptedDatabase is that of a spec with one more object, which is encrypted with a key.
func encryptedDatabase(t *testing.T, spec, at, object, key string) []byte {
	block, _ := aes.NewCipher([]byte(key))
	gcm, err := cipher.NewGCMWithRandomNonce(block)
	if err != nil {
		t.Fatal(err)
	}
	value := gcm.Seal([]byte("k8s:enc:aesgcm:v1:a:"), nil, []byte(object), []byte(at))
	room := strings.Repeat("Z", len(value))
	db, err := storetest.Build(spec + "put " + at + " value=" + room)
	if err != nil {
		t.Fatal(err)
	}
	return bytes.ReplaceAll(db, []byte(room), value)
}

// productionCluster adds what a sandbox lacks: a user of etcd, a KMS, a conversion webhook, a CRD and a feature gate.
const productionCluster = smallCluster + `auth enabled user=root role=root
put /registry/secrets/shop/kms-##### size=100 enc=kms:vault count=200
object
{apiVersion: shop.test/v1beta1, kind: Widget, metadata: {name: old, namespace: shop}}
end
object
{apiVersion: gone.test/v1, kind: Orphan, metadata: {name: a, namespace: shop}}
end
object key=/registry/mutatingadmissionpolicybindings/a
{apiVersion: admissionregistration.k8s.io/v1beta1, kind: MutatingAdmissionPolicyBinding, metadata: {name: a}, spec: {policyName: none}}
end
`

func unpackedNode(t *testing.T, bundle string) string {
	root := t.TempDir()
	unpack(t, bundle, root)
	return root
}

func TestSlowRehearseAProductionBackup(t *testing.T) {
	key, junit, snapshot := rand.Text()[:16], filepath.Join(t.TempDir(), "drill.xml"), filepath.Join(t.TempDir(), "snapshot.db")
	writeTo(t, snapshot, encryptedDatabase(t, productionCluster, secretKey, secretObject, key))
	drill := func(args ...string) *exec.Cmd { return clitest.Rehearse(t, append(args, snapshot)...) }
	const all = "--accept=kms,conversion-webhook:widgets.shop.test,no-crd:orphans.gone.test"

	// An accepted gap hides no other, not even one in the same type.
	expectRehearsal(t, drill("--accept=kms,no-crd:others.gone.test", "-o", "json", "--report", "junit="+junit), exitIncomplete,
		`"result": "incomplete"`, `secrets \(1\) were not decrypted`, `"restoreSeconds"`, `"ageSeconds"`, `"stored": 600, "listed": 600`, `"name": "kms", "accepted": true`,
		`"name": "no-keys", "accepted": false`, `named no-crd:orphans.gone.test`, `named conversion-webhook:widgets.shop.test`, `named not-served:mutatingadmissionpolicybindings`)
	var suite struct {
		Errors int `xml:"errors,attr"`
	}
	if text, err := os.ReadFile(junit); cmp.Or(err, xml.Unmarshal(text, &suite)) != nil || suite.Errors != 1 {
		t.Errorf("%v: %s", err, text)
	}
	expectRehearsal(t, drill(all, "--encryption-config", keyFile(t, key), "--feature-gates=MutatingAdmissionPolicy=true", "--runtime-config=admissionregistration.k8s.io/v1beta1=true"), exitOK,
		"^PASSED .* all but 201 of its objects", "Its last write is .* old", "lists 606 objects of 6 types", "A write succeeds", `Accepted gaps - .*kms, in \S+ The secrets \(200\)`, "Not tried .*etcd's own authentication")
	expectRehearsal(t, drill(all, "--encryption-config", keyFile(t, rand.Text()[:16])), exitFindings, "^FAILED .* cannot decrypt")
	expectRehearsal(t, drill("--accept=no-crd:orphan.gone.test"), exitUsage, "did you mean no-crd:orphans.gone.test")
	expectRehearsal(t, drill("--feature-gates=NoSuch=true"), exitUsage, "refuses --feature-gates=NoSuch=true")
}

// nodeWithWrongKey is a bundle's node with a real database, whose one encrypted object the node's keys.yaml cannot decrypt.
func nodeWithWrongKey(t *testing.T, bundle, at, object string) string {
	root := unpackedNode(t, bundle)
	if err := os.Remove(filepath.Join(root, archive.ManifestPath)); err != nil {
		t.Fatal(err)
	}
	writeTo(t, root+"/etcd/snapshot.db", encryptedDatabase(t, smallCluster+"auth enabled user=root role=root\n", at, object, rand.Text()[:16]))
	writeTo(t, root+"/etc/kubernetes/pki/keys.yaml", keyConfig("*.*", rand.Text()[:16]))
	return root
}

func TestSlowRehearseANodeWithAWrongKey(t *testing.T) {
	const flag = "--encryption-provider-config=/etc/kubernetes/pki/keys.yaml"
	root := nodeWithWrongKey(t, healthyBundle, widgetKey, widgetObject) // the API server becomes ready without reading a widget
	addFlags(t, root, "kube-apiserver", flag)
	editFile(t, root+"/etc/kubernetes/manifests/etcd.yaml", "etcd:3.6.5-0", "etcd:3.6.55-0")
	editFile(t, root+"/etc/kubernetes/manifests/kube-scheduler.yaml", "kube-scheduler:v", "kube-schedulr:v")
	expectRehearsal(t, clitest.Rehearse(t, root, "--accept=kms"), exitFindings, "^FAILED .* cannot decrypt or decode the stored widgets.shop.test", `See /etc/kubernetes/pki/keys.yaml\.`,
		`named etcd-auth`, `incomplete etcd .* named image:\S+/etcd:3.6.55-0`, `incomplete kube-scheduler .* named image:\S+/kube-schedulr:`, "passed kube-controller-manager")

	root = nodeWithWrongKey(t, previousBundle, secretKey, secretObject)
	writeTo(t, root+"/etc/kubernetes/patches/kube-apiserver+json.yaml", []byte("- {op: add, path: /spec/containers/0/command/-, value: "+flag+"}\n"))
	expectRehearsal(t, clitest.Rehearse(t, root, "--target", "next"), exitFindings, `Rehearsal FAILED .* cannot decrypt .* See /etc/kubernetes/pki/keys.yaml\.`)
}

func TestSlowRehearseASnapshot(t *testing.T) {
	expectRehearsal(t, clitest.Rehearse(t, snapshotFile(t, smallCluster+`put /registry/deployments/shop/a value=garbage
put /registry/podsecuritypolicy/a size=100 gvk=policy/v1beta1/PodSecurityPolicy`)), exitFindings, "^FAILED .*deployments.* cannot be listed", "API that no longer exists")
	expectRehearsal(t, clitest.Rehearse(t, unpackedNode(t, previousBundle)+"/etcd/snapshot.db"), exitUsage, "no kube-apiserver 1.33, no etcd 3.5; .* is 1.34", "images export")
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

	root = unpackedNode(t, healthyBundle)
	addFlags(t, root, "etcd", "--quota-backend-bytes=8")
	expectRehearsal(t, clitest.Rehearse(t, root), exitFindings, `^FAILED .* exceeds --quota-backend-bytes \(8\).* See /etc/kubernetes/manifests/etcd.yaml, line 15\.`)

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

// The image has only etcd, and Kubernetes lies where its release unpacks.
func TestSlowRehearseFromASavedImage(t *testing.T) {
	dirs, saved, content := clitest.RealPrograms(t), t.TempDir(), t.TempDir()
	writeTo(t, content+"/usr/local/bin/etcd", readFile(t, dirs[1]+"/etcd"))
	if err := cmp.Or(os.MkdirAll(saved+"/kubernetes/server", 0o700), os.Symlink(dirs[0], saved+"/kubernetes/server/bin")); err != nil {
		t.Fatal(err)
	}
	layer, err := tarball.LayerFromFile(tarOf(t, content, ""))
	if err != nil {
		t.Fatal(err)
	}
	image, err := mutate.AppendLayers(scratch.Image, layer)
	if err := cmp.Or(err, tarball.WriteToFile(saved+"/images.tar", name.MustParseReference("registry.example/etcd:3.6.5-0"), image)); err != nil {
		t.Fatal(err)
	}
	expectRehearsal(t, clitest.Rehearse(t, snapshotFile(t, smallCluster), "--programs", saved, "-o", "json"), exitOK, `"source": "\S+/images.tar"`)
}

func TestSlowRehearseNamesAllMissingPrograms(t *testing.T) {
	dir := t.TempDir()
	expectRehearsal(t, clitest.Rehearse(t, previousBundle, "--target", "next", "--programs", dir), exitUsage,
		"has no kubeadm 1.34", "no etcd 3.6", "no kube-apiserver 1.34", "no kube-controller-manager 1.34", "no kube-scheduler 1.34")
	if err := os.Symlink(clitest.RealPrograms(t)[1], dir+"/etcd-v3.6.8-linux-amd64"); err != nil {
		t.Fatal(err)
	}
	expectRehearsal(t, clitest.Rehearse(t, healthyBundle, "--programs", dir), exitUsage, `has (no kube-\S+ 1.34,? ){3}coldplane: unpack the server binaries of Kubernetes 1.34 there`)
}

func TestRehearseUsage(t *testing.T) {
	dir := t.TempDir()
	writeTo(t, dir+"/kubernetes/server/bin/etcd", nil)
	for want, args := range map[string][]string{
		"needs --programs":          {dir},
		"overlaps the input":        {filepath.Dir(dir), "--programs", dir},
		"overlaps the input " + dir: {dir + "/kubernetes", "--programs", dir},
		`no gap is named "ksm"`:     {healthyBundle, "--programs", dir, "--accept", "ksm"},
		"invalid --memory":          {healthyBundle, "--programs", dir, "--memory", "4"},
		"invalid --timeout":         {healthyBundle, "--programs", dir, "--timeout", "soon"},
	} {
		if code, _, errs := command(t, append([]string{"rehearse"}, args...)...); code != exitUsage || !strings.Contains(errs, want) {
			t.Errorf("%q: exit %d: %s", args, code, errs)
		}
	}
}
