package cri

import (
	"slices"
	"strconv"
	"strings"

	"coldplane/internal/text/lazyregexp"
)

// dockerRow is a row of docker ps: who made it, its state, and the name the
// kubelet gave the container, k8s_CONTAINER_POD_NAMESPACE_UID_ATTEMPT.
var dockerRow = lazyregexp.New(`^([0-9a-f]{12,64}) .*?  (\S.*? ago|Less than a second ago) {2,}(Up|Exited|Created|Restarting|Dead)\b(?: \((\d+)\))?.* k8s_([^_\s]+)_([^_\s]+)_([^_\s]+)_([^_\s]+)_(\d+)\s*$`)

// crictlRow is a row of crictl ps whose head was lost in a grep.
var crictlRow = lazyregexp.New(`^([0-9a-f]{13}) +\S+ +(\S.*? ago|Less than a second ago) +(Running|Exited|Created|Unknown) +(\S+) +(\d+) +([0-9a-f]{13})(?: +(\S+))?(?: +(\S+))?\s*$`)

// loose reads rows of crictl ps that somebody searched for: what is not among them
// may be there.
func (r *reader) loose() {
	for f, lines := range r.node.Saved() {
		for i, line := range lines {
			m := crictlRow.FindStringSubmatch(line)
			if m == nil {
				continue
			}
			c := &Container{ID: m[1], Name: m[4], State: state(m[3]), Sandbox: m[6], Pod: m[7], Namespace: m[8], Ref: f.Line(i + 1)}
			c.Attempt, _ = strconv.Atoi(m[5])
			if d, ok := ago(m[2]); ok && !r.at.IsZero() {
				c.CreatedAt = r.at.Add(-d)
			}
			r.view.Containers = append(r.view.Containers, c)
		}
	}
}

// docker reads the table of docker ps -a, of nodes that ran dockershim or
// cri-dockerd. Without a container that ended it may be one of docker ps, and with
// those of one component alone somebody searched for it.
func (r *reader) docker() {
	ended := false
	defer func() {
		r.view.Listed = ended && slices.ContainsFunc(r.view.Containers, func(c *Container) bool { return c.Name != r.view.Containers[0].Name })
	}()
	for f, lines := range r.node.Saved() {
		for i, line := range lines {
			m := dockerRow.FindStringSubmatch(strings.TrimRight(line, "\r"))
			if m == nil || m[5] == "POD" {
				continue
			}
			c := &Container{ID: m[1], Name: m[5], Pod: m[6], Namespace: m[7], PodUID: m[8], State: Exited, Ref: f.Line(i + 1)}
			c.Attempt, _ = strconv.Atoi(m[9])
			switch m[3] {
			case "Up":
				c.State = Running
			case "Created":
				c.State = Created
			default:
				ended = true
				if code, err := strconv.Atoi(m[4]); err == nil {
					c.ExitCode = &code
				}
			}
			if d, ok := ago(m[2]); ok && !r.at.IsZero() {
				c.CreatedAt = r.at.Add(-d)
			}
			r.view.Containers = append(r.view.Containers, c)
		}
	}
}
