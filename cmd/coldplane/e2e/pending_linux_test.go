package e2e

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"coldplane/analyze/analyzetest"
	"coldplane/report"
)

func TestABundleHasTheFilesThatOnlyKubeadmConfigNames(t *testing.T) {
	const pending = "apiServer: {extraArgs: [{name: audit-policy-file, value: /audit/policy.yaml}], extraVolumes: [{name: a, hostPath: /srv/audit, mountPath: /audit}]}"
	for name, c := range map[string]struct {
		version string // of the policy, or "" for no file
		flags   []string
		want    report.Outcome
	}{
		"current":       {"v1", nil, report.Pass},
		"removed API":   {"v1beta1", nil, report.Fail},
		"missing":       {"", nil, report.Fail},
		"not collected": {"v1", []string{"--skip", "referenced"}, report.Unknown},
	} {
		files, err := analyzetest.Base("single")
		if err != nil {
			t.Fatal(err)
		}
		config := strings.Replace(string(files["kubeadm-config.yaml"]), "apiServer: {}", pending, 1)
		delete(files, "kubeadm-config.yaml")
		files["var/lib/etcd/member/snap/db!etcd"] = []byte("object\n" + config + "end\n")
		files["srv/audit/notes"] = []byte("A part of a disk shows only what its own directories lack.\n")
		if c.version != "" {
			files["srv/audit/policy.yaml"] = []byte("apiVersion: audit.k8s.io/" + c.version + "\nkind: Policy\nrules: [{level: Metadata}]\n")
		}
		if err := analyzetest.Store().Make(files); err != nil {
			t.Fatal(err)
		}
		bundle := filepath.Join(t.TempDir(), "cp1.tar.zst")
		if code, _, errs := command(t, append([]string{"collect", "--root", analyzetest.Write(t, files), "-o", bundle}, c.flags...)...); code != exitOK {
			t.Fatal(errs)
		}
		_, out, errs := command(t, "analyze", bundle, "--target", "1.37.2", "--rules", "UPG303", "-o", "json")
		var r report.Report
		if err := json.Unmarshal([]byte(out), &r); err != nil {
			t.Fatal(err, errs)
		}
		if got := r.Results[slices.IndexFunc(r.Results, func(x report.Result) bool { return x.Rule == "UPG303" })]; got.Outcome != c.want {
			t.Errorf("%s: %+v, want %s", name, got, c.want)
		}
	}
}

func TestTheAuditAdvisesOnAPendingSetting(t *testing.T) {
	const kubeletConfig = "object\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: kubelet-config, namespace: kube-system}\ndata: {kubelet: '{kind: KubeletConfiguration, cpuManagerPolicy: static}'}\nend\n"
	files, err := analyzetest.Base("single")
	if err != nil {
		t.Fatal(err)
	}
	files["kubeadm-config.yaml"] = []byte(strings.Replace(string(files["kubeadm-config.yaml"]), "apiServer: {}",
		"apiServer: {extraArgs: [{name: audit-log-max-age, value: '30'}, {name: audit-policy-file, value: /srv/policy.yaml}], extraVolumes: [{name: a, hostPath: /srv, mountPath: /srv}]}", 1))
	files["srv/policy.yaml"] = []byte("apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: metadata}]\n")
	files["var/lib/kubelet/config.yaml"] = []byte("kind: KubeletConfiguration\n")
	files["etcd/snapshot.db!etcd"] = []byte(kubeletConfig)
	if err := analyzetest.Store().Make(files); err != nil {
		t.Fatal(err)
	}
	_, out, _ := command(t, "analyze", analyzetest.Write(t, files), "--target", "1.37.2", "--rules", "UPG301,UPG303,UPG304", "-o", "json")
	for _, step := range []string{"Change audit-log-max-age to audit-log-maxage", "Correct the file on every control plane node.", "Remove cpuManagerPolicy from the kubelet-config ConfigMap"} {
		if !strings.Contains(out, step) {
			t.Errorf("no step says %q", step)
		}
	}
}
