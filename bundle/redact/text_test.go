package redact

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"math/rand/v2"
	"strings"
	"testing"

	"coldplane/bundle/redact/redacttest"
)

func TestShapesAreMasked(t *testing.T) {
	shapes := redacttest.Shapes(rand.New(rand.NewPCG(5, 6)))
	if len(shapes) < 60 {
		t.Fatalf("%d shapes", len(shapes))
	}
	for _, s := range shapes {
		for _, form := range []struct{ name, pre, post string }{
			{"alone", "", ""},
			{"in a line", "2026-01-01T00:00:00.123456789Z stderr F ", " tail of the line"},
			{"among lines", "first line\n", "\nlast line"},
			{"cut in two", "2026-01-01T00:00:00.123456789Z stderr P ", "\n2026-01-01T00:00:00.123456789Z stderr F last line"},
		} {
			if form.name == "cut in two" {
				cutInTwo(t, s, form.pre, "\n2026-01-01T00:00:00.123456789Z stderr F ")
				continue
			}
			b := []byte(form.pre + s.Text + form.post)
			n := len(b)
			Text(b)
			if len(b) != n {
				t.Errorf("%s: length changed", s.Name)
			}
			if leaks(b, s.Secret) {
				t.Errorf("%s, %s: left: %s", s.Name, form.name, b)
			}
			if !bytes.HasPrefix(b, []byte(form.pre)) || !bytes.HasSuffix(b, []byte(form.post)) && form.name == "among lines" {
				t.Errorf("%s, %s: harmless text is gone: %s", s.Name, form.name, b)
			}
		}
	}
}

// A message in JSON can be quoted in another one.
func TestShapesInJSONAreMasked(t *testing.T) {
	for _, s := range redacttest.Shapes(rand.New(rand.NewPCG(7, 8))) {
		b := []byte(s.Text)
		for depth := range 2 {
			b, _ = json.Marshal(map[string]string{"msg": string(b)})
			masked := bytes.Clone(b)
			Text(masked)
			if !strings.HasPrefix(s.Name, "aes ") && leaks(masked, s.Secret) {
				t.Errorf("%s, %d deep: left: %s", s.Name, depth+1, masked)
			}
		}
	}
}

// cutInTwo checks that neither half of a secret is left when the runtime cut its
// line at any place.
func cutInTwo(t *testing.T, s redacttest.Shape, before, between string) {
	t.Helper()
	if strings.Contains(s.Text, "\n") {
		return
	}
	for cut := range len(s.Text) {
		b := []byte(before + s.Text[:cut] + between + s.Text[cut:] + "\n")
		n := len(b)
		Text(b)
		if len(b) != n || leaks(b, s.Secret) {
			t.Errorf("%s, cut at %d: left: %s", s.Name, cut, b)
			return
		}
	}
}

// leaks reports whether any eight consecutive characters of a secret are left.
func leaks(b []byte, secret string) bool {
	n := min(8, len(secret))
	for i := 0; i+n <= len(secret); i++ {
		if w := secret[i : i+n]; !Masked([]byte(w)) && strings.Trim(w, "-\n =,x0") != "" && bytes.Contains(b, []byte(w)) && !strings.Contains(w, "PRIVATE") && !strings.Contains(w, "-----") {
			return true
		}
	}
	return false
}

