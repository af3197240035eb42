package kine

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"
)

// plainColumns counts the stored columns of an ordinary table. Reading a view, a virtual
// table or a generated column would run SQL that came with the file.
const plainColumns = `SELECT count(*) FROM sqlite_schema s, pragma_table_xinfo(s.name) c
	WHERE s.name = ?1 AND s.type = 'table' AND s.rootpage > 0 AND s.sql LIKE 'CREATE TABLE%' AND c.hidden = 0
	AND instr(?2, ' ' || c.name || ' ')`

func (c *Copy) checkSchema(ctx context.Context) error {
	var columns, carried int
	if err := c.db.conn.QueryRowContext(ctx, plainColumns, "kine", " id name created deleted create_revision prev_revision lease value old_value ").Scan(&columns); err != nil {
		return readError(ctx, err)
	}
	if columns != 9 {
		return ErrNotKine
	}
	if err := c.db.conn.QueryRowContext(ctx, plainColumns, "coldplane", " info ").Scan(&carried); err != nil || carried == 0 {
		return readError(ctx, err)
	}
	var info []byte
	if err := c.db.conn.QueryRowContext(ctx, "SELECT info FROM coldplane").Scan(&info); err != nil {
		return readError(ctx, err)
	}
	c.Info, c.carried = Info{}, true
	if json.Unmarshal(info, &c.Info) != nil {
		return damaged("its source metadata is invalid")
	}
	return nil
}

// readError describes an error of SQLite without its text, which can quote the file.
func readError(ctx context.Context, err error) error {
	var e *sqlite.Error
	switch {
	case err == nil:
		return nil
	case ctx.Err() != nil:
		return ctx.Err()
	case !errors.As(err, &e):
		return damaged("a row has an unexpected type")
	}
	switch code := e.Code() & 0xff; code {
	case sqlite3.SQLITE_IOERR, sqlite3.SQLITE_NOMEM, sqlite3.SQLITE_CANTOPEN, sqlite3.SQLITE_FULL:
		return fmt.Errorf("cannot read the spooled copy: SQLite error %d", e.Code())
	case sqlite3.SQLITE_TOOBIG:
		return damaged("a value is larger than %d MiB", maxValue>>20)
	case sqlite3.SQLITE_CORRUPT:
		return damaged("database disk image is malformed")
	default:
		return damaged("SQLite error %d", code)
	}
}

const selectRows = `SELECT _rowid_, CAST(name AS BLOB), created IS TRUE, deleted IS TRUE, ifnull(create_revision, 0),
	ifnull(prev_revision, 0), ifnull(lease, 0), CAST(value AS BLOB), CAST(old_value AS BLOB) FROM kine NOT INDEXED`

// Each calls f for every row, oldest first, and completes c.Info. f may change the row,
// which is valid until f returns. It may be nil.
func (c *Copy) Each(ctx context.Context, f func(*Row) error) error {
	rows, err := c.db.conn.QueryContext(ctx, selectRows)
	if err != nil {
		return readError(ctx, err)
	}
	defer rows.Close()
	var seen Info
	var total int64
	for rows.Next() {
		var r Row
		if err := rows.Scan(&r.ID, (*sql.RawBytes)(&r.Name), &r.Created, &r.Deleted, &r.CreateRevision, &r.PrevRevision, &r.Lease, (*sql.RawBytes)(&r.Value), (*sql.RawBytes)(&r.OldValue)); err != nil {
			return readError(ctx, err)
		}
		// Pages that are linked more than once could make a small file endless.
		if total += int64(len(r.Name) + len(r.Value) + len(r.OldValue)); r.ID <= seen.Revision || total > c.size {
			return damaged("its rows repeat or are out of order after revision %d", seen.Revision)
		}
		seen.Rows, seen.Revision, seen.OldValues = seen.Rows+1, r.ID, seen.OldValues+int64(len(r.OldValue))
		if string(r.Name) == compactKey {
			seen.Compacted = max(seen.Compacted, r.PrevRevision)
		}
		if f != nil {
			if err := f(&r); err != nil {
				return err
			}
		}
	}
	if err := rows.Err(); err != nil {
		return readError(ctx, err)
	}
	if !c.carried {
		c.Info.Rows, c.Info.Revision, c.Info.Compacted, c.Info.OldValues = seen.Rows, seen.Revision, seen.Compacted, seen.OldValues
	}
	return nil
}
