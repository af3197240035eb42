package cli

import (
	"errors"
	"io"
	"io/fs"
	"os"

	"github.com/spf13/cobra"

	"coldplane/report"
	"coldplane/report/jsonfmt"
)

// reportBytes is the most that a report read back may have.
const reportBytes = 256 << 20

func newRender(e *env, g *globals) *cobra.Command {
	var format, file string
	var reports []string
	var anon anonymizer
	var times periodFlags
	c := &cobra.Command{
		Use: "render REPORT.json", Short: "Convert a saved JSON report to another format", Args: cobra.ExactArgs(1),
		Long: `Convert a report saved with -o json to another format. The original inputs are not
needed. Use - to read the report from stdin.

Exit codes:
  0    success
  2    invalid usage, or the file is not a report
  4    coldplane failed`,
		Example: `  coldplane analyze cp1.tar.zst -o json --out report.json
  coldplane render report.json -o html --out report.html
  coldplane render report.json -o csv-certificates`,
		RunE: func(_ *cobra.Command, args []string) error {
			outs, err := outputs(format, file, reports)
			if err != nil {
				return err
			}
			within, err := times.parse(e.now())
			if err != nil {
				return err
			}
			g.zone = within.zone
			targets, err := openTargets(outs)
			if err != nil {
				return err
			}
			defer discardAll(targets)
			if err := anon.open(e, args, targets...); err != nil {
				return err
			}
			defer anon.close()
			e.enter(g, args, append(targets, anon.mapTo)...)
			r, err := readReport(e, args[0])
			if err != nil {
				return err
			}
			var safe redactedReport
			if r.Facts[report.FactCaseFile] != nil {
				safe.Report = r
			} else if hasFormat(outs, digestFormat) {
				return usagef("run coldplane analyze INPUT -o digest", "%s has no digest, because it was made of raw files or by an earlier version", args[0])
			}
			return anon.writeReport(e, g, r, safe, outs, targets)
		},
	}
	c.Flags().StringVarP(&format, "output", "o", "text", "output format: "+formatHelp())
	c.Flags().StringVar(&file, "out", "", "write the output to this file instead of stdout")
	c.Flags().StringArrayVar(&reports, "report", nil, "also write the report to a file, as FORMAT=FILE (repeatable)")
	anon.register(c)
	times.registerZone(c)
	return c
}

// readReport reads a saved report.
func readReport(e *env, path string) (*report.Report, error) {
	in := e.in
	if path != "-" {
		f, err := os.Open(path)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			return nil, usagef("create it with: coldplane analyze INPUT -o json --out "+path, "%s: does not exist", path)
		case err != nil:
			return nil, usagef("check the path", "%s", err.Error())
		}
		defer f.Close()
		in = f
	}
	l := &io.LimitedReader{R: in, N: reportBytes + 1}
	r, err := jsonfmt.Read(l)
	switch {
	case l.N <= 0:
		return nil, usagef("the maximum size of a report is 256 MiB", "%s: too large for a report", path)
	case err != nil:
		return nil, usagef("use a file written by coldplane analyze -o json", "%s is not a coldplane report: %s", path, err.Error())
	}
	return r, nil
}
