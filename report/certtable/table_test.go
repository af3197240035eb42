package certtable_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"time"
	"unicode"

	"sigs.k8s.io/yaml"

	"coldplane/report"
	"coldplane/report/certtable"
	"coldplane/report/reporttest"
)

func table(certs ...report.Certificate) *certtable.Table {
	return certtable.New(&report.Report{Facts: map[string]any{report.FactCertificates: certs}})
}

func cert(name string, asOf time.Time, from, days int) report.Certificate {
	left := days
	return report.Certificate{Node: "cp1", Path: name, Origin: "/" + name, NotBefore: asOf.AddDate(0, 0, from), NotAfter: asOf.AddDate(0, 0, days), DaysLeft: &left, AsOf: &asOf, Chain: report.Good, KeyMatch: report.Good}
}

var asOf = time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC)

// Every format must take the empty table, the sample and hostile strings, and
// let no control character, live markup or formula through.
func TestFormats(t *testing.T) {
	for name, r := range map[string]*report.Report{"empty": reporttest.Empty(), "sample": reporttest.Sample(), "hostile": reporttest.Hostile(), "zero": {}} {
		for format, write := range certtable.Formats() {
			var a, b bytes.Buffer
			if err := write(&a, certtable.New(r), report.Options{}); err != nil {
				t.Errorf("%s %s: %v", name, format, err)
			}
			if err := write(&b, certtable.New(r), report.Options{}); err != nil || !bytes.Equal(a.Bytes(), b.Bytes()) {
				t.Errorf("%s %s: not the same twice", name, format)
			}
			for _, r := range a.String() {
				if r != '\n' && unicode.In(r, unicode.Cc, unicode.Cf, unicode.Co, unicode.Zl, unicode.Zp) && !(r == '\r' && format == "csv") {
					t.Errorf("%s %s: raw %U", name, format, r)
					break
				}
			}
			low := strings.ToLower(a.String())
			if format == "html" && (strings.Contains(low, "<script") || strings.Contains(low, "<img") || strings.Contains(low, "onerror=\"")) {
				t.Errorf("%s: live markup", name)
			}
			switch format {
			case "json":
				if !json.Valid(a.Bytes()) {
					t.Errorf("%s: invalid JSON", name)
				}
			case "yaml":
				var x any
				if err := yaml.Unmarshal(a.Bytes(), &x); err != nil {
					t.Errorf("%s: %v", name, err)
				}
			}
			if err := write(broken{}, certtable.New(r), report.Options{}); err == nil {
				t.Errorf("%s %s: a write error is lost", name, format)
			}
		}
	}
}

type broken struct{}

func (broken) Write([]byte) (int, error) { return 0, errors.New("full") }

func TestText(t *testing.T) {
	bad := cert("e.crt", asOf, -10, 300)
	bad.Chain, bad.ChainWhy, bad.UsedBy = report.Bad, "not accepted by etcd", []string{"etcd --cert-file=/e.crt (etcd.yaml:3)", "x"}
	tab := table(cert("b.crt", asOf, -60, 305), cert("a.crt", asOf, -400, -35), cert("c.crt", asOf, -10, 3650), cert("d.crt", asOf, 5, 370), bad,
		report.Certificate{Node: "cp1", Origin: "/f.crt", Missing: true, Chain: report.NotKnown, KeyMatch: report.NotKnown},
		report.Certificate{Node: "cp1", Origin: "/g.crt", Chain: report.Bad, KeyMatch: report.NotKnown})
	if err := tab.Sort("expires"); err != nil {
		t.Fatal(err)
	}
	var b bytes.Buffer
	if err := certtable.Text(&b, tab, report.Options{}); err != nil {
		t.Fatal(err)
	}
	want := `NODE  FILE    ROLE  EXPIRES            LEFT           CHAIN  KEY  VALIDITY                   USED BY
cp1   /f.crt        -                  missing        ?      ?                               -
cp1   /g.crt        -                  unreadable     BAD    ?                               -
cp1   /a.crt        2026-04-27 00:00Z  expired        ok     ok   -----------.|............  -
cp1   /e.crt        2027-03-28 00:00Z  300 days       BAD    ok   ............|==========..  etcd +1
cp1   /b.crt        2027-04-02 00:00Z  305 days       ok     ok   ..........--|==========..  -
cp1   /d.crt        2027-06-06 00:00Z  not yet valid  ok     ok   ............|===========>  -
cp1   /c.crt        2036-05-29 00:00Z  3650 days      ok     ok   ............|===========>  -
`
	if b.String() != want {
		t.Errorf("got\n%s\nwant\n%s", b.String(), want)
	}
	b.Reset()
	if err := certtable.Text(&b, tab, report.Options{Wide: true}); err != nil || !strings.Contains(b.String(), "    used by  etcd --cert-file=/e.crt (etcd.yaml:3)\n") || !strings.Contains(b.String(), "    chain    not accepted by etcd\n") {
		t.Errorf("wide:\n%s", b.String())
	}
}

