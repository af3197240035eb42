package redact

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

func TestPasswordsInSentences(t *testing.T) {
	for line := range strings.Lines(`log in as support, the password is «maplestoat»
The root password was «maplestoat». Please change it.
the password for the jump host is "«maplestoat»", thanks
password is now «maplestarling»
my pass is «maplestoat» for both
I reset the admin password to «maplestoat» today
the passphrase has been changed to «Maplestoat»
systemctl restart etcd # sudo pw is «maplestoat»
systemctl restart etcd # root pw «maplestoat»
비밀번호는 «maplestoat» 입니다.
root 패스워드는 «maplestoat»입니다
비밀번호는«maplestoat»입니다
비밀번호가 «maplestoat» 입니다
비번 «maplestoat»
pw는 «maplestoat» 이에요
the password is incorrect
password is required for user root
the password is stored in a Secret
password was changed, and the new password is too short
enter the password to continue
비밀번호가 kubeconfig에 없습니다
`) {
		overwrites(t, asLog, line)
	}
	overwrites(t, asLog, "the password is\n«maplestoat»\n")
}

func TestPrintedEnvironments(t *testing.T) {
	for _, form := range []string{
		"    Environment:\n      LOGIN:  «maplestoat»\n      name:   «two words»\n      GOGC:   off\n      PORT:   80\n      CONF:   /etc/a.conf\n      NODE:    (v1:spec.nodeName)\n" +
			"      NO_PROXY:  .svc\n      REF:    <set to the key 'a' in secret 'b'>  Optional: false\n    Mounts:  none\n",
		"    Environment:\r\n      LOGIN:  «maplestoat»\r\n    State:  Waiting\r\n",
		"  - env:\n    - name: LOGIN\n      value: «maplestoat»\n    - name: ETCD_NAME\n      value: first\n    - name: NODE\n      valueFrom:\n        fieldRef:\n          fieldPath: spec.nodeName\n    image: etcd\n",
		"  \"env\": [\n    {\n      \"name\": \"LOGIN\",\n      \"value\": \"«maplestoat»\"\n    },\n    \"USER=«maplestoat»\",\n    \"HOME=/root\"\n  ],\n  \"cwd\": \"here\"\n",
	} {
		overwrites(t, asLog, form)
	}
	if got := Named([]byte("env:\n- name: MODE\n  value: Leader2026x\n")); got != nil {
		t.Errorf("a variable is taken for a password: %q", got)
	}
}

func TestNamesOfSecretsStay(t *testing.T) {
	for _, name := range []string{"pullcred2025", "harbor2025pull", "quay-robot-2025a1b2c3d4e5f", "3scale4registry9"} {
		for line := range strings.Lines(`"Unable to retrieve pull secret, the image pull may not succeed." pod="shop/web-0" secret="§" err="secret \"§\" not found"
{"msg":"Unable to retrieve pull secret, the image pull may not succeed.","pod":{"name":"web-0"},"secret":"§","err":"failed to sync secret cache"}
Unable to retrieve some image pull secrets (other, §); attempting to pull the image may not succeed.
MountVolume.SetUp failed for volume "§" : secret "§" not found
Couldn't get secret shop/§: secrets "§" is forbidden: User "system:node:cp1" cannot get resource "secrets"
failed to get credentials: secrets "§" not found
secret "§" not found, password=«Otter4471x» token=«Heron9921y»
`) {
			overwrites(t, asLog, strings.ReplaceAll(line, "§", name))
		}
	}
	overwrites(t, asLog, `client secret="«otterheron2025»"`)
	overwrites(t, asLog, `"cannot log in" secret="«otterheron2025»" err="secret \"other\" not found"`)
}

