package examples

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
)

const (
	shards     = 3
	exitKilled = 128 + 9
)

// A pod is one attempt at a shard.
type pod struct {
	name            string
	shard, exitCode int
	log             string
}

// A tally is what a pod's log says.
type tally struct {
	finished                 []string // the clusters that it analyzed
	total, analyzed, skipped int      // from the last line, which a killed pod lacks
}

func (p pod) tally() (t tally, err error) {
	for line := range strings.Lines(p.log) {
		if _, err := fmt.Sscanf(line, "%d clusters: %d analyzed, %d already done", &t.total, &t.analyzed, &t.skipped); err == nil {
			continue
		}
		name, outcome, _ := strings.Cut(strings.TrimSpace(line), ": ")
		if !strings.HasPrefix(outcome, "analyzed") || strings.Contains(outcome, "; warning: ") {
			return t, fmt.Errorf("%s logged %q", p.name, line)
		}
		t.finished = append(t.finished, name)
	}
	return t, nil
}

// checkLogs checks that one pod was killed part of the way through its shard, and that the
// pods together analyzed each cluster once.
func checkLogs(clusters []string, pods []pod) (summary string, err error) {
	killed, succeeded := map[int]tally{}, map[int]tally{} // by shard
	analyzedBy := map[string]string{}
	for _, p := range pods {
		t, err := p.tally()
		if err != nil {
			return "", err
		}
		switch p.exitCode {
		case 0:
			succeeded[p.shard] = t
		case exitKilled:
			killed[p.shard] = t
		default:
			return "", fmt.Errorf("%s exited with %d", p.name, p.exitCode)
		}
		for _, name := range t.finished {
			if other, ok := analyzedBy[name]; ok {
				return "", fmt.Errorf("%s and %s both analyzed %s", other, p.name, name)
			}
			analyzedBy[name] = p.name
		}
	}
	if len(pods) != shards+1 || len(succeeded) != shards || len(killed) != 1 {
		return "", fmt.Errorf("of %d pods, %d finished a shard and %d were killed; want %d and 1", len(pods), len(succeeded), len(killed), shards)
	}
	total := 0
	for shard, t := range succeeded {
		total += t.total
		first, wasKilled := killed[shard]
		switch {
		case t.analyzed != len(t.finished) || t.analyzed+t.skipped != t.total:
			return "", fmt.Errorf("shard %d lists %d clusters, and counts %d analyzed and %d skipped of %d", shard, len(t.finished), t.analyzed, t.skipped, t.total)
		case !wasKilled && t.skipped > 0:
			return "", fmt.Errorf("shard %d skipped %d clusters at its first attempt", shard, t.skipped)
		case !wasKilled:
		case len(first.finished) == 0 || t.analyzed == 0:
			return "", fmt.Errorf("shard %d was not killed while it worked: %d clusters before, %d after", shard, len(first.finished), t.analyzed)
		case t.skipped < len(first.finished): // it can be more: a report is written before its line
			return "", fmt.Errorf("shard %d skipped %d of its %d finished clusters", shard, t.skipped, len(first.finished))
		default:
			summary = fmt.Sprintf("%d clusters, each reported once; shard %d was killed after %d of %d, and its next pod analyzed %d", len(clusters), shard, t.skipped, t.total, t.analyzed)
		}
	}
	if total != len(clusters) {
		return "", fmt.Errorf("the shards have %d clusters, and the fleet has %d", total, len(clusters))
	}
	return summary, nil
}

// checkWrites checks that each cluster's report was written once, and nothing else.
func checkWrites(clusters []string, writes map[string]int) (err error) {
	others := maps.Clone(writes)
	for _, name := range clusters {
		key := "reports/" + name + ".json"
		if writes[key] != 1 {
			err = errors.Join(err, fmt.Errorf("%s was written %d times", key, writes[key]))
		}
		delete(others, key)
	}
	if len(others) > 0 {
		err = errors.Join(err, fmt.Errorf("these are no cluster's report: %q", slices.Sorted(maps.Keys(others))))
	}
	return err
}