func TestSort(t *testing.T) {
	tab := table(cert("b.crt", asOf, 0, 2), cert("a.crt", asOf, 0, 3), cert("c.crt", asOf, 0, 1))
	for by, want := range map[string]string{"expires": "cba", "file": "abc"} {
		if err := tab.Sort(by); err != nil {
			t.Fatal(err)
		}
		got := ""
		for _, c := range tab.Certificates {
			got += c.Path[:1]
		}
		if got != want {
			t.Errorf("%s: %s, want %s", by, got, want)
		}
	}
	for _, by := range certtable.Sorts() {
		if err := tab.Sort(by); err != nil {
			t.Error(err)
		}
	}
	if err := tab.Sort("colour"); err == nil {
		t.Error("an unknown order is accepted")
	}
}

// A finding belongs to the row its subject points at.
func TestFindingsOfRows(t *testing.T) {
	a, b := cert("a.crt", asOf, 0, 2), cert("b.crt", asOf, 0, 2)
	f := report.Finding{ID: "x1", Rule: "PKI102", Node: "cp1", Evidence: []report.Evidence{{Path: "a.crt", Line: 1, Role: report.RoleSubject}, {Path: "b.crt", Role: report.RoleContext}}}
	tab := certtable.New(&report.Report{Findings: []report.Finding{f}, Facts: map[string]any{report.FactCertificates: []report.Certificate{a, b}}})
	if got := tab.Certificates; len(got[0].Findings) != 1 || len(got[1].Findings) != 0 {
		t.Errorf("%v %v", got[0].Findings, got[1].Findings)
	}
}

// What was not read, and that no time is known, is said.
func TestTextSaysWhatIsMissing(t *testing.T) {
	r := &report.Report{Results: []report.Result{{Rule: "PKI303", Outcome: report.Unknown, Gaps: []report.Gap{
		{Evidence: "kubeconfig", Node: "cp1", Reason: "unreadable", Detail: "/etc/kubernetes/scheduler.conf: permission denied"},
		{Evidence: "logs", Node: "cp1", Reason: "not-collected"},
	}}}}
	table := certtable.New(r)
	table.Certificates = []report.Certificate{{Node: "cp1", Path: "/a.crt", NotAfter: time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)}}
	var b bytes.Buffer
	if err := certtable.Text(&b, table, report.Options{}); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"Set it with --as-of", "cp1: kubeconfig: unreadable, /etc/kubernetes/scheduler.conf: permission denied"} {
		if !strings.Contains(b.String(), want) {
			t.Errorf("no %q in:\n%s", want, b.String())
		}
	}
	if strings.Contains(b.String(), "logs") {
		t.Errorf("evidence that is no matter of certificates is named:\n%s", b.String())
	}
}

