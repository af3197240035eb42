package kine

import (
	"context"
	"database/sql"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"
)

// Options of a connection. Nobody else can open its file, so it takes no locks.
const (
	readOnly  = "mode=ro&nolock=1&_defensive=1&_pragma=trusted_schema(0)&_pragma=cell_size_check(1)"
	writeOnce = "mode=rw&nolock=1&_pragma=journal_mode(off)&_pragma=synchronous(off)"
)

// maxValue bounds one value. The API server accepts requests of up to 3 MiB.
const maxValue = 32 << 20

// A database is a temporary file and SQLite's connection to it.
type database struct {
	file *os.File
	pool *sql.DB
	conn *sql.Conn
}

// newDatabase creates an empty database in dir. Its name is removed before anything is
// written, so a killed process leaves no data behind. Windows allows that only in close.
func newDatabase(ctx context.Context, dir, options string) (*database, error) {
	dir, err := filepath.Abs(tempDir(dir))
	if err != nil {
		return nil, err
	}
	f, err := os.CreateTemp(dir, ".coldplane-spool-*")
	if err != nil {
		return nil, err
	}
	defer os.Remove(f.Name())
	d := &database{file: f}
	uri := url.URL{Scheme: "file", Path: "/" + strings.TrimPrefix(filepath.ToSlash(f.Name()), "/"), RawQuery: options}
	if d.pool, err = sql.Open("sqlite", uri.String()); err == nil {
		d.conn, err = d.pool.Conn(ctx)
	}
	if err == nil {
		_, err = sqlite.Limit(d.conn, sqlite3.SQLITE_LIMIT_LENGTH, maxValue)
	}
	if err != nil {
		d.close()
		return nil, err
	}
	return d, nil
}

func tempDir(dir string) string {
	if dir == "" {
		return os.TempDir()
	}
	return dir
}

// disconnect ends SQLite's use of the file.
func (d *database) disconnect() {
	if d.conn != nil {
		d.conn.Close()
	}
	if d.pool != nil {
		d.pool.Close()
	}
}

func (d *database) close() {
	d.disconnect()
	d.file.Close()
	os.Remove(d.file.Name())
}
