package logs

import (
	"context"
	"strings"

	"coldplane/cmd/coldplane/internal/pseudonym"
)

// Anonymize makes the output hold pseudonyms. It reads all logs once, because the last line may
// show that a word in the first is a name, and so that no query changes a pseudonym.
func (s *Set) Anonymize(ctx context.Context, names *pseudonym.Table) error {
	s.names = names
	for _, f := range s.files {
		names.Learn(f.File.Path)
		unread := *f // what reading finds out counts only if the query chooses the file
		unread.components = map[string]string{}
		unread.read(ctx, nil, func(e *entry) bool {
			names.Learn(string(e.body))
			return true
		})
	}
	return ctx.Err()
}

// anonymousPlace replaces the names in NODE:PATH:LINE.
func anonymousPlace(names *pseudonym.Table, place string) string {
	if node, rest, ok := strings.Cut(place, ":"); ok && names != nil {
		return names.Name(node) + ":" + names.Text(rest)
	}
	return names.Text(place)
}
