package adm

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/staticpod"
	"coldplane/analyze/yamlfile"
	"coldplane/bundle"
	"coldplane/internal/evidence/kubetypes"
	"coldplane/internal/model/config"
	"coldplane/internal/text/msg"
)

// A encryptionConfig is one API server's encryption configuration, by names only: the
// keys themselves are never read into it.
type encryptionConfig struct {
	NoServer bool       // no API server on the node
	Ref      bundle.Ref // the file, or the manifest without the flag
	Rules    []encRule
	Plugins  []*plugin
}

type encRule struct {
	Resources []string
	Providers []provider
}

// A provider is one entry of the list; the first encrypts.
type provider struct {
	Kind string // aescbc, aesgcm, secretbox, kms, identity
	Keys []string
	V1   bool // a kms provider of API v1
}

// encryption is the encryption configuration of a node's API server.
var encryption = &analyze.Fact[*encryptionConfig]{
	Name:  "adm.encryption",
	Kinds: []bundle.Kind{bundle.KindFiles},
	Needs: []analyze.Need{config.ControlPlane},
	Compute: func(c *analyze.Ctx) (*encryptionConfig, error) {
		all, err := config.ControlPlane.Get(c)
		if err != nil {
			return nil, err
		}
		api := all.Program(staticpod.APIServer)
		if api == nil {
			return &encryptionConfig{NoServer: true}, nil
		}
		f, ok := api.Flag("encryption-provider-config")
		if !ok {
			f, ok = api.Flag("experimental-encryption-provider-config")
		}
		if !ok {
			return &encryptionConfig{Ref: api.At}, nil
		}
		if f.Dynamic {
			return nil, analyze.Missing(bundle.KindFiles, c.Node().Name, bundle.NotCollected, "--"+f.Name)
		}
		at := api.Mount(f.Value)
		if at.Kind != staticpod.Host {
			return nil, analyze.Missing(bundle.KindFiles, c.Node().Name, bundle.Absent, f.Value+" is not on a hostPath volume")
		}
		file, err := c.Node().Stat(at.HostPath)
		if err != nil {
			return nil, err
		}
		out, err := readEncryption(file)
		if err == nil {
			for _, k := range out.Plugins {
				k.reach(api)
			}
		}
		return out, err
	},
}

// readEncryption reads names out of an EncryptionConfiguration.
func readEncryption(f *bundle.File) (*encryptionConfig, error) {
	y, err := yamlfile.Read(f)
	if err != nil {
		return nil, err
	}
	if len(y.Docs) == 0 {
		return nil, yamlfile.Fault(f, errors.New("the file is empty"))
	}
	type named struct {
		Name       string `json:"name"`
		APIVersion string `json:"apiVersion"` // of a kms provider; v1 when empty
		Endpoint   string `json:"endpoint"`   // the same
	}
	type keyed struct {
		Keys []named `json:"keys"`
	}
	var v struct {
		Resources []struct {
			Resources []string `json:"resources"`
			Providers []struct {
				AESGCM    *keyed    `json:"aesgcm"`
				AESCBC    *keyed    `json:"aescbc"`
				Secretbox *keyed    `json:"secretbox"`
				Identity  *struct{} `json:"identity"`
				KMS       *named    `json:"kms"`
			} `json:"providers"`
		} `json:"resources"`
	}
	if err := y.Docs[0].Decode(&v); err != nil {
		return nil, yamlfile.Fault(f, err)
	}
	out := &encryptionConfig{Ref: y.Docs[0].Ref("/resources")}
	for i, r := range v.Resources {
		rule := encRule{Resources: r.Resources}
		for j, p := range r.Providers {
			add := func(kind string, k *keyed) {
				if k == nil {
					return
				}
				x := provider{Kind: kind}
				for _, n := range k.Keys {
					x.Keys = append(x.Keys, n.Name)
				}
				rule.Providers = append(rule.Providers, x)
			}
			add("aesgcm", p.AESGCM)
			add("aescbc", p.AESCBC)
			add("secretbox", p.Secretbox)
			if p.KMS != nil {
				rule.Providers = append(rule.Providers, provider{"kms", []string{p.KMS.Name}, p.KMS.APIVersion == "" || p.KMS.APIVersion == "v1"})
				if p.KMS.Endpoint != "" {
					out.Plugins = append(out.Plugins, &plugin{Name: p.KMS.Name, Endpoint: p.KMS.Endpoint, Ref: y.Docs[0].Ref(fmt.Sprintf("/resources/%d/providers/%d/kms/endpoint", i, j))})
				}
			}
			if p.Identity != nil {
				rule.Providers = append(rule.Providers, provider{Kind: "identity"})
			}
		}
		out.Rules = append(out.Rules, rule)
	}
	return out, nil
}

// rule returns the first rule for a resource ("secrets", "leases.coordination.k8s.io"), or nil.
func (c *encryptionConfig) rule(resource string) *encRule {
	if i := c.ruleIndex(resource); i >= 0 {
		return &c.Rules[i]
	}
	return nil
}

// groupResource names a stored type as an encryption configuration does: "secrets", "deployments.apps".
func groupResource(typ string) string {
	resource := etcdstore.Resource(typ)
	if group, _, ok := strings.Cut(typ, "/"); ok && strings.Contains(group, ".") {
		return resource + "." + group
	}
	for _, g := range kubetypes.Builtin {
		if slices.ContainsFunc(g.Types, func(t kubetypes.Type) bool { return t.Resource == resource }) {
			if group, _, ok := strings.Cut(g.APIVersion, "/"); ok {
				return resource + "." + group
			}
			break
		}
	}
	return resource
}

func (c *encryptionConfig) ruleIndex(resource string) int {
	if slices.Contains(neverEncrypted, resource) {
		return -1
	}
	name, group, _ := strings.Cut(resource, ".")
	for i, r := range c.Rules {
		if slices.ContainsFunc(r.Resources, func(x string) bool {
			n, g, _ := strings.Cut(x, ".")
			return x == "*.*" || g == group && (n == name || n == "*")
		}) {
			return i
		}
	}
	return -1
}

// strict returns the first rule that reads no unencrypted value, or nil.
func (c *encryptionConfig) strict() *encRule {
	for i, r := range c.Rules {
		if !slices.ContainsFunc(r.Providers, func(p provider) bool { return p.Kind == "identity" }) {
			return &c.Rules[i]
		}
	}
	return nil
}

// reads reports whether values of a resource written by a provider and key can
// be read.
func (c *encryptionConfig) reads(resource, kind, key string) bool {
	r := c.rule(resource)
	if r == nil {
		return kind == "identity"
	}
	return slices.ContainsFunc(r.Providers, func(p provider) bool {
		return p.Kind == kind && (kind == "identity" || slices.Contains(p.Keys, key))
	})
}

func keyName(provider, key string) msg.Text { return msg.Sprintf("%s key %s", provider, key) }

// Names lists the keys by provider and name.
func (c *encryptionConfig) Names() []msg.Text {
	var out []msg.Text
	for _, r := range c.Rules {
		for _, p := range r.Providers {
			for _, k := range p.Keys {
				out = append(out, keyName(p.Kind, k))
			}
			if p.Kind == "identity" {
				out = append(out, "identity")
			}
		}
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// neverEncrypted are the API server's own records. They have no REST API, so not even a wildcard covers them.
var neverEncrypted = []string{"ranges", "masterleases", "peerserverleases", "health"}
