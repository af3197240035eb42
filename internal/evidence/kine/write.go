package kine

import (
	"context"
	"encoding/json"
	"io"
	"os"
)

// Table is kine's table, without its indexes.
const Table = `CREATE TABLE kine (id INTEGER PRIMARY KEY AUTOINCREMENT, name INTEGER, created INTEGER, deleted INTEGER,
	create_revision INTEGER, prev_revision INTEGER, lease INTEGER, value BLOB, old_value BLOB)`

// Scrub writes a new database into an unlinked file in dir. It has the rows of c after
// scrub has overwritten their names and values in place, and c.Info. Nothing else is
// carried over: no free pages, indexes or other tables.
func (c *Copy) Scrub(ctx context.Context, dir string, scrub func(key []byte, values ...[]byte)) (*os.File, error) {
	return write(ctx, dir, func(d *database) (Info, error) {
		insert, err := d.conn.PrepareContext(ctx, "INSERT INTO kine VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)")
		if err != nil {
			return Info{}, err
		}
		defer insert.Close()
		// The driver would start a goroutine per row to watch ctx. Each watches it already.
		each := context.WithoutCancel(ctx)
		err = c.Each(ctx, func(r *Row) error {
			scrub(r.Name, r.Value, r.OldValue)
			_, err := insert.ExecContext(each, r.ID, string(r.Name), r.Created, r.Deleted, r.CreateRevision, r.PrevRevision, r.Lease, r.Value, r.OldValue)
			return err
		})
		return c.Info, err
	})
}

// Summary returns a database without rows that carries info. It is made in dir.
func Summary(ctx context.Context, dir string, info Info) ([]byte, error) {
	info.Summary = true
	f, err := write(ctx, dir, func(*database) (Info, error) { return info, nil })
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(f)
}

func write(ctx context.Context, dir string, fill func(*database) (Info, error)) (_ *os.File, err error) {
	d, err := newDatabase(ctx, dir, writeOnce)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			d.close()
		}
	}()
	if _, err := d.conn.ExecContext(ctx, "BEGIN; CREATE TABLE coldplane (info TEXT); "+Table); err != nil {
		return nil, err
	}
	info, err := fill(d)
	if err != nil {
		return nil, err
	}
	info.Scrubbed = true
	text, err := json.Marshal(info)
	if err != nil {
		return nil, err
	}
	if _, err := d.conn.ExecContext(ctx, "INSERT INTO coldplane VALUES (?); COMMIT", string(text)); err != nil {
		return nil, err
	}
	d.disconnect()
	return d.file, nil
}
