package cri

import (
	"strconv"
	"strings"
	"time"

	"coldplane/bundle"
	"coldplane/internal/text/lazyregexp"
)

// described is a line of kubectl describe pod: its depth, a name and a value.
var described = lazyregexp.New(`^( *)([A-Z][A-Za-z ]*|[a-z0-9][a-z0-9.-]*):(?: +(.*))?$`)

// describe reads what kubectl describe pod says of static pods of kube-system:
// the container that is there, and the one that ended before it.
func (r *reader) describe() {
	for f, lines := range r.node.Saved() {
		var pod map[string]string
		for i, line := range lines {
			m := described.FindStringSubmatch(strings.TrimRight(line, " \r"))
			switch {
			case m == nil:
			case m[1] == "" && m[2] == "Name":
				pod = map[string]string{"Name": m[3]}
			case pod == nil:
			case m[1] == "" && m[2] == "Containers":
				owner, told := pod["Controlled By"] // often cut out
				if pod["Namespace"] == "kube-system" && (!told || strings.HasPrefix(owner, "Node/")) && r.here(pod["Node"]) {
					r.containers(f, lines[i+1:], i+2, pod["Name"])
				}
				pod = nil
			case m[1] == "":
				pod[m[2]] = m[3]
			}
		}
	}
}

// here reports whether a pod of a node, NAME/ADDRESS, may be this node's: what
// somebody put together does not tell whose it is.
func (r *reader) here(node string) bool {
	name, _, _ := strings.Cut(node, "/")
	return name == r.node.Name || !r.node.Complete()
}

// containers reads the part Containers; first is the number of its first line.
func (r *reader) containers(f *bundle.File, lines []string, first int, pod string) {
	name, part := "", ""
	var at int
	said := map[string]string{}
	var command []string
	end := func() {
		if name != "" {
			r.add(said, &Container{Name: name, Namespace: "kube-system", Pod: pod, Ref: f.Line(at), Command: command, Inspected: len(command) > 0, InspectRef: f.Line(at)})
		}
		command = nil
		clear(said)
	}
	for i, line := range lines {
		m := described.FindStringSubmatch(strings.TrimRight(line, " \r"))
		if word, ok := strings.CutPrefix(line, "      "); ok && (part == "Command" || part == "Args") && len(m) < 4 || m != nil && len(m[1]) == 6 && (part == "Command" || part == "Args") {
			command = append(command, strings.TrimSpace(word))
			continue
		}
		if m == nil {
			continue
		}
		switch depth := len(m[1]); {
		case depth == 0:
			end()
			return
		case depth == 2:
			end()
			name, part, at = m[2], "", first+i
		case depth == 4:
			part = m[2]
			said[part] = m[3]
		case depth > 4:
			said[part+"/"+m[2]] = m[3]
		}
	}
	end()
}

func (r *reader) add(said map[string]string, c *Container) {
	restarts, err := strconv.Atoi(said["Restart Count"])
	if err != nil {
		return
	}
	c.Image = said["Image"]
	_, c.ID, _ = strings.Cut(said["Container ID"], "://")
	one := func(part string, attempt int) {
		d := *c
		d.Attempt = attempt
		d.StartedAt, d.CreatedAt = stamp(said[part+"/Started"]), stamp(said[part+"/Started"])
		d.Reason = said[part+"/Reason"]
		d.State = map[string]string{"Running": Running, "Terminated": Exited}[said[part]]
		if code, err := strconv.Atoi(said[part+"/Exit Code"]); err == nil {
			d.ExitCode, d.FinishedAt = &code, stamp(said[part+"/Finished"])
		}
		if d.State != "" {
			r.view.Containers = append(r.view.Containers, &d)
		}
	}
	one("State", restarts)
	if said["State"] == "Waiting" { // it has not been started again
		one("Last State", restarts)
		return
	}
	c.ID = ""
	one("Last State", restarts-1)
}

func stamp(s string) time.Time {
	t, err := time.Parse(time.RFC1123Z, s)
	if err != nil {
		return time.Time{}
	}
	return t.UTC()
}
