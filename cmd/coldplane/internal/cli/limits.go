package cli

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcddir"
	"coldplane/analyze/kubeconfig"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/scan"
	"coldplane/analyze/objects"
	"coldplane/analyze/pki"
	"coldplane/bundle"
	"coldplane/bundle/decode/bound"
	"coldplane/bundle/decode/spki"
	"coldplane/bundle/decode/walframe"
	"coldplane/bundle/decode/yamldoc"
	"coldplane/cmd/coldplane/confine"
	"coldplane/cmd/coldplane/value"
	"coldplane/report/columns"
)

// A limit is one bound that --limit can move.
type limit struct {
	name string
	unit unit
	def  int64 // in the unit's base: bytes, nanoseconds, things
	what string
	at   func(*limits) *int64
}

type unit int

const (
	count unit = iota
	size
	duration
)

// limits are the values in force; zero is the default.
type limits struct {
	memory, cpu, file                              int64
	entries, entry, total, spool, keep, keepAll, t int64
	decoders                                       map[string]*int64
}

// decoder is the value of a decoder's limit.
func (l *limits) decoder(name string) *int64 {
	if l.decoders == nil {
		l.decoders = map[string]*int64{}
	}
	if l.decoders[name] == nil {
		l.decoders[name] = new(int64)
	}
	return l.decoders[name]
}

// decoderLimits are those that bound one file or value.
func decoderLimits() []*bound.Limit {
	return []*bound.Limit{
		yamldoc.MaxBytes, yamldoc.MaxDepth, yamldoc.MaxDocs, yamldoc.MaxNodes, spki.MaxBytes, spki.MaxBlocks, pki.MaxFiles, kubeconfig.MaxFiles,
		etcddir.MaxDirs, etcddb.MaxFiles, logs.MaxFiles,
		scan.MaxBytes, scan.MaxLine, objects.MaxObject, walframe.MaxSnapBytes, bundle.MaxFile, bundle.MaxDirEntries, analyze.MaxFindings,
	}
}

// apply puts the decoders' limits in force.
func (l *limits) apply() {
	for _, b := range decoderLimits() {
		b.Set(*l.decoder(b.Name))
	}
}

// limitTable lists what can be set, with its default.
func limitTable() []limit {
	d := bundle.DefaultLimits()
	table := []limit{
		{"memory", size, 8 << 30, "address space of the process that reads the inputs", func(l *limits) *int64 { return &l.memory }},
		{"cpu", duration, int64(2 * time.Hour), "CPU time of the process that reads the inputs", func(l *limits) *int64 { return &l.cpu }},
		{"file", size, 64 << 30, "size of one written file (spool or report)", func(l *limits) *int64 { return &l.file }},
		{"entries", count, int64(d.Entries), "entries in one archive", func(l *limits) *int64 { return &l.entries }},
		{"entry-bytes", size, d.EntryBytes, "decompressed size of one archive entry", func(l *limits) *int64 { return &l.entry }},
		{"archive-bytes", size, d.TotalBytes, "decompressed size of one archive", func(l *limits) *int64 { return &l.total }},
		{"spool-bytes", size, d.Spool, "disk space for entries too large for memory", func(l *limits) *int64 { return &l.spool }},
		{"memory-entry", size, d.MemoryEntry, "size of one entry kept in memory", func(l *limits) *int64 { return &l.keep }},
		{"memory-entries", size, d.MemoryTotal, "total size of the entries kept in memory", func(l *limits) *int64 { return &l.keepAll }},
		{"open-time", duration, int64(d.OpenTime), "time to read one archive", func(l *limits) *int64 { return &l.t }},
	}
	for _, b := range decoderLimits() {
		u := count
		if b.Bytes {
			u = size
		}
		table = append(table, limit{b.Name, u, b.Default, b.What, func(l *limits) *int64 { return l.decoder(b.Name) }})
	}
	return table
}

