package fleet

import (
	"context"
	"io"
	"strconv"
	"strings"
	"time"
)

// A Store is a directory or an S3 prefix. Keys are relative to it and use slashes.
type Store interface {
	// List visits what is directly in the folder dir, which is "" for the store
	// itself. If recursive, it visits the files at any depth instead. The order
	// is the same each time.
	List(ctx context.Context, dir string, recursive bool, visit func(Entry)) error
	// Open reads a file.
	Open(ctx context.Context, key string) (io.ReadCloser, error)
	// Put creates or replaces a file, which appears whole or not at all.
	Put(ctx context.Context, key string, data []byte) error
	// String is the store's location, for messages.
	String() string
}

// An Entry is a file or a folder in a store.
type Entry struct {
	Key     string
	Dir     bool
	ModTime time.Time
	Version string // changes when the file does
}

// A LocationError means that a store cannot be used as it was named or
// configured, so that trying again does not help.
type LocationError struct{ Location, What, Hint string }

func (e *LocationError) Error() string { return e.Location + ": " + e.What }

// Open opens the store at a location that the user gave. Whether it exists shows
// when it is listed.
func Open(location string) (Store, error) {
	switch scheme, rest, isURL := strings.Cut(location, "://"); {
	case isURL && strings.EqualFold(scheme, "s3"):
		return openS3(rest)
	case isURL || location == "":
		return nil, &LocationError{strconv.Quote(location), "not a directory or an S3 prefix", "use a directory or s3://BUCKET/PREFIX, and set an endpoint with AWS_ENDPOINT_URL"}
	}
	return dirStore(location), nil
}