// Lines of real programs that hold no secret and are evidence.
func TestHarmlessLinesStay(t *testing.T) {
	for _, l := range []string{
		`{"level":"warn","ts":"2026-01-01T00:00:00.000Z","caller":"etcdserver/util.go:170","msg":"apply request took too long","took":"1.2s","expected-duration":"100ms","prefix":"read-only range ","request":"key:\"/registry/secrets/kube-system/bootstrap-token-abcdef\" ","response":"range_response_count:1 size:612"}`,
		`E0102 03:04:05.678901       1 authentication.go:63] "Unable to authenticate the request" err="[x509: certificate has expired or is not yet valid: current time 2026-01-01T00:00:00Z is after 2025-01-01T00:00:00Z, verifying certificate SN=2912, SKID=, AKID=AB:CD failed]"`,
		`I0102 03:04:05.678901       1 controller.go:615] quota admission added evaluator for: secrets`,
		`W0102 03:04:05.678901       1 reflector.go:539] failed to list *v1.Secret: secrets is forbidden: User "system:node:cp1" cannot list resource "secrets" in API group "" at the cluster scope`,
		`MountVolume.SetUp failed for volume "kube-api-access-abcde" : secret "default-token-abcde" not found`,
		`{"level":"info","msg":"raft.node: 8e9e05c52164694d elected leader 8e9e05c52164694d at term 2"}`,
		`containerd: time="2026-01-01T00:00:00Z" level=info msg="CreateContainer within sandbox \"9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08\" for &ContainerMetadata{Name:etcd,Attempt:3,} returns container id \"2c26b46b68ffc68ff99b453c1d30413413422d706483bfa0f98a5e886266e7ae\""`,
		`Pulling image "registry.k8s.io/kube-apiserver@sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08"`,
		`"Generated new token" tokenID="abcdef"`,
		`invalid bearer token, service account token has expired`,
		`open /etc/kubernetes/pki/etcd/server.key: no such file or directory`,
		`--service-account-signing-key-file=/etc/kubernetes/pki/sa.key --tls-private-key-file=/etc/kubernetes/pki/apiserver.key`,
		`error: failed to load key pair tls: private key does not match public key`,
		`Event(v1.ObjectReference{Kind:"Pod", Namespace:"kube-system", Name:"etcd-cp1", UID:"0db570d6-a6ba-4a17-ceb9-095cd7f58098"}): type: 'Normal' reason: 'Pulled'`,
		`node01.17a2b3c4d5e6f708`,
		`feature gates: InPlacePodVerticalScalingMemoryBackedVolumes=true, InterPodAffinityHostnameFastPath=`,
		`goroutine 1 [running]: k8s.io/kubernetes/cmd/kube-apiserver/app.CreateServerChain(0xc000b7c000, 0xc00011e0c0)`,
		`/go/src/k8s.io/kubernetes/vendor/k8s.io/client-go/tools/cache/sharedIndexInformerFactory.go:1234`,
		`failed to find password for user`,
		`the password is not set, the old password is expired since 2026-01-01`,
		`no password for admin: context deadline exceeded after 10s`,
		`sshd[812]: Failed password for root from 192.0.2.7 port 50122 ssh2`,
		`passphrase for key /etc/kubernetes/pki/ca.key: x509: decryption password incorrect`,
		`unable to get secret kube-system/app-7, secret "db-creds-2" not found, token is expired, invalid token`,
		`failed to sync secret "grafana-password": timed out waiting for the condition`,
		`Unable to retrieve some image pull secrets (regcred-2); attempting to pull the image may not succeed.`,
		`credentials for registry.example.org:5000: EOF; credentials 192.0.2.7:6443 refused`,
		`nerdctl run -u 65532:65532 --user 1000:1000 x`,
		`Pulling image "registry.example.org:5000/app:1.2@sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08"`,
		`reflector="k8s.io/client-go@v0.34.1/tools/cache/reflector.go:290" context:kubernetes-admin@prod-1 unit:getty@tty1.service`,
		`"stacktrace":"go.etcd.io/etcd/server/v3/embed.(*Etcd).startHandler.func1\n\tgo.etcd.io/etcd/server/v3@v3.6.5/embed/etcd.go:906"`,
		`failed calling webhook "v1.x.io": Post "https://hook.policy-1.svc:443/validate-v2?timeout=10s": dial tcp 10.96.7.3:443: connect: connection refused`,
		`GET /api/v1/namespaces/kube-system/secrets?fieldSelector=metadata.name%3Dapp-7x2&limit=500`,
		`"msg":"auth: invalid user name or password","auth-revision":17`,
		`3 checks pass: 14 of 17; CNI bypass=v2 pass 3`,
		`disk-7f3a9b2c4d1e sk-1 msg.Type12345678`,
	} {
		b := []byte(l)
		if n := Text(b); string(b) != l {
			t.Errorf("%v\n was %s\n  is %s", n, l, b)
		}
	}
}

// Keys in base64 alone in a text are told by their looks: nearly all of them.
func TestBareKeys(t *testing.T) {
	r := rand.New(rand.NewPCG(16, 32))
	for _, n := range []int{16, 24, 32} {
		left := 0
		for range 10_000 {
			key := make([]byte, n)
			for i := range key {
				key[i] = byte(r.Uint32())
			}
			b := base64.StdEncoding.AppendEncode([]byte("key1 "), key)
			Text(b)
			if !Masked(b[len("key1 "):]) {
				left++
			}
		}
		if left > 120 {
			t.Errorf("%d of 10,000 keys of %d bytes are left", left, n)
		}
	}
}

