package auditlog

import (
	"path"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"coldplane/internal/evidence/distro"
	"coldplane/internal/text/lazyregexp"
)

// BundleDir is where a bundle keeps audit events.
const BundleDir = "/audit"

// usual are the places that the documentation of Kubernetes, kubespray, OpenShift and Talos
// gives audit logs. k3s and RKE2 use server/logs in their data directory.
var usual = []string{BundleDir + "/*", "/var/log/kubernetes/*audit*", "/var/log/kubernetes/audit/*", "/var/log/kube-apiserver/*audit*", "/var/log/audit/kube/*"}

// containerLogs receive the events with --audit-log-path=-.
const containerLogs = "/var/log/pods/kube-system_kube-apiserver*/kube-apiserver/*.log*"

// Places are where a node has audit logs.
type Places struct {
	Named  []string // the file of --audit-log-path with its rotated parts, or the container's logs
	Likely []string // other files, which count if Is says so
	Stdout bool     // the events go to the API server's standard output
}

// Find returns the files of a node that hold audit events or may. manifests are its static
// pod directories.
func Find(fs distro.FS, l *distro.Layout, manifests ...string) (p Places) {
	var configured []string
	for _, dir := range manifests {
		for _, file := range fs.Glob(dir + "/*") {
			configured = append(configured, inManifest(fs.Read(file)))
		}
	}
	for _, file := range slices.Concat(l.ConfigFiles, l.ServiceFiles, l.Files) {
		for _, m := range serverArgument.FindAllSubmatch(fs.Read(file), 8) {
			configured = append(configured, string(m[1]))
		}
	}
	slices.Sort(configured)
	for _, current := range slices.Compact(configured) {
		switch {
		case current == "-" || current == "/dev/stdout":
			p.Stdout = true
			p.Named = append(p.Named, fs.Glob(containerLogs)...)
		case path.IsAbs(current):
			dir, name := path.Split(path.Clean(current))
			files := fs.Glob(dir + strings.TrimSuffix(name, path.Ext(name)) + "*")
			p.Named = append(p.Named, slices.DeleteFunc(files, func(f string) bool { return !rotation(name, path.Base(f)) })...)
		}
	}
	for _, pattern := range usual {
		p.Likely = append(p.Likely, fs.Glob(pattern)...)
	}
	if l.DataDir != "" {
		p.Likely = append(p.Likely, fs.Glob(l.DataDir+"/server/logs/*audit*")...)
	}
	return p
}

// inManifest returns the --audit-log-path of a static pod as a path on the node, "-", or "".
func inManifest(manifest []byte) string {
	var pod struct {
		Spec struct {
			Containers []struct {
				Command, Args []string
				Mounts        []struct {
					Name    string
					Path    string `yaml:"mountPath"`
					SubPath string `yaml:"subPath"`
				} `yaml:"volumeMounts"`
			}
			Volumes []struct {
				Name     string
				HostPath struct{ Path string } `yaml:"hostPath"`
			}
		}
	}
	flag := podFlag.FindSubmatch(manifest)
	if flag == nil {
		return ""
	}
	if len(manifest) > 1<<20 || yaml.Unmarshal(manifest, &pod) != nil {
		return string(flag[1]) // the manifest may be what broke; most mount the log at its own path
	}
	for _, c := range pod.Spec.Containers {
		flags := podFlag.FindAllStringSubmatch(strings.Join(slices.Concat(c.Command, c.Args), " "), -1)
		if flags == nil {
			continue
		}
		file := path.Clean(flags[len(flags)-1][1])
		if file == "-" || file == "/dev/stdout" {
			return "-"
		}
		onNode, longest := "", -1
		for _, m := range c.Mounts {
			at := strings.TrimSuffix(m.Path, "/")
			if !strings.HasPrefix(file+"/", at+"/") || len(at) <= longest {
				continue
			}
			onNode, longest = "", len(at)
			for _, v := range pod.Spec.Volumes {
				if v.Name == m.Name && v.HostPath.Path != "" {
					onNode = path.Join(v.HostPath.Path, m.SubPath, file[len(at):])
				}
			}
		}
		return onNode
	}
	return ""
}

var (
	podFlag = lazyregexp.New(`--audit-log-path[= ]["']?([^"'\s,\]]+)`)
	// In kube-apiserver-arg of k3s and RKE2, or extraArgs of k0s; not in a comment.
	serverArgument = lazyregexp.New(`(?m)^[^#\n]*?audit-log-path(?:=|"?: *)["']?([^"'\s,\]]+)`)

	compressed = lazyregexp.New(`\.(?:gz|zst|xz|bz2)$`)
	// The API server's own rotation puts the time before the extension.
	rotatedAt = lazyregexp.New(`^-\d{4}-\d\d-\d\dT\d\d-\d\d-\d\d\.\d{3}$`)
	// logrotate appends a number or a date.
	logrotated = lazyregexp.New(`^[.-]\d[\d-]*$`)
)

// Uncompressed returns a file's name without the extension of a compressor.
func Uncompressed(name string) string { return compressed.ReplaceAllString(name, "") }

// rotation reports whether name is the log called current or an older part of it. Both are
// names in one directory.
func rotation(current, name string) bool {
	name = Uncompressed(name)
	if rest, ok := strings.CutPrefix(name, current); ok && (rest == "" || logrotated.MatchString(rest)) {
		return true
	}
	ext := path.Ext(current)
	rest, ok := strings.CutPrefix(name, strings.TrimSuffix(current, ext))
	return ok && strings.HasSuffix(rest, ext) && rotatedAt.MatchString(strings.TrimSuffix(rest, ext))
}
