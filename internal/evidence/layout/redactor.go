package layout

import (
	"io"
	"slices"
	"sync"

	"coldplane/bundle"
	"coldplane/bundle/decode/yamldoc"
	"coldplane/bundle/redact"
	"coldplane/internal/evidence/credentials"
)

var redactors sync.Map // weak.Pointer[bundle.Node] to *redact.Redactor

// Redactor returns the redactor that knows the secrets in a node's files. A bundle's files have none.
func Redactor(n *bundle.Node) *redact.Redactor {
	return perNode(&redactors, n, func() *redact.Redactor {
		r := &redact.Redactor{}
		if !n.Filtered() && slices.ContainsFunc(n.Inputs(), func(in *bundle.Input) bool { return !in.Collected() }) {
			LearnCredentials(r, n)
		}
		return r
	})
}

// LearnCredentials teaches a redactor the secrets in a node's files.
func LearnCredentials(r *redact.Redactor, n *bundle.Node) {
	credentials.Learn(r, peeked{files{n}}, Of(n))
}

// peeked reads files without counting them as evidence that was used.
type peeked struct{ files }

func (f peeked) Read(p string) []byte {
	const largest = 1 << 20
	file, err := f.node.Stat(p)
	if err != nil || !file.Mode.IsRegular() || file.Size > largest {
		return nil
	}
	content, err := file.Peek()
	if err != nil {
		return nil
	}
	defer content.Close()
	b, _ := io.ReadAll(io.LimitReader(bundle.Reader(content), largest)) // a part has secrets too
	return yamldoc.FromUTF16(b)
}
