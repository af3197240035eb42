package main

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
)

// A list is the lines of releases.txt: comments, and the versions in ascending order.
type list []string

// The prefixes of the versions in a list.
const (
	ofKubernetes = "v1."
	ofEtcd       = "v3."
)

var finalRelease = regexp.MustCompile(`^v[13]\.[1-9]\d*\.\d+$`)

func readList(file string) (list, error) {
	text, err := os.ReadFile(file)
	return strings.Split(strings.TrimSpace(string(text)), "\n"), err
}

func (l list) write(file string) error {
	return os.WriteFile(file, []byte(strings.Join(l, "\n")+"\n"), 0o644)
}

// of returns the versions with a prefix.
func (l list) of(prefix string) []string {
	return slices.DeleteFunc(slices.Clone(l), func(line string) bool { return !strings.HasPrefix(line, prefix) })
}

// with returns the list with a version, which is either another patch of a listed minor version or of the next one.
func (l list) with(version string) (list, error) {
	if !finalRelease.MatchString(version) {
		return nil, fmt.Errorf("%q is no release of Kubernetes or etcd; give one such as v1.38.0 or v3.8.0", version)
	}
	major := version[:len(ofKubernetes)]
	minor, err := minorOf(version)
	if err != nil {
		return nil, err
	}
	index := func(minor int) int {
		return slices.IndexFunc(l, func(line string) bool { return strings.HasPrefix(line, fmt.Sprintf("%s%d.", major, minor)) })
	}
	if i := index(minor); i >= 0 {
		return slices.Replace(slices.Clone(l), i, i+1, version), nil
	}
	if i := index(minor - 1); i >= 0 {
		return slices.Insert(slices.Clone(l), i+1, version), nil
	}
	return nil, fmt.Errorf("%s does not follow a listed release; add %s%d first", version, major, minor-1)
}
