package gist

import (
	"strings"

	"coldplane/internal/text/lazyregexp"
)

// boilerplate is what libraries add to an error, in the order in which it is dropped.
var boilerplate = []struct {
	hint    string // is in every match, and is cheaper to look for
	pattern *lazyregexp.Regexp
	with    string
}{
	{`\"`, lazyregexp.New(`\\+"`), `"`},
	{"Unhandled Error: ", lazyregexp.New(`Unhandled Error: `), ""},
	{"[core] ", lazyregexp.New(`(?:WARNING: )?\[core\] (?:\[(?:Channel|Server) #[^\]]*\] ?)?`), ""},
	{"addrConn.", lazyregexp.New(`(?:grpc: )?addrConn\.createTransport `), ""},
	{"connect to {", lazyregexp.New(`connect to \{[\s⏎]*(?:"?Addr"?: *)?"?([^\s",]+).*?\}\. Err ?: ?`), "connect to $1: "},
	{"rpc error: ", lazyregexp.New(`rpc error: code = \w+ desc = (\S)`), "$1"},
	{"connection error: ", lazyregexp.New(`connection error: desc = "((?:[^"]|\B"\b[^"]*")*)"?(?:\. Reconnecting\.\.\.)?`), "$1"},
	{"transport: ", lazyregexp.New(`transport: (?:[Ee]rror while dialing:? |(authentication handshake))`), "$1"},
	{".go:", lazyregexp.New(`\S*k8s\.io/\S+\.go:\d+: ([Ff]ailed to )`), "$1"},
	{"?", lazyregexp.New(`(://[^\s"?]+)\?(?:(?:allowWatchBookmarks|limit|resourceVersion|resourceVersionMatch|sendInitialEvents|timeout|timeoutSeconds|watch)=[\w.]*&?)+"`), `$1"`},
}

func dropBoilerplate(text string) string {
	for _, b := range boilerplate {
		if strings.Contains(text, b.hint) {
			text = b.pattern.ReplaceAllString(text, b.with)
		}
	}
	return text
}
