package e2e

import (
	"path/filepath"
	"testing"

	"coldplane/analyze/etcdstore/storetest"
	"coldplane/report"
)

func TestChecksumOfASnapshot(t *testing.T) {
	data, err := storetest.Build("member 1f name=cp1\nput /registry/namespaces/kube-system gvk=v1/Namespace\ntrailer\n")
	if err != nil {
		t.Fatal(err)
	}
	good, bad := filepath.Join(t.TempDir(), "good.db"), filepath.Join(t.TempDir(), "bad.db")
	saveAs(t, good, data)
	data[len(data)-1]++
	saveAs(t, bad, data)
	for _, c := range []struct {
		file, flag string
		want       report.Outcome
		hasDigest  bool
	}{
		{good, "--no-digest=false", report.Pass, true},
		{bad, "--no-digest=false", report.Fail, true},
		{bad, "--no-digest", report.Fail, false},
		{good, "--no-checksum", report.Unknown, false},
		{bad, "--no-checksum", report.Unknown, false},
	} {
		_, out, errs := command(t, "analyze", c.file, c.flag, "--rules", "RST105", "-o", "json")
		r := parseReport(t, []byte(out))
		if len(r.Results) != 1 || r.Results[0].Outcome != c.want || (r.Inputs[0].SHA256 != "") != c.hasDigest {
			t.Errorf("%s %s: %+v, %+v: %s", filepath.Base(c.file), c.flag, r.Results, r.Inputs, errs)
		}
	}
	_, out, errs := command(t, "analyze", bad, "--no-checksum", "-o", "wide")
	expectText(t, out, `checksum\s+was\s+not\s+checked`, `is\s+restorable`)
	expectText(t, errs, `SHA-256 was not checked`, "")
}
