package fleet

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"unicode"

	"coldplane/internal/text/lazyregexp"
)

// A cluster is what SOURCE has under one name.
type cluster struct {
	name    string
	entries []Entry // more than one is an error
	wal     *Entry  // the write-ahead log beside a SQLite database
}

var (
	// notCluster matches what file systems, desktops and transfers put beside bundles.
	notCluster = lazyregexp.New(`(?i)^(\..*|lost\+found|__MACOSX|Thumbs\.db|desktop\.ini|README(\.md|\.txt)?|(SHA\d+|MD5)SUMS|.*(\.(partial|part|crdownload|sha\d+|md5|sig|asc|db-shm)|:Zone\.Identifier))?$`)
	extensions = lazyregexp.New(`(?i)(\.(tar|zip|zst|gz|xz|bz2|tgz|tzst|txz|tbz2|age|db|snap|snapshot))+$`)
)

// listClusters lists the clusters in source by name, without the entry skip.
func listClusters(ctx context.Context, source Store, skip string) ([]cluster, error) {
	var entries []Entry
	files := map[string]bool{}
	err := source.List(ctx, "", false, func(e Entry) {
		if !notCluster.MatchString(e.Key) && !(e.Dir && e.Key == skip) {
			entries = append(entries, e)
			files[e.Key] = files[e.Key] || !e.Dir
		}
	})
	byName := map[string]cluster{}
	for _, e := range entries {
		db, isWAL := strings.CutSuffix(e.Key, "-wal")
		if isWAL && !e.Dir && files[db] {
			c := byName[nameOf(Entry{Key: db})]
			c.wal = &e
			byName[nameOf(Entry{Key: db})] = c
			continue
		}
		c := byName[nameOf(e)]
		c.name, c.entries = nameOf(e), append(c.entries, e)
		byName[c.name] = c
	}
	return slices.SortedFunc(maps.Values(byName), func(a, b cluster) int { return cmp.Compare(a.name, b.name) }), err
}

// maxName leaves room in a file name for a hash and an extension.
const maxName = 200

// nameOf names the cluster of an entry. A name that not every file system can
// hold is changed, and gets a hash to keep it distinct.
func nameOf(e Entry) string {
	name := e.Key
	if !e.Dir {
		name = extensions.ReplaceAllString(name, "")
	}
	safe := strings.Map(func(r rune) rune {
		if !unicode.IsPrint(r) || strings.ContainsRune(`/\:*?"<>|`+"\uFFFD", r) {
			return '_'
		}
		return r
	}, name[:min(len(name), maxName)])
	if safe != name {
		return fmt.Sprintf("%s-%.4x", safe, sha256.Sum256([]byte(name)))
	}
	return name
}

// files visits the files of a cluster that has one entry.
func (c cluster) files(ctx context.Context, source Store, visit func(Entry)) error {
	if c.entries[0].Dir {
		return source.List(ctx, c.entries[0].Key, true, visit)
	}
	visit(c.entries[0])
	if c.wal != nil {
		visit(*c.wal)
	}
	return nil
}

// fingerprint identifies an analysis of the cluster without reading its files.
func (c cluster) fingerprint(ctx context.Context, source Store, settings string) (string, error) {
	h := sha256.New()
	fmt.Fprintf(h, "%q\n", settings)
	err := c.files(ctx, source, func(e Entry) { fmt.Fprintf(h, "%q %q\n", e.Key, e.Version) })
	return fmt.Sprintf("%x", h.Sum(nil)), err
}

// An unsafeKeyError is a key that names no file below a directory.
type unsafeKeyError string

func (e unsafeKeyError) Error() string {
	return fmt.Sprintf("the key %q cannot be a file name. Rename or remove it", string(e))
}

// A noFileError is an entry of a directory that leads to nothing that can be read.
type noFileError string

func (e noFileError) Error() string { return string(e) }

// checkFile refuses a broken symbolic link, and what is not a regular file.
func checkFile(d dirStore, key string) error {
	fi, err := os.Stat(d.path(key))
	if err == nil && !fi.Mode().IsRegular() {
		return noFileError(key + " is not a regular file. Remove it")
	}
	if errors.Is(err, os.ErrNotExist) || errors.Is(err, syscall.ELOOP) || errors.Is(err, syscall.ENOTDIR) {
		if target, err := os.Readlink(d.path(key)); err == nil {
			return noFileError(fmt.Sprintf("%s is a broken symbolic link to %s. Repair or remove it", key, target))
		}
	}
	return nil
}

// fetch returns a directory that holds the cluster's entry: source itself, or
// else dir after a download.
func (c cluster) fetch(ctx context.Context, source Store, dir string) (string, error) {
	if d, ok := source.(dirStore); ok {
		if c.entries[0].Dir {
			return string(d), nil
		}
		if err := checkFile(d, c.entries[0].Key); err != nil {
			return "", err
		}
		f, err := d.Open(ctx, c.entries[0].Key) // a file that cannot be opened is not a bad bundle
		if err != nil {
			return "", err
		}
		return string(d), f.Close()
	}
	if c.entries[0].Dir { // it may be empty
		if _, err := makeParent(dir, c.entries[0].Key+"/file"); err != nil {
			return "", err
		}
	}
	var failed error
	err := c.files(ctx, source, func(e Entry) {
		if failed == nil {
			failed = download(ctx, source, e, dir)
		}
	})
	return dir, cmp.Or(failed, err)
}

// makeParent returns the path of a key below dir, and makes its directory.
func makeParent(dir, key string) (string, error) {
	local, err := filepath.Localize(key)
	if err != nil {
		return "", unsafeKeyError(key)
	}
	file := filepath.Join(dir, local)
	return file, os.MkdirAll(filepath.Dir(file), 0o700)
}

func download(ctx context.Context, source Store, e Entry, dir string) error {
	file, err := makeParent(dir, e.Key)
	if err != nil {
		return err
	}
	from, err := source.Open(ctx, e.Key)
	if err != nil {
		return err
	}
	defer from.Close()
	to, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(to, from)
	return cmp.Or(err, to.Close(), os.Chtimes(file, e.ModTime, e.ModTime))
}
