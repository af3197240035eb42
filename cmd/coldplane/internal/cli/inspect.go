package cli

import (
	"archive/tar"
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"

	"filippo.io/age"
	"github.com/spf13/cobra"

	"coldplane/bundle"
	"coldplane/bundle/archive"
	"coldplane/cmd/coldplane/internal/inspect/nested"
	"coldplane/report/jsonfmt"
)

func newInspect(e *env, g *globals) *cobra.Command {
	var identity []string
	var output, out, cat string
	c := &cobra.Command{
		Use:   "inspect BUNDLE|DIR",
		Short: "List the contents of a bundle and what was redacted",
		Long: `List every entry in a bundle with its size, origin and treatment (kept, redacted,
scrubbed, derived, dropped, link, failed), and the files that were not found on
the node. Review this list before you share a bundle. Use --cat to print an entry.
BUNDLE can also be a tar archive that contains one bundle. Of a directory, each
bundle is listed, and the JSON has them under "bundles".

Exit codes:
  0    success
  2    invalid usage, or the file is not a bundle
  3    the bundle is incomplete, altered or ambiguous (readable entries are listed)
  4    coldplane failed
  130  interrupted`,
		Example: `  coldplane inspect cp1.tar.zst
  coldplane inspect cp1.tar.zst --cat etc/kubernetes/manifests/etcd.yaml
  coldplane inspect cp1.tar.zst -o json`,
		Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if err := checkFormat(&output, &out, []string{"text", "json"}); err != nil {
				return err
			}
			ids, err := identities(identity)
			if err != nil {
				return err
			}
			to, err := newTarget(out)
			if err != nil {
				return err
			}
			defer to.discard()
			e.enter(g, args, to)
			return e.printTo(to, func(e *env) error {
				in := inspector{e, ids, output == "json"}
				switch {
				case cat != "":
					return in.cat(c.Context(), g, args[0], cat)
				case isDir(args[0]):
					return in.listAll(c.Context(), g, args[0])
				}
				return in.list(c.Context(), args[0])
			})
		},
	}
	fs := c.Flags()
	fs.StringVarP(&output, "output", "o", "text", "output format: text, json")
	fs.StringVar(&out, "out", "", "write the output to this file instead of stdout")
	fs.StringVar(&cat, "cat", "", "print the content of this entry instead of the list")
	identityFlag(c, &identity)
	return c
}

// An inspector prints what bundles hold.
type inspector struct {
	e    *env
	ids  []age.Identity
	json bool
}

// read passes the tar stream of a bundle to use.
func (in inspector) read(ctx context.Context, path string, use func(io.Reader) error) error {
	f, size, err := openInput(path)
	if err != nil {
		return err
	}
	defer f.Close()
	r, err := bundleIn(ctx, in.e, path, f, size, in.ids)
	if err != nil {
		return err
	}
	return use(r)
}

func (in inspector) verify(ctx context.Context, path string) (v *archive.Verification, err error) {
	err = in.read(ctx, path, func(r io.Reader) error {
		if v = archive.Verify(r, archive.Limits{}); v.Header == nil && ctx.Err() == nil {
			return &bundle.InputError{Path: path, What: "not a coldplane bundle", Hint: "its first entry must be " + archive.HeaderPath}
		}
		return ctx.Err()
	})
	return v, err
}

// cat prints an entry of a bundle, or of the only one in a directory.
func (in inspector) cat(ctx context.Context, g *globals, path, entry string) error {
	if isDir(path) {
		files, err := filesIn(in.e, g, path, false)
		if err != nil {
			return err
		}
		if len(files) > 1 {
			return usagef("name one, such as "+files[0], "--cat reads one bundle, and %s has %d", path, len(files))
		}
		path = files[0]
	}
	return in.read(ctx, path, func(r io.Reader) error { return catChecked(in.e, r, path, entry) })
}

func (in inspector) list(ctx context.Context, path string) error {
	v, err := in.verify(ctx, path)
	switch {
	case err != nil:
	case in.json:
		err = jsonfmt.WriteJSON(in.e.out, inspectFields(v))
	default:
		err = inspectText(in.e, v)
	}
	if err == nil && v.State != archive.Intact {
		return exitError(exitIncomplete)
	}
	return err
}

// listAll lists each bundle of a directory.
func (in inspector) listAll(ctx context.Context, g *globals, dir string) error {
	files, err := filesIn(in.e, g, dir, false)
	if err != nil {
		return err
	}
	code, gap, all := exitOK, "", []map[string]any{}
	for _, path := range files {
		v, err := in.verify(ctx, path)
		switch {
		case refusedFile(in.e, err):
			code = max(code, exitUsage)
			continue
		case err != nil:
			return err
		case v.State != archive.Intact:
			code = exitIncomplete
		}
		if in.json {
			fields := inspectFields(v)
			fields["path"] = path
			all = append(all, fields)
			continue
		}
		fmt.Fprintf(in.e.out, "%s%s:\n", gap, visible(path))
		gap = "\n"
		if err := inspectText(in.e, v); err != nil {
			return err
		}
	}
	if in.json {
		err = jsonfmt.WriteJSON(in.e.out, map[string]any{"bundles": all})
	}
	if err == nil && code != exitOK {
		return exitError(code)
	}
	return err
}

