package report

import "testing"

func TestAgainst(t *testing.T) {
	old := &Report{Findings: []Finding{{ID: "a", Rule: "CAP101"}, {ID: "b", Rule: "PKI101", Node: "cp1"}, {ID: "c", Rule: "STA101", Node: "cp1"}, {ID: "d", Rule: "DIR101", Node: "cp2"}}}
	now := &Report{
		Findings: []Finding{{ID: "a", Rule: "CAP101"}, {ID: "n", Rule: "QRM101"}},
		Results: []Result{{Rule: "PKI101", Subject: "cp1", Outcome: Pass}, {Rule: "STA101", Subject: "cp1", Outcome: Unknown},
			{Rule: "DIR101", Subject: "cp1", Outcome: Pass}},
	}
	b := now.Against(old)
	if len(b.New) != 1 || b.New[0] != "n" || b.Unchanged != 1 {
		t.Errorf("new %v, unchanged %d", b.New, b.Unchanged)
	}
	if len(b.Fixed) != 1 || b.Fixed[0].ID != "b" {
		t.Errorf("fixed %v", b.Fixed)
	}
	if len(b.Unanswered) != 2 || b.Unanswered[0].ID != "c" || b.Unanswered[1].ID != "d" {
		t.Errorf("unanswered %v", b.Unanswered)
	}
}

// TestAgainstFewerQuestions: what a rule finds that was not asked then may have been
// there all the time.
func TestAgainstFewerQuestions(t *testing.T) {
	old := &Report{Results: []Result{{Rule: "CAP101", Subject: "cluster", Outcome: Pass}}}
	now := &Report{Findings: []Finding{{ID: "u", Rule: "UPG102"}, {ID: "a", Rule: "CAP101"}, {ID: "v", Rule: "UPG102"}}}
	b := now.Against(old)
	if len(b.New) != 3 || b.Note != "the earlier report did not run UPG102, so its findings may not be new" {
		t.Errorf("%v %q", b.New, b.Note)
	}
	old.Results = append(old.Results, Result{Rule: "UPG102", Subject: "cluster", Outcome: Pass})
	if b := now.Against(old); len(b.New) != 3 || b.Note != "" {
		t.Errorf("%v %q", b.New, b.Note)
	}
}

// TestOtherCluster: uids decide where both are known; else it takes another
// etcd cluster and another CA.
func TestOtherCluster(t *testing.T) {
	with := func(uid, etcd, ca string) *Report {
		l := func(s string) []string {
			if s == "" {
				return []string{}
			}
			return []string{s}
		}
		return &Report{Facts: map[string]any{FactCluster: Cluster{UIDs: l(uid), Etcd: l(etcd), CAs: l(ca)}}}
	}
	for _, c := range []struct {
		a, b  *Report
		other bool
	}{
		{with("u1", "e1", "c1"), with("u1", "e1", "c1"), false},
		{with("u1", "e1", "c1"), with("u1", "e2", "c2"), false}, // restored, and its CA renewed
		{with("u1", "e1", "c1"), with("u2", "e1", "c1"), true},
		{with("", "e1", "c1"), with("u2", "e2", "c2"), true},
		{with("", "e1", "c1"), with("u2", "e2", "c1"), false},
		{with("", "", ""), with("u2", "e2", "c2"), false},
		{&Report{}, with("u2", "e2", "c2"), false},
	} {
		if got := OtherCluster(c.a, c.b); (got != "") != c.other {
			t.Errorf("%v, %v: %q", c.a.Facts, c.b.Facts, got)
		}
		if got := c.b.Against(c.a).Note; (got != "") != c.other {
			t.Errorf("baseline says %q", got)
		}
	}
}

func TestAgainstCountsARiseInSeverityAsNew(t *testing.T) {
	with := func(s Severity) *Report {
		return &Report{Findings: []Finding{{ID: "a", Rule: "QRM101", Severity: s}}}
	}
	if b := with(Critical).Against(with(Info)); len(b.New) != 1 || b.Unchanged != 0 {
		t.Errorf("from info to critical: %+v", b)
	}
	if b := with(Info).Against(with(Critical)); len(b.New) != 0 || b.Unchanged != 1 {
		t.Errorf("from critical to info: %+v", b)
	}
}
