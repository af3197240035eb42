package certtable

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"coldplane/bundle"
	"coldplane/report"
)

// name is how a row is called: the file on the node, and which of its certificates it is.
func name(c report.Certificate) string { return cmp.Or(c.Origin, c.Path) + part(c) }

// part tells a further certificate of a file from the one that its owner presents.
func part(c report.Certificate) string {
	switch chain := strings.HasSuffix(c.Role, " chain"); {
	case chain && c.CA, strings.HasSuffix(c.Pointer, "certificate-authority-data"):
		return " (CA)"
	case chain:
		return " (chain)"
	}
	return ""
}

// shortName is the name that kubeadm certs check-expiration would print: etcd-server, admin.conf.
func shortName(c report.Certificate) string {
	if object, stored := strings.CutPrefix(c.Role, "CA in "); stored {
		return object
	}
	dir, file := path.Split(cmp.Or(c.Origin, c.Path))
	switch ext := path.Ext(file); {
	case slices.Contains(bundle.Certificates, ext):
		file = strings.TrimSuffix(file, ext)
	case ext != ".conf" && ext != ".kubeconfig":
		return name(c)
	}
	if path.Base(dir) == "etcd" {
		file = "etcd-" + file
	}
	return file + part(c)
}

// shortNames names the rows. Files of one node that would have the same short name keep their paths.
func shortNames(cs []report.Certificate) []string {
	type key struct{ node, short string }
	first, ambiguous := map[key]string{}, map[key]bool{}
	for _, c := range cs {
		k := key{c.Node, shortName(c)}
		first[k] = cmp.Or(first[k], name(c))
		ambiguous[k] = ambiguous[k] || first[k] != name(c)
	}
	out := make([]string, len(cs))
	for i, c := range cs {
		if out[i] = shortName(c); ambiguous[key{c.Node, out[i]}] {
			out[i] = name(c)
		}
	}
	return out
}