func TestScanner(t *testing.T) {
	r := rand.New(rand.NewPCG(9, 9))
	secret := "s3cr3t-" + canary(r)
	for _, c := range []struct {
		name, text string
		hit        bool
	}{
		{"clean", "apiVersion: v1\nkind: Pod\n", false},
		{"the value itself", "x " + secret + " y", true},
		{"in base64", "x " + base64.StdEncoding.EncodeToString([]byte(secret)) + " y", true},
		{"a key", "-----BEGIN " + "PRIVATE KEY-----\nMIIEvQIBADANBgkqhkiG9w0BAQEF\n", true},
		{"a masked key", "-----BEGIN " + "PRIVATE KEY-----\nxxxxxxx11xxxxx\n", false},
		{"a certificate", "-----BEGIN CERTIFICATE-----\nMIIDBTCCAe2gAwIBAgIIMa8vZYHPyuYwDQYJKoZIhvcNAQELBQAwFTETMBEGA1UE\n-----END CERTIFICATE-----\n", false},
		{"far behind", strings.Repeat("some text\n", 100_000) + secret, true},
		{"across pieces", strings.Repeat("y", 256<<10-10) + secret + "zz", true},
	} {
		s := NewScanner()
		s.Secret([]byte("value"), []byte(secret))
		s.Begin("the/entry")
		for b := []byte(c.text); len(b) > 0; {
			n := min(len(b), 64<<10)
			if _, err := s.Write(b[:n]); err != nil {
				t.Fatal(err)
			}
			b = b[n:]
		}
		err := s.End()
		if (err != nil) != c.hit {
			t.Errorf("%s: %v", c.name, err)
		}
		if err != nil && (strings.Contains(err.Error(), "CANARY") || !strings.Contains(err.Error(), "the/entry")) {
			t.Errorf("%s: the message is %q", c.name, err)
		}
	}
}

// The address of an API server in a Secret is no reason to end a collection when
// the configuration names it too; one with a password, or a path that may be the
// secret, is.
// Certificates are random bytes in base64: none may end a collection.
func TestCertificatesAreNoTokens(t *testing.T) {
	r := rand.NewChaCha8([32]byte{7})
	der := make([]byte, 900)
	for range 20_000 {
		r.Read(der)
		crt := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
		for _, text := range []string{string(crt), "certificate-authority-data: " + base64.StdEncoding.EncodeToString(crt)} {
			if b := []byte(text); Check(b) {
				t.Errorf("masked:\n%s", b)
			}
		}
	}
	for _, token := range []string{`{"alg":"none"}`, `{"typ":"JWT","alg":"ES256"}`} {
		jwt := base64.RawURLEncoding.EncodeToString([]byte(token)) + ".eyJpc3MiOiJrIn0.AAAA"
		if !Check([]byte("x"+jwt)) || !Check([]byte(base64.StdEncoding.EncodeToString([]byte(jwt)))) {
			t.Errorf("%s is left", token)
		}
	}
}

func TestScannerKnowsAddresses(t *testing.T) {
	for value, hit := range map[string]bool{
		"https://192.168.17.25:6443":                      false,
		"https://api.prod-7.example.org:6443/":            false,
		"db-3.prod.example.org:5432":                      false,
		"fd00:17:25:abcd:1234:9876:4321:beef":             false,
		"https://hooks.example.org/services/T9X/B7/q8Zk3": true,
		"qX7pL2vN9sD4kF6h:31337":                          true,
	} {
		s := NewScanner()
		s.Secret([]byte("value"), []byte(value))
		s.Begin("kubeadm-config.yaml")
		if _, err := s.Write([]byte("controlPlaneEndpoint: " + value + "\n")); err != nil {
			t.Fatal(err)
		}
		if err := s.End(); (err != nil) != hit {
			t.Errorf("%s: %v", value, err)
		}
	}
}

// Passwords that a person wrote into a comment of a host's file or into the name of
// an image go; hosts, digests and users stay.
func TestHostFilesAndImages(t *testing.T) {
	b := []byte("192.0.2.7 cp1 # root/hunterword\n; hunterword\nnameserver 192.0.2.53\n")
	HostFile(b)
	if s := string(b); strings.Contains(s, "hunterword") || !strings.Contains(s, "192.0.2.7 cp1 #") || !strings.Contains(s, "nameserver 192.0.2.53") {
		t.Errorf("is %s", s)
	}
	for in, want := range map[string]string{
		"ci:Hunter2zz@registry.example.org/pause:3.10":                                                                 "ci:xxxxxx1xx@registry.example.org/pause:3.10",
		"registry.example.org:5000/pause:3.10@sha256:9f86d081884c7d659a2feaa0c55ad015a3bf4f1b2b0b822cd15d6c15b0f00a08": "",
		"oidc:ann7@example.org": "",
	} {
		b := []byte(in)
		Check(b)
		if want == "" {
			want = in
		}
		if string(b) != want {
			t.Errorf("%s became %s", in, b)
		}
	}
}

// Of a command that goes on in further lines no word stays because a flag with =
// comes after it.
func TestArgumentsOfSeveralLines(t *testing.T) {
	b := []byte("ExecStart=/usr/bin/kubelet \\\n  --api-token hunterword --v=2 \\\n  hunterword --cgroup-driver=systemd\nexport A=hunterword\n")
	Arguments(b)
	s := string(b)
	if strings.Contains(s, "hunterword") {
		t.Errorf("left: %s", s)
	}
	for _, want := range []string{"/usr/bin/kubelet", "--v=2", "--cgroup-driver=systemd", "export A="} {
		if !strings.Contains(s, want) {
			t.Errorf("%s is gone: %s", want, s)
		}
	}
}
