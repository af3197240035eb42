package apiserver

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"coldplane/bundle"
)

// A run is the log of one start of a container.
type run struct {
	files   []*bundle.File // the rotated ones first
	podUID  string         // as in the name of the directory; "" for a saved log
	attempt int
}

// mirrorAnnotation holds the hash of a static pod's manifest. The kubelet uses it as the
// pod's UID, while the mirror pod has a UID of its own.
const mirrorAnnotation = "kubernetes.io/config.mirror"

// podLogDirs hold NAMESPACE_NAME_UID/CONTAINER/ATTEMPT.log, on a node and in kind's export.
var podLogDirs = []string{"/var/log/pods", "/pods"}

// findRuns returns the runs of a container, the oldest first. A static pod also has those
// of other versions of its manifest: if one of them broke the API server, no mirror pod
// tells of it.
func findRuns(ctx context.Context, nodes []*bundle.Node, pod map[string]any, container string) []run {
	prefix := stringAt(pod, "metadata", "namespace") + "_" + stringAt(pod, "metadata", "name") + "_"
	static := stringAt(pod, "metadata", "annotations", mirrorAnnotation) != ""
	// Of several observations of a machine, the later one has more.
	nodes = slices.Clone(nodes)
	slices.SortStableFunc(nodes, func(a, b *bundle.Node) int { return b.CollectedAt.Compare(a.CollectedAt) })
	for _, n := range nodes {
		var runs []run
		for _, dir := range podLogDirs {
			pods, _ := n.ReadDir(dir) // what cannot be listed has no logs
			for _, p := range pods {
				if uid, ok := strings.CutPrefix(p.Name(), prefix); ok && (static || uid == stringAt(pod, "metadata", "uid")) {
					runs = append(runs, runsIn(n, path.Join(dir, p.Name(), container), uid)...)
				}
			}
		}
		if len(runs) > 0 {
			return inOrder(ctx, runs)
		}
	}
	host := stringAt(pod, "spec", "nodeName")
	for _, n := range nodes {
		if static && host != "" && strings.EqualFold(shortName(n.Machine()), shortName(host)) {
			if runs := savedRuns(n, container); len(runs) > 0 {
				return runs
			}
		}
	}
	return nil
}

func shortName(host string) string {
	name, _, _ := strings.Cut(host, ".")
	return name
}

// runsIn reads a directory of ATTEMPT.log and ATTEMPT.log.TIME[.gz].
func runsIn(n *bundle.Node, dir, podUID string) []run {
	entries, _ := n.ReadDir(dir)
	byAttempt := map[int][]*bundle.File{}
	for _, e := range entries {
		number, rest, ok := strings.Cut(e.Name(), ".log")
		attempt, err := strconv.Atoi(number)
		if f := logFile(n, path.Join(dir, e.Name())); f != nil && ok && err == nil && !strings.HasSuffix(rest, ".tmp") {
			byAttempt[attempt] = append(byAttempt[attempt], f)
		}
	}
	var runs []run
	for attempt, files := range byAttempt {
		slices.SortFunc(files, func(a, b *bundle.File) int { return cmp.Compare(a.Origin, b.Origin) })
		if strings.HasSuffix(files[0].Origin, ".log") {
			files = append(files[1:], files[0])
		}
		runs = append(runs, run{files: files, podUID: podUID, attempt: attempt})
	}
	return runs
}

// savedRuns finds the output of crictl logs or kubectl logs: CONTAINER.log, or
// CONTAINER-ATTEMPT-ID.log.
func savedRuns(n *bundle.Node, container string) (runs []run) {
	for _, f := range n.Glob("/crictl/logs/*.log") {
		rest, ok := strings.CutPrefix(f.Name(), container+"-")
		number, _, _ := strings.Cut(rest, "-")
		attempt, err := strconv.Atoi(number)
		if f := logFile(n, f.Origin); f != nil && ok && err == nil {
			runs = append(runs, run{files: []*bundle.File{f}, attempt: attempt})
		}
	}
	if len(runs) > 0 {
		slices.SortStableFunc(runs, func(a, b run) int { return cmp.Compare(a.attempt, b.attempt) })
		return runs
	}
	if current := logFile(n, "/crictl/logs/"+container+".log"); current != nil {
		runs = []run{{files: []*bundle.File{current}}}
	}
	if previous := logFile(n, "/previous/"+container+".log"); previous != nil {
		runs = slices.Insert(runs, 0, run{files: []*bundle.File{previous}})
	}
	return runs
}

// logFile returns a file, or nil. Docker's logs are behind links, but a link to anything
// that is not named like a log could lead to a key.
func logFile(n *bundle.Node, name string) *bundle.File {
	f, err := n.Stat(name)
	if err != nil || !f.Mode.IsRegular() || f.Refused != "" || !strings.Contains(path.Base(f.Resolved), ".log") {
		return nil
	}
	return f
}

// inOrder sorts runs by their attempt, and the pods that they belong to by their last run.
func inOrder(ctx context.Context, runs []run) []run {
	last := map[string]time.Time{}
	for _, r := range runs {
		begin := r.files[0].ModTime
		_ = r.records(ctx, func(first record) error { // an unreadable log has its file's time
			if !first.time.IsZero() {
				begin = first.time
			}
			return errEnough
		})
		if begin.After(last[r.podUID]) {
			last[r.podUID] = begin
		}
	}
	slices.SortFunc(runs, func(a, b run) int {
		return cmp.Or(last[a.podUID].Compare(last[b.podUID]), cmp.Compare(a.podUID, b.podUID), cmp.Compare(a.attempt, b.attempt))
	})
	return runs
}
