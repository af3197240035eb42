package objects

import (
	"bytes"
	"fmt"

	"coldplane/analyze"
	"coldplane/analyze/yamlfile"
	"coldplane/bundle"
	"coldplane/bundle/decode/unpack"
)

// A Printed is an object that kubectl printed into a file of its own, as far as its
// state is read where no database is given.
type Printed struct {
	Kind     string `json:"kind"`
	Metadata Meta   `json:"metadata"`
	Spec     struct {
		Service *ServiceRef `json:"service"` // of an APIService
	} `json:"spec"`
	Status struct {
		Conditions []Condition `json:"conditions"`
	} `json:"status"`
	At func(pointer string) bundle.Ref `json:"-"` // the place of a field, "/metadata/name"
}

// maxPrinted bounds one such file, in bytes.
const maxPrinted = 1 << 20

// PrintedOn are the objects saved beside a node's files with kubectl get -o yaml or json.
var PrintedOn = &analyze.Fact[[]Printed]{
	Name:  "objects.printed",
	Kinds: []bundle.Kind{bundle.KindFiles},
	Compute: func(c *analyze.Ctx) ([]Printed, error) {
		patterns := []string{"/*.yaml", "/*.yml", "/*.json"}
		if !c.Node().Complete() {
			patterns = append(patterns, "/*/*.yaml", "/*/*.yml", "/*/*.json")
		}
		var out []Printed
		for _, pattern := range patterns {
			for _, f := range c.Node().Glob(pattern) {
				if f.Mode.IsRegular() && f.Size <= maxPrinted && namesKind(f) {
					out = append(out, printed(f)...)
				}
			}
		}
		return out, nil
	},
}

// namesKind keeps a file that holds no object from counting as read.
func namesKind(f *bundle.File) bool {
	c, err := f.Peek()
	if err != nil {
		return false
	}
	defer c.Close()
	text := unpack.Head(c, c.Size(), int(f.Size))
	return bytes.Contains(text, []byte("metadata")) && (bytes.Contains(text, []byte("kind:")) || bytes.Contains(text, []byte(`"kind"`)))
}

func printed(f *bundle.File) (out []Printed) {
	y, err := yamlfile.Read(f)
	if err != nil {
		return nil
	}
	for _, d := range y.Docs {
		var list struct {
			Printed
			Items []Printed `json:"items"`
		}
		if d.DecodeMasked(&list) != nil {
			continue
		}
		for i := range list.Items {
			list.Items[i].At = func(pointer string) bundle.Ref { return d.Ref(fmt.Sprintf("/items/%d%s", i, pointer)) }
		}
		list.At = d.Ref
		for _, o := range append(list.Items, list.Printed) {
			if o.Kind != "" && o.Metadata.Name != "" {
				out = append(out, o)
			}
		}
	}
	return out
}
