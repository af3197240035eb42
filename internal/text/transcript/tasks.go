package transcript

import (
	"slices"
	"strings"

	"coldplane/internal/text/lazyregexp"
)

// A Task is one of a playbook that failed on a host, and was neither rescued nor repeated with success.
type Task struct {
	Name    string // with its role; "" if the text begins after it
	Host    string // of the inventory, wherever the task was delegated to
	Command Command
	Result  Line // that says that it failed
	Error   Line // the last that it printed; zero if there is none

	number                    int  // among the tasks of the text
	wentOn, counted, repeated bool // the host ran a later task; a recap counts it as failed; a later run has reached it
}

var (
	taskHeading = lazyregexp.New(`^(?:TASK|RUNNING HANDLER) \[(.*)\]`)
	harmless    = lazyregexp.New(`^\W*(?i:warn(?:ing)?)\b|^[IW]\d{4} |^To see the stack trace`)
	recap       = lazyregexp.New(`^(\S+) +: ok=\d+ .*\bunreachable=(\d+) +failed=(\d+)`)
)

// playbook follows the headings and the recap of a playbook. It consumes no line.
func (p *parser) playbook(lines []sourceLine) int {
	if m := taskHeading.FindStringSubmatch(lines[0].Text); m != nil {
		p.task, p.taskLine, p.tasks = m[1], lines[0].Number, p.tasks+1
		for i, t := range p.FailedTasks {
			p.FailedTasks[i].repeated = t.repeated || t.counted && t.Name == p.task
		}
	} else if m := recap.FindStringSubmatch(lines[0].Text); m != nil {
		host, reached, failed := m[1], m[2] == "0", m[3] != "0"
		p.FailedTasks = slices.DeleteFunc(p.FailedTasks, func(t Task) bool { return t.Host == host && !failed && (!t.counted || t.repeated && reached) })
		for i, t := range p.FailedTasks {
			if t.Host == host {
				p.FailedTasks[i].counted, p.FailedTasks[i].repeated = true, false
			}
		}
	}
	return 0
}

// noteResult takes a task's result on a host. A loop goes on after an item has failed.
func (p *parser) noteResult(head Line, host string, failed bool, fields []field) {
	if i := slices.IndexFunc(p.FailedTasks, func(t Task) bool { return t.Host == host && p.givesUpOn(t, fields) }); i >= 0 && failed {
		p.FailedTasks[i].wentOn = false
		return
	}
	later := func(t Task) bool { return t.Host == host && t.Result.Number < p.taskLine }
	p.FailedTasks = slices.DeleteFunc(p.FailedTasks, func(t Task) bool { return failed && t.Host == host || later(t) && t.Name == p.task })
	for i, t := range p.FailedTasks {
		p.FailedTasks[i].wentOn = t.wentOn || later(t)
	}
	if failed && len(p.FailedTasks) < maxHosts {
		byKey := linesByKey(fields)
		p.FailedTasks = append(p.FailedTasks, Task{Name: p.task, number: p.tasks, Host: host, Command: commandIn(byKey, host), Result: head, Error: lastError(byKey)})
	}
}

// givesUpOn reports a result with which a rescue block ends: soon after a task of its role has failed, and with nothing but a message.
func (p *parser) givesUpOn(t Task, fields []field) bool {
	const longestRescue = 4 // tasks
	role, _, inRole := strings.Cut(t.Name, " : ")
	onlyMessage := !slices.ContainsFunc(fields, func(f field) bool { return f.key != "msg" })
	return inRole && strings.HasPrefix(p.task, role+" : ") && p.task != t.Name && p.tasks-t.number <= longestRescue && !t.counted && t.Error.Text != "" && onlyMessage
}

// dropRescued forgets the failures after which a host went on, unless a recap counts them.
func (p *parser) dropRescued() {
	p.FailedTasks = slices.DeleteFunc(p.FailedTasks, func(t Task) bool { return t.wentOn && !t.counted })
}

// lastError is the last line of a command's errors, or else the first of the module's message.
func lastError(byKey map[string][]Line) Line {
	printed := func(key string) []Line {
		return slices.DeleteFunc(slices.Clone(linesUnder(byKey, key)), func(l Line) bool {
			return strings.TrimSpace(l.Text) == "" || strings.Contains(l.Text, nonZero) || harmless.MatchString(l.Text)
		})
	}
	if lines := printed("stderr"); len(lines) > 0 {
		return lines[len(lines)-1]
	} else if lines := printed("msg"); len(lines) > 0 {
		return lines[0]
	}
	return Line{}
}
