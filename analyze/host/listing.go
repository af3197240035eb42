package host

import (
	"path"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/internal/text/lazyregexp"
)

// A Listing is the saved listing of one directory, by "ls -l", ls, du, find or tree.
type Listing struct {
	Dir     string // as the output or the file's name says; "" if neither does
	Total   int64  // bytes of the "total" line, -1 without one
	Entries []Entry
	Names   bool       // not all of its files perhaps: names alone, or what du says of the whole
	Ref     bundle.Ref // of the "total" line, or the file
	said    bool       // a command or the output named the directory
}

// An Entry is one line of a listing.
type Entry struct {
	Mode string
	Name string
	Size int64 // -1 when the tool gives none
	Ref  bundle.Ref
}

var lsLine = lazyregexp.New(`^([bcdlps-][rwxsStT-]{9})[.+@]?\s+\d+\s+\S+\s+\S+\s+([0-9.]+[KMGTP]?)\s+(?:\w{3}\s+\d+\s+[\d:]+|\d{4}-\d\d-\d\d \S+(?: [+-]\d{4})?)\s+(.+)$`)

// Listings are the saved directory listings of a node. A node without any
// gives NotCollected.
var Listings = &analyze.Fact[[]*Listing]{
	Name:  "host.listings",
	Kinds: []bundle.Kind{bundle.KindDataDir},
	Compute: func(c *analyze.Ctx) ([]*Listing, error) {
		var out []*Listing
		for _, f := range c.Node().Glob("/listing/*.txt") {
			out = append(out, readListing(f)...)
		}
		for f, lines := range c.Node().Saved() {
			if !strings.HasPrefix(f.Origin, "/listing/") {
				if found := shown(f, lines); len(found) > 0 {
					f.Use()
					out = append(out, found...)
				}
			}
		}
		for _, l := range out {
			l.known()
		}
		if len(out) == 0 {
			return nil, analyze.Missing(bundle.KindDataDir, c.Node().Name, bundle.NotCollected, "no saved directory listing")
		}
		return out, nil
	},
}

// What du says of etcd's files and directories, and where a terminal was then.
var (
	duLine    = lazyregexp.New(`^\s*([0-9.]+[KMGTP])\s+((?:\S*/)?(?:(?:snap|wal|member)/?|(?:tmp|db)[^/]*|[^/]+\.(?:snap|wal|broken|db|tmp)))$`)
	cdCommand = lazyregexp.New(`[#$] ?cd (\S+)`)
	etcdFile  = lazyregexp.New(`^[0-9a-f]{16}-[0-9a-f]{16}\.(snap|wal)`)
)

// du reads one line of "du -h". A directory is a listing of its own; files join cur,
// or the one that is returned instead.
func du(text string, ref bundle.Ref, cur *Listing, out []*Listing) (*Listing, []*Listing, bool) {
	m := duLine.FindStringSubmatch(text)
	if m == nil {
		return cur, out, false
	}
	v, ok := size(m[1], 1, false)
	if !ok {
		return cur, out, false
	}
	name := strings.TrimSuffix(m[2], "/")
	switch base := path.Base(name); {
	case base == "snap", base == "wal":
		if !strings.Contains(name, "member/") {
			name = "member/" + base
		}
		return cur, append(out, &Listing{Dir: name, Total: v, Names: true, Ref: ref}), true
	case base == "member":
		return cur, out, true
	default:
		if cur == nil {
			cur = &Listing{Total: -1, Ref: ref}
			out = append(out, cur)
		}
		if strings.Contains(name, "/") {
			cur.Dir = path.Dir(name)
		}
		cur.Entries = append(cur.Entries, Entry{Name: base, Size: v, Ref: ref})
	}
	return cur, out, true
}

// columns reads a line of plain ls that shows etcd's files side by side.
func columns(text string, ref bundle.Ref, out []*Listing) ([]*Listing, bool) {
	names := strings.Fields(text)
	if len(names) < 2 {
		return out, false
	}
	for _, n := range names {
		if !etcdFile.MatchString(n) && n != "db" {
			return out, false
		}
	}
	dir := "member/snap"
	if m := etcdFile.FindStringSubmatch(names[0]); m != nil {
		dir = "member/" + m[1]
	}
	i := slices.IndexFunc(out, func(l *Listing) bool { return l.Names && l.Dir == dir })
	if i < 0 {
		i = len(out)
		out = append(out, &Listing{Dir: dir, Total: -1, Names: true, Ref: ref})
	}
	for _, n := range names {
		out[i].Entries = append(out[i].Entries, Entry{Name: n, Size: -1, Ref: ref})
	}
	return out, true
}

