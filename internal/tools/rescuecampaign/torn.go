package rescuecampaign

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"time"
)

const (
	// moments is how many successive states of a database are kept, a few requests apart.
	moments = 16
	// commitInterval is a little more than etcd's default --backend-batch-interval.
	commitInterval = 120 * time.Millisecond
)

// moment is a state of the only member's database, from the last requests before the end.
func (r *recording) moment(i int) string { return fmt.Sprintf("%s-moment-%d.db", r.dataDir(0), i) }

// keepMoments makes requests and one compaction, and copies the database whenever etcd has committed.
func (r *recorder) keepMoments(rec *recording) step {
	return func(ctx context.Context) error {
		compaction := r.rng.IntN(moments)
		for i := range moments {
			change := r.requests(pick(r.rng, []int{1, 1, 2, 4, 12}))
			if i == compaction {
				change = r.compact
			}
			if err := change(ctx); err != nil {
				return err
			}
			time.Sleep(commitInterval)
			if err := copyAtRest(filepath.Join(r.cluster.servers[0].dir, databasePath), rec.moment(i)); err != nil {
				return err
			}
		}
		return nil
	}
}

// copyAtRest reads a file until it is the same twice.
func copyAtRest(from, to string) error {
	var before []byte
	for {
		now, err := os.ReadFile(from)
		if err != nil {
			return err
		} else if bytes.Equal(now, before) {
			return writeFile(to, now)
		}
		before = now
	}
}

// tornCopy is what cp reads while etcd commits: each part of the file is from a later moment than the one before.
func tornCopy(m *member, rng *rand.Rand) (string, error) {
	first := rng.IntN(moments - 2)
	starts := []int{0} // the first page of each moment
	for range min(moments-1-first, 2+rng.IntN(7)) {
		start := m.target(rng)
		if rng.IntN(2) == 0 { // the reader waits for several commits
			start = max(2, starts[len(starts)-1])
		}
		starts = append(starts, start)
	}
	slices.Sort(starts)
	var parts []io.Reader
	offset := func(page int) int64 { return int64(page) * int64(m.layout.pageSize) }
	for i, end := range slices.Concat(starts[1:], []int{m.layout.pages}) {
		f, err := os.Open(m.recording.moment(first + i))
		if err != nil {
			return "", err
		}
		defer f.Close()
		parts = append(parts, io.NewSectionReader(f, offset(starts[i]), offset(end-starts[i])))
	}
	torn := make([]byte, offset(m.layout.pages))
	n, err := io.ReadFull(io.MultiReader(parts...), torn)
	if err != nil && !errors.Is(err, io.ErrUnexpectedEOF) { // the file has grown since
		return "", err
	}
	m.databaseDamaged, m.undamaged = true, m.recording.moment(first)
	return fmt.Sprintf("torn from moment %d on, at the pages %v", first, starts[1:]), writeFile(filepath.Join(m.dir, databasePath), torn[:n])
}

// copyBetweenCommits is an undamaged copy of a running member's database.
func copyBetweenCommits(m *member, rng *rand.Rand) (string, error) {
	m.undamaged = m.recording.moment(rng.IntN(moments))
	return "copy of " + filepath.Base(m.undamaged), copyFile(m.undamaged, filepath.Join(m.dir, databasePath))
}
