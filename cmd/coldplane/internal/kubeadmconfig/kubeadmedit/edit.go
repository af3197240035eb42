// Package kubeadmedit changes a decoded ClusterConfiguration of kubeadm, v1beta3 or v1beta4.
package kubeadmedit

import (
	"errors"
	"fmt"
	"net"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
)

// An Edit is a set of changes. The zero value changes nothing.
type Edit struct {
	EtcdDataDir string
	CertSANs    []string // to add
	ServerSANs  []string // to add for etcd
	PeerSANs    []string // to add for etcd
	Set         []string // extraArgs, as COMPONENT:FLAG=VALUE
	Rename      []string // extraArgs, as COMPONENT:FLAG=NEW
	Remove      []string // extraArgs, as COMPONENT:FLAG
}

var sections = map[string][]string{
	"kube-apiserver": {"apiServer"}, "kube-controller-manager": {"controllerManager"}, "kube-scheduler": {"scheduler"}, "etcd": {"etcd", "local"},
}

// Apply changes the configuration in place.
func (e Edit) Apply(config map[string]any) error {
	if e.EtcdDataDir != "" {
		local, err := section(config, "etcd")
		if err != nil {
			return err
		}
		local["dataDir"] = e.EtcdDataDir
	}
	if err := errors.Join(addNames(config, "kube-apiserver", "certSANs", e.CertSANs),
		addNames(config, "etcd", "serverCertSANs", e.ServerSANs), addNames(config, "etcd", "peerCertSANs", e.PeerSANs)); err != nil {
		return err
	}
	for i, arg := range slices.Concat(e.Remove, e.Set, e.Rename) {
		component, flag, _ := strings.Cut(arg, ":")
		flag, value, hasValue := strings.Cut(strings.TrimLeft(flag, "-"), "=")
		if set := i >= len(e.Remove); flag == "" || hasValue != set {
			return fmt.Errorf("invalid argument %q: expected COMPONENT:FLAG=VALUE to set one, or COMPONENT:FLAG to remove one", arg)
		}
		s, err := section(config, component)
		if err != nil {
			return err
		}
		if i >= len(e.Remove)+len(e.Set) {
			if err := rename(s, flag, value); err != nil {
				return err
			}
			continue
		}
		s["extraArgs"] = changed(s["extraArgs"], config["apiVersion"] == "kubeadm.k8s.io/v1beta3", flag, value, hasValue)
	}
	return nil
}

// addNames adds to a list in the settings of a component.
func addNames(config map[string]any, component, field string, names []string) error {
	for _, name := range names {
		settings, err := section(config, component)
		if err != nil {
			return err
		}
		switch list := settings[field].(type) {
		case []string:
			settings[field] = withOnce(list, name)
		case []any:
			settings[field] = withOnce(list, any(name))
		default:
			settings[field] = []string{name}
		}
	}
	return nil
}

func withOnce[T comparable](list []T, item T) []T {
	if slices.Contains(list, item) {
		return list
	}
	return append(list, item)
}

// IsSAN reports whether kubeadm accepts a name in certSANs.
func IsSAN(name string) bool {
	return net.ParseIP(name) != nil || len(validation.IsDNS1123Subdomain(strings.TrimPrefix(name, "*."))) == 0
}

// ErrCannotRename means that extraArgs have neither name of a flag, or both with different values.
var ErrCannotRename = errors.New("cannot rename")

// rename gives a flag in the extraArgs of a component another name.
func rename(settings map[string]any, flag, name string) error {
	args := settings["extraArgs"]
	byName, isMap := args.(map[string]any)
	switch old, taken := valuesOf(args, flag), valuesOf(args, name); {
	case old == nil && taken == nil:
		return fmt.Errorf("%w %s: extraArgs do not have it", ErrCannotRename, flag)
	case old == nil, flag == name:
	case reflect.DeepEqual(old, taken):
		settings["extraArgs"] = changed(args, isMap, flag, "", false)
	case taken != nil:
		return fmt.Errorf("%w %s: extraArgs already have %s, with another value", ErrCannotRename, flag, name)
	case isMap:
		delete(byName, flag)
		byName[name] = old[0]
	default:
		for _, entry := range entriesOf(args, flag) {
			entry["name"] = name
		}
	}
	return nil
}

func valuesOf(args any, flag string) (values []any) {
	if byName, _ := args.(map[string]any); byName[flag] != nil {
		return []any{byName[flag]}
	}
	for _, entry := range entriesOf(args, flag) {
		values = append(values, entry["value"])
	}
	return values
}

// entriesOf returns those of a flag, if extraArgs are a list.
func entriesOf(args any, flag string) (entries []map[string]any) {
	list, _ := args.([]any)
	for _, a := range list {
		if entry, _ := a.(map[string]any); entry["name"] == flag {
			entries = append(entries, entry)
		}
	}
	return entries
}

// changed returns extraArgs with a flag set or removed. They are a map in v1beta3 and a list later.
func changed(args any, asMap bool, flag, value string, set bool) any {
	if asMap {
		m, ok := args.(map[string]any)
		if !ok {
			m = map[string]any{}
		}
		if delete(m, flag); set {
			m[flag] = value
		}
		return m
	}
	list, _ := args.([]any)
	isFlag := func(a any) bool {
		m, _ := a.(map[string]any)
		return m["name"] == flag
	}
	at := slices.IndexFunc(list, isFlag)
	if list = slices.DeleteFunc(append([]any{}, list...), isFlag); at < 0 {
		at = len(list)
	}
	if set {
		list = slices.Insert(list, at, any(map[string]any{"name": flag, "value": value}))
	}
	return list
}

// section returns the settings of a component, and adds them if they are missing.
func section(config map[string]any, component string) (map[string]any, error) {
	keys, ok := sections[component]
	if !ok {
		return nil, fmt.Errorf("unknown component %q", component)
	}
	for _, key := range keys {
		if key == "local" && config["external"] != nil {
			return nil, fmt.Errorf("etcd is external, so kubeadm has no settings for it")
		}
		next, ok := config[key].(map[string]any)
		if !ok {
			next = map[string]any{}
			config[key] = next
		}
		config = next
	}
	return config, nil
}
