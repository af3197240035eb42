package fleetreport

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"iter"

	"coldplane/cmd/coldplane/internal/fleet"
)

// Records is fleet.Records, except that a local file that cannot be opened is that
// cluster's error and does not end the sequence.
func Records(ctx context.Context, dest fleet.Store) iter.Seq2[fleet.Record, error] {
	return fleet.Records(ctx, tolerantStore{dest})
}

// A tolerantStore answers with an error record for a file that cannot be opened.
type tolerantStore struct{ fleet.Store }

func (s tolerantStore) Open(ctx context.Context, key string) (io.ReadCloser, error) {
	f, err := s.Store.Open(ctx, key)
	var pe *fs.PathError
	if !errors.As(err, &pe) {
		return f, err
	}
	record, err := json.Marshal(map[string]fleet.Status{"fleet": {Error: "cannot open the report: " + pe.Err.Error()}})
	return io.NopCloser(bytes.NewReader(record)), err
}