// known tells etcd's directories by the files in them, where no command named them.
func (l *Listing) known() {
	if l.said || strings.HasSuffix(l.Dir, "member/snap") || strings.HasSuffix(l.Dir, "member/wal") {
		return
	}
	for _, e := range l.Entries {
		if m := etcdFile.FindStringSubmatch(e.Name); m != nil {
			l.Dir = "member/" + m[1]
			return
		}
	}
}

func readListing(f *bundle.File) []*Listing {
	var out []*Listing
	dir := "/" + strings.ReplaceAll(strings.TrimSuffix(f.Name(), ".txt"), "-", "/")
	cur := &Listing{Dir: dir, Total: -1, Ref: f.Ref()}
	flush := func() {
		if len(cur.Entries) > 0 || cur.Total >= 0 {
			out = append(out, cur)
		}
	}
	names := map[string]*Listing{}
	for _, l := range linesOf(f) {
		if name, ok := strings.CutSuffix(l.text, ":"); ok && strings.HasPrefix(name, "/") {
			flush()
			cur = &Listing{Dir: name, Total: -1, Ref: l.ref, said: true}
			continue
		}
		if m := lsCommand.FindStringSubmatch(l.text); m != nil {
			flush()
			cur = &Listing{Dir: strings.TrimSuffix(m[1], "/"), Total: -1, Ref: l.ref, said: true}
			continue
		}
		if cdCommand.MatchString(l.text) {
			flush()
			cur = &Listing{Total: -1, Ref: l.ref}
			continue
		}
		var taken bool
		if _, out, taken = du(l.text, l.ref, cur, out); taken {
			continue
		}
		if out, taken = columns(l.text, l.ref, out); taken {
			continue
		}
		if rest, ok := strings.CutPrefix(l.text, "total "); ok {
			if v, ok := size(strings.TrimSpace(rest), 1024, false); ok {
				cur.Total, cur.Ref = v, l.ref
			}
			continue
		}
		if m := lsLine.FindStringSubmatch(l.text); m != nil {
			if v, ok := size(m[2], 1, false); ok {
				cur.Entries = append(cur.Entries, Entry{Mode: m[1], Name: m[3], Size: v, Ref: l.ref})
			}
			continue
		}
		// find prints a path a line, ls and tree a name.
		name := strings.TrimLeft(l.text, "│├└─ \u00a0\t|`-")
		if name == "" || strings.ContainsAny(name, " \t$#:") {
			continue
		}
		d := cur.Dir
		if strings.HasPrefix(name, "/") {
			d = path.Dir(name)
		}
		if names[d] == nil {
			names[d] = &Listing{Dir: d, Total: -1, Names: true, Ref: l.ref}
			out = append(out, names[d])
		}
		names[d].Entries = append(names[d].Entries, Entry{Name: path.Base(name), Size: -1, Ref: l.ref})
	}
	flush()
	return out
}

// What a terminal shows of etcd's files: the directory of an ls, and find's paths.
var (
	lsCommand  = lazyregexp.New(`[#$] ?(?:sudo )?(?:ls|ll)\b[^|]*? (/\S*)`)
	memberPath = lazyregexp.New(`^/\S*/member/\S+$`)
)

// shown reads the listings in a text that holds other things too: long ones, and
// paths of etcd's files.
func shown(f *bundle.File, lines []string) []*Listing {
	var out []*Listing
	var long *Listing
	names := map[string]*Listing{}
	dir := ""
	for i, l := range lines {
		ref := f.PeekRef().At(i+1, "")
		if m := lsCommand.FindStringSubmatch(l); m != nil {
			dir, long = strings.TrimSuffix(m[1], "/"), nil
			continue
		}
		if m := lsLine.FindStringSubmatch(l); m != nil {
			v, ok := size(m[2], 1, false)
			if !ok {
				continue
			}
			if long == nil {
				long = &Listing{Dir: dir, Total: -1, Ref: ref, said: dir != ""}
				out = append(out, long)
			}
			long.Entries = append(long.Entries, Entry{Mode: m[1], Name: m[3], Size: v, Ref: ref})
			continue
		}
		if rest, ok := strings.CutPrefix(l, "total "); ok {
			if v, ok := size(strings.TrimSpace(rest), 1024, false); ok {
				long = &Listing{Dir: dir, Total: v, Ref: ref, said: dir != ""}
				out = append(out, long)
			}
			continue
		}
		var taken bool
		if long, out, taken = du(l, ref, long, out); taken {
			continue
		}
		if out, taken = columns(l, ref, out); taken {
			continue
		}
		if memberPath.MatchString(l) {
			d := path.Dir(l)
			if names[d] == nil {
				names[d] = &Listing{Dir: d, Total: -1, Names: true, Ref: ref}
				out = append(out, names[d])
			}
			names[d].Entries = append(names[d].Entries, Entry{Name: path.Base(l), Size: -1, Ref: ref})
			continue
		}
		dir, long = "", nil
	}
	return out
}