// limitFlag is --limit.
type limitFlag struct{ l *limits }

func (limitFlag) String() string { return "" }
func (limitFlag) Type() string   { return "NAME=VALUE" }

func (f limitFlag) Set(s string) error {
	name, text, ok := strings.Cut(s, "=")
	if !ok {
		return errors.New("expected NAME=VALUE. Run coldplane limits to list the names")
	}
	for _, x := range limitTable() {
		if !strings.EqualFold(x.name, name) {
			continue
		}
		v, ok := x.unit.parse(text)
		if !ok || v <= 0 || x.unit == size && v > value.MaxSize {
			return fmt.Errorf("%s must be %s", name, x.unit.example())
		}
		*x.at(f.l) = v
		return nil
	}
	return fmt.Errorf("unknown limit %q. Run coldplane limits to list the names", name)
}

func (u unit) parse(s string) (int64, bool) {
	switch u {
	case size:
		return value.Size(s)
	case duration:
		d, ok := value.Duration(s)
		return int64(d), ok
	}
	n, err := strconv.ParseInt(s, 10, 64)
	return n, err == nil
}

func (u unit) example() string {
	return [...]string{"a positive number, e.g. 500000", "a size, e.g. 20M, 512MiB or 40GiB", "a duration, e.g. 90s, 2h or 2d"}[u]
}

func (u unit) format(v int64) string {
	switch u {
	case size:
		return strings.ReplaceAll(bundle.FormatBytes(v), " ", "")
	case duration:
		s := time.Duration(v).String()
		if strings.HasSuffix(s, "m0s") {
			s = strings.TrimSuffix(s, "0s")
		}
		if strings.HasSuffix(s, "h0m") {
			s = strings.TrimSuffix(s, "0m")
		}
		return s
	}
	return strconv.FormatInt(v, 10)
}

// of is a limit in force.
func (l *limits) of(name string) int64 {
	for _, x := range limitTable() {
		if x.name == name {
			if v := *x.at(l); v != 0 {
				return v
			}
			return x.def
		}
	}
	return 0
}

// archives are the limits of opening inputs.
func (l *limits) archives() bundle.Limits {
	return bundle.Limits{
		Entries: int(l.entries), EntryBytes: l.entry, TotalBytes: l.total, Spool: l.spool,
		MemoryEntry: l.keep, MemoryTotal: l.keepAll, OpenTime: time.Duration(l.t),
	}
}

// process are the limits of the process that reads evidence.
func (l *limits) process() confine.Limits {
	return confine.Limits{Memory: l.of("memory"), CPU: time.Duration(l.of("cpu")), File: l.of("file")}
}

func addLimitFlag(fs *pflag.FlagSet, l *limits) {
	fs.Var(limitFlag{l}, "limit", "change a limit that coldplane limits lists (repeatable)")
}

func newLimits(e *env) *cobra.Command {
	return &cobra.Command{
		Use: "limits", Short: "List the resource limits and their defaults", Args: cobra.NoArgs,
		Long: `List the resource limits that apply while inputs are read. Change one with
--limit NAME=VALUE. When a limit is reached, the report or the error names it.
YAML aliases, anchors and merge keys are always rejected.

` + limitText(),
		Example: "  coldplane analyze --limit archive-bytes=60GiB --limit cpu=6h cp1.tar.zst",
		RunE: func(*cobra.Command, []string) error {
			w := e.text()
			fmt.Fprint(w, limitText())
			return w.Flush()
		},
	}
}

// limitText is the table of all limits.
func limitText() string {
	var b strings.Builder
	w := columns.New(&b, 0)
	fmt.Fprintln(w, "LIMIT\tDEFAULT\tDESCRIPTION")
	for _, x := range limitTable() {
		fmt.Fprintf(w, "%s\t%s\t%s\n", x.name, x.unit.format(x.def), x.what)
	}
	_ = w.Flush() // into memory
	return b.String()
}
