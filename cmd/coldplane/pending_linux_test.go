package main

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
