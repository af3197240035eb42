package cli

import "testing"

func TestGCPercent(t *testing.T) {
	for _, c := range []struct {
		liveMiB, scannableMiB uint64
		want                  int
	}{{0, 0, 400}, {20, 20, 100}, {100, 100, 48}, {1000, 1000, 33}, {40, 5, 40}, {100, 12, 12}, {1000, 5, 10}} {
		if got := gcPercent(c.liveMiB<<20, c.scannableMiB<<20); got != c.want {
			t.Errorf("%d MiB live, %d with pointers: %d, want %d", c.liveMiB, c.scannableMiB, got, c.want)
		}
	}
}
