package kubeget

import (
	"fmt"
	"io"
	"strings"

	"k8s.io/client-go/util/jsonpath"

	"coldplane/report"
)

const jsonpathHint = "see https://kubernetes.io/docs/reference/kubectl/jsonpath/"

// A Path is a JSONPath expression or template. It is not safe for concurrent use.
type Path struct {
	text   string
	parsed *jsonpath.JSONPath
	routes [][]jsonpath.Node
}

// ParsePath parses an expression, in which the braces and the first dot are optional.
func ParsePath(text string) (*Path, error) {
	inner := text
	if strings.HasPrefix(text, "{") && strings.HasSuffix(text, "}") {
		inner = text[1 : len(text)-1]
	}
	if inner == "" || strings.ContainsAny(inner, "{}") {
		return nil, &RequestError{fmt.Sprintf("invalid JSONPath expression %q", text), "example: .metadata.name"}
	}
	return parseTemplate(text, "{."+strings.TrimPrefix(inner, ".")+"}")
}

func parseTemplate(text, template string) (*Path, error) {
	p := &Path{text: text, parsed: jsonpath.New("").AllowMissingKeys(true)}
	return p, p.try(func() error {
		if tree, err := jsonpath.Parse("", template); err == nil {
			p.routes = routesOf(tree.Root)
		}
		return p.parsed.Parse(template)
	})
}

// try calls the library, which panics on some expressions, such as one with a huge step.
func (p *Path) try(call func() error) (err error) {
	defer func() {
		if r := recover(); r != nil {
			err = fmt.Errorf("%v", r)
		}
		if err != nil { // its messages may quote whole objects
			err = &RequestError{fmt.Sprintf("JSONPath %q: %.200s", p.text, err), jsonpathHint}
		}
	}()
	return call()
}

func (p *Path) find(o map[string]any) (values []any, err error) {
	err = p.try(func() error {
		results, err := p.parsed.FindResults(o)
		for _, result := range results {
			for _, v := range result {
				values = append(values, v.Interface())
			}
		}
		return err
	})
	return values, err
}

type template struct {
	path     *Path
	terminal bool
}

// Template returns the format of -o jsonpath, or with asJSON of -o jsonpath-as-json. The
// output is escaped only for a terminal, so that a value can be saved as it is.
func Template(text string, asJSON, terminal bool) (Format, error) {
	if text == "" {
		return nil, &RequestError{"-o jsonpath needs a template", "example: -o jsonpath='{.items[*].metadata.name}'"}
	}
	p, err := parseTemplate(text, text)
	if err != nil {
		return nil, err
	}
	p.parsed.EnableJSONOutput(asJSON)
	return template{p, terminal}, nil
}

func (template) render(_ *Result, _ *group, it *item, o object) error {
	it.fields = o.fields
	return nil
}

func (t template) write(w io.Writer, res *Result) error {
	var out strings.Builder
	document := res.document(res.request.NamesOne())
	t.path.markWay(document)
	if err := t.path.try(func() error { return t.path.parsed.Execute(&out, document) }); err != nil {
		return err
	}
	text := out.String()
	if t.terminal {
		text = visibleLines(text)
	}
	_, err := io.WriteString(w, text)
	return err
}

// visibleLines escapes everything but newlines and tabs.
func visibleLines(text string) string {
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		cells := strings.Split(line, "\t")
		for j, cell := range cells {
			cells[j] = report.VisibleCommand(cell)
		}
		lines[i] = strings.Join(cells, "\t")
	}
	return strings.Join(lines, "\n")
}

type customColumns struct {
	header []string // nil for none
	paths  []*Path
}

// CustomColumns returns the format of -o custom-columns=HEADER:PATH,...
func CustomColumns(spec string, noHeaders bool) (Format, error) {
	var c customColumns
	for column := range strings.SplitSeq(spec, ",") {
		title, text, ok := strings.Cut(column, ":")
		if !ok {
			return nil, &RequestError{fmt.Sprintf("invalid custom column %q: expected HEADER:PATH", column), "example: -o custom-columns=NAME:.metadata.name,NODE:.spec.nodeName"}
		}
		p, err := ParsePath(text)
		if err != nil {
			return nil, err
		}
		c.paths = append(c.paths, p)
		if !noHeaders {
			c.header = append(c.header, title)
		}
	}
	return c, nil
}

func (c customColumns) render(_ *Result, _ *group, it *item, o object) error {
	it.cells = nil
	for _, p := range c.paths {
		p.markWay(o.fields)
		values, err := p.find(o.fields)
		if err != nil {
			return err
		}
		texts := make([]string, len(values))
		for i, v := range values {
			texts[i] = fmt.Sprint(v)
		}
		if len(texts) == 0 {
			texts = []string{"<none>"}
		}
		it.cells = append(it.cells, strings.Join(texts, ","))
	}
	return nil
}

func (c customColumns) write(w io.Writer, res *Result) error {
	var rows [][]string
	for _, it := range res.items() {
		rows = append(rows, it.cells)
	}
	return writeTable(w, c.header, rows)
}