// bundleIn returns the tar stream of a bundle, or of the only bundle in a tar archive.
func bundleIn(ctx context.Context, e *env, path string, f io.ReaderAt, size int64, ids []age.Identity) (io.Reader, error) {
	open := func() (io.Reader, error) { return archive.Unwrap(ctxReader{ctx, io.NewSectionReader(f, 0, size)}, ids) }
	var in nested.Contents
	r, err := open()
	if err == nil {
		in = nested.List(r, ids)
		r, err = open()
	}
	switch n := len(in.Bundles); {
	case err != nil:
	case n == 0:
		err = in.Locked
	case n == 1:
		e.warn(fmt.Sprintf("%s is an archive with %s. Only the bundle %s is shown", visible(path), counted(in.Others+1, "file"), visible(in.Bundles[0])))
		r, err = nested.Open(r, in.Bundles[0], ids)
	default:
		return nil, &bundle.InputError{Path: path, What: fmt.Sprintf("an archive with %d bundles", n), Hint: "extract it and inspect one bundle at a time"}
	}
	if stop := cmp.Or(ctx.Err(), keyError(path, err)); stop != nil {
		return nil, stop
	}
	if err != nil {
		return nil, &bundle.InputError{Path: path, What: err.Error(), Hint: "use a bundle from coldplane collect"}
	}
	return r, nil
}

func inspectFields(v *archive.Verification) map[string]any {
	return map[string]any{"state": v.State, "problems": v.Problems, "fingerprint": v.Fingerprint, "header": v.Header, "manifest": v.Manifest}
}

func inspectText(e *env, v *archive.Verification) error {
	h := v.Header
	fmt.Fprintf(e.out, "%s  node %s  collected %s  %s, redaction %s\n", v.State, visible(h.Node), bundle.FormatTime(h.CollectedAt), visible(h.Sensitivity), visible(h.Policy.Redaction))
	if h.CaseID != "" {
		fmt.Fprintf(e.out, "case %s\n", visible(h.CaseID))
	}
	for _, p := range v.Problems {
		fmt.Fprintf(e.out, "problem: %s\n", visible(p))
	}
	if v.Manifest == nil {
		return nil
	}
	w := e.text()
	fmt.Fprintln(w, "\nTREATMENT\tBYTES\tORIGINAL\tENTRY\tNOTE")
	for _, x := range v.Manifest.Entries {
		of := ""
		if x.Source != nil {
			of = fmt.Sprint(x.Source.Size)
		}
		size := "-"
		if x.Stored {
			size = fmt.Sprint(x.Size)
		}
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n", x.Treatment, size, of, visible(x.Path), visible(note(x)))
	}
	if err := w.Flush(); err != nil {
		return err
	}
	if n := len(v.Manifest.Absent); n > 0 {
		fmt.Fprintf(e.out, "\nNot found on the node (%d):\n", n)
		for _, p := range v.Manifest.Absent {
			fmt.Fprintln(e.out, "  "+visible(p))
		}
	}
	_, err := fmt.Fprintf(e.out, "\nstatus %s, fingerprint %s\n", v.Manifest.Status, v.Fingerprint)
	return err
}

func note(x archive.Entry) string {
	var parts []string
	for _, p := range []string{x.Rule, x.Consistency, x.Error, x.Fault} {
		if p != "" {
			parts = append(parts, p)
		}
	}
	n := 0
	for _, c := range x.Counts {
		n += c
	}
	if n > 0 {
		parts = append(parts, counted(n, "redaction"))
	}
	if x.Source != nil && x.Source.Link != "" {
		parts = append(parts, "-> "+x.Source.Link)
	}
	return strings.Join(parts, "; ")
}

// catChecked prints an entry while the whole bundle is verified.
func catChecked(e *env, r io.Reader, path, name string) error {
	pr, pw := io.Pipe()
	printed := make(chan error)
	go func() {
		err := catEntry(e, pr, path, name)
		_, _ = io.Copy(io.Discard, pr) // the check goes on
		printed <- err
	}()
	v := archive.Verify(io.TeeReader(r, pw), archive.Limits{})
	pw.Close()
	if err := <-printed; err != nil || v.State == archive.Intact {
		return err
	}
	return &damagedError{fmt.Sprintf("%s is %s: %s", path, v.State, v.Detail()), "the output may differ from what was collected. Run coldplane verify for details"}
}

func catEntry(e *env, r io.Reader, path, name string) error {
	tr := tar.NewReader(r)
	for {
		h, err := tr.Next()
		if err == io.EOF {
			return &bundle.InputError{Path: path, What: "no entry " + name, Hint: "run coldplane inspect without --cat to list the entries"}
		}
		if err != nil {
			return &bundle.InputError{Path: path, What: err.Error(), Hint: "run coldplane verify to see the damage"}
		}
		if h.Name == strings.TrimPrefix(name, "/") {
			if e.outTTY {
				b, err := io.ReadAll(io.LimitReader(tr, 64<<20))
				if err != nil {
					return err
				}
				for line := range strings.Lines(string(b)) {
					fmt.Fprintln(e.out, visible(strings.TrimSuffix(line, "\n")))
				}
				return nil
			}
			_, err := io.Copy(e.out, tr)
			return err
		}
	}
}
