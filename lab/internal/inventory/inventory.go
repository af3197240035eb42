// Package inventory records how the nodes of a cluster are configured, and finds the changes
// that a plan has made without announcing them. It shares no code with coldplane.
package inventory

import (
	"crypto/sha256"
	"fmt"
	"strings"
)

// An Inventory has the nodes that are on, by their names, and the ConfigMaps under the name Cluster.
type Inventory map[string]Node

// Cluster is the name under which an inventory has what belongs to no node.
const Cluster = "cluster"

// A Node has files by their paths, running components and ConfigMaps. It lacks what could not be read.
type Node map[string]Source

// The names of sources that are not files begin with these.
const (
	running   = "running "
	configMap = "ConfigMap "
)

// A Source has the items of one file, component or ConfigMap.
type Source map[string]Item

// An Item is one setting.
type Item struct {
	Value string   `json:"value"` // never empty
	Kind  Kind     `json:"kind,omitempty"`
	Names []string `json:"names,omitempty"` // by which a plan can refer to it
}

// A Kind says how the change of an item can be announced.
type Kind string

// The kinds. An item without one is a field.
const (
	Flag    Kind = "flag"
	Image   Kind = "image"
	Content Kind = "content" // a digest of a file or a key
	Renewal Kind = "renewal" // the serial number, dates and key of a leaf certificate
)

// Add adds the inventory that was taken on a node. Of each ConfigMap, the first copy stays.
func (all Inventory) Add(name string, n Node) {
	if all[Cluster] == nil {
		all[Cluster] = Node{}
	}
	all[name] = Node{}
	for id, source := range n {
		if !strings.HasPrefix(id, configMap) {
			all[name][id] = source
		} else if all[Cluster][id] == nil {
			all[Cluster][id] = source
		}
	}
}

func digest(data []byte) string { return fmt.Sprintf("sha256:%.6x", sha256.Sum256(data)) }
