package report

import (
	"bytes"
	"encoding/json"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"coldplane/bundle"
	"coldplane/internal/text/inputname"
)

// loneStore reports that the evidence is one database, whose node has the name of its file.
func (r *Report) loneStore() bool {
	return len(r.Inputs) == 1 && slices.Contains([]bundle.Format{bundle.FormatSnapshot, bundle.FormatDB, bundle.FormatDataDir}, bundle.Format(r.Inputs[0].Format))
}

// namedAs returns the report with the names that another has for the same nodes. Monday's snapshot and
// Tuesday's are not two nodes, and neither are those of one file that two releases name differently.
func (r *Report) namedAs(other *Report) *Report {
	if r.loneStore() && other.loneStore() {
		return r.renamed(r.Inputs[0], other.Inputs[0])
	}
	for _, from := range r.Inputs {
		i := slices.IndexFunc(other.Inputs, func(to Input) bool { return filepath.Base(to.Path) == filepath.Base(from.Path) })
		if i >= 0 && other.Inputs[i].Node != "" && other.Inputs[i].Fingerprint == "" &&
			inputname.MadeFrom(from.Node, from.Path) && !slices.Contains(other.nodes(), from.Node) {
			r = r.renamed(from, other.Inputs[i])
		}
	}
	return r
}

// renamed returns a copy of the report in which an input has the node and the file name of another.
func (r *Report) renamed(from, to Input) *Report {
	text, err := json.Marshal(r)
	rename := func(field, from, to string) {
		member := func(value string) []byte {
			b, _ := json.Marshal(map[string]string{field: value}) // strings always are
			return b[1 : len(b)-1]
		}
		text = bytes.ReplaceAll(text, member(from), member(to))
	}
	rename("node", from.Node, to.Node)
	rename("origin", path.Join("/", filepath.Base(from.Path)), path.Join("/", filepath.Base(to.Path)))
	var out Report
	dec := json.NewDecoder(bytes.NewReader(text))
	dec.UseNumber()
	if err != nil || dec.Decode(&out) != nil {
		return r
	}
	for i, f := range out.Findings {
		if rest, ok := strings.CutSuffix(f.Subject, filepath.Base(from.Path)); ok && filepath.Ext(from.Path) != "" { // about the file itself
			f.Subject, f.Message = rest+filepath.Base(to.Path), strings.ReplaceAll(f.Message, filepath.Base(from.Path), filepath.Base(to.Path))
		}
		f.ID = FindingID(f.Rule, f.Node, f.Subject)
		out.Findings[i] = f
	}
	for i, x := range out.Results {
		if x.Subject == from.Node {
			out.Results[i].Subject = to.Node
		}
	}
	return &out
}
