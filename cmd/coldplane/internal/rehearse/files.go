//go:build linux

package rehearse

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"

	"coldplane/analyze/flagfiles"
	"coldplane/analyze/pki"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/bundle/decode/spki"
	"coldplane/internal/evidence/masked"
	"coldplane/internal/text/lazyregexp"
)

// errUnusable says that the input lacks or masks what a file holds.
var errUnusable = errors.New("is masked or not in the input")

const maxProvided = 200

var pathInArgument = lazyregexp.New(`(?:^|[=,])(/[^,:=]*)`)

// provideFiles copies the files that the arguments name, and those that these name in turn. No file of the host is ever mounted.
func (c *container) provideFiles() error {
	c.provided = map[string]bool{}
	for _, use := range c.pod.Files() {
		err := c.provide(use.Path, use.Flag.Name)
		if errors.Is(err, errUnusable) {
			err = c.substitute(use, err)
		}
		if err != nil {
			return err
		}
	}
	for _, word := range c.args { // the other paths are mostly written to
		for _, m := range pathInArgument.FindAllStringSubmatch(word, -1) {
			for _, dir := range []string{path.Dir(m[1]), m[1]} {
				at := c.pod.Resolve(c.pod.Main(), dir)
				if f, err := c.Stat(at.HostPath); at.Kind == staticpod.Host && (err == nil && f.Mode.IsDir() || err != nil && !bundle.IsAbsent(err) && dir != m[1]) {
					_ = c.root.mkdir(dir) // if a file is in the way, the program says so
				}
			}
			if flag, _, _ := strings.Cut(word, "="); strings.Contains(flag, "filepath") && c.provide(m[1], "") != nil {
				c.alter("%s %v.", m[1], errUnusable)
			}
		}
	}
	return nil
}

// provide copies one file. One that the container would not have on the node stays missing.
func (c *container) provide(name, flag string) error {
	at := c.pod.Resolve(c.pod.Main(), name)
	if at.Kind != staticpod.Host || c.provided[name] {
		return nil
	}
	unusable := fmt.Errorf("%s %w", at.HostPath, errUnusable)
	f, err := c.Stat(at.HostPath)
	switch {
	case bundle.IsAbsent(err) && (c.OfWholeDisk() || c.keyOfSibling(at.HostPath) == nil): // a sender leaves the keys out
		return nil
	case err != nil, len(c.provided) > maxProvided:
		return unusable
	case f.Mode.IsDir():
		return c.root.mkdir(name)
	}
	c.provided[name] = true
	text, err := f.Within(bundle.MaxFile)
	if key := c.recordedKey(f); err != nil && key == nil && f.Fault() == nil {
		err = unusable
	} else if err != nil {
		text, err = key, nil
	} else if text, err = c.adapt(f, text, name, flag); err == nil {
		text = append(text, key...)
	}
	if err != nil {
		delete(c.provided, name)
		return err
	}
	if err := c.place(name, text); err != nil || !c.forbids(f) {
		return err
	}
	return os.Chmod(c.root.path(name), 0)
}

// place gives the container a file, and keeps it for the diagnosis.
func (c *container) place(name string, text []byte) error {
	return cmp.Or(c.root.write(name, text), c.evidence.write(c.pod.Resolve(c.pod.Main(), name).HostPath, text))
}

// adapt returns a file as it can be used here.
func (c *container) adapt(f *bundle.File, text []byte, name, flag string) ([]byte, error) {
	unusable := fmt.Errorf("%s %w", f.Origin, errUnusable)
	switch doc, keys := document(text), spki.Parse(text); {
	case keys.Marker != "" && doc == nil:
		return nil, unusable
	case doc["clusters"] != nil || doc["users"] != nil:
		return c.adaptKubeconfig(doc, name)
	case doc["apiVersion"] == nil && len(keys.Blocks) > 0:
		return c.pki.Replace(text)
	case flag == "encryption-provider-config":
		e := adaptEncryption(text)
		if e.kms != nil {
			c.gap(c.step, gapKMS, "The KMS provider in %s was left out.", f.Origin)
		}
		if e.newKeys && (f.Validation == nil || f.Validation.Problems != nil) {
			c.step.doubt("The keys in %s are masked, so they were replaced.", f.Origin)
		} else if e.newKeys {
			c.omit("The masked keys in %s. They were valid when it was collected.", f.Origin)
		}
		return e.text, nil
	default:
		return text, eachText(doc, "", func(key, value string) error {
			if masked.Possibly(f, value) {
				return unusable
			} else if fileField.MatchString(key) && value != "" && doc["kind"] != "AuthenticationConfiguration" { // whose paths are those of URLs
				return c.provide(beside(name, value), "")
			}
			return nil
		})
	}
}

