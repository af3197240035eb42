package etcdctl

import (
	"cmp"
	"path"
	"slices"
	"strconv"
	"strings"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/internal/text/lazyregexp"
)

// A Tally is a table that somebody made of etcd's keys: how many there are, or how
// large they are, by key or by type.
type Tally struct {
	Rows []TallyRow // largest first
	Sum  float64
}

// A TallyRow is one key, prefix or type with its share.
type TallyRow struct {
	Name  string
	Value float64
	Ref   bundle.Ref
	Text  string
}

// Tallies are the tables saved of a node.
var Tallies = &analyze.Fact[[]Tally]{
	Name:  "etcdctl.tallies",
	Kinds: []bundle.Kind{bundle.KindEtcdctl},
	Compute: func(c *analyze.Ctx) ([]Tally, error) {
		var out []Tally
		for f, lines := range c.Node().Saved() {
			if path.Dir(f.Origin) != "/etcdctl" {
				out = append(out, tallies(f, lines)...)
			}
		}
		for _, f := range c.Node().Glob("/etcdctl/*") {
			if b, err := f.Within(bundle.MaxFile); err == nil && !f.Mode.IsDir() {
				out = append(out, tallies(f, strings.Split(string(b), "\n"))...)
			}
		}
		if len(out) == 0 {
			return nil, analyze.Missing(bundle.KindEtcdctl, c.Node().Name, bundle.NotCollected, "no saved table of etcd key counts")
		}
		return out, nil
	},
}

var (
	tallyName   = lazyregexp.New(`^/?[a-z][\w.:/-]*$`)
	tallyNumber = lazyregexp.New(`^([0-9][0-9,]*(?:\.[0-9]+)?)([kKMGT]?)(?:i?B)?$`)
	// One of these must be in a table for it to be about Kubernetes' keys.
	tallyAnchor = lazyregexp.New(`^(?:/?registry/|(?:events|secrets|configmaps|pods|leases|replicasets|deployments|endpointslices|jobs)$)`)
)

// notOfKeys heads tables that look alike: of a quota, and of files.
var notOfKeys = lazyregexp.New(`\bHard\b|[#$] ?(?:sudo )?(?:du|ls) `)

// tallyRow reads a line of numbers and one name. At is the name's column.
func tallyRow(line string) (name string, numbers []float64, at int, ok bool) {
	for i, w := range strings.Fields(strings.ReplaceAll(line, "|", " ")) {
		if m := tallyNumber.FindStringSubmatch(w); m != nil {
			v, _ := strconv.ParseFloat(strings.ReplaceAll(m[1], ",", ""), 64)
			numbers = append(numbers, v*float64(int64(1)<<(10*max(0, strings.Index(" KMGT", strings.ToUpper(m[2]))))))
			continue
		}
		if name != "" || !tallyName.MatchString(w) {
			return "", nil, 0, false
		}
		name, at = w, i
	}
	return name, numbers, at, name != "" && len(numbers) > 0
}

// tallies finds tables: three rows and more of one shape.
func tallies(f *bundle.File, lines []string) (out []Tally) {
	type row struct {
		TallyRow
		numbers []float64
	}
	var rows []row
	shape := [2]int{}
	other := false // the table is about something else
	flush := func() {
		if len(rows) >= 3 && !other && slices.ContainsFunc(rows, func(r row) bool { return tallyAnchor.MatchString(r.Name) }) {
			sums := make([]float64, shape[0])
			for _, r := range rows {
				for i, v := range r.numbers {
					sums[i] += v
				}
			}
			col := slices.Index(sums, slices.Max(sums)) // bytes outweigh counts
			t := Tally{Sum: sums[col]}
			for _, r := range rows {
				r.Value = r.numbers[col]
				t.Rows = append(t.Rows, r.TallyRow)
			}
			slices.SortStableFunc(t.Rows, func(a, b TallyRow) int { return cmp.Compare(b.Value, a.Value) })
			out = append(out, t)
		}
		rows = nil
	}
	for i, l := range lines {
		name, numbers, at, ok := tallyRow(l)
		if ok && len(rows) > 0 && shape != [2]int{len(numbers), at} || !ok {
			flush()
		}
		if ok && len(rows) == 0 {
			other = notOfKeys.MatchString(strings.Join(lines[max(0, i-2):i], "\n"))
		}
		if ok && len(rows) < maxRows {
			shape = [2]int{len(numbers), at}
			rows = append(rows, row{TallyRow{Name: name, Ref: f.Line(i + 1), Text: strings.TrimSpace(l)}, numbers})
		}
	}
	flush()
	return out
}
