package brief

import (
	"slices"
	"strconv"
	"strings"

	"coldplane/internal/text/lazyregexp"
	"coldplane/report"
)

var (
	// wrapper matches what a container runtime, the journal and klog put before a message.
	wrapper = lazyregexp.New(`^(?:\d{4}-\d\d-\d\dT\S+ std(?:out|err) [FP] )?` +
		`(?:(?:\d{4}-\d\d-\d\dT\S+|[A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d\S*) \S+ [\w.@-]+(?:\[\d+\])?: )?` +
		`(?:[IWEF]\d{4} \d\d:\d\d:\d\d\.\d+ +\d+ \S+\] |\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d+ [A-Z] \| |time="[^"]*" level=\w+ msg=)?`)
	// jsonField matches a string field of a JSON line, which may be cut off.
	jsonField = lazyregexp.New(`"([\w-]+)":"((?:[^"\\]|\\.)*)`)
	podLog    = lazyregexp.New(`var/log/pods/[^/]+/([^/]+/[^/]+)$`)
)

// Quote returns the message of a log line without its timestamp and JSON wrapper, and any other
// excerpt as it is.
func Quote(excerpt string) string {
	line := excerpt[len(wrapper.FindString(excerpt)):]
	if !strings.HasPrefix(line, `{"`) {
		return line
	}
	var message, fields []string
	for _, m := range jsonField.FindAllStringSubmatch(line, -1) {
		value := strings.NewReplacer(`\"`, `"`, `\\`, `\`).Replace(m[2])
		switch m[1] {
		case "log": // Docker's wrapper
			return Quote(strings.TrimSuffix(value, `\n`))
		case "msg":
			message = slices.Insert(message, 0, value)
		case "error", "err":
			message = append(message, value)
		case "level", "ts", "caller", "logger", "stacktrace":
		default:
			fields = append(fields, m[1]+"="+value)
		}
	}
	if len(message) == 0 {
		return line
	}
	return strings.TrimSpace(strings.Join(message, ": ") + " " + strings.Join(fields, " "))
}

// Place is a short form of where evidence is: without offsets, the directory of its node in the
// input, and the directory of a pod's logs. The node is named unless it is own.
func Place(e report.Evidence, own string) string {
	place := e.Path
	if _, below, ok := strings.Cut("/"+place, "/nodes/"+e.Node+"/"); ok {
		place = below
	}
	if m := podLog.FindStringSubmatch(place); m != nil {
		place = m[1]
	} else if slices.Contains([]string{"etc", "var", "opt", "usr", "root", "home"}, strings.Split(place, "/")[0]) {
		place = "/" + place
	}
	if e.Line > 0 {
		place += ":" + strconv.Itoa(e.Line)
	}
	if e.Node != "" && e.Node != own {
		place = e.Node + ":" + place
	}
	return strings.TrimSpace(place + " " + e.Key)
}
