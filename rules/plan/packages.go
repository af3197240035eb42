package plan

import (
	"fmt"
	"strings"

	"coldplane/analyze/running"
)

// packages knows how the nodes of a cluster get Kubernetes' packages; the zero
// value does not, and says in a comment what is to be installed.
type packages struct {
	install    string // %[1]s the names, %[2]s the names with versions
	pin        string // a name with its version
	repository string // the file that names the packages' source
}

// packagesOf reads it off the Node objects; nodes of different families have
// no command in common.
func packagesOf(nodes running.Objects) packages {
	apt := packages{
		install:    "apt-mark unhold %[1]s && apt-get update && apt-get install -y %[2]s && apt-mark hold %[1]s",
		pin:        "%s='%s'",
		repository: "/etc/apt/sources.list.d/kubernetes.list",
	}
	yum := packages{install: "yum install -y %[2]s --disableexcludes=kubernetes", pin: "%s-'%s'", repository: "/etc/yum.repos.d/kubernetes.repo"}
	var out packages
	for _, o := range nodes {
		if o.Object == nil {
			return packages{}
		}
		var of packages
		switch image := strings.ToLower(o.Object.Status.NodeInfo.OSImage); {
		case holds(image, "debian", "ubuntu"):
			of = apt
		case usesDNF5(image):
			of = yum
			of.install = "dnf install -y %[2]s --setopt=disable_excludes=kubernetes"
		case holds(image, "red hat", "rocky", "alma", "centos", "oracle", "fedora", "amazon"):
			of = yum
		}
		if of.install == "" || out.install != "" && out != of {
			return packages{}
		}
		out = of
	}
	return out
}

// usesDNF5 reports Fedora 41 or later, whose dnf has no --disableexcludes.
func usesDNF5(image string) bool {
	var release int
	_, err := fmt.Sscanf(image, "fedora linux %d", &release)
	return err == nil && release >= 41
}

func holds(s string, words ...string) bool {
	for _, w := range words {
		if strings.Contains(s, w) {
			return true
		}
	}
	return false
}

// get is the command that installs packages of a version ("1.38.0", or "1.38"
// for its newest patch).
func (k packages) get(version string, names ...string) string {
	if k.install == "" {
		return fmt.Sprintf("# install %s %s with the node's package manager", strings.Join(names, " and "), version)
	}
	end := "-*"
	if strings.Count(version, ".") < 2 {
		end = ".*"
	}
	var pinned []string
	for _, n := range names {
		pinned = append(pinned, fmt.Sprintf(k.pin, n, version+end))
	}
	return fmt.Sprintf(k.install, strings.Join(names, " "), strings.Join(pinned, " "))
}

// source lets the packages of a minor be found: each has a repository of its own.
func (k packages) source(minor int) string {
	if k.repository == "" {
		return ""
	}
	return fmt.Sprintf(`sed -i 's#/v1\.[0-9]*/#/v1.%d/#' %s`, minor, k.repository)
}
