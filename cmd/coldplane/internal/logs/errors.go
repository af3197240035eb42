package logs

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"coldplane/cmd/coldplane/internal/plaintext"
	"coldplane/cmd/coldplane/internal/pseudonym"
	"coldplane/internal/diagnosis/observe/rank"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/report/columns"
	language "coldplane/report/words"
)

// WriteErrors prints the first distinct errors that match, or all if most is 0, and returns notes for the user.
func (s *Set) WriteErrors(ctx context.Context, w io.Writer, q *Query, format string, most int) (notes []string, err error) {
	files, err := q.choose(s.files)
	if err != nil {
		return nil, err
	}
	t, err := s.tally(ctx, q, files)
	if err != nil {
		return nil, err
	}
	rows, notes := t.rank(), q.gaps(files)
	if len(rows) == 0 {
		why, err := q.whyEmpty(s.files, files)
		if err != nil {
			return nil, err
		}
		notes = append(notes, "no errors or warnings: "+why)
	}
	if t.dropped > 0 {
		notes = append(notes, fmt.Sprintf("more than %d distinct errors: %s of the rarest not counted. Use --since or --component", maxGroups, plaintext.Count(t.dropped, "entry")))
	}
	if most > 0 && len(rows) > most {
		rows, notes = rows[:most], append(notes, q.say(msg.Sprintf("showing %d of %d errors. For all, with the similar ones: -o wide", most, len(rows))))
	}
	out := s.newOutput(w, format, "LogErrors")
	for i, r := range rows {
		if s.names != nil {
			if r, err = pseudonym.Apply(s.names, r); err != nil {
				return nil, err
			}
			r.heading = rows[i].heading
		}
		var b []byte
		if format == "json" {
			b = appendJSON(nil, r)
		} else {
			if i == 0 || r.heading != rows[i-1].heading {
				b = fmt.Appendf(b, "%s%s\n", strings.Repeat("\n", min(i, 1)), q.say(r.heading))
			}
			b = r.appendText(append(b, '\n'), "  ", format == "wide", q)
		}
		if err := out.item(b); err != nil {
			return nil, err
		}
	}
	return notes, out.close()
}

// tally reads the errors of all files, because those that do not match tell which are new.
func (s *Set) tally(ctx context.Context, q *Query, chosen []*file) (*tally, error) {
	t := &tally{groups: map[string]*group{}, programs: map[programKey]*program{}}
	err := merge(ctx, s.files, func(ctx context.Context, f *file, emit func(*entry)) {
		isChosen, matches := slices.Contains(chosen, f), q.matcher(f)
		var templates templater
		f.read(ctx, seekLine(mayBeError), func(e *entry) bool {
			if (e.level >= levelWarning || admitsFailure(e.body)) && (q.Until.IsZero() || !e.time.After(q.Until)) {
				e.matched, e.text = isChosen && matches(e), templates.appendTemplate(e.text, e)
				emit(e)
			}
			return true
		})
	}, func(e *entry) error {
		t.add(e)
		return nil
	})
	t.close(s.files, q.Until)
	return t, err
}

var headings = [...]msg.Text{
	rank.New:     msg.Text("New errors, at the end of the logs or when a program exited"),
	rank.Back:    msg.Text("Errors that passed earlier and now continue"),
	rank.Stopped: msg.Text("New errors that have stopped"),
	rank.Known:   msg.Text("Errors that good runs, starts or healthy nodes log too"),
}

// An errorItem is a row as it is printed. Its message and place are those of its last entry.
type errorItem struct {
	Message   string      `json:"message"`
	Status    string      `json:"status"`
	New       bool        `json:"new"`
	Level     string      `json:"level"`
	Component string      `json:"component"`
	Count     int         `json:"count"`
	First     time.Time   `json:"first,omitzero"`
	Last      time.Time   `json:"last,omitzero"`
	Nodes     []string    `json:"nodes"`
	Place     string      `json:"place"`
	Similar   []errorItem `json:"similar,omitempty"`

	heading msg.Text // of its section in the text
}

func (g *group) item(status rank.Status) errorItem {
	it := errorItem{
		heading: headings[status], Message: g.Message, Status: status.String(), New: status == rank.New || status == rank.Stopped,
		Level: Levels[g.level], Component: g.Component, Count: g.count, First: g.first, Last: g.last, Place: g.sample.file.place(g.sample.line),
	}
	for _, h := range g.Histories {
		if h.Wanted {
			it.Nodes = append(it.Nodes, h.Program.Node)
		}
	}
	slices.Sort(it.Nodes)
	return it
}

func (it errorItem) appendText(b []byte, indent string, wide bool, q *Query) []byte {
	zone := cmp.Or(q.Zone, time.UTC)
	line := func(format string, args ...any) {
		text := indent + report.Visible(fmt.Sprintf(format, args...), 0)
		b = append(append(b, columns.Hang(text, len(indent)+4, q.Width)...), '\n')
	}
	who := it.Component
	if nodes := list(it.Nodes); nodes != "" {
		who = q.say(msg.Sprintf("%s on %s", who, nodes))
	}
	line("%s: %s", who, it.Message)
	line("  %s, %s%s  %s", it.Level, q.say(msg.Count(it.Count, "%d time", "%d times")), q.say(during(it.First.In(zone), it.Last.In(zone))), it.Place)
	var components []string
	for _, s := range it.Similar {
		if components = append(components, s.Component); wide {
			b = s.appendText(b, indent+"    ", wide, q)
		}
	}
	if !wide && components != nil {
		line("  %s", q.say(msg.Count(len(components), "and %d similar error from %s", "and %d similar errors from %s", list(components))))
	}
	return b
}

func during(first, last time.Time) msg.Text {
	from, to := first.Format(time.DateTime), last.Format(time.DateTime)
	zone := ""
	if last.Location() != time.UTC {
		zone = last.Format(" MST")
	}
	switch {
	case first.IsZero():
		return ""
	case from == to:
		return msg.Plain(", " + from + zone)
	}
	return msg.Sprintf(", %s to %s", from, strings.TrimPrefix(to, first.Format(time.DateOnly+" "))+zone)
}

func (q *Query) say(t msg.Text) string { return language.For(q.Lang).Text(t) }
