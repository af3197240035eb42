// Package fleet analyzes every cluster in one store, SOURCE, and keeps the
// results in another, DEST. A store is a directory or an s3:// prefix.
//
// DEST holds one file per cluster, NAME.json, which is replaced atomically. It is
// one of:
//
//   - the cluster's report as analyze -o json writes it, with the added field "fleet"
//   - an object of kind ClusterError, whose "fleet" field says why there is no report
//
// The "fleet" field is a [Status]. Because the result and the fingerprint of what
// it was made from are one file, they cannot disagree after a crash. Other names
// in DEST, and all that begin with a dot, are not records. [Records] reads DEST.
package fleet

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"
	"strings"

	"coldplane/report"
	"coldplane/report/jsonfmt"
)

const (
	recordExt      = ".json"
	errorKind      = "ClusterError"
	maxRecordBytes = 256 << 20              // as much as render reads
	maxReportBytes = maxRecordBytes - 1<<20 // leaves room for the status
)

// A Status is the "fleet" field of a record.
type Status struct {
	Cluster  string `json:"cluster"`
	Error    string `json:"error,omitempty"` // why there is no report; not escaped
	ExitCode int    `json:"exitCode"`        // of analyze
	// Fingerprint identifies the input, the version and the options. It is empty
	// if the next run is to try again.
	Fingerprint string `json:"fingerprint,omitempty"`
}

// A Record is the result for one cluster: Report is nil if and only if Error is set.
type Record struct {
	Status
	Report *report.Report
}

// Records yields the records of dest in the order of their names, and holds one
// at a time. Cluster is the file's name without ".json". A report that analyze
// wrote is a record too, and any other .json file is yielded with an Error. A
// failure of the store ends the sequence with that error.
func Records(ctx context.Context, dest Store) iter.Seq2[Record, error] {
	return func(yield func(Record, error) bool) {
		names, err := recordNames(ctx, dest)
		if err != nil {
			yield(Record{}, err)
			return
		}
		for _, name := range names {
			b, err := readRecord(ctx, dest, name)
			if err != nil {
				yield(Record{}, err)
				return
			}
			r := decodeRecord(b)
			r.Cluster = name
			if !yield(r, nil) {
				return
			}
		}
	}
}

// recordNames lists the clusters that have a record, sorted.
func recordNames(ctx context.Context, dest Store) (names []string, err error) {
	err = dest.List(ctx, "", false, func(e Entry) {
		if name, ok := strings.CutSuffix(e.Key, recordExt); ok && !e.Dir && !strings.HasPrefix(e.Key, ".") {
			names = append(names, name)
		}
	})
	slices.Sort(names)
	return names, err
}

// readRecord reads a record, up to the size that one may have.
func readRecord(ctx context.Context, dest Store, name string) ([]byte, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	f, err := dest.Open(ctx, name+recordExt)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return io.ReadAll(io.LimitReader(f, maxRecordBytes))
}

func decodeRecord(b []byte) Record {
	var doc struct {
		Fleet Status `json:"fleet"`
		report.Report
	}
	switch err := json.Unmarshal(b, &doc); {
	case err != nil:
		return Record{Status: Status{Error: "not a coldplane report: " + err.Error()}}
	case doc.Fleet.Error != "":
		return Record{Status: doc.Fleet}
	case doc.APIVersion != report.APIVersion || doc.Kind != report.Kind:
		return Record{Status: Status{Error: fmt.Sprintf("not a coldplane report: apiVersion %q, kind %q", doc.APIVersion, doc.Kind)}}
	}
	return Record{doc.Fleet, &doc.Report}
}

// Write replaces a cluster's record. reportJSON is the output of analyze -o json,
// and is not used if s has an Error.
func Write(ctx context.Context, dest Store, s Status, reportJSON []byte) error {
	if s.Error != "" {
		reportJSON = fmt.Appendf(nil, "{\n  \"apiVersion\": %q,\n  \"kind\": %q\n}\n", report.APIVersion, errorKind)
	}
	fields, ok := bytes.CutPrefix(reportJSON, []byte("{"))
	if !ok {
		return errors.New("the report of " + s.Cluster + " is not a JSON object")
	}
	status, err := json.MarshalIndent(s, "  ", "  ")
	if err != nil {
		return err
	}
	return dest.Put(ctx, s.Cluster+recordExt, slices.Concat([]byte("{\n  \"fleet\": "), jsonfmt.Escape(status), []byte(","), fields))
}
