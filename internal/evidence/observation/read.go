package observation

import (
	"cmp"
	"iter"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"coldplane/bundle"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/transcript"
)

// A Source is where a text is from.
type Source struct {
	File bundle.Ref
	Host string         // whose part of the text is read; "" for all of it
	Now  time.Time      // by which certificates expire if the text has no clock; may be zero
	Zone *time.Location // of a clock that names none; may be nil
	// Answers counts those of etcdctl, over all texts of an input. It may be nil.
	Answers *int
}

type line = transcript.Line

// A reader has one block, and collects what the functions in readers find in it.
type reader struct {
	*Block
	Source
	rows    []line // those that are neither empty nor a log's
	command string // as typed, or else the words of the file's name
	cluster string // that an earlier command has pointed kubectl at
	taken   map[line]bool
}

var readers = []func(*reader){
	readFile, readFlags, readSettings, readEtcdctl, readTables, readDescriptions, readVersions, readCounts, readContainers, readExpirations, readOpenSSL,
	readDisks, readSockets, readInterfaces, readUnits, readSwaps, readClock, readSyncs, readListings, readTallies, readMetrics,
	readOutcome,
}

// readers returns those that may know the block. A very long one without a command or a heading is a log or a page of metrics.
func (r *reader) readers() []func(*reader) {
	const longest = 50_000
	if r.Typed == "" && r.Tool == "" && len(r.rows) > longest {
		return []func(*reader){readMetrics, readOutcome}
	}
	return readers
}

// Read returns the blocks of a text with their observations.
func Read(t *transcript.Transcript, from Source) (blocks []*Block) {
	from.Answers = cmp.Or(from.Answers, new(0))
	r := &reader{Source: from}
	byName := strings.NewReplacer("-", " ", "_", " ", ".txt", "").Replace(path.Base(from.File.Origin))
	for _, o := range t.Of(from.Host) {
		r.Block = &Block{Output: o, Text: t, Node: from.File.Node, At: o.Clock.Time()}
		if r.At.IsZero() && from.Zone != nil {
			r.At = o.Clock.In(from.Zone)
		}
		r.rows, r.taken, r.command = r.rows[:0], map[line]bool{}, o.Typed
		if t.Bare {
			r.command = byName
		}
		for _, l := range o.Lines {
			if strings.TrimSpace(l.Text) != "" && !transcript.Logged(l.Text) {
				r.rows = append(r.rows, l)
			}
		}
		for _, read := range r.readers() {
			read(r)
		}
		r.Known = len(r.Observations) > 0 || slices.ContainsFunc(r.rows, func(l line) bool { return r.taken[l] })
		readChange(r)
		readLog(r)
		r.listUnread()
		blocks = append(blocks, r.Block)
	}
	return blocks
}

func (r *reader) ref(l line) bundle.Ref { return r.File.At(l.Number, "") }

// take marks lines as understood, which lets others see them.
func (r *reader) take(lines ...line) {
	for _, l := range lines {
		r.taken[l] = true
	}
}

// see adds an observation.
func (r *reader) see(l line, s Subject, state State, value any) *Observation {
	o := &Observation{Subject: s, State: state, Value: value, Ref: r.ref(l), Text: strings.TrimSpace(l.Text), Block: r.Block}
	r.Observations = append(r.Observations, o)
	r.take(l)
	return o
}

// own is a subject on the block's node.
func (r *reader) own(kind Kind, name string) Subject { return Subject{kind, name, r.Node} }

// single is a subject that no other observation has.
func (r *reader) single(l line) Subject { return r.own(Detail, r.File.Path+":"+strconv.Itoa(l.Number)) }

// typed is the block's command as a line.
func (r *reader) typed() line { return line{Number: r.Start, Text: r.Typed} }

// matches yields the rows that match a pattern, with its groups.
func (r *reader) matches(pattern *lazyregexp.Regexp) iter.Seq2[line, []string] {
	return func(yield func(line, []string) bool) {
		for _, l := range r.rows {
			if pattern.MatchString(l.Text) && !yield(l, pattern.FindStringSubmatch(l.Text)) {
				return
			}
		}
	}
}

func (r *reader) has(pattern *lazyregexp.Regexp) bool {
	return slices.ContainsFunc(r.rows, func(l line) bool { return pattern.MatchString(l.Text) })
}

// ran reports that the command, or the name of a file without one, has a word.
func (r *reader) ran(words ...string) bool {
	for word := range strings.FieldsSeq(r.command) {
		if slices.Contains(words, word) {
			return true
		}
	}
	return false
}

// silent reports a command that was seen to print nothing.
func (r *reader) silent() bool {
	return len(r.Lines) == 0 && r.Prompt != "" && !r.Filtered && !r.Interrupted
}

func stateOf(works bool) State {
	if works {
		return Works
	}
	return Fails
}

func number(digits string) int {
	n, _ := strconv.Atoi(digits) // 0 for a cell that has none
	return n
}

// size reads "983G", "1,5Gi" or a plain number of units.
func size(s string, unit int64) (int64, bool) {
	if s = strings.TrimRight(s, "iB"); s == "" {
		return 0, false
	}
	if i := strings.IndexByte("KMGTP", s[len(s)-1]); i >= 0 {
		unit, s = 1<<(10*(i+1)), s[:len(s)-1]
	}
	v, err := strconv.ParseFloat(strings.Replace(s, ",", ".", 1), 64)
	return int64(v * float64(unit)), err == nil && v >= 0
}
