package shell

import (
	"coldplane/internal/shellword"
	"coldplane/internal/text/lazyregexp"
)

// Object is the name of an API object as an argument of kubectl. One that no API
// server accepts, an option or a path, is somebody's trick: NAME stands for it.
func Object(name string) string {
	if objectName.MatchString(name) {
		return name
	}
	return "NAME"
}

var objectName = lazyregexp.New(`^[A-Za-z0-9][A-Za-z0-9._:-]*$`)

// Quote is shellword.Quote.
func Quote(s string) string { return shellword.Quote(s) }
