package redact

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/url"
	"strings"
	"testing"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"coldplane/internal/tools/plant"
)

func ignoringResult(scrub func([]byte) bool) func([]byte) { return func(b []byte) { scrub(b) } }

func asLog(b []byte) { Text(b) }

const inContainer = "kind: Pod\nspec:\n  containers:\n  - "

// urlPlaces have § for the credentials of a URL.
var urlPlaces = []struct {
	scrub func([]byte)
	text  string
}{
	{ignoringResult(Manifest), inContainer + "command:\n    - --etcd-servers=https://a.example:2379,https://§@b.example:2379,https://§@c.example:2379\n"},
	{ignoringResult(Manifest), inContainer + "args: [--oidc-issuer-url, \"https://§@login.example/realms/k8s\"]\n"},
	{ignoringResult(Manifest), inContainer + "args: ['--etcd-servers-overrides=/events#https://§@a.example:2379;https://b.example:2379']\n"},
	{ignoringResult(Manifest), inContainer + "image: docker://§@r.example/app@sha256:9f86d081884c7d659a2feaa0c55ad015\n"},
	{ignoringResult(Manifest), inContainer + "env:\n    - name: HTTPS_PROXY\n      value: http://§@proxy.example:3128\n"},
	{ignoringResult(Manifest), inContainer + "env:\n    - name: http_proxy\n      value: §@proxy.example:3128\n"},
	{ignoringResult(Manifest), "metadata:\n  annotations:\n    kubeadm.kubernetes.io/etcd.advertise-client-urls: https://§@a.example:2379\n"},
	{ignoringResult(Kubeconfig), "clusters:\n- cluster:\n    server: https://§@api.example:6443\n    proxy-url: socks5://§@proxy.example:1080\n"},
	{ignoringResult(Kubeconfig), "clusters:\n- cluster:\n    proxy-url: §@proxy.example:3128\n"},
	{ignoringResult(Config), "etcd:\n  external:\n    endpoints:\n    - https://§@a.example:2379\n"},
	{ignoringResult(Config), "apiServer:\n  extraArgs:\n    service-account-issuer: 'https://§@a.example'\n  extraEnvs:\n  - name: HTTP_PROXY\n    value: http://§@proxy.example\n"},
	{ignoringResult(ServerConfig), "server: https://§@a.example:9345\nkube-apiserver-arg:\n- oidc-issuer-url=https://§@login.example\n"},
	{ignoringResult(EncryptionConfig), "resources:\n- providers:\n  - kms:\n      endpoint: tcp://§@kms.example:9000\n"},
	{Arguments, "[Service]\nEnvironment=\"HTTP_PROXY=http://§@proxy.example:3128\" \"ALL_PROXY=socks5://§@proxy.example:1080\"\n"},
	{Arguments, "Environment=https_proxy=\"http://§@proxy.example:3128\"\nEnvironment=HTTP_PROXY=§@proxy.example:3128\n"},
	{Arguments, "export https_proxy='http://§@proxy.example:3128/'\nCONTAINERD_HTTP_PROXY=http://§@proxy.example:3128\n"},
	{Arguments, "ExecStart=/usr/bin/etcd \\\n  --advertise-client-urls https://§@a.example:2379\nETCD_INITIAL_CLUSTER=\"a=https://§@a.example:2380\"\n"},
	{RuntimeConfig, "[mirrors.\"docker.io\"]\nendpoint = [\"https://§@a.example\", 'https://§@b.example/v2']\n"},
	{RuntimeConfig, "endpoint = [\n  \"https://§@a.example\",\n]\n"},
	{asLog, `Get "https://§@a.example:2379/health": through http://§@proxy.example:3128 as ann@example.org`},
	{asLog, `{"level":"warn","endpoints":["https://§@a.example:2379","https://b.example:2379"],"user":"ann@example.org"}`},
	{asLog, `env HTTPS_PROXY=§@proxy.example:3128`},
}

