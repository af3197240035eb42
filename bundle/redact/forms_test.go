package redact

import (
	"crypto/ed25519"
	"crypto/x509"
	"encoding/base64"
	"encoding/hex"
	"strings"
	"testing"
)

// TestFormsInLogs: what stands between « and » is overwritten, and nothing else.
func TestFormsInLogs(t *testing.T) {
	const cri = "2026-01-01T00:00:00.1Z "
	dump := hex.Dump([]byte("sixteen of a key"))
	for _, form := range []string{
		`"args":["db","--password","«Winter26»","--all"]`,
		`cmd=["redis-cli", "-a", "«Winter26»", "ping"]`,
		`{\"command\":[\"mysql\",\"-p«Winter26»\"]}`,
		`/exec?command=db&command=--password&command=«Winter26»`,
		"\x1b[36mpassword\x1b[0m=«Winter26»",
		`spec.password: Invalid value: "«Winter26»": too short`,
		`map[password:[«Winter26»]]`,
		`"password":{"value":"«Winter26»"}`,
		`{"value":"«Winter26»","name":"DB_PASSWORD"}`,
		`[{"op":"add","path":"/stringData/db","value":"«Winter26»"}]`,
		`password=/«q7Z2cY7Jk18RF» password=/run/secrets/db`,
		`audit: argc=2 a0="mysql" a1="-p«Winter26»"`,
		`Env:[]EnvVar{EnvVar{Name:A,Value:,ValueFrom:nil,},EnvVar{Name:DB,Value:«Winter26»,ValueFrom:nil,},}`,
		`create user a identified by '«Winter26»';`,
		`CREATE USER a IDENTIFIED BY '«Winter26»';`,
		`stats auth admin:«Winter26»`,
		`invalid argument "«Winter26»" for "--password" flag`,
		`invalid argument "1x" for "--token-ttl" flag`,
		"  Name: \"DB_PASSWORD\",\n- Value: \"«Autumn26»\",\n+ Value: \"«Winter26»\",\n  Name: \"PORT\",\n  Value: \"80\",\n",
		`{"log":"- name: DB_PASSWORD\n"}` + "\n" + `{"log":"  value: «Winter26»\n","stream":"stderr"}`,
		`BEGIN+PRIVATE+KEY-----«%0Aabc%2Bdef%0A»-----END`,
		`{"request":"put:<value:\"k8s\\000«Winter26»\" >","error":"no space"}`,
		`volume identified by "pvc-123"`,
		`{"initial-cluster-token":"","quota-backend-bytes":1,"x":"-1"}`,
		"- name: SECRET_X\n- name: LEVEL\n  value: debug\n",
		`curl -sSu admin:«Winter26» h`,
		`etcdctl user add root:«Winter26»`,
		`https%3A%2F%2F«u%3AWinter26»%40db`,
		`//h/s /m cifs user=bob%«Winter26»,ro 0 0`,
		`put:<value:"k8s\000«\n\010Winter26»" >`,
		"metadata:\n  name: a\nstringData:\n  «db: Winter26»\nkind: Secret\n",
		"Using certificate key:\n«" + strings.Repeat("0f", 32) + "»\n",
		"key «" + strings.Repeat("0f", 100) + "» sha512:" + strings.Repeat("0f", 64),
		dump[:10] + "«" + dump[10:] + "»",
		cri + "stderr P password=«Win»\n" + cri + "stdout F between\n" + cri + "stderr F «ter26»\n",
	} {
		overwrites(t, func(b []byte) { Text(b) }, form)
	}
}

func TestFormsInFiles(t *testing.T) {
	const container = "spec:\n  containers:\n  - "
	for _, form := range []string{
		"\uFEFFkind: Pod\n",
		"«q7ZGgH6UfGSp3C: admin»\nIPv6DualStack: true\nk8s2eks1: true\n",
		container + "command:\n    - >-\n      --data-dir=/a\n    - --config-file=/b\n    - --client-secret=«Winter26»:\n",
		container + "args: ['--etcd-servers=https://a:1#«Winter26»', '--etcd-servers-overrides=/events#https://b:1,/leases#https://c:1']\n",
		container + "env:\n    - {name: A, value: «Win,ter26»}\n    - name: «B=Winter26»\n",
	} {
		overwrites(t, func(b []byte) { Manifest(b) }, form)
	}
	overwrites(t, func(b []byte) { Kubeconfig(b) }, "users:\n- user: {«token:Winter26»}\n- user:\n    client-key: /var/lib/kubelet/pki/a.pem\n    client-certificate-data: «q7ZsOXOy0fNyG0»\n    exec: {command: «get Winter26»}\n")
	overwrites(t, RuntimeConfig, "# '''\n[mirrors.\"bob:«Winter26»@h\"]\na = \"\"\"\n«Winter26»=\n\"\"\"\nversion = 2\n")
	overwrites(t, RuntimeConfig, "root = \"/a#b\" # «Winter26»\nimports = [ # «see» [«1»]\n  'a.toml', # «Winter26»\n]\nSystemdCgroup = true # «ours»\n")
}

func overwrites(t *testing.T, scrub func([]byte), form string) {
	t.Helper()
	var got, want []byte
	for i, part := range strings.Split(strings.ReplaceAll(form, "»", "«"), "«") {
		got, want = append(got, part...), append(want, part...)
		if i%2 == 1 {
			mask(want[len(want)-len(part):])
		}
	}
	if scrub(got); string(got) != string(want) {
		t.Errorf("got  %q\nwant %q", got, want)
	}
}

func TestKeyInAnotherField(t *testing.T) {
	public, private, _ := ed25519.GenerateKey(nil)
	key, _ := x509.MarshalPKCS8PrivateKey(private)
	half, _ := x509.MarshalPKIXPublicKey(public)
	if BeginsKey(base64.StdEncoding.AppendEncode(nil, half)) {
		t.Error("a public key is taken for a private one")
	}
	b := base64.StdEncoding.AppendEncode([]byte("users:\n- user:\n    client-certificate-data: "), key)
	if Kubeconfig(b); !strings.Contains(string(b), "data: "+Marker) {
		t.Errorf("%s", b)
	}
}

// TestEscapesInEscapesEnd: without a bound this line takes 3^40 looks.
func TestEscapesInEscapesEnd(t *testing.T) {
	line := ""
	for i := range 40 {
		line += "%" + strings.Repeat("25", i) + `40 \` + strings.Repeat("u005c", i) + "u0040 &" + strings.Repeat("amp;", i) + "#64; "
	}
	if got := String(line + "password=Winter26"); !strings.HasSuffix(got, "=xxxxxx11") {
		t.Error(got)
	}
}

func TestOverlongKeyOfJSON(t *testing.T) {
	b := []byte(`{"apiVersion":"a/v1","kind":"B","spec":{"short":1,"` + strings.Repeat("CANARY-", 74) + `":2}}`)
	defaultValues().Scrub([]byte("/registry/a/bs/c"), b)
	if canaryFree(t, b); !strings.Contains(string(b), `"short"`) {
		t.Errorf("%s", b)
	}
}
