package series

import (
	"context"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// minIdle is the share of the host's CPU time that must be free before another cluster starts.
	minIdle = 0.35
	// loadWindow is longer than a new cluster takes to show its load.
	loadWindow = 12 * time.Second
)

// A gate lets clusters start one at a time, and only while the host has CPU time to spare.
// An overloaded host is a fault of every cluster on it.
type gate struct {
	turn    sync.Mutex
	running atomic.Int32
}

// enter waits for room. The first cluster needs none.
func (g *gate) enter(ctx context.Context) error {
	g.turn.Lock()
	defer g.turn.Unlock()
	for idle := 0.0; idle < minIdle && g.running.Load() > 0; {
		before, err := readCPUTimes()
		if err != nil {
			return err
		}
		if err := Sleep(ctx, loadWindow); err != nil {
			return err
		}
		after, err := readCPUTimes()
		if err != nil {
			return err
		}
		idle = (after.free - before.free) / (after.total - before.total)
	}
	g.running.Add(1)
	return nil
}

func (g *gate) leave() { g.running.Add(-1) }

// cpuTimes are in ticks since the boot. The time of processes with a low priority counts as free.
type cpuTimes struct{ free, total float64 }

func readCPUTimes() (cpuTimes, error) {
	stat, err := os.ReadFile("/proc/stat")
	if err != nil {
		return cpuTimes{}, err
	}
	var user, nice, system, idle, iowait, irq, softirq, steal float64
	if _, err := fmt.Sscanf(string(stat), "cpu %f %f %f %f %f %f %f %f", &user, &nice, &system, &idle, &iowait, &irq, &softirq, &steal); err != nil {
		return cpuTimes{}, fmt.Errorf("/proc/stat: %w", err)
	}
	free := nice + idle + iowait
	return cpuTimes{free, free + user + system + irq + softirq + steal}, nil
}
