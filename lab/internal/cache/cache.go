// Package cache keeps what is slow to make in the user's cache directory.
package cache

import (
	"context"
	"crypto/sha256"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"time"

	"github.com/gofrs/flock"
)

// Dir returns the directory of that name. If it does not exist, fill makes its content
// while other callers, in any process, wait. Nothing is kept of a fill that fails.
func Dir(ctx context.Context, name string, fill func(dir string) error) (string, error) {
	root, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	dir := filepath.Join(root, "coldplane-lab", name)
	if err := os.MkdirAll(filepath.Dir(dir), 0o700); err != nil {
		return "", err
	}
	lock := flock.New(dir + ".lock")
	if _, err := lock.TryLockContext(ctx, 100*time.Millisecond); err != nil {
		return "", err
	}
	defer lock.Close()
	if _, err := os.Stat(dir); err == nil {
		return dir, nil
	}

	log.Printf("making %s", name)
	partial := dir + ".partial"
	if err := os.RemoveAll(partial); err != nil {
		return "", err
	}
	defer os.RemoveAll(partial)
	if err := os.Mkdir(partial, 0o755); err != nil {
		return "", err
	}
	if err := fill(partial); err != nil {
		return "", fmt.Errorf("making %s: %w", name, err)
	}
	return dir, os.Rename(partial, dir)
}

// Key is a short digest of everything that an entry is made from.
func Key(inputs ...any) string {
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendln(nil, inputs...)))[:10]
}
