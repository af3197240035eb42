package report

import (
	"bytes"
	"encoding/json"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"coldplane/bundle"
)

// loneStore reports that the evidence is one database, whose node has the name of its file.
func (r *Report) loneStore() bool {
	return len(r.Inputs) == 1 && slices.Contains([]bundle.Format{bundle.FormatSnapshot, bundle.FormatDB, bundle.FormatDataDir}, bundle.Format(r.Inputs[0].Format))
}

// namedAs returns the report of a lone database as if its file were called as that of
// another: Monday's snapshot and Tuesday's are not two nodes. Any other comes back as it is.
func (r *Report) namedAs(other *Report) *Report {
	if !r.loneStore() || !other.loneStore() {
		return r
	}
	from, to := r.Inputs[0], other.Inputs[0]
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
