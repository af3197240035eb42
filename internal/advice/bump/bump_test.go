package bump

import (
	"math"
	"testing"
)

func TestPast(t *testing.T) {
	for _, c := range []struct{ snapshot, highest, want int64 }{
		{0, 0, 1e9},
		{700, 900, 1e9},
		{7e9, 0, 1e9},
		{7e9, 7e9 + 900, 1e9},
		{700, 5e8 + 700, 1e9},
		{700, 5e8 + 701, 2e9},
		{700, 1e9 + 600, 2e9}, // an earlier restore of an older snapshot
		{700, 1e9 + 900, 2e9},
		{0, 7e9, 8e9},
		{math.MinInt64, math.MaxInt64, 4_611_686_019e9},
	} {
		if got := Past(c.snapshot, c.highest); got != c.want {
			t.Errorf("Past(%d, %d) = %d, want %d", c.snapshot, c.highest, got, c.want)
		}
	}
}
