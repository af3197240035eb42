package faults

import (
	"maps"
	"slices"
	"testing"
	"time"
)

func TestNoWayTakesAConsequenceForItsLine(t *testing.T) {
	ways, _ := mustLoad(t)
	entries := []logItem{{Component: "kube-scheduler", Message: "Leaderelection lost"}, {Component: "kubelet", Message: "CrashLoopBackOff: restarting failed container=etcd"}}
	for _, w := range ways {
		settings := slices.Collect(maps.Keys(w.Cases))
		if settings == nil {
			settings = []string{"none"}
		}
		for _, s := range settings {
			r := record{Faults: []change{{Way: w.Name, Dependency: dependency("program=etcd port=2379 wrong=8443 path=/a/ca.crt group=metrics setting=" + s)}}}
			if got := rankOf(r, ways, entries, nil); got.Line != "" {
				t.Errorf("%s %s accepts %q", w.Name, s, got.Line)
			}
		}
	}
}

func TestRankOfTheFault(t *testing.T) {
	ways, _ := mustLoad(t)
	r := record{Faults: []change{{Way: "stopped", Dependency: "program=etcd"}}}
	at := time.Unix(100, 0)
	line := logItem{Message: "dial tcp 127.0.0.1:2379: connection refused", Time: at, Last: at}
	old, other := logItem{Message: line.Message}, logItem{Message: "dial tcp 127.0.0.1:6443: connection refused", Last: at}
	for want, ranked := range map[int][]logItem{0: {old}, 3: {other, old, line}, 4: {other, other, other, line}} {
		got := rankOf(r, ways, []logItem{other, line}, ranked)
		if err := (Results{{Logs: got}}).checkLogs(); got.Rank != want || (err == nil) != (want == 3) {
			t.Errorf("rank %d, want %d: %v", got.Rank, want, err)
		}
	}
}