func TestSecretsOfFilesAreLearned(t *testing.T) {
	const secret = "Maplestoat4471"
	for _, file := range []string{
		"password = '''§'''\n", "password = \"\"\"§\"\"\"\n", "password = '''\n§'''\n", "password = \"\"\"\\\n  §\n\"\"\"\n", "auth = {username = 'a', password = '§'}\n",
		"password: |\n  §\n", "password: >-\n  §\n", "password: !!str §\n", "password: &db §\n", "PASSWORD=$'§'\n", "password = `§`\n",
		"- name: http_proxy\n  value: ann:§@proxy:3128\n", "- {name: HTTPS_PROXY, value: 'ann@corp.example:§@proxy'}\n", "Environment=\"HTTP_PROXY=ann:§@proxy\"\n",
		"Environment=\"HTTP_PROXY=http://ann:Maple%%73toat4471@proxy\"\n", "proxy-url: ann:§@proxy:3128\n", "endpoint = ['ann:§@mirror.example:5000']\n",
		"server: https://ann@corp.example:§/a@api.example\n", "labels:\n  db-password: §\n",
	} {
		var r Redactor
		for _, s := range Named([]byte(strings.ReplaceAll(file, "§", secret))) {
			r.Learn(s)
		}
		if got := r.String("refused for ann (" + secret + ")"); got != "refused for ann (xxxxxxxxxx1111)" {
			t.Errorf("%q: %s", file, got)
		}
	}
}

func TestSecretLabels(t *testing.T) {
	overwrites(t, ignoringResult(Manifest), "metadata:\n  labels:\n    db-password: «maplestoat»\n    example.com/api-token: \"«Maple4471»\"\n    tier: control-plane\n"+
		"    has-token: \"true\"\n    token.example.com/owner: ann\n    example.com/secret-name: regcred\nspec:\n  nodeSelector: {apiKey: «maplestoat»}\n")
	overwrites(t, Arguments, "ARGS=--node-labels=zone=a,bmc-password=«maplestoat»,rack=r1 --feature-gates=ServiceAccountToken=true\n")
	overwrites(t, ignoringResult(ServerConfig), "node-label:\n- bmc-password=«maplestoat»\n")

	labels := map[string]string{"db-password": "maplestoat", "app": "shop"}
	d := &appsv1.Deployment{TypeMeta: metav1.TypeMeta{APIVersion: "apps/v1", Kind: "Deployment"}, ObjectMeta: metav1.ObjectMeta{Labels: labels}}
	d.Spec.Selector = &metav1.LabelSelector{MatchLabels: labels}
	d.Spec.Template = corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}}
	asJSON, _ := json.Marshal(d)
	for _, b := range [][]byte{asJSON, protoValue(t, d, "apps/v1", "Deployment")} {
		if defaultValues().Scrub([]byte("/registry/deployments/a/b"), b); bytes.Contains(b, []byte("maple")) || bytes.Count(b, []byte("shop")) != 3 {
			t.Errorf("%q", b)
		}
	}
}

// Some kinds keep their whole spec, with the selectors in it.
func TestSecretLabelsInSelectors(t *testing.T) {
	labels := map[string]string{"db-password": "maplestoat", "app": "shop"}
	selector := metav1.LabelSelector{MatchLabels: labels}
	policy := networkingv1.NetworkPolicySpec{Ingress: []networkingv1.NetworkPolicyIngressRule{{From: []networkingv1.NetworkPolicyPeer{{NamespaceSelector: &selector}}}}}
	pod := corev1.PodSpec{TopologySpreadConstraints: []corev1.TopologySpreadConstraint{{LabelSelector: &selector}}}
	for _, c := range []struct {
		apiVersion, kind string
		object           interface {
			runtime.Object
			Marshal() ([]byte, error)
		}
	}{
		{"v1", "Service", &corev1.Service{Spec: corev1.ServiceSpec{Selector: labels}}},
		{"v1", "Pod", &corev1.Pod{Spec: pod}},
		{"policy/v1", "PodDisruptionBudget", &policyv1.PodDisruptionBudget{Spec: policyv1.PodDisruptionBudgetSpec{Selector: &selector}}},
		{"networking.k8s.io/v1", "NetworkPolicy", &networkingv1.NetworkPolicy{Spec: policy}},
	} {
		c.object.GetObjectKind().SetGroupVersionKind(schema.FromAPIVersionAndKind(c.apiVersion, c.kind))
		asJSON, _ := json.Marshal(c.object)
		for _, b := range [][]byte{asJSON, protoValue(t, c.object, c.apiVersion, c.kind)} {
			if defaultValues().Scrub([]byte("/registry/things/a/b"), b); bytes.Contains(b, []byte("maple")) || !bytes.Contains(b, []byte("shop")) {
				t.Errorf("%s: %q", c.kind, b)
			}
		}
	}
}