var fileField = lazyregexp.New(`^(?:path|kubeconfig|caBundle|clientKey|clientCert)$|File$`)

// beside resolves a path that a file names.
func beside(file, name string) string {
	if path.IsAbs(name) {
		return path.Clean(name)
	}
	return path.Join(path.Dir(file), name)
}

// eachText calls a function for the strings and numbers of a document, up to its first error.
func eachText(v any, key string, f func(key, value string) error) (err error) {
	switch v := v.(type) {
	case string:
		return f(key, v)
	case float64:
		return f(key, strconv.FormatFloat(v, 'f', -1, 64))
	case []any:
		for i := 0; i < len(v) && err == nil; i++ {
			err = eachText(v[i], key, f)
		}
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			if err := eachText(v[name], name, f); err != nil {
				return err
			}
		}
	}
	return err
}

// recordedKey returns the replacement of a key that the collector has left out of a file, or nil.
func (c *container) recordedKey(f *bundle.File) []byte {
	index, err := pki.KeyIndex.Get(c.facts)
	if err != nil {
		return nil
	}
	for _, k := range index.Records {
		if k.User != "" || k.Path != f.Origin && k.Path != f.Resolved {
			continue
		} else if original, ok := spki.ParseFingerprint(k.SPKI); ok {
			return c.pki.Key(original, k.Algorithm)
		} else if k.Broken {
			return []byte("no key\n")
		}
	}
	return nil
}

// keyOfSibling returns the key that fits the certificate or public key beside a key's file, or nil.
func (c *container) keyOfSibling(name string) []byte {
	base, isKey := strings.CutSuffix(name, ".key")
	for _, ending := range []string{".crt", ".pub"} {
		if f, err := c.Stat(base + ending); err == nil && isKey {
			text, _ := f.Within(bundle.MaxFile) // nothing has no key
			return c.keyFor(text)
		}
	}
	return nil
}

func (c *container) keyFor(certificate []byte) []byte {
	if blocks := spki.Parse(certificate).Blocks; len(blocks) > 0 && !blocks[0].SPKI.IsZero() {
		return c.pki.Key(blocks[0].SPKI, blocks[0].Algorithm)
	}
	return nil
}

var certificateFlag = lazyregexp.New(`cert|ca-?file$|^service-account-key-file$`)

// substitute makes up for a file that cannot be used, or leaves its flag out.
func (c *container) substitute(use staticpod.FileUse, why error) error {
	flag, sibling := use.Flag.Name, c.keyOfSibling(use.Mount.HostPath)
	text, key := c.pki.StandIn(c.addresses...)
	switch {
	case sibling != nil:
		return c.place(use.Path, sibling)
	case flag == "audit-policy-file": // another policy still lets the flags of its log be tried
		if fault, certain := flagfiles.Read(c.Node, use.Mount.HostPath, flag).FaultIn(c.programs[c.name].Release.Minor); fault == nil && certain {
			c.omit("The masked audit policy %s. It was valid when it was collected.", use.Mount.HostPath)
		} else {
			c.step.doubt("%v, so another audit policy stands in. Rehearse the node's own files.", why)
		}
		return c.place(use.Path, []byte("apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{level: None}]\n"))
	case use.Key:
		text = key
	case strings.HasSuffix(flag, "kubeconfig"):
		text = c.standInKubeconfig(text, key)
	case !certificateFlag.MatchString(flag):
		c.alter("%v, so %s was started without --%s. Rehearse the node's own files.", why, c.name, flag)
		if c.drop(flag); flag == "authorization-config" {
			c.set("authorization-mode", "Node,RBAC")
		}
		return nil
	}
	if !c.standIns {
		c.step.doubt("%v. Made-up credentials stand in for all that %s lacks.", why, c.name)
	}
	c.standIns, c.anyStandIns = true, true
	return c.root.write(use.Path, text)
}
