package recovery

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/internal/model/component"
)

func TestPastedErrorEditsOnlyItsFlag(t *testing.T) {
	manifest := func(flag string) string {
		return "    - --etcd-servers-overrides=x\n" + strings.TrimSuffix("    - --"+flag+"\n", "    - --\n")
	}
	for _, x := range []struct{ logged, before, after string }{
		{"unknown flag: --etcd-server", "etcd-server=a", "etcd-servers=a"},
		{"unknown flag: --etcd-servers a", "etcd-servers a", "etcd-servers=a"},
		{"unknown flag: --insecure-port", "insecure-port=0", ""},
		{"unknown flag: --experimental-encryption-provider-config", "experimental-encryption-provider-config=/e", "encryption-provider-config=/e"},
		{"unknown flag: --logtostderr", "logtostderr", ""},
		{"unknown flag: --authz", "authz=RBAC", "meant=RBAC"},
		{`invalid argument "x" for "--secure-port" flag`, "secure-port=x", "secure-port=a/b"},
		{"unrecognized feature gate: TTLAfterFinished", "feature-gates=A=true,TTLAfterFinished=true", "feature-gates=A=true"},
		{"unrecognized feature gate: TTLAfterFinished", "feature-gates=TTLAfterFinished=true", ""},
		{`enable-admission-plugins plugin "NodeRestricton" is unknown`, "enable-admission-plugins=NodeRestricton", "enable-admission-plugins=NodeRestriction"},
	} {
		file := filepath.Join(t.TempDir(), "pod.yaml")
		if err := os.WriteFile(file, []byte(manifest(x.before)), 0o600); err != nil {
			t.Fatal(err)
		}
		_, edit := editUnseen{component: component.APIServer}.against(x.logged).actions[0].(editUnseen).commands(file)
		if out, err := exec.Command("bash", "-c", "FLAG_NAME=meant FLAG_VALUE=a/b; "+edit+" && cat "+file).CombinedOutput(); err != nil || string(out) != manifest(x.after) {
			t.Errorf("%s: %v\n%s", edit, err, out)
		}
	}
}

func TestPluginThatExistsIsNeverRemoved(t *testing.T) {
	for _, name := range []string{"NodeRestriction", "NodeRestriction AlwaysPullImages", "PodSecurityPolicy;NodeRestriction"} {
		if p := (editUnseen{component: component.APIServer}).against(`enable-admission-plugins plugin "` + name + `" is unknown`); p != nil {
			t.Errorf("%s: %s", name, p.title)
		}
	}
}

func TestMisspelledGateOfEtcdIsCorrected(t *testing.T) {
	if p := (editUnseen{component: component.Etcd}).against("unrecognized feature gate: InitialCoruptCheck"); !strings.Contains(p.title.String(), "InitialCorruptCheck") {
		t.Error(p.title)
	}
}
