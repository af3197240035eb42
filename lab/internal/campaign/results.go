package campaign

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"coldplane/lab/internal/verdict"
)

// target is the share of refusals, in percent, whose flag or file must be named.
const target = 95

// Results are those of a campaign.
type Results []*Result

type counts struct {
	classes  map[verdict.Outcome]int
	outcomes map[Outcome]int
	possible int // of those named
}

func (rs Results) count(keep func(*Result) bool) counts {
	c := counts{classes: map[verdict.Outcome]int{}, outcomes: map[Outcome]int{}}
	for _, r := range rs {
		if keep(r) {
			c.classes[r.class]++
			c.outcomes[r.Outcome]++
			if r.class == verdict.Right && r.possible {
				c.possible++
			}
		}
	}
	return c
}

func all(*Result) bool { return true }

// Print writes every miss, and the counts by component and by kind of mistake.
func (rs Results) Print(w io.Writer) error {
	for _, r := range rs {
		if r.decided() && !slices.Contains([]verdict.Outcome{verdict.Right, verdict.Harmless, Latent}, r.class) {
			fmt.Fprintf(w, "%s: %s %s\n    %s\n    %s\n", r.class, r.Name(), strings.Join(r.Edits, " "), r.headline, r.dir)
		}
	}
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(table, "\trefused\tnamed\tunnamed\tother cause\tharmless\tlatent\tfalse incident\tundecided\tcut short\t")
	row := func(name any, keep func(*Result) bool) {
		c := rs.count(keep)
		fmt.Fprintf(table, "%s\t%d\t%d\t%d\t%d\t%d\t%d\t%d\t%d\t%d\t\n", name, c.outcomes[Refused], c.classes[verdict.Right], c.classes[verdict.NotFound]+c.classes[verdict.Missed], c.classes[verdict.Wrong],
			c.classes[verdict.Harmless], c.classes[Latent], c.classes[FalseIncident], c.outcomes[Undecided], c.outcomes[CutShort])
	}
	for _, c := range components {
		row(c.name, func(r *Result) bool { return r.Component == c.name })
	}
	for _, kind := range []Kind{Syntax, Value, File} {
		row(kind, func(r *Result) bool { return r.Kind == kind })
	}
	row("all", all)
	if err := table.Flush(); err != nil {
		return err
	}
	c := rs.count(all)
	_, err := fmt.Fprintf(w, "named: %.1f %% of %d refusals; %d of them as a possible cause\n", 100*float64(c.classes[verdict.Right])/float64(max(c.outcomes[Refused], 1)), c.outcomes[Refused], c.possible)
	return err
}

// Check returns how the results fall short.
func (rs Results) Check() (err error) {
	c := rs.count(all)
	if c.outcomes[Refused]+c.outcomes[Served] == 0 {
		return errors.New("no trial was refused or served")
	}
	if 100*c.classes[verdict.Right] < target*c.outcomes[Refused] {
		err = fmt.Errorf("fewer than %d %% of the refusals are named", target)
	}
	for _, class := range []verdict.Outcome{verdict.Wrong, verdict.Harmful, FalseIncident} {
		if n := c.classes[class]; n > 0 {
			err = errors.Join(err, fmt.Errorf("%s: %d", class, n))
		}
	}
	return err
}
