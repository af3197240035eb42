package campaign

import (
	"bytes"
	"encoding/pem"
	"maps"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"
)

// A damage is the wrong content of a file.
type damage struct {
	how  string
	data []byte
}

// damages returns wrong contents for a file. valid is a right one, or nil if none is known.
func (g generator) damages(valid []byte) []damage {
	noise := make([]byte, 64+g.IntN(200))
	for i := range noise {
		noise[i] = byte(g.Uint32())
	}
	out := []damage{{"empty", []byte{}}, {"binary", noise}, {"text", []byte(g.word() + " " + g.word() + "\n")}}
	if len(valid) == 0 {
		return out
	}
	out = append(out, damage{"truncated", valid[:len(valid)/4+g.IntN(len(valid)/2)]})
	if block, _ := pem.Decode(valid); block != nil {
		return append(out, damage{"corrupt", pem.EncodeToMemory(&pem.Block{Type: block.Type, Bytes: noise})})
	}
	return append(out, g.documentDamages(valid)...)
}

// A place is a key of a mapping in a document.
type place struct {
	in  map[string]any
	key string
}

// places returns every key below a node, in a fixed order.
func places(node any) (out []place) {
	switch node := node.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(node)) {
			out = append(append(out, place{node, key}), places(node[key])...)
		}
	case []any:
		for _, item := range node {
			out = append(out, places(item)...)
		}
	}
	return out
}

// documentDamages returns copies of a YAML document with one mistake each.
func (g generator) documentDamages(valid []byte) (out []damage) {
	edit := func(how string, fits func(place) bool, change func(place)) {
		var document any
		if yaml.Unmarshal(valid, &document) != nil {
			return
		}
		all := slices.DeleteFunc(places(document), func(p place) bool { return !fits(p) })
		if len(all) == 0 {
			return
		}
		change(all[g.IntN(len(all))])
		if data, err := yaml.Marshal(document); err == nil {
			out = append(out, damage{how, data})
		}
	}
	text := func(p place) string { s, _ := p.in[p.key].(string); return s }
	named := func(key string) func(place) bool { return func(p place) bool { return p.key == key && text(p) != "" } }
	inBody := func(p place) bool { return p.key != "apiVersion" && p.key != "kind" }
	edit("wrong-version", named("apiVersion"), func(p place) {
		p.in[p.key] = text(p)[:strings.LastIndex(text(p), "/")+1] + g.pick("v2", "v1beta9", "v0")
	})
	edit("wrong-kind", named("kind"), func(p place) { p.in[p.key] = g.misspell(text(p)) })
	edit("unknown-field", inBody, func(p place) { p.in[g.word()] = true })
	edit("misspelt-field", inBody, func(p place) { p.in[g.misspell(p.key)] = p.in[p.key]; delete(p.in, p.key) })
	edit("missing-field", func(place) bool { return true }, func(p place) { delete(p.in, p.key) })
	edit("unknown-value", func(p place) bool { return inBody(p) && text(p) != "" }, func(p place) { p.in[p.key] = g.word() })
	edit("negative", func(p place) bool { _, ok := p.in[p.key].(float64); return ok }, func(p place) { p.in[p.key] = -1 - g.IntN(99) })
	edit("wrong-type", inBody, func(p place) {
		if text(p) != "" {
			p.in[p.key] = []string{g.word()}
		} else {
			p.in[p.key] = g.word()
		}
	})
	lines := slices.Collect(bytes.Lines(valid))
	i := g.IntN(len(lines))
	lines[i] = append([]byte(g.pick("\t", `"`, "[", "   : ")), lines[i]...)
	return append(out, damage{"broken-yaml", bytes.Join(lines, nil)})
}
