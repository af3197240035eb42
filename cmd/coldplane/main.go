// Command coldplane finds out, from files alone, what is wrong with a Kubernetes control plane.
package main

import "coldplane/cmd/coldplane/internal/cli"

// version is set by make VERSION=..., and overrides the one that the commit implies.
var version string

// stamp is the commit, with its time and tag. git archive fills it in (see
// .gitattributes) and make sets it, with ":dirty" appended for a modified tree.
var stamp = "$Format:%H:%ct:%(describe:tags=true,match=v[0-9]*)$"

func main() { cli.Main(version, stamp) }
