package cli

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"filippo.io/age"

	"coldplane/bundle"
	"coldplane/bundle/archive"
	"coldplane/bundle/redact"
	"coldplane/collect"
)

// remote is what runs on a node: it takes the program from stdin into a file of
// its own, runs it as root with the bundle on stdout, and removes it whatever
// happens. $@ are collect's arguments.
const remote = `umask 077
t=
for d in /run /tmp /var/tmp /dev/shm "$HOME"; do
  t=$(mktemp "$d/.coldplane.XXXXXXXX" 2>/dev/null) || continue
  printf '#!/bin/sh\nexit 0\n' > "$t" && chmod 700 "$t" && "$t" 2>/dev/null && break
  rm -f "$t"; t=
done
[ -n "$t" ] || { echo 'no writable directory on this node allows running programs' >&2; exit 4; }
trap 'rm -f "$t"' EXIT
trap 'exit 130' HUP INT TERM PIPE
cat > "$t" || exit 4
if [ "$(id -u)" = 0 ]; then "$t" "$@"; else sudo -n "$t" "$@"; fi`

// A remoteRun is the collection of one node over ssh. Nothing that the far side sends is
// trusted.
type remoteRun struct {
	flags           *collectFlags
	ssh, self, node string
	key             age.Identity // nil when the bundle is not encrypted
	say             func(line string)
}

// transferTime is what a node gets beyond --timeout, to log in and receive the program.
const transferTime = 2 * time.Minute

// run has collect run on the node and gives its output to read. An error of read ends it.
func (r *remoteRun) run(ctx context.Context, read func(io.Reader) error) error {
	bin, err := os.Open(r.self)
	if err != nil {
		return err
	}
	defer bin.Close()
	args := []string{"-T", "-o", "BatchMode=yes", "-o", "ServerAliveInterval=15"}
	if r.flags.sshConfig != "" {
		args = append(args, "-F", r.flags.sshConfig)
	}
	settings := r.settings(ctx, args)
	if settings["connecttimeout"] == "none" { // the kernel would try for two minutes
		args = append(args, "-o", "ConnectTimeout=30")
	}
	if level := settings["loglevel"]; level == "SILENT" || level == "QUIET" || level == "FATAL" || level == "ERROR" { // these hide why it fails
		args = append(args, "-o", "LogLevel=INFO")
	}
	args = append(args, "--", r.node, "sh -c "+shellQuote([]string{remote})+" coldplane "+shellQuote(r.flags.remoteArgs(r.node)))
	most := r.flags.timeout + transferTime
	ctx, cancel := context.WithTimeout(ctx, most)
	defer cancel()
	c := exec.CommandContext(ctx, r.ssh, args...)
	c.Cancel = func() error { return c.Process.Signal(os.Interrupt) }
	c.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGTERM} // the far side ends with the connection
	c.WaitDelay = 5 * time.Second
	out, toOut := io.Pipe()
	messages, toMessages := io.Pipe()
	c.Stdin, c.Stdout, c.Stderr = bin, toOut, toMessages
	var refused error
	var failure archive.SSHFailure // the first: the others follow from it
	var wg sync.WaitGroup
	wg.Go(func() {
		if refused = read(out); refused != nil {
			cancel()
		}
		out.Close()
	})
	wg.Go(func() {
		_ = eachLine(messages, func(line string) { // a pipe does not fail
			failure = cmp.Or(failure, sshFailure(line, settings))
			if !strings.Contains(line, "fingerprint ") { // that of what arrived counts
				r.say(redact.String(line))
			}
		})
	})
	err = c.Run()
	ended := ctx.Err()
	toOut.Close()
	toMessages.Close()
	wg.Wait()
	switch {
	case err != nil && failure != "":
		return &unreachableError{archive.Unreachable{Failure: failure, Address: settings["hostname"]}}
	case errors.Is(ended, context.DeadlineExceeded):
		return fmt.Errorf("timed out after %s", bundle.FormatDuration(most))
	case err != nil && (ended == nil || refused == nil):
		return fmt.Errorf("ssh: %w", err)
	}
	return refused
}

// eachLine reads r to its end and yields the beginnings of its first lines.
func eachLine(r io.Reader, yield func(string)) error {
	const mostLines, lineBytes = 5000, 2000
	br := bufio.NewReaderSize(r, lineBytes)
	for n, begins := 0, true; n < mostLines; {
		line, goesOn, err := br.ReadLine()
		if err != nil {
			break
		}
		if begins && len(line) > 0 {
			yield(string(line))
			n++
		}
		begins = !goesOn
	}
	rest, err := io.Copy(io.Discard, br)
	if rest > 0 {
		yield(bundle.FormatBytes(rest) + " more, not shown")
	}
	return err
}

// create begins a file in dir that is named after the node, with a suffix.
func (r *remoteRun) create(dir, suffix string, now time.Time) (*archive.File, error) {
	name := bundleName(unsafeInName.ReplaceAllString(r.node, "_")+suffix, now, archive.Compression(r.flags.compress), r.key != nil)
	return archive.Create(filepath.Join(dirOf(dir+"/"), name))
}

// fetch writes the node's bundle into dir, under its final name only when it is intact.
func (r *remoteRun) fetch(ctx context.Context, dir string, now time.Time) (err error) {
	file, err := r.create(dir, "", now)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Remove()) }()
	r.say("collecting")
	var fingerprint string
	err = r.run(ctx, func(stream io.Reader) (err error) {
		to := bufio.NewWriter(&guard{w: file, dir: dir, room: collect.Room("/", r.flags.reserve)})
		fingerprint, err = r.check(io.TeeReader(stream, to))
		if werr := to.Flush(); werr != nil {
			return fmt.Errorf("%s: %w", dir, werr)
		}
		return err
	})
	if e, ok := errors.AsType[*unreachableError](err); ok && ctx.Err() == nil {
		return errors.Join(err, r.record(dir, now, e.Unreachable))
	}
	if err != nil {
		return err
	}
	name, err := file.Publish(false)
	if err == nil {
		r.say("written to " + name)
		r.say("fingerprint " + fingerprint)
	}
	return err
}

// check reads a bundle to its end and returns its fingerprint.
func (r *remoteRun) check(stream io.Reader) (string, error) {
	const notOne = "the received data is not the expected bundle. Check that the login shell prints nothing to stdout"
	br := bufio.NewReader(stream)
	if archive.Encrypted(br) != (r.key != nil) {
		return "", errors.New(notOne)
	}
	tar, err := archive.Unwrap(br, []age.Identity{r.key})
	if err != nil {
		return "", fmt.Errorf("the bundle cannot be opened: %w", err)
	}
	switch v := archive.Verify(tar, archive.Limits{}); {
	case v.State == archive.Intact:
		return v.Fingerprint, nil
	case v.Header == nil && v.State != archive.Incomplete:
		return "", errors.New(notOne)
	default:
		return "", fmt.Errorf("the received bundle failed verification: %s: %s", v.State, v.Detail())
	}
}
