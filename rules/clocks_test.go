package rules

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/report"
)

const (
	clockDrift = `{"level":"warn","ts":"TS","caller":"rafthttp/probing_status.go:82","msg":"prober found high clock drift","round-tripper-name":"ROUND_TRIPPER_SNAPSHOT","remote-peer-id":"%x","clock-drift":"%s","rtt":"1.2ms"}`
	slowSync   = `{"level":"warn","ts":"TS","caller":"wal/wal.go:850","msg":"slow fdatasync","took":"7.1s","expected-duration":"1s"}`
	electedAt  = `{"level":"info","ts":"TS","logger":"raft","caller":"v3@v3.7.0/node.go:370","msg":"raft.node: %x elected leader %x at term %d"}`
)

// drifting writes, every half minute of half an hour, that a node's clock is ahead of others.
func drifting(by time.Duration, peers ...uint64) (lines []string) {
	for ago := 1800; ago > 0; ago -= 30 {
		for _, id := range peers {
			lines = append(lines, fmt.Sprintf("%ds "+clockDrift, ago, id, by))
		}
	}
	return lines
}

// slowLeader is a cluster whose leader moves because the disk of one member is slow.
// What that member says is later than its effects by its own clock when that is ahead.
func slowLeader(t *testing.T, ahead time.Duration) *scene {
	s := newScene(t, "ha")
	s.base(s.now.Add(-2 * time.Second))
	s.readyNodes()
	cp1, cp2 := s.nodes["cp1"], s.nodes["cp2"]
	cp2.ahead = ahead
	s.log(cp2, "etcd", 0, append(slowSyncs(), drifting(ahead, cp1.id, s.nodes["cp3"].id)...)...)
	lines := []string{fmt.Sprintf("1199s "+lostLeader, cp1.id, cp2.id)}
	for i := range 5 {
		lines = append(lines, fmt.Sprintf("%ds "+electedAt, 1198-i*60, cp1.id, cp1.id+uint64(i%3), 11+i))
	}
	s.log(cp1, "etcd", 0, lines...)
	return s
}

func slowSyncs() (lines []string) {
	for i := range 5 {
		lines = append(lines, fmt.Sprintf("%ds %s", 1200-i*60, slowSync))
	}
	return lines
}

// A node whose clock is ten minutes ahead has its entries where they belong, marked,
// and what it did explains what others saw.
func TestClockAhead(t *testing.T) {
	s := slowLeader(t, 10*time.Minute)
	r := s.judge(expect{state: report.StateCause, headline: "QRM106 cp2", quiet: []string{"NOD103"}, finds: []string{"QRM106 high cp2", "QRM105 high -"}})
	var order []string
	for _, e := range r.Timeline {
		if e.Source == "etcd" && e.Node != "" {
			own := e.Time
			if e.NodeTime != nil {
				own = *e.NodeTime
			}
			order = append(order, fmt.Sprintf("%s %s +%s", s.now.Sub(e.Time), e.Node, own.Sub(e.Time)))
		}
	}
	if want := []string{"20m0s cp2 +10m0s", "19m59s cp1 +0s", "19m0s cp2 +10m0s"}; len(order) < 3 || !slices.Equal(order[:3], want) {
		t.Errorf("timeline %q, want %q first", order, want)
	}
	b, _ := report.Fact[report.Banner](r, report.FactBanner)
	if !strings.Contains(b.Text, "The clock of cp2 was 10 min ahead of the right time (±1 s, measured by etcd against cp1 (a1) and cp3 (a3))") {
		t.Errorf("banner %q", b.Text)
	}
}

// What only looks like a wrong clock moves nothing.
func TestClockOnlySeemsWrong(t *testing.T) {
	for name, change := range map[string]func(*scene){
		"two logs in one file": func(s *scene) { // the file begins anew ten minutes earlier
			n := s.nodes["cp1"]
			s.log(n, "etcd", 0, "11m "+serving, "1m "+serving)
			var twice []byte
			for p, b := range s.files {
				if strings.HasPrefix(p, "nodes/cp1/var/log/pods/") && strings.Contains(p, "/etcd/") {
					twice = slices.Concat(b, b)
					delete(s.files, p)
				}
			}
			s.put(n, "crictl/logs/etcd.log", twice)
		},
		"the log of another member": func(s *scene) { // that finds this one's clock behind
			s.log(s.nodes["cp1"], "etcd", 0, drifting(10*time.Minute, s.nodes["cp1"].id, s.nodes["cp3"].id)...)
		},
		"local time": func(s *scene) {
			s.put(s.nodes["cp1"], "var/log/syslog", []byte("Jun  1 08:50:00 cp1 kubelet[9]: I0601 08:50:00.000000       9 server.go:1] \"Started kubelet\"\n"))
		},
		"two clocks that differ": func(s *scene) { // nobody knows which is wrong
			s.log(s.nodes["cp1"], "etcd", 0, drifting(10*time.Minute, s.nodes["cp2"].id)...)
		},
		"less than it can be measured": func(s *scene) {
			s.log(s.nodes["cp1"], "etcd", 0, drifting(1100*time.Millisecond, s.nodes["cp2"].id, s.nodes["cp3"].id)...)
		},
	} {
		t.Run(strings.ReplaceAll(name, " ", "-"), func(t *testing.T) {
			t.Parallel()
			s := newScene(t, "ha")
			s.base(s.now.Add(-2 * time.Second))
			s.readyNodes()
			change(s)
			for _, e := range s.report("").Timeline {
				if e.NodeTime != nil {
					t.Fatalf("moved: %+v", e)
				}
			}
		})
	}
}
