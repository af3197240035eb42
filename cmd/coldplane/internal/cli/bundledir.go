package cli

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"coldplane/bundle"
)

func isDir(p string) bool {
	fi, err := os.Stat(p)
	return err == nil && fi.IsDir()
}

// filesIn lists the archives directly in a directory, and with snapshots also the etcd databases.
// A file counts by its content or by its name, so that a damaged one is not passed over. What else
// is there is named on stderr.
func filesIn(e *env, g *globals, dir string, snapshots bool) (files []string, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, &bundle.InputError{Path: dir, What: pathError(err), Hint: "run as a user with permission to read it"}
	}
	contents := []bundle.Format{bundle.FormatArchive, bundle.FormatEncrypted}
	names := []string{".tar", ".zst", ".gz", ".tgz", ".age"}
	none := &bundle.InputError{Path: dir, What: "is a directory without bundles", Hint: "use a bundle, or the directory that it is in"}
	if snapshots {
		contents, names = append(contents, bundle.FormatDB), append(names, ".db", ".snapshot")
		none.What, none.Hint = none.What+" or snapshots", "use a bundle or a snapshot. In an etcd data directory, the database is member/snap/db"
	}
	var others []string
	for _, entry := range entries {
		p := filepath.Join(dir, entry.Name())
		if !isDir(p) && slices.Contains(names, strings.ToLower(filepath.Ext(p))) || slices.Contains(contents, sniffFile(p)) {
			files = append(files, p)
		} else {
			others = append(others, entry.Name())
		}
	}
	if len(files) == 0 {
		return nil, none
	}
	if len(others) > 5 {
		others = append(others[:4], counted(len(others)-4, "other"))
	}
	if len(others) > 0 && !g.quiet {
		e.warn(visible("not read in " + dir + ": " + strings.Join(others, ", ")))
	}
	return files, nil
}

func sniffFile(p string) bundle.Format {
	f, size, err := openInput(p)
	if err != nil {
		return bundle.FormatUnknown
	}
	defer f.Close()
	return bundle.Sniff(f, size)
}

// refusedFile prints the error of one file of a directory, and reports whether the others can
// still be read.
func refusedFile(e *env, err error) bool {
	switch err.(type) {
	case *bundle.InputError, *usageError:
		finish(e, err)
		return true
	}
	return false
}
