package e2e

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"maps"
	"math/big"
	"math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/bundle/bundletest"
	"coldplane/report"
)

// A sample is a file that people send. rule is what a check finds in it; "" for an unrelated file.
type sample struct{ name, text, rule string }

func samples(t *testing.T) []sample {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	expired := &x509.Certificate{SerialNumber: big.NewInt(1), NotBefore: time.Unix(1e9, 0), NotAfter: time.Unix(1.1e9, 0)}
	der, err := x509.CreateCertificate(nil, expired, expired, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	slow := ""
	for i := range 4 {
		slow += fmt.Sprintf(`{"level":"warn","ts":"2026-05-12T09:29:%d0.000000Z","caller":"wal/wal.go:805","msg":"slow fdatasync","took":"2.7s","expected-duration":"1s"}`+"\n", i)
	}
	swap := `E0512 09:29:01.120402     812 run.go:72] "command failed" err="failed to run Kubelet: running with swap on is not supported, please disable swap"` + "\n"
	pods := `items:
- metadata:
    name: kube-scheduler-cp9
    namespace: kube-system
    uid: a
    annotations: {kubernetes.io/config.mirror: a}
  spec: {nodeName: cp9, containers: [{name: kube-scheduler, image: "kube-scheduler:v1.34.1", command: [kube-scheduler]}]}
  status:
    containerStatuses:
    - {name: kube-scheduler, restartCount: 9, state: {waiting: {reason: CrashLoopBackOff}}, lastState: {terminated: {exitCode: 1, finishedAt: "2026-05-12T09:29:00Z"}}}
- metadata:
    name: etcd-cp9
    namespace: kube-system
    uid: b
    annotations: {kubernetes.io/config.mirror: b}
  spec: {nodeName: cp9, containers: [{name: etcd, image: "etcd:3.6.5", command: [etcd]}]}
metadata: {resourceVersion: "1"}
`
	return []sample{
		{"server.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})), "PKI101"},
		{"etcd.log", slow, "QRM106"},
		{"logs.txt", "==> Last Start <==\nI0512 14:00:00.000000    2000 main.go:1] starting\n\n==> etcd [0123456789ab] <==\n" + slow, "QRM106"},
		{"kubelet.log", strings.Repeat("+ umount /var/lib/docker/overlay2/0123456789abcdef/merged\n", 2000) + swap, "NOD104"},
		{"pods.yaml", pods, "STA302"},
		{"things.yaml", pods, "STA302"},
		{name: "notes.txt", text: "It began on Monday.\n"},
		{name: "app.log", text: "2026-05-12 09:29:00 INFO cart emptied\n"},
		{name: "terminal.txt", text: "$ docker info\nServer Version: 28\n"},
		{name: "apiserver.log", text: "I0512 09:29:00.100000       1 secure_serving.go:211] Serving securely on [::]:6443\n"},
		{name: "etcd-snapshot.db", text: strings.Repeat("\x00", 8192)},
	}
}

// Wherever a file lies in an input, a check finds what it holds or the report lists it as not
// read. An unrelated file takes no finding away.
func TestSlowNothingIsDroppedSilently(t *testing.T) {
	all := samples(t)
	places := []string{"", "opt/x", "root", "saved", "saved/monday", "srv/backup", "home/ana"}
	for seed := range uint64(60) {
		random := rand.New(rand.NewPCG(seed, 0))
		dir, given := filepath.Join(t.TempDir(), "ticket"), map[string]sample{}
		if random.IntN(3) == 0 {
			bundletest.Write(t, dir, map[string]string{"etc/hostname": "cp1\n", "etc/kubernetes/manifests/.keep": "x"})
		}
		add := func(s sample) {
			name := path.Join(places[random.IntN(len(places))], s.name)
			given[name] = s
			bundletest.Write(t, dir, map[string]string{name: s.text})
		}
		if add(all[seed%6]); all[seed%6].name == "things.yaml" { // alone, it is refused with an error
			add(all[1])
		}
		before := accounted(t, seed, dir, given)
		add(all[6+random.IntN(len(all)-6)])
		after := accounted(t, seed, dir, given)
		if rule := all[seed%6].rule; len(findings(after, rule)) < len(findings(before, rule)) {
			t.Errorf("seed %d: %s is lost among %q", seed, rule, slices.Sorted(maps.Keys(given)))
		}
	}
}

func accounted(t *testing.T, seed uint64, dir string, given map[string]sample) *report.Report {
	t.Helper()
	r := reportOf(t, dir, "--as-of", "2026-05-12T09:30:00Z")
	for name, s := range given {
		listed := slices.ContainsFunc(r.Inputs, func(in report.Input) bool {
			return slices.ContainsFunc(in.NotRead, func(f report.NotRead) bool { return f.Path == name })
		})
		quietLog := s.name == "apiserver.log" // it is read, and holds nothing
		if !listed && !quietLog && len(findings(r, s.rule)) == 0 {
			t.Errorf("seed %d: %s is neither used nor listed, among %q", seed, name, slices.Sorted(maps.Keys(given)))
		}
	}
	return r
}

// A check that needs a masked value is skipped, and new bundles keep the values that checks need.
func TestMaskedIsUnknown(t *testing.T) {
	const manifest, authorizers = "etc/kubernetes/manifests/kube-apiserver.yaml", "etc/kubernetes/pki/authorization.yaml"
	c := change(t)
	c.replace(manifest, "--authorization-mode=Node,RBAC", "--authorization-config=/"+authorizers)
	c.replace(manifest, "    image: ", "    env: [{name: HTTPS_PROXY, value: 'http://proxy:3128'}, {name: NO_PROXY, value: 'localhost,.corp'}]\n    image: ")
	c.write(authorizers, "apiVersion: apiserver.config.k8s.io/v1\nkind: AuthorizationConfiguration\nauthorizers:\n- {type: Node, name: node}\n")
	collected := c.bundle()
	for _, input := range []string{c.root, collected} {
		c.says("ADM401", report.Fail, input)
		c.says("ADM104", report.Fail, input)
	}

	// What earlier releases stored, in a bundle that was unpacked.
	c.write("coldplane/HEADER.json", "{}")
	c.replace(manifest, "http://proxy:3128", "xxxx://xxxxx:1111")
	c.replace(manifest, "localhost,.corp", "xxxxxxxxx,.xxxx")
	c.replace(authorizers, "{type: Node, name: node}", "{type: xxxx, name: xxxx}")
	c.says("ADM401", report.Unknown, c.root)
	c.says("ADM104", report.Unknown, c.root)
	if _, out, _ := coldplane(t, "analyze", c.root, "-o", "wide"); strings.Contains(out, "xxxx") {
		t.Errorf("a finding quotes a masked value:\n%s", out)
	}
	c.must(os.Remove(filepath.Join(c.root, "coldplane/HEADER.json")))
	c.says("ADM401", report.Fail, c.root) // on a node, xxxx is what somebody wrote
}
