package cli

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"coldplane/bundle"
	"coldplane/bundle/redact"
	"coldplane/cmd/coldplane/internal/mcpserver"
	"coldplane/internal/text/lazyregexp"
)

type listFilesArgs struct {
	mcpserver.Paged
	Node string `json:"node,omitempty" jsonschema:"only this node"`
	Path string `json:"path,omitempty" jsonschema:"only paths that contain this text"`
}

func (c *openCase) listFiles(_ context.Context, a listFilesArgs, out mcpserver.Output) error {
	files, err := c.filesOf(a.Node, func(f *bundle.File) bool { return strings.Contains(f.Origin, a.Path) })
	for _, f := range files {
		line := fmt.Sprintf("%s:%s %s %d bytes", f.Node.Name, f.Origin, f.Mode, f.Size)
		if f.UID > 0 {
			line += fmt.Sprintf(" owner %d:%d", f.UID, f.GID)
		}
		if !f.ModTime.IsZero() {
			line += " " + bundle.FormatTime(f.ModTime)
		}
		if f.Link != "" {
			line += " -> " + f.Link
		}
		fmt.Fprintln(out.Text, visible(line))
	}
	return err
}

// filesOf selects among the files that were listed at the start. No argument of a tool is ever opened as a path.
func (c *openCase) filesOf(node string, keep func(*bundle.File) bool) (files []*bundle.File, err error) {
	var nodes []string
	for _, f := range c.files {
		if nodes = append(nodes, f.Node.Name); (node == "" || f.Node.Name == node) && keep(f) {
			files = append(files, f)
		}
	}
	switch {
	case node != "" && !slices.Contains(nodes, node):
		return nil, usagef("nodes with files: "+strings.Join(slices.Compact(nodes), ", "), "no files of node %q", node)
	case files == nil:
		return nil, usagef("list_files without arguments shows all files. For a key of /registry use objects, and for members etcd", "no such file in the input")
	}
	return files, nil
}

var citedLine = lazyregexp.New(`^(.*):(\d{1,9})$`)

type readFileArgs struct {
	mcpserver.Paged
	Path string `json:"path" jsonschema:"as list_files or the digest gives it, such as cp1:/etc/hosts"`
	Node string `json:"node,omitempty" jsonschema:"needed if several nodes have the file and the path names none"`
	Line int    `json:"line,omitempty" jsonschema:"the first line to show"`
}

func (c *openCase) readFile(ctx context.Context, a readFileArgs, out mcpserver.Output) error {
	if m := citedLine.FindStringSubmatch(a.Path); m != nil {
		line, _ := strconv.Atoi(m[2]) // it has few digits
		a.Path, a.Line = m[1], cmp.Or(a.Line, line-citedContext)
	}
	f, err := c.citedFile(a.Node, a.Path)
	if err != nil {
		return err
	}
	content, err := c.Text(f)
	if err != nil {
		return usagef("keys, tokens and unknown files are never shown. For a database use objects or etcd, and for keys certificates", "%v", err)
	}
	defer content.Close()
	fmt.Fprintf(out.Notes, "coldplane: read from %s\n", visible(f.Node.Name+":"+f.Origin))
	r, number := bufio.NewReader(ctxReader{ctx, bundle.Reader(content)}), 0
	for begins := true; ; {
		piece, err := r.ReadSlice('\n')
		if begins && len(piece) > 0 {
			if number++; number >= a.Line {
				fmt.Fprintf(out.Text, "%d: ", number)
			}
		}
		if begins = err == nil; number >= a.Line {
			fmt.Fprintf(out.Text, "%s", redact.Display(piece))
		}
		switch {
		case errors.Is(err, io.EOF) && a.Line > max(number, 1):
			return usagef("use a lower line", "the file has %s", counted(number, "line"))
		case errors.Is(err, io.EOF):
			return nil
		case err != nil && !errors.Is(err, bufio.ErrBufferFull):
			return err
		}
	}
}

// citedFile finds the one file that has a path, or whose path ends in it.
func (c *openCase) citedFile(node, name string) (*bundle.File, error) {
	if before, after, ok := strings.Cut(name, ":"); ok && (before == "" || c.Set.Node(before) != nil) {
		node, name = before, after
	}
	name = "/" + strings.TrimLeft(strings.TrimRight(name, " "), "/")
	files, err := c.filesOf(node, func(f *bundle.File) bool { return f.Origin == name })
	if err != nil {
		files, err = c.filesOf(node, func(f *bundle.File) bool { return strings.HasSuffix("/"+f.Path, name) })
	}
	if err != nil {
		return nil, err
	}
	if len(files) > 1 {
		return nil, usagef(fmt.Sprintf("name one, such as %s:%s", files[0].Node.Name, files[0].Origin), "%d files match", len(files))
	}
	return files[0], nil
}
