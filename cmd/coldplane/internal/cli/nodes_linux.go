package cli

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"

	"filippo.io/age"

	"coldplane/collect"
	"coldplane/internal/text/lazyregexp"
)

var (
	nodeArg      = lazyregexp.New(`^[A-Za-z0-9_.@:\[\]%-]+$`)
	unsafeInName = lazyregexp.New(`[^A-Za-z0-9_.-]`)
)

// collectNodes runs one collection per node over the system's ssh, at most three
// at a time. One node's failure costs the others nothing.
func collectNodes(ctx context.Context, e *env, g *globals, f *collectFlags) error {
	if f.out == "-" {
		return usagef("use -o DIR", "--nodes writes one file per node and cannot write to stdout")
	}
	if f.node != "" {
		return usagef("omit --node, because each node detects its own name", "--node and --nodes cannot be used together")
	}
	dir := f.out
	if dir == "" {
		dir = "."
	}
	if fi, err := os.Stat(dir); err == nil && !fi.IsDir() {
		return usagef("--nodes writes one file per node, so -o names a directory", "-o %s: not a directory", dir)
	}
	for _, n := range f.nodes {
		if len(n) > 253 || !nodeArg.MatchString(n) || strings.HasPrefix(n, "-") {
			return usagef("use SSH host names, separated by commas", "invalid node name %q for --nodes", n)
		}
	}
	ssh, err := exec.LookPath("ssh")
	if err != nil {
		return usagef("install it, or run coldplane collect on each node", "--nodes requires ssh, which was not found in PATH")
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	key, err := f.ownRecipient()
	if err != nil {
		return err
	}
	if !f.dryRun && !f.estimate {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return usagef("choose a directory that you can write to", "-o %s: %v", dir, err)
		}
	}
	var mu sync.Mutex
	tell := func(w io.Writer, node, line string) {
		mu.Lock()
		defer mu.Unlock()
		fmt.Fprintf(w, "%s: %s\n", node, visible(strings.TrimPrefix(line, "coldplane: ")))
	}
	errs := make([]error, len(f.nodes))
	slots := make(chan struct{}, 3)
	var wg sync.WaitGroup
	for i, n := range f.nodes {
		wg.Add(1)
		go func() {
			defer wg.Done()
			slots <- struct{}{}
			defer func() { <-slots }()
			r := &remoteRun{flags: f, ssh: ssh, self: self, node: n, key: key, say: func(line string) {
				if !g.quiet {
					tell(e.err, n, line)
				}
			}}
			if f.dryRun || f.estimate {
				errs[i] = r.run(ctx, func(plan io.Reader) error { return eachLine(plan, func(line string) { tell(e.out, n, line) }) })
			} else {
				errs[i] = r.fetch(ctx, dir, e.now())
			}
			if errs[i] != nil {
				tell(e.err, n, "failed: "+errs[i].Error())
			}
		}()
	}
	wg.Wait()
	if ctx.Err() != nil {
		return ctx.Err()
	}
	failed := 0
	for _, err := range errs {
		if err != nil {
			failed++
		}
	}
	if failed == len(errs) {
		return fmt.Errorf("%d of %d nodes failed, so nothing was collected", failed, len(errs))
	}
	if failed > 0 {
		return fmt.Errorf("%d of %d nodes failed. Bundles from the other nodes are in %s", failed, len(errs), dir)
	}
	return nil
}

func (f *collectFlags) remoteArgs(node string) []string {
	a := []string{"collect", "-o", "-", "--since", f.since.String(), "--etcd", f.etcd, "--level", f.level, "--compress", f.compress, "--timeout", f.timeout.String(),
		"--rate", strconv.FormatInt(f.rate, 10), "--log-bytes", strconv.FormatInt(f.logBytes, 10), "--reserve", strconv.FormatInt(f.reserve, 10), "--low-priority=" + strconv.FormatBool(f.low), "--root", strings.ReplaceAll(f.root, "%n", node)}
	if f.auditBytes != collect.DefaultAuditBytes { // an older coldplane on the node does not know the flag
		a = append(a, "--audit-bytes", strconv.FormatInt(f.auditBytes, 10))
	}
	for _, x := range []struct {
		flag string
		v    []string
	}{{"--recipient", f.recipients}, {"--label", f.labels}, {"--probe", f.probes}, {"--only", f.only}, {"--skip", f.skip}} {
		for _, v := range x.v {
			a = append(a, x.flag, v)
		}
	}
	return append(a, "--case-id", f.caseID, "--spool", f.spool, "--dry-run="+strconv.FormatBool(f.dryRun), "--estimate-only="+strconv.FormatBool(f.estimate))
}

func shellQuote(args []string) string {
	out := make([]string, len(args))
	for i, a := range args {
		out[i] = "'" + strings.ReplaceAll(a, "'", `'\''`) + "'"
	}
	return strings.Join(out, " ")
}

// ownRecipient moves the recipients of files, which lie here, among those that nodes are
// told. If there are any it adds one more, whose key it returns: made for this run and never
// stored, it lets an encrypted bundle be checked as it arrives.
func (f *collectFlags) ownRecipient() (age.Identity, error) {
	for _, p := range f.recipientFiles {
		b, err := os.ReadFile(p)
		if err != nil {
			return nil, err
		}
		before := len(f.recipients)
		for line := range strings.Lines(string(b)) {
			if line = strings.TrimSpace(line); line != "" && !strings.HasPrefix(line, "#") {
				f.recipients = append(f.recipients, line)
			}
		}
		if len(f.recipients) == before { // a pipe is empty the second time
			return nil, usagef("use a regular file or --recipient", "--recipients-file %s cannot be read twice", p)
		}
	}
	switch {
	case len(f.recipients) == 0:
		return nil, nil
	case strings.HasPrefix(strings.TrimSpace(f.recipients[0]), "age1pq1"): // age does not mix these with others
		key, err := age.GenerateHybridIdentity()
		if err == nil {
			f.recipients = append(f.recipients, key.Recipient().String())
		}
		return key, err
	}
	key, err := age.GenerateX25519Identity()
	if err == nil {
		f.recipients = append(f.recipients, key.Recipient().String())
	}
	return key, err
}
