package etcdctl

import (
	"encoding/json"
	"strings"

	"coldplane/internal/text/lazyregexp"
)

// task is the result of one task as Ansible prints it, which holds a command's output.
var task = lazyregexp.New(`^(?:fatal|failed|changed|ok): \[[^\]]+\].*?=> (\{.*"cmd": .*etcdctl.*\})\s*$`)

// unfold numbers lines, and puts the command and its output in the place of a task's result.
func unfold(lines []string) []line {
	out := make([]line, 0, len(lines))
	for i, s := range lines {
		var r struct {
			Stdout, Stderr string
		}
		m := task.FindStringSubmatch(s)
		if m == nil || json.Unmarshal([]byte(m[1]), &r) != nil {
			out = append(out, line{i + 1, s})
			continue
		}
		for _, s := range append([]string{"$ etcdctl"}, strings.Split(r.Stdout+"\n"+r.Stderr, "\n")...) {
			out = append(out, line{i + 1, s})
		}
	}
	return out
}