// At night one screen has to do: what is wrong, what to do, and no second line for
// a CA that every kubeconfig repeats.
func TestTextFitsAndSaysWhatToDo(t *testing.T) {
	ca := cert("ca.crt", asOf, -10, 3000)
	ca.CA, ca.Origin, ca.Path, ca.Serial, ca.Role = true, "/etc/kubernetes/pki/ca.crt", "nodes/cp1/etc/kubernetes/pki/ca.crt", "1", "ca"
	inConf, inStore, other := ca, ca, ca
	inConf.Origin, inConf.Path, inConf.Pointer = "/etc/kubernetes/admin.conf", "nodes/cp1/etc/kubernetes/admin.conf", "/clusters/0"
	inStore.Origin, inStore.Path = "/registry/configmaps/kube-public/cluster-info", "var/lib/etcd/member/snap/db"
	other.Origin, other.Path, other.Pointer, other.Serial = "/etc/kubernetes/kubelet.conf", "nodes/cp1/etc/kubernetes/kubelet.conf", "/clusters/0", "2"
	renew := report.Step{Text: "Renew.", Command: "# on every node\nkubeadm certs renew all"}
	tab := table(ca, inConf, inStore, other)
	tab.AsOf = &asOf
	tab.Findings = []report.Finding{
		{Rule: "PKI101", Severity: report.Critical, Message: "a", Fix: []report.Step{renew}},
		{Rule: "PKI101", Severity: report.High, Message: "b", Fix: []report.Step{renew, {Text: "Copy it."}}},
		{Rule: "PKI302", Severity: report.Info, Message: "c", Fix: []report.Step{{Text: "Nothing to do."}}},
	}
	var b bytes.Buffer
	if err := certtable.Text(&b, tab, report.Options{Width: 90}); err != nil {
		t.Fatal(err)
	}
	got := b.String()
	if !strings.HasSuffix(got, "\nFix\n  1. Renew.\n     # on every node\n     kubeadm certs renew all\n  2. Copy it.\n") {
		t.Errorf("steps:\n%s", got)
	}
	if strings.Contains(got, "admin.conf") || strings.Contains(got, "cluster-info") || !strings.Contains(got, "kubelet.conf") || !strings.Contains(got, "Copies of these CAs not shown: 2 ") {
		t.Errorf("copies of the CA:\n%s", got)
	}
	if strings.Contains(got, "VALIDITY") || strings.Contains(got, "|") {
		t.Errorf("the bar is wider than the terminal:\n%s", got)
	}
}

// A file that the evidence does not contain is not called unreadable.
func TestLeft(t *testing.T) {
	for want, c := range map[string]report.Certificate{
		"missing":       {Path: "a.crt", Missing: true},
		"not collected": {Path: "a.crt", NotCollected: true},
		"unreadable":    {Path: "a.crt"},
	} {
		var out strings.Builder
		if err := certtable.Text(&out, &certtable.Table{Certificates: []report.Certificate{c}}, report.Options{}); err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is not in\n%s", want, out.String())
		}
	}
}

func TestUnreadableHasReason(t *testing.T) {
	for _, wide := range []bool{false, true} {
		var b bytes.Buffer
		err := certtable.Text(&b, table(report.Certificate{Path: "api.cer", Chain: report.Bad, ChainWhy: "it is DER"}), report.Options{Wide: wide})
		if got := b.String(); err != nil || strings.Count(got, "it is DER") != 1 || strings.Contains(got, "0001") {
			t.Errorf("wide %v: %v\n%s", wide, err, got)
		}
	}
}

func TestShortNamesInATerminal(t *testing.T) {
	var certs []report.Certificate
	for _, file := range []string{"etc/kubernetes/pki/apiserver-etcd-client.crt", "etc/kubernetes/pki/etcd/server.crt", "a/ca.crt", "b/ca.crt", "pki/kubelet.crt", "pki/kubelet.crt"} {
		certs = append(certs, cert(file, asOf, -1, 100))
	}
	certs[5].Role, certs[5].CA = "kubelet-serving chain", true
	var out bytes.Buffer
	if err := certtable.Text(&out, table(certs...), report.Options{Width: 80}); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"apiserver-etcd-client", "etcd-server", "/a/ca.crt", "/b/ca.crt", "kubelet", "kubelet (CA)"} {
		if !strings.Contains(out.String(), "cp1   "+name+"  ") {
			t.Errorf("no row %s:\n%s", name, &out)
		}
	}
}
