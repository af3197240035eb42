package bundle

import (
	"path"
	"slices"
	"strings"
)

const walSuffix = "-wal"

// WALPaths returns where the -wal file of a SQLite database may be, the likeliest first.
// Either file may be compressed.
func WALPaths(database string) []string {
	plain := withoutCodec(database)
	paths := []string{plain + walSuffix + database[len(plain):], plain + walSuffix, database + walSuffix}
	for _, suffix := range codecSuffixes {
		paths = append(paths, plain+walSuffix+suffix)
	}
	return paths
}

func namedWAL(name string) bool { return strings.HasSuffix(withoutCodec(name), walSuffix) }

// followsDatabase reports whether a file is the -wal file that is read with a database beside it.
func followsDatabase(t tree, name string) bool {
	if !namedWAL(name) {
		return false
	}
	plain := strings.TrimSuffix(withoutCodec(name), walSuffix)
	return slices.ContainsFunc(append([]string{""}, codecSuffixes...), func(suffix string) bool {
		paths := WALPaths(plain + suffix)
		first := slices.IndexFunc(paths, func(p string) bool { return has(t, p) })
		return first >= 0 && paths[first] == name && has(t, plain+suffix)
	})
}

// walOf returns the decompressed -wal file beside a database, or nil. What is wrong
// with it is recorded in the database's input.
func (op *opener) walOf(db *source, in *Input) Content {
	for _, name := range WALPaths(path.Base(db.name)) {
		c, err := db.open(name)
		if err != nil {
			continue
		}
		op.set.closers = append(op.set.closers, c)
		src := &source{path: path.Join(path.Dir(db.path), name), name: name, spent: db.spent}
		op.wals = append(op.wals, cleanAbs(src.path))
		if !sniff(c, c.Size()).codec() {
			return c
		}
		var state Input
		u, err := op.unwrap(src, &state, c)
		switch {
		case err != nil:
			in.skip(name, Unreadable, err.Error())
		case u.format != fileSQLiteWAL && (u.archive == nil || state.Detail != ""):
			in.skip(name, Damaged, "not a valid -wal file")
		case u.format == fileSQLiteWAL:
			if state.Detail != "" {
				in.skip(name, Truncated, state.Detail)
			}
			return u.content
		}
		return nil
	}
	return nil
}