// Of every place that keeps a URL, the credentials are overwritten and nothing else, and the final scan agrees.
func TestURLCredentialsInEveryPlace(t *testing.T) {
	r, scanner := rand.New(rand.NewPCG(101, 1)), NewScanner()
	for _, place := range urlPlaces {
		for range 300 {
			account := plant.NewAccount(r).Text
			overwrites(t, place.scrub, strings.ReplaceAll(place.text, "§", "«"+account+"»"))
			b := []byte(strings.ReplaceAll(place.text, "§", account))
			if strings.Contains(place.text, "://§") && alarm(scanner, b) == nil {
				t.Errorf("the final scan passes %s", b)
			}
			if place.scrub(b); alarm(scanner, b) != nil {
				t.Errorf("the final scan stops at %s", b)
			}
			if t.Failed() {
				return
			}
		}
	}
}

// Where a password breaks the file's own syntax, more than the credentials may be lost.
func TestURLCredentialsThatBreakTheirFile(t *testing.T) {
	r := rand.New(rand.NewPCG(101, 2))
	for range 300 {
		account := plant.NewAccount(r)
		for _, place := range []struct {
			scrub func([]byte)
			text  string
		}{
			{ignoringResult(Config), "etcd: {external: {endpoints: [https://§@a.example:2379]}}\n"},
			{ignoringResult(Manifest), inContainer + "args:\n\t- --etcd-servers=https://§@a.example\n"},
			{ignoringResult(Manifest), inContainer + "args:\n    - etcd --initial-cluster='a=https://§@a.example:2380'\n"},
			{RuntimeConfig, "[host.\"https://§@a.example\"]\n"},
			{HostFile, "runtime-endpoint: tcp://§@a.example:3735\n"},
			{Fstab, "https://§@dav.example/a /mnt davfs defaults 0 0\n"},
		} {
			b := []byte(strings.ReplaceAll(place.text, "§", account.Text))
			if place.scrub(b); account.In(string(b)) != "" {
				t.Fatalf("%s became %s", account.Text, b)
			}
		}
	}
}

func TestURLCredentialsInStoredObjects(t *testing.T) {
	r, values := rand.New(rand.NewPCG(101, 3)), NewValues(LevelValues, nil)
	for range 200 {
		account := plant.NewAccount(r)
		u := "https://" + account.Text + "@kept.example:8443"
		meta := metav1.ObjectMeta{Name: "kubeadm-config", Namespace: "kube-system"}
		hook := &admissionv1.ValidatingWebhookConfiguration{Webhooks: []admissionv1.ValidatingWebhook{{ClientConfig: admissionv1.WebhookClientConfig{URL: &u}}}}
		for _, b := range [][]byte{
			protoValue(t, hook, "admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration"),
			protoValue(t, &corev1.Pod{ObjectMeta: meta, Spec: corev1.PodSpec{Containers: []corev1.Container{{Command: []string{"--master=" + u}}}}}, "v1", "Pod"),
			protoValue(t, &corev1.Event{ObjectMeta: meta, Message: "cannot reach " + u}, "v1", "Event"),
			protoValue(t, &corev1.ConfigMap{ObjectMeta: meta, Data: map[string]string{"ClusterConfiguration": "etcd:\n  external:\n    endpoints:\n    - " + u + "\n"}}, "v1", "ConfigMap"),
		} {
			if values.Scrub([]byte("/registry/things/kube-system/kubeadm-config"), b); account.In(string(b)) != "" || !strings.Contains(string(b), "@kept.example:8443") {
				t.Fatalf("%s became %q", u, b)
			}
		}
	}
}

// Go's parser quotes the URL up to its #, and what it takes for the port.
func TestURLCredentialsInErrorsOfTheParser(t *testing.T) {
	r := rand.New(rand.NewPCG(101, 4))
	for range 2000 {
		account := plant.NewAccount(r)
		_, err := url.Parse("https://" + account.Text + "@a.example:2379")
		if err == nil {
			continue
		}
		got := String(plant.Formats[r.IntN(len(plant.Formats))].Wrap(err.Error()))
		if account.In(got) != "" {
			t.Fatalf("%v became %s", err, got)
		}
	}
}

func TestCheckLeavesJSONValid(t *testing.T) {
	b, _ := json.Marshal(map[string]any{"a": `https://corp\ann:p&w"d@h`, "b": "https://h:port", "c": true, "d": "ann@example.org"})
	var got map[string]any
	if Check(b); json.Unmarshal(b, &got) != nil || got["c"] != true || got["d"] != "ann@example.org" || strings.Contains(fmt.Sprint(got["a"]), "corp") {
		t.Errorf("%s", b)
	}
}
