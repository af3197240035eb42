package report

// DiffKind is the kind of a Diff.
const DiffKind = "Diff"

// A Diff is what changed between two states of a cluster, A before and B after.
type Diff struct {
	APIVersion string           `json:"apiVersion"`
	Kind       string           `json:"kind"`
	A          string           `json:"a"`
	B          string           `json:"b"`
	Notes      []string         `json:"notes"`      // what a reader must know first: other clusters, one and the same input
	New        []Finding        `json:"new"`        // findings only in B
	Gone       []Finding        `json:"gone"`       // answered in B and not found there
	Unanswered []Finding        `json:"unanswered"` // found in A, could not be looked for in B
	Changed    []ChangedFinding `json:"changed"`    // the same finding with other words or severity
	Unchanged  int              `json:"unchanged"`
	Facts      []ChangedFact    `json:"facts"`
	FactsMore  int              `json:"factsMore,omitempty"` // changes a limit left out
	Objects    []ObjectChange   `json:"objects"`             // null when one side has no database
	NoObjects  string           `json:"noObjects,omitempty"` // why
}

// A ChangedFinding is one problem that both states have.
type ChangedFinding struct {
	ID   string   `json:"id"`
	Rule string   `json:"rule"`
	Node string   `json:"node,omitempty"`
	A    string   `json:"a"`
	B    string   `json:"b"`
	SevA Severity `json:"severityA"`
	SevB Severity `json:"severityB"`
}

// A ChangedFact is one value of the facts.
type ChangedFact struct {
	Path string `json:"path"`
	A    string `json:"a,omitempty"` // "" when it is not there
	B    string `json:"b,omitempty"`
}

// An ObjectChange is the difference of one type of stored objects.
type ObjectChange struct {
	Type      string   `json:"type"`
	OnlyA     int      `json:"onlyA"` // lost by going to B
	OnlyB     int      `json:"onlyB"`
	Changed   int      `json:"changed"`
	Recreated int      `json:"recreated"` // the same name, another UID
	Unchanged int      `json:"unchanged"`
	SamplesA  []string `json:"samplesA"` // keys only in A, the first of them
	SamplesB  []string `json:"samplesB"`
	Edited    []string `json:"changedSamples"`
	Others    []string `json:"recreatedSamples"`
	More      bool     `json:"more,omitempty"` // a limit left keys out
}

// Differs is how many objects of the type differ.
func (t ObjectChange) Differs() int { return t.OnlyA + t.OnlyB + t.Changed + t.Recreated }

// Compare compares two reports; the objects are the caller's to add.
func Compare(a, b *Report) *Diff {
	x := b.Against(a)
	a = a.namedAs(b)
	d := &Diff{APIVersion: APIVersion, Kind: DiffKind, Notes: []string{}, New: []Finding{}, Gone: x.Fixed, Unanswered: x.Unanswered, Changed: []ChangedFinding{}}
	if x.Note != "" {
		d.Notes = append(d.Notes, x.Note)
	}
	for _, n := range b.Findings {
		old := a.Find(n.ID)
		switch {
		case old == nil:
			d.New = append(d.New, n)
		case old.Severity != n.Severity || old.Message != n.Message:
			d.Changed = append(d.Changed, ChangedFinding{ID: n.ID, Rule: n.Rule, Node: n.Node, A: old.Message, B: n.Message, SevA: old.Severity, SevB: n.Severity})
		default:
			d.Unchanged++
		}
	}
	d.Facts, d.FactsMore = changedFacts(a.Facts, b.Facts)
	return d
}

// Empty reports that nothing differs, as far as both sides could be looked at.
func (d *Diff) Empty() bool {
	if len(d.New)+len(d.Gone)+len(d.Unanswered)+len(d.Changed)+len(d.Facts) > 0 {
		return false
	}
	for _, t := range d.Objects {
		if t.Differs() > 0 {
			return false
		}
	}
	return true
}
