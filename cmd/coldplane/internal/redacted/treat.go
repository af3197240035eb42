package redacted

import (
	"bytes"
	"encoding/json"
	"io"
	"path"
	"slices"
	"strings"

	"coldplane/bundle"
	"coldplane/bundle/decode/unpack"
	"coldplane/bundle/decode/yamldoc"
	"coldplane/bundle/redact"
	"coldplane/internal/evidence/allowlist"
	"coldplane/internal/evidence/auditlog"
	"coldplane/internal/evidence/balancer"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/evidence/redaction"
	"coldplane/internal/text/lazyregexp"
)

var (
	systemFile = lazyregexp.New(`^/(?:etc|var|usr|lib|opt|srv|home|root|run|data|mnt|tmp|boot)/`)
	raftFile   = lazyregexp.New(`/[0-9a-f]{16}-[0-9a-f]{16}\.(?:wal|snap)$`)
	pemFile    = lazyregexp.New(`\.(?:crt|cer|cert|der|pem|key|pub|csr)$`)
	// derivedFile matches what the collector writes of its own measurements.
	derivedFile = lazyregexp.New(`^/(?:host|probe|coldplane)/.*\.(?:jsonl?|prom)$|^/etcd/(?:facts|helm-releases|wal-index[\w-]*)\.jsonl?$`)
)

// collected reports a file that is known to be as the collector stored it.
func collected(f *bundle.File) bool {
	return f.Collected() && (f.Input.Verification.Manifest != nil || !f.Input.Unpacked)
}

// treat chooses the treatment of a file, and applies it.
func (v *View) treat(f *bundle.File, c bundle.Content) result {
	named := func(matches func(string) bool) bool { return matches(f.Origin) && matches(f.Resolved) }
	whole, isLog := v.logs[placeOf(f)]
	switch {
	case c.Size() == 0: // a copy, because the file may grow
		return result{content: memory(nil).reader()}
	case isDatabase(f, c):
		return v.database(f, c)
	case collected(f) && !isLog && !strings.Contains(f.Origin, ".db-"):
		return result{}
	case allowlist.Forbidden(f.Origin), allowlist.Forbidden(f.Resolved):
		return withheld(f)
	case named(raftFile.MatchString):
		return result{forChecks: true}
	case named(derivedFile.MatchString), allowlist.Crictl(f.Origin) != nil:
		return v.structured(f, c)
	case auditlog.Is(unpack.Head(c, c.Size(), auditlog.HeadSize)):
		return v.auditLog(c)
	case isLog && v.drafting.Load():
		r := v.draft(f, c)
		r.forChecks = !whole
		return r
	case isLog, named(allowlist.SavedOutput.MatchString):
		r := v.log(f, c)
		r.forChecks = isLog && !whole
		return r
	case named(pemFile.MatchString) && f.Input.Format != bundle.FormatLog, f.Name() == distro.DynamicCert && f.Origin == f.Resolved:
		return result{forChecks: true} // Text gives the certificates in it
	}
	return v.structured(f, c)
}

// structured redacts a file that is read whole.
func (v *View) structured(f *bundle.File, c bundle.Content) (r result) {
	if c.Size() > yamldoc.KubeletBytes {
		return withheld(f)
	}
	b, err := io.ReadAll(bundle.Reader(c))
	if err != nil {
		return result{err: err}
	}
	if len(bytes.Trim(b, "\x00")) == 0 { // what a power loss leaves is evidence
		return result{content: memory(b).reader()}
	}
	if b = yamldoc.FromUTF16(f.Unwrapped(b)); bytes.IndexByte(b, 0) >= 0 {
		return withheld(f)
	}
	saved := !systemFile.MatchString(f.Origin) && f.Origin == f.Resolved && f.MayBeLog() && !f.Node.Complete()
	switch parse := allowlist.Crictl(f.Origin); {
	case parse != nil:
		kept, err := parse(b)
		if err == nil {
			b, err = json.MarshalIndent(kept, "", " ")
		}
		if err != nil {
			return withheld(f)
		}
	case derivedFile.MatchString(f.Origin):
		r.forChecks = true
	case saved: // checks may find a table or an error in it
		r = v.log(f, c)
		r.forChecks = true
		return r
	default:
		if b = v.nodes[f.Node.Name].configuration(f, b); b == nil {
			return withheld(f)
		}
	}
	if v.Scan(b) != nil {
		return withheld(f)
	}
	r.content = memory(b).reader()
	return r
}

// configuration returns what is kept of a configuration file, or nil for any other file. It overwrites b.
func (n *node) configuration(f *bundle.File, b []byte) []byte {
	row := redaction.For(f.Origin, n.layout, b)
	if path.Dir(f.Origin) == n.manifests {
		row = redaction.Manifest
	}
	lb := slices.IndexFunc(balancer.Programs, func(p *balancer.Program) bool { return strings.Contains(f.Origin, "/"+p.Name) })
	switch {
	case redact.Bulky(b):
	case row == redaction.HostFile && !strings.HasSuffix(f.Resolved, f.Name()): // this redaction has no allow-list, so no link may lead to another file
	case row != nil:
		row.Mask(b)
		return b
	case allowlist.KindOf(b) == allowlist.PEM:
		return allowlist.PublicBlocks(b)
	case lb >= 0 && bytes.HasPrefix(b, []byte("#!")):
		return balancer.Script(b)
	case lb >= 0:
		return balancer.Programs[lb].Rewrite(b, "", balancer.Aliases{}).Text
	}
	return nil
}
