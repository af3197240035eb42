// Package faults is a campaign that breaks what a control plane depends on. It lists the
// dependencies from the running system, and knows nothing of coldplane's model.
package faults

import (
	"cmp"
	_ "embed"
	"maps"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"
)

//go:embed ways.yaml
var waysFile []byte

// A Way is one way to break something.
type Way struct {
	Name    string `json:"name"`
	Decoy   bool   `json:"decoy"`   // it changes something and breaks nothing
	Each    string `json:"each"`    // prints the dependencies that it fits
	Prepare string `json:"prepare"` // leaves the cluster working
	Break   string `json:"break"`
	Durable bool   `json:"durable"` // it and its preparation outlast a reboot
	Answer
	// Cases replace the answer for a dependency that has the key among its values.
	Cases map[string]Answer `json:"cases"`
}

// An Answer is what a headline must say, as regular expressions that ignore case.
// ${name} is a value of the dependency, and ${base} the last element of its path or file.
type Answer struct {
	Thing []string `json:"thing"` // all of them name what is broken
	How   string   `json:"how"`
	// Line defines a log line about the fault: all of these match "COMPONENT: MESSAGE". It must give
	// the error that the fault causes directly, so "leader election lost" and CrashLoopBackOff do not count.
	// ${address} is how clients name the program.
	Line []string `json:"line"`
}

func loadWays() (ways, decoys []*Way, err error) {
	var all []*Way
	err = yaml.UnmarshalStrict(waysFile, &all)
	for _, w := range all {
		if w.Decoy {
			decoys = append(decoys, w)
		} else {
			ways = append(ways, w)
		}
	}
	return ways, decoys, err
}

// A dependency is a line of the inventory, such as "program=etcd path=/var/lib/etcd".
type dependency string

func (d dependency) values() map[string]string {
	values := map[string]string{}
	for field := range strings.FieldsSeq(string(d)) {
		name, value, _ := strings.Cut(field, "=")
		values[name] = value
	}
	values["base"] = path.Base(values["path"] + values["file"])
	return values
}

// answer returns what a headline must say when the dependency is broken in this way.
func (w *Way) answer(d dependency) Answer {
	values, a := d.values(), w.Answer
	for key, other := range w.Cases {
		if slices.Contains(slices.Collect(maps.Values(values)), key) {
			a = other
		}
	}
	expand := func(patterns []string) (out []string) {
		for _, pattern := range patterns {
			out = append(out, os.Expand(pattern, func(name string) string {
				if name == "address" {
					return cmp.Or(addresses[values["program"]], values["program"])
				}
				return regexp.QuoteMeta(values[name])
			}))
		}
		return out
	}
	a.Thing, a.Line = expand(a.Thing), expand(a.Line)
	return a
}

var addresses = map[string]string{
	"etcd":           `:23(79|80)\b`,
	"kube-apiserver": `:6443\b`,
	"kubelet":        `:10250\b`,
	"containerd":     `containerd\.sock|(runtime|image) service|container runtime`,
}
