// Package syserr reads the system errors that every program passes on in its own words: what
// failed, at which step, and the address, path or object that the error names.
package syserr

import (
	"cmp"
	"net"
	"slices"
	"strings"

	"coldplane/internal/text/gist"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/userinfo"
	"coldplane/report"
)

// A Step is the point at which the use of something fails. Its text appears in reports.
type Step string

// Lasting reports a step of a connection that does not begin to work when the other end has started.
func (s Step) Lasting() bool { return s == Resolve || s == TLS }

// The steps of each kind of need, in the order in which they fail.
const (
	Resolve Step = "name resolution"
	Proxy   Step = "proxy"
	Route   Step = "route"
	Listen  Step = "listener"
	TLS     Step = "TLS"
	CRI     Step = "CRI"

	Authentication Step = "authentication"
	Fairness       Step = "priority and fairness"
	Authorization  Step = "authorization"
	Admission      Step = "admission"
	Storage        Step = "storage"
	Answer         Step = "response"

	Exists     Step = "existence"
	Mounted    Step = "mount"
	Permission Step = "permission"
	Writable   Step = "write access"
	Space      Step = "free space"
	Device     Step = "device"
	Content    Step = "content"

	Bind Step = "bind"

	Sandbox   Step = "sandbox"
	Image     Step = "image"
	Container Step = "container"
	Platform  Step = "platform"
	Flags     Step = "flags"

	Memory    Step = "memory"
	OpenFiles Step = "open files"
	Watches   Step = "inotify"
	Processes Step = "processes"
	Probe     Step = "probe"
	Signal    Step = "signal"
)

// A Kind is one row of the table.
type Kind struct {
	Step   Step
	Reason report.Reason // "" if it says nothing alone: probes and load balancers close connections all day
	// Connection names the failure of a connection, and is "" for other errors.
	Connection string
	// Canceled says that the program gave the operation up by itself. The other fields are zero then.
	Canceled bool

	text *pattern
}

func is(step Step, why report.Reason, text string) Kind { return conn("", step, why, text) }

func conn(name string, step Step, why report.Reason, text string) Kind {
	return Kind{Step: step, Reason: why, Connection: name, text: newPattern(text)}
}

// ConnectionReason returns the reason of a failure that Kind.Connection names.
func ConnectionReason(name string) report.Reason {
	if i := slices.IndexFunc(table, func(k Kind) bool { return k.Connection == name && name != "" }); i >= 0 {
		return table[i].Reason
	}
	return ""
}

// An Error is what the text of an error says. What it does not name is "".
type Error struct {
	Kind
	URL    string // that was requested, without its query
	Server string // host:port as the client was told it, or a Unix socket's path
	Dialed string // host:port that was dialed: the server's address, or a proxy's
	Bound  string // host:port that could not be listened on
	Path   string // of a file
	// Type and Name are the object that refused a request: a "webhook", "policy" or "quota", or the "user" who was refused.
	Type, Name string
	// Relayed says that a server reports the error of a call of its own.
	Relayed bool
	// Closed says that the program used a connection that it had closed itself, as when it shuts down.
	Closed bool
	// Killed says that it tells of a process that was killed for its memory.
	Killed bool
}

const hostPort = `\[[0-9a-fA-F:.]+\](?::\d+)?|[\w.-]+(?::\d+)?`

var (
	requested = newPattern(`(?:Get|Head|Post|Put|Patch|Delete) "?(https?://(` + hostPort + `)[^"? ]*)`)
	channel   = newPattern(`(?:Addr: "|etcd-endpoints://\w*/)(` + hostPort + `)`)
	dialed    = lazyregexp.New(`(?:dial tcp[46]? |Addr: "|\d->)(\[[0-9a-fA-F:.]+\]:\d+|[\w.-]+:\d+)`)
	bound     = newPattern(`listen tcp[46]? (\S*:\d+)`)
	lookedUp  = newPattern(`(?:lookup|dial tcp: address) ([\w.-]+)`)
	socket    = newPattern(`(?:dial unix |unix://)(/[^\s":]+)`)
	operand   = newPattern(`(/[^\s":,]+)"?: (?:no such file|permission denied|is a directory|read-only file|no space left|input/output)|hostPath type check failed: (/\S+)|file "(/[^"]+)" was empty`)
	oomKill   = newPattern(`TaskOOM|(?:OOM|oom).?[Kk]ill`)
	relayed   = newPattern(`an error on the server \("[^"]|Internal error occurred`)
)

// Parse reads an error. Its Step is "" if the table does not know it.
func Parse(text string) Error {
	text = Unquote(text)
	e := Error{Kind: Classify(text), Dialed: Dialed(text), Relayed: relayed.in(text)}
	if m := requested.groups(userinfo.Strip(text)); m != nil {
		e.URL, e.Server = m[1], WithPort(m[2], m[1])
	}
	e.Server = cmp.Or(e.Server, group(socket, text), group(channel, text), e.Dialed, group(lookedUp, text))
	e.Path, e.Bound = group(operand, text), group(bound, text)
	e.Closed, e.Killed = strings.Contains(text, "closed network connection"), oomKill.in(text)
	if e.text != nil && len(e.text.SubexpNames()) > 1 {
		for i, name := range e.text.FindStringSubmatch(text) {
			if i > 0 && name != "" {
				e.Type, e.Name = e.text.SubexpNames()[i], name
			}
		}
	}
	return e
}

// group returns the first group of a match that is not empty.
func group(p *pattern, text string) string {
	if m := p.groups(text); m != nil {
		return cmp.Or(m[1:]...)
	}
	return ""
}

// Dialed returns the host and port that an error says could not be reached, or "".
func Dialed(text string) string {
	all := dialed.FindAllStringSubmatch(Unquote(text), -1)
	if len(all) == 0 {
		return ""
	}
	return all[len(all)-1][1]
}

// WithPort completes the host of a URL with the port of its scheme.
func WithPort(host, url string) string {
	if _, _, err := net.SplitHostPort(host); err == nil {
		return host
	}
	if strings.HasPrefix(url, "http:") {
		return host + ":80"
	}
	return host + ":443"
}

var escapedQuote = lazyregexp.New(`\\+"`)

// Unquote removes the escapes that an error collects as programs quote each other.
func Unquote(text string) string {
	if !strings.Contains(text, `\"`) {
		return text
	}
	return escapedQuote.ReplaceAllString(text, `"`)
}

var wrapper = lazyregexp.New(`^.*(?:desc = |Error: "|Error while dialing:? |runc create failed: |unable to retrieve OCI runtime error \([^)]*\): |(?:Get|Head|Post|Put|Patch|Delete) "[^"]*": )`)

// Gist returns the innermost part of an error, without the wrappers of gRPC, the kubelet and the runtime.
func Gist(text string) string {
	text = strings.TrimSuffix(strings.Trim(wrapper.ReplaceAllString(Unquote(text), ""), " "), `: unknown"`)
	text = strings.TrimSuffix(text, ", falling back to slow path")
	if inner, _, wrapped := strings.Cut(text, `") has prevented the request`); wrapped && !strings.Contains(inner, `server ("`) {
		text = inner
	}
	for strings.Count(text, `"`)%2 == 1 && strings.HasSuffix(text, `"`) || strings.HasSuffix(text, `""`) {
		text = text[:len(text)-1]
	}
	return gist.Of(text)
}
