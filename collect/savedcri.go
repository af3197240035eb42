//go:build linux

package collect

import (
	"io/fs"

	"coldplane/bundle/archive"
	"coldplane/bundle/redact"
	"coldplane/internal/evidence/allowlist"
)

// maxCrictlJSON bounds one file of saved crictl output.
const maxCrictlJSON = 8 << 20

// crictlTreatment returns the treatment of a file of crictl's JSON, or nil for other files.
func crictlTreatment(p string) treatment {
	parse := allowlist.Crictl(p)
	if parse == nil {
		return nil
	}
	return func(_ *sink, _ string, _ fs.FileInfo, b []byte) ([]byte, archive.Treatment, string) {
		v, err := parse(b)
		if err == nil {
			b, err = marshal(v)
		}
		if err != nil {
			return nil, archive.Dropped, "not crictl's JSON"
		}
		redact.Check(b)
		return b, archive.Redacted, "fields from a list"
	}
}
