package redact

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"
	"testing"
)

// TestStoredAsJSON: the same lists hold where the API server stores no protobuf.
func TestStoredAsJSON(t *testing.T) {
	const config = `{"apiVersion":"v1","kind":"ConfigMap","data":{"ClusterConfiguration":"kubernetesVersion: \"v1.37.2\"\nother: %s\n"}}`
	b := fmt.Appendf(nil, config, `Pw7\u00e9\ud83d\ude00`)
	defaultValues().Scrub([]byte("/registry/configmaps/kube-system/kubeadm-config"), b)
	if want := fmt.Sprintf(config, "xx1"+strings.Repeat("x", 18)); string(b) != want {
		t.Errorf("got  %s\nwant %s", b, want)
	}
}

func TestNothingStaysBesideAKeptFlag(t *testing.T) {
	b := []byte(`spec:
  containers:
  - image: u:canary@r/p
    env: [{name: V, value: canary}]
    args:
    - -pa-canary
    - |
      --v=2
      # canary
    - --v=2
      canary
    - exec etcd --v=2 --password /canary --name="$(fetch canary)"
  - env: [{name: V, value: "2"}]
    args: ["--v=$(V)"]
`)
	if !Manifest(b) || bytes.Contains(b, []byte("canary")) || bytes.Count(b, []byte("--v=2")) != 3 {
		t.Errorf("%s", b)
	}
}

func TestSecretInJSONRaisesTheAlarm(t *testing.T) {
	password, s := []byte("CANARY29fjs8qLm3Zp0R"), NewScanner()
	secret := `{"apiVersion":"v1","kind":"Secret","data":{"password":"` + base64.StdEncoding.EncodeToString(password) + `"}}`
	NewValues(LevelValues, s.Secret).Scrub([]byte("/registry/secrets/a/b"), []byte(secret))
	if err := alarm(s, password); !errors.Is(err, ErrLeak) {
		t.Error(err)
	}
}
