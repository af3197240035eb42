package e2e

import (
	"regexp"
	"strings"
	"testing"
)

const flagTypo = "../../../testdata/corpus/scheduler-flag-typo/cp1.tar.zst"

func TestLogsFlags(t *testing.T) {
	for _, c := range []struct {
		args string
		code int
		want string
	}{
		{"--grep elcet --level error --component scheduler --node cp1 --since 1h", exitOK, "cp1 kube-scheduler E Error: unknown flag: --leader-elcet"},
		{"--grep elcet --as-of 2030-01-01 --since 03:24", exitOK, "nothing matches"},
		{"--as-of 2030-01-01 --since 03:24", exitOK, "--since is 2029-12-31 03:24"},
		{"audit/audit.log:7", exitUsage, "coldplane audit"},
		{"--grep nowhere -o json", exitOK, `"items":[`},
		{"--node cp9", exitUsage, "nodes with logs: cp1"},
		{"--component ectd", exitUsage, "etcd, kube-apiserver"},
		{"--level loud", exitUsage, "warning, error"},
		{"--grep=", exitUsage, "--grep is empty"},
		{"--since 25:00", exitUsage, "03:24"},
		{"--since 1m --until 2m", exitUsage, "later than --until"},
		{"--errors -C 2", exitUsage, "cannot be used together"},
		{"etcd/9.log:1", exitUsage, "etcd/0.log"},
		{"etcd/0.log:99999", exitUsage, "has no line 99999"},
		{"missing.tar.zst --grep elcet", exitUsage, "--leader-elcet"},
	} {
		if code, out, errs := command(t, append([]string{"logs", flagTypo}, strings.Fields(c.args)...)...); code != c.code || !strings.Contains(out+errs, c.want) {
			t.Errorf("%s: exit %d, want %d and %q:\n%.500s%s", c.args, code, c.code, c.want, out, errs)
		}
	}
}

func TestLogsShowsWhatReportsCite(t *testing.T) {
	cited, marked := regexp.MustCompile(`[\w:/.-]*scheduler/\d\.log:\d+`), regexp.MustCompile(`(?m)^> .*--leader-elcet`)
	for _, args := range []string{"analyze", "analyze -o wide", "logs --errors"} {
		_, report, _ := command(t, append(strings.Fields(args), flagTypo)...)
		name := cited.FindString(report)
		if _, out, errs := command(t, "logs", flagTypo, name); !marked.MatchString(out) {
			t.Errorf("%s cites %q:\n%.500s%s", args, name, out, errs)
		}
	}
}

func TestLogsPutsTheFaultFirst(t *testing.T) {
	for incident, want := range map[string]string{
		"etcd-ca-owner":          "ca.crt: permission denied",
		"etcd-env-value":         "ETCD_QUOTA_BACKEND_BYTES",
		"kubelet-name-lost":      "no such host",
		"lease-quota":            "exceeded quota",
		"member-initial-cluster": "member count is unequal",
		"scheduler-dead-proxy":   "proxyconnect",
		"wrong-etcd-port":        "127.0.0.1:2397",
	} {
		if _, out, errs := command(t, "logs", "../../../testdata/corpus/"+incident, "--errors", "--rows", "1"); !strings.Contains(out, want) {
			t.Errorf("%s: want %q:\n%s%s", incident, want, out, errs)
		}
	}
}
