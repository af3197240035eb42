package kubeget

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"

	"coldplane/cmd/coldplane/internal/plaintext"
)

// A Format is a way to print objects. All but a Template escape text from the input
// wherever it is written.
type Format interface {
	// render keeps in the item what write needs of the object.
	render(*Result, *group, *item, object) error
	write(io.Writer, *Result) error
}

// Write prints the objects.
func (res *Result) Write(w io.Writer) error {
	b := bufio.NewWriter(w)
	if err := res.format.write(b, res); err != nil {
		return err
	}
	return b.Flush()
}

// Names is the format of -o name.
type Names struct{}

func (Names) render(_ *Result, g *group, it *item, _ object) error {
	it.cells = []string{g.kind() + "/" + it.Name}
	return nil
}

func (Names) write(w io.Writer, res *Result) error {
	for _, it := range res.items() {
		if _, err := fmt.Fprintln(w, plaintext.Cell(it.cells[0])); err != nil {
			return err
		}
	}
	return nil
}

// A Document is the format of -o json or -o yaml, given the function that encodes it. It
// prints the only object, or else a List.
type Document func(io.Writer, any) error

func (Document) render(_ *Result, _ *group, it *item, o object) (err error) {
	it.json, err = json.Marshal(o.fields) // a fraction of the map's size
	return err
}

func (encode Document) write(w io.Writer, res *Result) error { return encode(w, res.document(true)) }

// document returns a List of the objects, or with bare the object itself if there is one.
func (res *Result) document(bare bool) any {
	objects := []any{}
	for _, it := range res.items() {
		if it.json != nil {
			objects = append(objects, it.json)
		} else {
			objects = append(objects, it.fields)
		}
	}
	if bare && len(objects) == 1 {
		return objects[0]
	}
	return map[string]any{"apiVersion": "v1", "kind": "List", "items": objects, "metadata": map[string]any{"resourceVersion": ""}}
}
