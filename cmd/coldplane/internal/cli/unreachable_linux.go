package cli

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"io"
	"os/exec"
	"strings"
	"time"

	"coldplane/bundle/archive"
	"coldplane/internal/model/unreachable"
	"coldplane/internal/text/lazyregexp"
)

// An unreachableError means that the collector did not get to run on a node, or lost it.
type unreachableError struct{ archive.Unreachable }

func (e *unreachableError) Error() string { return unreachable.Describe(e.Failure).String() }

// sshMessages are in lower case. Those of strerror are glibc's and musl's.
var sshMessages = []struct {
	failure archive.SSHFailure
	pattern *lazyregexp.Regexp
}{
	{archive.SSHUnresolved, lazyregexp.New(`^ssh: could not resolve hostname |open failed: .*(?:name or service not known|name resolution|name does not resolve)`)},
	{archive.SSHNoRoute, lazyregexp.New(`(?:^ssh: connect to|open failed:) .*(?:no route to host|unreachable|host is down)`)},
	{archive.SSHTimeout, lazyregexp.New(`(?:^ssh: connect to|open failed:|^connection) .*timed out|^timeout, server .* not responding`)},
	{archive.SSHRefused, lazyregexp.New(`(?:^ssh: connect to|open failed:) .*connection refused`)},
	{archive.SSHHostKey, lazyregexp.New(`^host key verification failed`)},
	{archive.SSHLogin, lazyregexp.New(`^(?:\S+: )?permission denied \(|^received disconnect .*too many authentication failures|^unable to negotiate with `)},
	{archive.SSHSudo, lazyregexp.New(`^sudo(?:-rs)?: .*(?:is required|must have a tty)|is not in the sudoers file|sudo: (?:command )?not found`)},
	// sudo-rs puts its name before a refusal, and has words of its own for a user without a rule.
	{archive.SSHSudo, lazyregexp.New(`^(?:sudo(?:-rs)?: )?(?:sorry, user .* (?:is not allowed|may not run)|i'm sorry .* i'm afraid i can't do that|\S+ is not allowed to run sudo)`)},
	{archive.SSHSudo, lazyregexp.New(`^sudo(?:-rs)?: .*(?:incorrect (?:authentication|password) attempt|must be owned by uid 0|"no new privileges" flag)`)},
	{archive.SSHClosed, lazyregexp.New(`^(?:kex|ssh)_exchange_identification: |^connection (?:closed|reset) by |^connection to \S+ closed by remote host|^client_loop: `)},
}

// sshHost finds the host that a message is about.
var sshHost = lazyregexp.New(`^(?:ssh: connect to host |ssh: could not resolve hostname |\S+@)(\S+?)(?: port \d+)?: `)

// sshFailure returns the failure that a line of ssh's stderr reports, or "". settings are those of the node.
func sshFailure(line string, settings map[string]string) archive.SSHFailure {
	line = strings.ToLower(line)
	for _, m := range sshMessages {
		if !m.pattern.MatchString(line) {
			continue
		}
		proxied := settings["proxyjump"] != "" || settings["proxycommand"] != ""
		if host := sshHost.FindStringSubmatch(line); proxied && host != nil &&
			!strings.EqualFold(host[1], settings["hostname"]) && !strings.EqualFold(host[1], settings["hostkeyalias"]) {
			return archive.SSHJumpHost
		}
		return m.failure
	}
	return ""
}

// settings asks ssh for its configuration of the node, without connecting. Any error shows again
// when it connects.
func (r *remoteRun) settings(ctx context.Context, args []string) map[string]string {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	c := exec.CommandContext(ctx, r.ssh, append(args, "-G", "--", r.node)...)
	out, err := c.StdoutPipe()
	if err != nil || c.Start() != nil {
		return nil
	}
	context.AfterFunc(ctx, func() { out.Close() })
	settings := map[string]string{}
	_ = eachLine(io.LimitReader(out, 64<<10), func(line string) {
		key, value, _ := strings.Cut(line, " ")
		settings[key] = value
	})
	cancel()
	_ = c.Wait()
	return settings
}

// record writes a bundle that holds only how the node failed. It is named and encrypted like the
// others, so that it goes wherever they go.
func (r *remoteRun) record(dir string, now time.Time, failure archive.Unreachable) (err error) {
	recipients, err := r.flags.recipientList()
	if err != nil {
		return err
	}
	file, err := r.create(dir, "-unreachable", now)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Remove()) }()
	id := make([]byte, 16)
	_, _ = rand.Read(id) // never fails
	clock := archive.Clock{Wall: now.UTC()}
	w, err := archive.NewWriter(file, archive.Header{
		Tool: archive.Tool{Name: "coldplane", Version: toolVersion()}, BundleID: hex.EncodeToString(id),
		Node: r.node[strings.LastIndexByte(r.node, '@')+1:], CollectedAt: clock.Wall, Clock: clock,
		Policy: archive.Policy{Redaction: r.flags.level, Etcd: "none"}, Sensitivity: "redacted", Partial: true, Unreachable: &failure,
	}, archive.Options{Compression: archive.Compression(r.flags.compress), Recipients: recipients})
	if err != nil {
		return err
	}
	w.Result(archive.Result{Source: "ssh", Start: clock.Wall, End: clock.Wall, Outcome: archive.Failure, Error: unreachable.Describe(failure.Failure).String()})
	if _, err := w.Close(archive.Degraded, clock); err != nil {
		return err
	}
	name, err := file.Publish(false)
	if err == nil {
		r.say("the failure is recorded in " + name + ". Analyze it with the other bundles")
	}
	return err
}
