package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/analyze/etcdstore/storetest"
	"coldplane/report"
)

// TestBaselineAndWaivers: the formats for people say what is new since an earlier
// report, that a report is of another cluster, and that a waiver has expired.
func TestBaselineAndWaivers(t *testing.T) {
	dir := t.TempDir()
	store := func(name, uid, more string) string {
		p := filepath.Join(dir, name)
		if err := storetest.Write(p, "object\napiVersion: v1\nkind: Namespace\nmetadata: {name: kube-system, uid: "+uid+"}\nend\n"+more); err != nil {
			t.Fatal(err)
		}
		return p
	}
	const alarm = "member a1 name=cp1 peer=https://10.0.0.1:2380 client=https://10.0.0.1:2379\nalarm NOSPACE a1\n"
	mine, later, other := store("mine.db", "u-1", ""), store("later.db", "u-1", alarm), store("other.db", "u-2", "")
	at := []string{"--as-of", "2026-06-01"}
	saved := func(name, db string) string {
		p := filepath.Join(dir, name)
		if code, _, errs := command(t, append([]string{"analyze", db, "-o", "json", "--out", p, "--fail-on", "none"}, at...)...); code != exitOK {
			t.Fatalf("exit %d: %s", code, errs)
		}
		return p
	}
	base, foreign := saved("mine.json", mine), saved("other.json", other)
	for _, format := range []string{"text", "markdown", "html", "json"} {
		code, out, errs := command(t, append([]string{"analyze", later, "--baseline", base, "-o", format}, at...)...)
		if code != exitFindings || errs != "" || !strings.Contains(out, "CAP101") || format != "json" && !strings.Contains(out, "Since the baseline") || strings.Contains(out, "these are different clusters") {
			t.Errorf("%s: exit %d %s\n%.800s", format, code, errs, out)
		}
		code, out, _ = command(t, append([]string{"analyze", mine, "--baseline", foreign, "-o", format}, at...)...)
		if out = strings.Join(strings.Fields(out), " "); code != exitOK || !strings.Contains(out, "these are different clusters: the namespace kube-system has the UIDs u-2 and u-1") {
			t.Errorf("%s of another cluster's baseline: exit %d\n%.800s", format, code, out)
		}
	}
	config := filepath.Join(dir, "coldplane.yaml")
	for expires, want := range map[string]struct {
		code        int
		short, full string // what the short formats say, and the full ones
	}{
		"2026-05-31": {exitFindings, "Its waiver expired on 2026-05-31 (disk comes on Friday)", "Its waiver expired on 2026-05-31 (disk comes on Friday)"},
		"2026-06-02": {exitOK, "1 finding waived", "disk comes on Friday"},
	} {
		if err := os.WriteFile(config, []byte("waivers:\n- {rule: CAP101, reason: disk comes on Friday, expires: \""+expires+"\"}\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		for format, says := range map[string]string{"text": want.short, "markdown": want.short, "wide": want.full, "html": want.full} {
			code, out, errs := command(t, append([]string{"analyze", later, "--config", config, "--rules", "CAP101", "-o", format, "--target", "v1.38.0"}, at...)...)
			out = strings.Join(strings.Fields(out), " ")
			if n := strings.Contains(out, "1 waived finding is not counted"); n != (want.code == exitOK) {
				t.Errorf("%s, waived until %s: the plan counts it: %v", format, expires, n)
			}
			if code != want.code || !strings.Contains(out, says) {
				t.Errorf("%s, waived until %s: exit %d, %s\n%.900s", format, expires, code, errs, out)
			}
		}
	}
}

// TestEmptyFlags: a variable that a script did not set must not switch the audit off.
func TestEmptyFlags(t *testing.T) {
	for _, args := range [][]string{{"analyze", incident, "--target", ""}, {"analyze", incident, "--baseline="}, {"diff", incident, incident, "--as-of", ""}} {
		if code, out, errs := command(t, args...); code != exitUsage || out != "" || !strings.Contains(errs, "is empty") {
			t.Errorf("%q: exit %d, %q", args, code, errs)
		}
	}
}

// v0.3 named the node of a loose log after its file.
func TestFormerNodeNamesStillMatch(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) string {
		p := filepath.Join(dir, name)
		if err := os.WriteFile(p, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return p
	}
	log := write("kubeadm-init.log", "[preflight] Running pre-flight checks\nerror execution phase kubelet-start: timed out waiting for the condition\n")
	analyze := func(args ...string) (int, string, string) {
		return command(t, append([]string{"analyze", log, "--rules", "UPG501", "--fail-on", "medium"}, args...)...)
	}
	_, saved, _ := analyze("-o", "json")
	f := reportOf(t, log, "--rules", "UPG501").Findings[0]
	for name, want := range map[string]int{"init": exitOK, "kubeadm-init": exitOK, "cp2": exitFindings} {
		old := strings.NewReplacer(`"unnamed"`, `"`+name+`"`, f.ID, report.FindingID(f.Rule, name, f.Subject)).Replace(saved)
		if code, out, errs := analyze("--baseline", write("old.json", old)); code != want {
			t.Errorf("baseline with the node %s: exit %d\n%s%s", name, code, out, errs)
		}
		code, _, errs := analyze("--config", write("c.yaml", "waivers: [{rule: UPG501, node: "+name+", reason: known}]\n"))
		if code != want || strings.Contains(errs, "matches no finding") != (want != exitOK) {
			t.Errorf("waiver for the node %s: exit %d, %s", name, code, errs)
		}
	}
}
