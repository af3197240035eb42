package logs

import (
	"bytes"
	"context"
	"strings"

	"github.com/cespare/xxhash/v2"

	"coldplane/cmd/coldplane/internal/pseudonym"
)

// Anonymize makes the output hold pseudonyms. It reads all logs once, because the last line may
// show that a word in the first is a name, and so that no query changes a pseudonym.
func (s *Set) Anonymize(ctx context.Context, names *pseudonym.Table) error {
	s.names = names
	recent := make([]uint64, 1<<16) // hashes of entries, because most repeat an earlier one
	for _, f := range s.files {
		names.Learn(f.File.Path)
		unread := *f // what reading finds out counts only if the query chooses the file
		unread.components = map[string]string{}
		unread.read(ctx, nil, func(e *entry) bool {
			body := withoutKlogHeader(e.body)
			sum := xxhash.Sum64(body)
			if slot := &recent[sum%uint64(len(recent))]; *slot != sum {
				*slot = sum
				names.Learn(string(body))
			}
			return true
		})
	}
	return ctx.Err()
}

func withoutKlogHeader(body []byte) []byte {
	if len(body) > len("I0102 15:04:") && body[5] == ' ' && body[8] == ':' && body[11] == ':' {
		if _, rest, ok := bytes.Cut(body, []byte("] ")); ok {
			return rest
		}
	}
	return body
}

// anonymousPlace replaces the names in NODE:PATH:LINE.
func anonymousPlace(names *pseudonym.Table, place string) string {
	if node, rest, ok := strings.Cut(place, ":"); ok && names != nil {
		return names.Name(node) + ":" + names.Text(rest)
	}
	return names.Text(place)
}
