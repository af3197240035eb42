package activity

import (
	"strconv"
	"strings"
	"testing"

	"coldplane/report"
)

// A frequent client that begins late is counted among any number of rare ones.
func TestTallyIsBounded(t *testing.T) {
	const rare = 5 * maxSeries
	counts, frequent := tally[writeKey]{}, Request{Client: Client{User: "loader"}}
	for i := range rare {
		counts.add(&Request{Client: Client{User: strconv.Itoa(i)}}, writeOf)
		if i >= rare/2 {
			counts.add(&frequent, writeOf)
		}
		if len(counts) > maxSeries {
			t.Fatalf("%d series", len(counts))
		}
	}
	if n := counts[writeOf(frequent)].Count; n != rare/2 {
		t.Errorf("counted %d of %d", n, rare/2)
	}
}

func TestFrequentChangesKeepRareOnes(t *testing.T) {
	log := changeLog{}
	add := func(user string, op Operation, name string) {
		log.add(&Request{Client: Client{User: user}, Operation: op, Object: report.ObjectRef{Resource: namespaces, Name: name}})
	}
	add("alice", Deleted, "shop")
	for i := range 10 * maxChanges {
		add("alice", Created, strconv.Itoa(i))
		add(serviceAccounts+"ci:runner", Deleted, strconv.Itoa(i))
	}
	kept, shop := 0, false
	for _, list := range log {
		kept, shop = kept+len(list), shop || strings.HasSuffix(list[0].Text().String(), "Namespace shop")
	}
	if kept > 4*maxChanges+1 || !shop {
		t.Errorf("kept %d changes, and the rare one: %t", kept, shop)
	}
}

func TestObjectsOf(t *testing.T) {
	for typ, want := range map[string]string{"configmaps": "configmaps", "minions": "nodes", "services/endpoints": "endpoints",
		"kyverno.io/reports": "reports.kyverno.io", "apiextensions.k8s.io/customresourcedefinitions": "customresourcedefinitions"} {
		if got := ObjectsOf(typ).Resource; got != want {
			t.Errorf("%s: %s, want %s", typ, got, want)
		}
	}
}
