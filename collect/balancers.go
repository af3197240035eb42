//go:build linux

package collect

import (
	"bytes"
	"context"
	"io/fs"
	"path"
	"slices"

	"coldplane/bundle/archive"
	"coldplane/bundle/redact"
	"coldplane/internal/evidence/allowlist"
	"coldplane/internal/evidence/balancer"
	"coldplane/internal/evidence/systemd"
)

// maxBalancerFiles bounds the files of one program, and the patterns that are looked up for them.
const maxBalancerFiles = 200

// balancers takes the allowlisted settings of haproxy, nginx and keepalived, as services and as static pods.
func (r *run) balancers(ctx context.Context, s *sink) error {
	containers, found := r.staticContainers(), false
	for _, p := range balancer.Programs {
		b := balancerFiles{sink: s, program: p, aliases: balancer.Aliases{}, taken: map[string]bool{}}
		var named []string
		for _, f := range systemd.Load(r.root, p.Name).Flags() {
			if slices.Contains(p.Flags, f.Name) {
				named = append(named, f.Value)
			}
		}
		b.instance(ctx, hostMounts{"/": "/"}, named)
		for _, c := range containers {
			if c.runs(p.Name) {
				b.instance(ctx, c.mounts, c.values(p.Flags))
			}
		}
		found = found || len(b.taken) > 0
	}
	if !found {
		return errNothing
	}
	return ctx.Err()
}

// balancerFiles follows the configuration of one program. Its patterns are paths as the program sees them.
type balancerFiles struct {
	*sink
	program *balancer.Program
	aliases balancer.Aliases
	taken   map[string]bool // by their paths on the host

	mounts   hostMounts // of the instance that is being read
	followed map[string]bool
}

// instance takes the files and directories that a command line names, and the usual files.
func (b *balancerFiles) instance(ctx context.Context, mounts hostMounts, named []string) {
	b.mounts, b.followed = mounts, map[string]bool{}
	for _, p := range slices.Concat(named, b.program.Files) {
		if path.IsAbs(p) {
			b.include(ctx, path.Dir(p), balancer.Include{Pattern: p})
		}
	}
}

// include takes the files of a pattern. base is the directory of the main file.
func (b *balancerFiles) include(ctx context.Context, base string, in balancer.Include) {
	for _, file := range b.find(in.Pattern) {
		if fi, err := b.run.root.stat(file.host); err == nil && fi.IsDir() { // as haproxy -f reads it
			b.include(ctx, base, balancer.Include{Pattern: file.inside + "/*.cfg"})
			continue
		}
		var kept balancer.Excerpt
		b.rewrite(ctx, file.host, func(content []byte) []byte {
			kept = b.program.Rewrite(content, in.Block, b.aliases)
			return kept.Text
		})
		if !b.program.IncludesFromMain {
			base = path.Dir(file.inside)
		}
		for _, next := range kept.Includes {
			if !path.IsAbs(next.Pattern) {
				next.Pattern = path.Join(base, next.Pattern)
			}
			b.include(ctx, base, next)
		}
		for _, script := range kept.Scripts {
			for _, file := range b.find(script) {
				if fi, err := b.run.root.stat(file.host); err == nil && fi.Size() <= smallFile { // a larger one is a binary
					b.rewrite(ctx, file.host, balancer.Script)
				}
			}
		}
	}
}

func (b *balancerFiles) find(pattern string) []mountedFile {
	if !b.first(b.followed, pattern) {
		return nil
	}
	return b.mounts.glob(path.Clean(pattern), b.sink)
}

func (b *balancerFiles) rewrite(ctx context.Context, file string, keep func([]byte) []byte) {
	if allowlist.Forbidden(file) || !b.first(b.taken, file) {
		return
	}
	b.take(ctx, file, smallFile, func(_ *sink, _ string, _ fs.FileInfo, content []byte) ([]byte, archive.Treatment, string) {
		if bytes.HasPrefix(content, []byte("\x7fELF")) {
			return nil, archive.Dropped, "binary"
		}
		text := keep(content)
		redact.Check(text)
		return text, archive.Redacted, "allowlisted directives"
	})
}

// first adds a path to a bounded set, and reports whether it is new.
func (b *balancerFiles) first(set map[string]bool, p string) bool {
	if set[p] {
		return false
	}
	if len(set) == maxBalancerFiles {
		b.cap("balancer-files")
		return false
	}
	set[p] = true
	return true
}
