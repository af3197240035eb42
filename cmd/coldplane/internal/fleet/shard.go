package fleet

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// A Shard is one of Count parts of a fleet, numbered from 0. The zero value is
// the whole fleet.
type Shard struct{ Index, Count uint64 }

// ParseShard parses I/N, or N with the value of JOB_COMPLETION_INDEX.
func ParseShard(text, jobIndex string) (Shard, error) {
	index, count, explicit := strings.Cut(text, "/")
	if !explicit {
		index, count = jobIndex, text
	}
	n, err := strconv.ParseUint(count, 10, 64)
	if err != nil || n == 0 {
		return Shard{}, errors.New("the number of shards must be 1 or more")
	}
	if !explicit && index == "" {
		return Shard{}, errors.New("no index is given, and JOB_COMPLETION_INDEX is not set")
	}
	i, err := strconv.ParseUint(index, 10, 64)
	if err != nil || i >= n {
		return Shard{}, fmt.Errorf("the index is %q and must be from 0 to %d", index, n-1)
	}
	return Shard{i, n}, nil
}

// has depends on the name alone, so shards agree even if they list SOURCE at
// different times.
func (s Shard) has(cluster string) bool {
	sum := sha256.Sum256([]byte(cluster))
	return s.Count == 0 || binary.BigEndian.Uint64(sum[:])%s.Count == s.Index
}
