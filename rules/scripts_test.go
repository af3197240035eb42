package rules

import (
	"bytes"
	"cmp"
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"coldplane/analyze"
	"coldplane/analyze/analyzetest"
	"coldplane/analyze/etcdstore/storetest"
	"coldplane/analyze/pki/pkitest"
	"coldplane/bundle/decode/walframe/walframetest"
	"coldplane/bundle/redact"
	"coldplane/internal/evidence/helm/helmtest"
	"coldplane/internal/evidence/kine/kinetest"
)

// TestRules runs the script of each rule, such as sta/sta201.txtar.
func TestRules(t *testing.T) {
	families := map[string]*analyze.Catalogue{}
	for _, r := range All() {
		dir := strings.ToLower(r.ID[:3])
		families[dir] = cmp.Or(families[dir], &analyze.Catalogue{})
		families[dir].Add(r)
	}
	for dir, family := range families {
		generators := []analyzetest.Generator{{Kind: "pki", Make: pkitest.Make}, {Kind: "wal", Make: walframetest.Make},
			{Kind: "etcd", Make: withReleases}, {Kind: "kine", Make: kinetest.Make}, {Kind: "scrubbed", Make: scrubbed}}
		if !slices.Contains([]string{"adm", "bun", "dir", "nod", "pki", "pro", "upg"}, dir) {
			generators = generators[1:] // pkitest replaces the credentials of every case
		}
		analyzetest.Run(t, family, dir, generators...)
	}
}

// scrubbed turns files named PATH!scrubbed, in the language of storetest, into
// snapshots as coldplane scrub writes them.
func scrubbed(files map[string][]byte) error {
	for p, spec := range files {
		to, ok := strings.CutSuffix(p, "!scrubbed")
		if !ok {
			continue
		}
		b, err := storetest.Build(string(spec))
		if err != nil {
			return err
		}
		out := inMemory(slices.Clone(b))
		if _, err := redact.Store(context.Background(), bytes.NewReader(b), int64(len(b)), out, redact.StoreOptions{Level: redact.LevelValues, InPlace: true}); err != nil {
			return err
		}
		delete(files, p)
		files[to] = out
	}
	return nil
}

type inMemory []byte

func (m inMemory) WriteAt(b []byte, off int64) (int, error) { return copy(m[off:], b), nil }

var releaseBlock = regexp.MustCompile(`(?ms)^release (\S+) (\S+) (\S+) (\d+) (\S+)\n(.*?)^end\n`)

// withReleases is storetest.Make with one more block: "release KIND NAMESPACE NAME REVISION STATUS",
// a manifest, and "end".
func withReleases(files map[string][]byte) error {
	for path, spec := range files {
		if strings.HasSuffix(path, "!etcd") {
			files[path] = releaseBlock.ReplaceAllFunc(spec, func(block []byte) []byte {
				m := releaseBlock.FindStringSubmatch(string(block))
				revision, _ := strconv.Atoi(m[4])
				return []byte(helmtest.Object(m[1], m[2], m[3], revision, m[5], helmtest.JSON(m[6], "")))
			})
		}
	}
	return storetest.Make(files)
}
