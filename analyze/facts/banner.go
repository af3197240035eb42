package facts

import (
	"fmt"
	"path"
	"path/filepath"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/bundle/archive"
	"coldplane/report"
)

// banner says how old the newest write is that the store proves.
func banner(c *analyze.Ctx) *report.Banner {
	s, err := objects.Any.Get(c)
	if err != nil {
		return nil
	}
	p, ok := s.LastWrite()
	if !ok {
		return nil
	}
	t := p.Time.UTC()
	b := &report.Banner{LastWrite: &t, Text: "objects as of " + bundle.FormatTime(t)}
	if a := c.AsOf(); !a.Time.IsZero() {
		age := int64(a.Time.Sub(t) / time.Second)
		b.AgeSeconds = &age
		switch {
		case a.Source == "inferred", age == 0 && t.After(a.Time): // the second it was taken in
		case age < 0:
			b.Text += fmt.Sprintf(", %s after the time this report judges by", bundle.FormatDuration(t.Sub(a.Time)))
		default:
			b.Text += fmt.Sprintf(", %s before the evidence was taken", bundle.FormatDuration(a.Time.Sub(t)))
		}
	}
	return b
}

// notWhole names the inputs that are not what they were when they were made and
// nodes that are there more than once, "" when there are none. Who reads the answer must know before anything else.
func notWhole(set *bundle.Set) string {
	says := map[string]string{
		"damaged":                  "is damaged or cut off, what it held behind that place is missing here",
		string(archive.Incomplete): "is incomplete, what was not collected is missing here",
		string(archive.Ambiguous):  "can be read in two ways, the first entry of a name counts",
		string(archive.Altered):    "was altered after it was collected",
	}
	var out []string
	for _, in := range set.Inputs {
		if s := says[in.State]; s != "" {
			out = append(out, path.Base(filepath.ToSlash(in.Path))+" "+s)
		}
	}
	for _, n := range set.Nodes {
		var names []string
		for _, o := range set.Nodes {
			if o.Machine() == n.Name {
				names = append(names, o.Name)
			}
		}
		if len(names) > 1 {
			out = append(out, fmt.Sprintf("%d inputs are of a node %s and are told apart as %s: give the newest alone, or compare two with coldplane diff",
				len(names), n.Name, strings.Join(names, ", ")))
		}
	}
	return strings.Join(out, "; ")
}
