package logs

import (
	"errors"
	"io/fs"
	"os"
	"path"
	"strconv"
	"strings"

	nodelogs "coldplane/analyze/logs"
	"coldplane/internal/text/lazyregexp"
)

// A Citation is a log or one of its lines as reports name it: [NODE:]PATH[:LINE][ +OFFSET].
// Any last elements of the path are enough.
type Citation struct {
	name string // with the node
	line int    // 0 for the whole log
}

var (
	citation    = lazyregexp.New(`(?s)^(.*?)(?::([1-9]\d{0,8}))?(?: ?\+\d+)?[:,]?$`)
	archiveName = lazyregexp.New(`\.(?:tar(?:\.\w+)*|tgz|zip|age|db)$|/$`)
)

// Cite reads a citation.
func Cite(text string) Citation {
	m := citation.FindStringSubmatch(text)
	line, _ := strconv.Atoi(m[2]) // 0 without one
	return Citation{m[1], line}
}

// SplitArgs tells the inputs on a command line from the logs that are cited in them.
func SplitArgs(args []string) (inputs []string, cited []Citation) {
	exists := func(p string) bool {
		_, err := os.Lstat(p)
		return err == nil || errors.Is(err, fs.ErrPermission)
	}
	for _, arg := range args {
		if c := Cite(arg); exists(arg) || archiveName.MatchString(arg) {
			inputs = append(inputs, arg)
		} else if c.name != "" { // else an offset that the shell split off
			cited = append(cited, c)
		}
	}
	if len(inputs) == 0 { // lines of files on this machine
		for i, c := range cited {
			inputs, cited[i].name = append(inputs, c.name), path.Base(c.name)
		}
	}
	return inputs, cited
}

func (c Citation) names(f *file) bool {
	name := path.Clean("/" + strings.TrimPrefix(c.name, f.node+":"))
	return strings.HasSuffix("/"+f.File.Path, name) || strings.HasSuffix(f.File.Origin, name) || strings.HasSuffix("/"+f.File.Input.Path, name)
}

// hasLine reports whether a line of the file is one of the entry's.
func (e *entry) hasLine(n int) bool {
	first, last := e.file.Text.Line(e.line), e.file.Text.Line(e.lastLine)
	return n >= min(first, last) && n <= max(first, last)
}

// citedName is the short name of a log.
func citedName(s *nodelogs.Stream) string {
	p := s.File.Path
	if s.PodUID != "" && strings.Contains(p, s.PodUID) {
		return path.Join(path.Base(path.Dir(p)), path.Base(p))
	}
	if _, below, ok := strings.Cut("/"+p, "/nodes/"+s.File.Node.Name+"/"); ok {
		return below
	}
	return p
}

// place cites the file, and a line of it unless that is 0.
func (f *file) place(line int) string {
	s := strings.TrimPrefix(f.node+":"+f.name, ":")
	if line > 0 {
		s += ":" + strconv.Itoa(f.Text.Line(line))
	}
	return s
}
