//go:build linux

package collect

import (
	"context"
	"io/fs"
	"path"

	"coldplane/bundle/archive"
	"coldplane/bundle/decode/yamldoc"
	"coldplane/bundle/redact"
	"coldplane/internal/evidence/allowlist"
	"coldplane/internal/evidence/distro"
)

// patches takes the patches that kubeadm upgrade would apply. Other files beside them are only listed.
func (r *run) patches(ctx context.Context, s *sink) error {
	err := errNothing
	for _, dir := range distro.PatchDirs {
		target, unresolved := r.root.resolve(dir)
		if fi, missing := r.root.stat(dir); unresolved != nil || missing != nil || !fi.IsDir() || allowlist.Forbidden(target+"/") {
			continue
		}
		if target != dir {
			s.follow(ctx, dir, smallFile, guess) // the links on the way
		}
		s.look(dir)
		s.takeDir(ctx, target, func(abs string) {
			switch patched, _ := distro.Patch(path.Base(abs)); patched {
			case "":
				if s.look(abs) {
					r.recordListed(s, abs)
				}
			case distro.KubeletPatch:
				s.take(ctx, abs, smallFile, asPatch(redact.ConfigPatch))
			default:
				s.take(ctx, abs, smallFile, asPatch(redact.ManifestPatch))
			}
		})
		err = ctx.Err()
	}
	return err
}

// asPatch leaves out valid YAML that cannot be masked, such as one with a %YAML directive. Its skeleton would be another patch.
func asPatch(mask func([]byte) bool) treatment {
	return func(s *sink, abs string, fi fs.FileInfo, b []byte) ([]byte, archive.Treatment, string) {
		_, invalid := yamldoc.Parse(b)
		masked := true
		out, t, rule := yamlTreatment(func(b []byte) bool { masked = mask(b); return masked }, "patch")(s, abs, fi, b)
		if !masked && invalid == nil {
			return nil, archive.Dropped, "unknown-file"
		}
		return out, t, rule
	}
}
