//go:build linux

package rehearse

import (
	"cmp"
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"coldplane/analyze/host"
	"coldplane/analyze/staticpod"
	"coldplane/cmd/coldplane/internal/rehearse/sandbox"
	"coldplane/internal/text/gist"
	"coldplane/internal/text/lazyregexp"
)

const outOfDisk = "The scratch space is full. Raise --disk."

var (
	outOfMemory = lazyregexp.New(`out of memory|cannot allocate memory|pthread_create failed|failed to reserve|failed to create new OS thread`)
	// isolation is what a program says when it needs something outside the sandbox, or more CPU time than it gets.
	isolation   = lazyregexp.New(`network is unreachable|no route to host|lookup \S+ on |no such host|proxyconnect|dial unix|no default routes|operation not permitted|address family not supported|leaderelection lost|PostStartHook`)
	credentials = lazyregexp.New(`(?i)x509|tls:|certificate|private key|unauthorized|deadline exceeded|error creating leases`)
	unparsed    = lazyregexp.New(`unknown flag|invalid argument "|for flag -|flag provided but not defined`)
	finalWords  = lazyregexp.New(`(?m)^(?:panic: |fatal error: |Error: |(?:coldplane: )?error[: ]|F\d{4} |invalid (?:boolean )?value |flag provided |flag needs ).*|.*"(?:command failed"|level":"(?:fatal|panic)").*`)
	errorWords  = lazyregexp.New(`(?m)^E\d{4} .*|.*"(?:error|err)":.*`)
	klogHeader  = lazyregexp.New(`^[EFWI]\d{4} [^\]]*\] (?:"command failed" err=)?|^(?:coldplane: )?[Ee]rror: `)
)

// limitReached says which limit of the sandbox a program has met, or returns "".
func limitReached(p *sandbox.Process) string {
	switch log := p.Log(); {
	case strings.Contains(log, "no space left on device"):
		return outOfDisk
	case !p.Ended():
	case outOfMemory.MatchString(log), p.Code == 128+int(syscall.SIGKILL):
		return "A program ran out of memory or was killed. Raise --memory, or use a larger machine."
	case strings.HasPrefix(log, "bwrap: "):
		return "The sandbox could not be set up for these files."
	}
	return ""
}

// lastWords returns the error with which a program ended, or else its last one.
func lastWords(p *sandbox.Process) string {
	log := strings.TrimSpace(p.Log())
	line := log[strings.LastIndexByte(log, '\n')+1:]
	if all := errorWords.FindAllString(log, -1); all != nil {
		line = all[len(all)-1]
	}
	line = cmp.Or(finalWords.FindString(log), line)
	var entry struct{ Msg, Error, Err string }
	if json.Unmarshal([]byte(line), &entry) == nil {
		line = strings.TrimSuffix(entry.Msg+": "+entry.Error+entry.Err, ": ")
	}
	line = klogHeader.ReplaceAllString(line, "")
	if text, err := strconv.Unquote(line); err == nil {
		line = text
	}
	return gist.Elide(strings.Join(strings.Fields(line), " "), 500)
}

// quotedObject finds where an error of decoding begins to quote the object, and where a log line goes on after its error.
var quotedObject = lazyregexp.New(`(?s)(?: in '|'?\{\\*"|, error found in|" (?:logger|reflector)=).*`)

func withoutObject(text string) string {
	return gist.Elide(strings.ReplaceAll(quotedObject.ReplaceAllString(text, ""), `\"`, `"`), 400)
}

// explain says why the program does not work. That is a failure only if the rehearsal cannot have caused it. It returns errStopped.
func (c *container) explain(err error) error {
	if c.ctx.Err() != nil {
		return c.ctx.Err()
	}
	defer c.process.Stop()
	words := lastWords(c.process)
	_, noInterfaces := host.Interfaces.Get(c.facts)
	unknownAddress := strings.Contains(words, "cannot assign requested address") && (noInterfaces != nil || strings.Contains(words, "tcp ["))
	switch c.step.Error = words; {
	case limitReached(c.process) != "":
		c.step.doubt("%s", limitReached(c.process))
	case c.name != staticpod.Etcd && c.overQuota():
		c.step.Error = ""
		c.step.doubt("%s cannot work, because etcd takes no writes.", c.name)
	case errors.Is(err, errFinal) && c.name != staticpod.APIServer:
		c.step.Error = withoutObject(refusedLease.FindString(c.process.Log()))
		_, noSockets := host.Sockets.Get(c.facts)
		unseenProxy := noSockets != nil && strings.Contains(c.step.Error, "connection refused") && !strings.Contains(c.step.Error, ":6443")
		unsure := slices.ContainsFunc(c.started, func(other *container) bool { return other.altered || other.callsOut })
		if flag, _ := c.pod.Flag("kubeconfig"); unseenProxy || unsure || c.altered || c.anyStandIns || c.providerLost() || c.data == nil && strings.Contains(c.step.Error, "forbidden") {
			c.step.doubt("%s does not get its lease, perhaps only in the rehearsal.", c.name)
		} else {
			c.step.fail(cmp.Or(flag.Ref, c.at("command")), "%s runs, but its requests to the API server fail, so it does not get its lease.", c.name)
		}
	case errors.Is(err, errFinal) && !c.altered && c.data != nil && !c.data.DB.Scrubbed():
		c.step.Error = withoutObject(unreadable.FindString(c.process.Log()))
		c.step.fail(c.encryptionFile(), "%s cannot decrypt or decode the stored objects, so it does not become ready. %s", c.name, keysAdvice)
	case !errors.Is(err, errExited):
		c.step.Error = withoutObject(words)
		c.step.doubt("%s does not become ready, perhaps only in the rehearsal: %v.", c.name, err)
	case !unparsed.MatchString(words) && (c.altered || unknownAddress || isolation.MatchString(words) || c.providerLost() || c.anyStandIns && credentials.MatchString(words)):
		c.step.doubt("%s exits, perhaps for lack of something that the rehearsal leaves out.", c.name)
	default:
		if c.name != staticpod.Etcd && c.data != nil && c.data.DB.Scrubbed() && !unparsed.MatchString(words) {
			c.suspect = append(c.suspect, c.step)
		}
		return cmp.Or(c.diagnose(), errStopped)
	}
	return errStopped
}

// providerLost reports that etcd or the API server has ended under it.
func (c *container) providerLost() bool {
	return slices.ContainsFunc(c.started, func(other *container) bool {
		return other != c && c.name != staticpod.Etcd && (other.name == staticpod.Etcd || other.name == staticpod.APIServer) && other.process.Ended()
	})
}
