//go:build linux

package collect

import (
	"context"
	"encoding/base64"
	"fmt"
	"path"
	"slices"
	"strings"

	"coldplane/bundle/archive"
	"coldplane/bundle/redact"
	"coldplane/internal/evidence/allowlist"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/evidence/redaction"
	"coldplane/internal/evidence/systemd"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/userinfo"
)

// Glob implements distro.FS.
func (r *nodeRoot) Glob(pattern string) (paths []string) {
	if !strings.ContainsAny(pattern, "*?[") {
		if _, err := r.lstat(pattern); err != nil {
			return nil
		}
		return []string{pattern}
	}
	for _, dir := range r.Glob(path.Dir(pattern)) {
		names, _, _ := r.readdir(dir, maxFiles)
		for _, n := range names {
			if ok, _ := path.Match(path.Base(pattern), n); ok {
				paths = append(paths, path.Join(dir, n))
			}
		}
	}
	slices.Sort(paths)
	return paths
}

// Read implements distro.FS.
func (r *nodeRoot) Read(p string) []byte {
	if allowlist.Forbidden(p) {
		return nil
	}
	return r.small(p)
}

// withSecrets is a root that also reads the files of tokens, of which nothing is stored.
type withSecrets struct{ *nodeRoot }

func (r withSecrets) Read(p string) []byte {
	if distro.Secret(p) {
		return r.small(p)
	}
	return r.nodeRoot.Read(p)
}

func (r *nodeRoot) globAll(patterns ...string) (paths []string) {
	for _, p := range patterns {
		if path.IsAbs(p) {
			paths = append(paths, r.Glob(p)...)
		}
	}
	return paths
}

// addEtcdService reads the settings of an etcd that systemd runs.
func (w *wiring) addEtcdService(r *nodeRoot) {
	service := systemd.Load(r, "etcd", distro.EtcdEnvFiles...)
	w.etcdService = add(nil, r.globAll(append(service.Files(), distro.EtcdEnvFiles...)...)...)
	set := func(flag, value string) {
		if value != "" && !strings.Contains(value, "$") {
			w.flags[flag] = add(w.flags[flag], userinfo.Strip(value))
		}
	}
	for _, f := range service.Flags() {
		set(f.Name, f.Value)
	}
	for _, v := range service.Variables {
		if name, ok := strings.CutPrefix(v.Name, "ETCD_"); ok {
			set(strings.ToLower(strings.ReplaceAll(name, "_", "-")), v.Value())
		}
	}
}

// namedFile matches a setting or a passed flag that names a file, as audit-policy-file=/etc/audit.yaml.
var namedFile = lazyregexp.New(`([a-z-]+-(?:file|config))(?:=|"?: *["']?)(/[^"'\s,\]]+)`)

// addServer adds the places of a distribution that runs the control plane itself.
func (w *wiring) addServer(r *nodeRoot) {
	l := w.layout
	if l.Kubeadm || l.DataDir == "" {
		return
	}
	w.manifests = add(w.manifests, l.StaticPods)
	w.dataDirs = add(w.dataDirs, l.EtcdDir)
	w.sockets = add(w.sockets, l.CRISocket)
	for _, p := range l.ConfigFiles {
		for _, m := range namedFile.FindAllSubmatch(r.Read(p), -1) {
			if !redact.SecretFlag("--" + strings.TrimLeft(string(m[1]), "-")) {
				w.named = add(w.named, path.Clean(string(m[2])))
			}
		}
	}
	if r.has(l.EtcdDir + "/member") {
		w.endpoints = add(w.endpoints, "https://127.0.0.1:2379")
	}
}

var asServerConfig = byRow(redaction.ServerConfig)

// distribution takes the configuration of k3s, RKE2, k0s or an etcd service. Of their
// secrets and snapshots it takes the names.
func (r *run) distribution(ctx context.Context, s *sink) error {
	l := r.paths.layout
	if l.Name == distro.Kubeadm.Name && len(r.paths.etcdService) == 0 {
		return errNothing
	}
	for _, p := range r.root.globAll(append(slices.Clip(l.Secrets), l.Setting("token-file"), l.Setting("agent-token-file"))...) {
		r.secret(ctx, s, p)
	}
	for _, group := range []struct {
		paths []string
		as    treatment
	}{
		{append(r.root.globAll(l.EtcdConfig), l.ConfigFiles...), asServerConfig},
		{slices.Concat(l.ServiceFiles, r.paths.etcdService), asArguments},
		{r.root.globAll(l.Files...), asOther},
		{r.root.globAll(l.RuntimeConfig), asRuntime},
	} {
		for _, p := range group.paths {
			if !allowlist.Forbidden(p) {
				s.take(ctx, p, smallFile, group.as)
			}
		}
	}
	for _, p := range r.root.globAll(l.Snapshots...) {
		r.recordListed(s, p)
	}
	for _, p := range r.root.globAll(l.Marks...) { // the bundle is recognised as its node is
		s.recordDir(p)
	}
	return ctx.Err()
}

// secret lists a secret file, or the files of a secret directory.
func (r *run) secret(ctx context.Context, s *sink, p string) {
	list := func(p string) {
		if s.look(p) {
			r.recordListed(s, p)
		}
	}
	if fi, err := r.root.stat(p); err == nil && fi.IsDir() {
		s.takeDir(ctx, p, list)
		return
	}
	list(p)
}

// asDynamicCert keeps the certificates of the Secret that k3s and RKE2 cache, and nothing else of it.
func asDynamicCert(b []byte) ([]byte, archive.Treatment, string) {
	certs := allowlist.PublicBlocks(distro.DynamicCertPEM(b))
	if len(certs) == 0 {
		return nil, archive.Dropped, "not-pem"
	}
	return fmt.Appendf(nil, `{"data":{"tls.crt":%q}}`, base64.StdEncoding.EncodeToString(certs)), archive.Redacted, "public-part"
}
