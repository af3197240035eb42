package cli

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"coldplane/cmd/coldplane/value"
)

// soleFormat is the annotation of -o in a command that writes only one format, and holds its name.
const soleFormat = "sole-format"

// outShorthand gives -o to a command that has --out and writes only one format.
func outShorthand(c *cobra.Command, format string) {
	c.Flags().StringP("output", "o", "", "same as --out. The format is always "+format)
	c.Flags().Lookup("output").Annotations = map[string][]string{soleFormat: {format}}
}

// formatNamed returns the format of any command that a value of -o names.
func formatNamed(s string) (string, bool) { return value.Choice(s, append(ReportFormats(), "name")) }

// namesFile reports whether a value of -o cannot be a mistyped format.
func namesFile(s string) bool {
	return !strings.Contains(s, "=") && (filepath.Ext(s) != "" || strings.ContainsRune(s, '/'))
}

// outputAsOut moves -o FILE to --out in the commands whose file has no format to choose.
func outputAsOut(c *cobra.Command) error {
	fs := c.Flags()
	o := fs.Lookup("output")
	if o == nil || !o.Changed {
		return nil
	}
	file, sole := o.Value.String(), o.Annotations[soleFormat]
	format, isFormat := formatNamed(file)
	switch {
	case c.Name() == "rescue":
		if !namesFile(file) || fs.Changed("out") || formatOfFile(file) != "" { // report.json is no name for a snapshot
			return nil
		}
	case sole == nil, format == sole[0]:
		return nil
	case isFormat, !namesFile(file) && c.Parent().Name() != "fleet": // fleet analyze writes a directory
		return usagef("the format is always "+sole[0]+". To write to this path, use --out "+file, "unknown output format %q", file)
	case fs.Changed("out"):
		return usagef("use only one of them", "-o and --out both name the output")
	}
	return errors.Join(fs.Set("out", file), o.Value.Set(o.DefValue))
}

// formatOfFile is the format that a file's ending promises, or "".
func formatOfFile(name string) string { return endings[strings.ToLower(filepath.Ext(name))] }

// outputNotices say where a file's name and what is written to it do not agree.
func outputNotices(c *cobra.Command) (notices []string) {
	o := c.Flags().Lookup("output")
	if o == nil {
		return nil
	}
	given := o.Value.String()
	if _, isFormat := formatNamed(given); isFormat && strings.HasPrefix(o.Usage, "output file") {
		return []string{fmt.Sprintf("-o names the file here and not a format, so %s writes to %q", c.Name(), given)}
	}
	known := offeredFormats(o.Usage)
	if sole := o.Annotations[soleFormat]; sole != nil && c.Parent().Name() != "fleet" {
		known, given = sole, sole[0]
	}
	check := func(format, file string, flagFor func(format string) string) {
		format, valid := value.Choice(format, known)
		promised := formatOfFile(file)
		if !valid || promised == "" || fitsEnding(format, promised) {
			return
		}
		notice := fmt.Sprintf("%s gets the format %s, although its name ends in %s", file, format, filepath.Ext(file))
		if slices.Contains(known, promised) {
			notice += ". For " + promised + ", use " + flagFor(promised)
		}
		notices = append(notices, notice)
	}
	if c.Name() != "rescue" && !c.Flags().Changed("cat") { // their file is not in the format of -o
		for _, file := range flagValues(c, "out") {
			check(given, file, func(format string) string { return "-o " + format })
		}
	}
	for _, r := range flagValues(c, "report") {
		format, file, _ := strings.Cut(r, "=")
		check(format, file, func(format string) string { return "--report " + format + "=" + file })
	}
	return notices
}

// fitsEnding reports whether a format is, or is a kind of, the one that an ending promises.
func fitsEnding(format, promised string) bool {
	kindOf := map[string]string{"wide": "text", "name": "text", "sarif": "json"}
	return format == promised || kindOf[format] == promised || strings.HasPrefix(format, promised+"-")
}

// printTo runs print with the target in the place of stdout. A file is also kept if print ends
// with an exit code, because that follows a result.
func (e *env) printTo(to *target, print func(*env) error) (err error) {
	if to.name == "" {
		return print(e)
	}
	var code exitError
	if werr := to.write(e.out, func(w io.Writer) error {
		b, filed := bufio.NewWriter(w), *e
		filed.out, filed.outTTY, filed.width, filed.height = b, false, 0, 0
		if err = print(&filed); err != nil && !errors.As(err, &code) {
			return err
		}
		return b.Flush()
	}); werr != nil {
		return werr
	}
	return err
}
