package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"coldplane/analyze"
	"coldplane/cmd/coldplane/internal/rules/userrules"
	"coldplane/report"
	"coldplane/rules"
)

const rulesHint = "run coldplane rules to list the rules. Custom rules need --rules-dir"

func rulesDirFlag(fs *pflag.FlagSet, dirs *[]string) {
	fs.StringArrayVar(dirs, "rules-dir", nil, "directory of custom rules (repeatable)")
}

// catalogueFlags are the flags of commands that show rules without running them.
type catalogueFlags struct {
	config string
	dirs   []string
}

func (f *catalogueFlags) add(fs *pflag.FlagSet) {
	rulesDirFlag(fs, &f.dirs)
	fs.StringVar(&f.config, "config", "", "configuration file whose rulesDir names custom rules")
}

// A pathList is one path or a list of paths in the configuration file.
type pathList []string

func (l *pathList) UnmarshalJSON(b []byte) error {
	if b[0] == '"' {
		b = slices.Concat([]byte("["), b, []byte("]"))
	}
	return json.Unmarshal(b, (*[]string)(l))
}

// loadRules fills the catalogue with the built-in rules, those of dirs, and those that the
// configuration file at path names.
func (c *config) loadRules(path string, dirs []string) error {
	if slices.Contains(dirs, "") || slices.Contains(c.RulesDir, "") {
		return usagef("name a directory, or omit it", "--rules-dir or rulesDir is empty")
	}
	for _, dir := range c.RulesDir {
		if !filepath.IsAbs(dir) {
			dir = filepath.Join(filepath.Dir(path), dir)
		}
		dirs = append(slices.Clip(dirs), dir)
	}
	custom, errs := userrules.Load(dirs...)
	if len(errs) > 0 {
		return usagef(errs[0].Hint, "%v", errs[0])
	}
	c.catalogue = rules.All()
	for _, r := range custom {
		c.catalogue = append(c.catalogue, r.Rule)
	}
	return nil
}

// findRule returns the rule of an ID or a name, or nil.
func (c *config) findRule(s string) *analyze.Rule {
	if i := slices.IndexFunc(c.catalogue, func(r *analyze.Rule) bool { return strings.EqualFold(r.ID, s) || r.Name == s }); i >= 0 {
		return c.catalogue[i]
	}
	return nil
}

// failedCustomRules warns of the custom rules whose expression failed.
func (e *env) failedCustomRules(r *report.Report) {
	for _, x := range r.Results {
		if x.Outcome == report.Errored && rules.Find(x.Rule) == nil {
			e.warn(visible("custom rule " + x.Rule + " could not run: " + x.Detail))
		}
	}
}

func newRulesLint(e *env) *cobra.Command {
	return &cobra.Command{
		Use: "lint DIR...", Short: "Check custom rules and their cases for mistakes", Args: cobra.MinimumNArgs(1),
		Long: `Read custom rules and their cases without running them. Each file's first mistake
is printed with its line.

Exit codes:
  0    all files are valid
  2    a file is invalid, or invalid usage`,
		Example: "  coldplane rules lint ./rules",
		RunE: func(_ *cobra.Command, dirs []string) error {
			custom, cases, err := lintRules(e.err, dirs)
			if err == nil {
				fmt.Fprintf(e.out, "%s and %s are valid.\n", counted(len(custom), "rule"), counted(len(cases), "case"))
			}
			return err
		},
	}
}

// lintRules reads rules and their cases, and prints the mistakes in them.
func lintRules(w io.Writer, dirs []string) (custom []*userrules.Rule, cases []*userrules.Case, _ error) {
	custom, errs := userrules.Load(dirs...)
	for _, r := range custom {
		own, err := r.Cases()
		if cases = append(cases, own...); err != nil {
			errs = append(errs, err)
		}
	}
	for _, err := range errs {
		fmt.Fprintf(w, "%s\n  %s\n", visible(err.Error()), visible(err.Hint))
	}
	if len(errs) > 0 {
		return nil, nil, exitError(exitUsage)
	}
	return custom, cases, nil
}

func newRulesTest(e *env, g *globals) *cobra.Command {
	var from source
	c := &cobra.Command{
		Use: "test DIR...", Short: "Run custom rules on their cases", Args: cobra.MinimumNArgs(1),
		Long: `Run each custom rule NAME.yaml on the cases in NAME_test.yaml, and compare the
outcomes with the expected ones.

Exit codes:
  0    every case has the expected outcome
  1    a case has another outcome, or a rule has no cases
  2    a file is invalid, or invalid usage
  4    coldplane failed`,
		Example: "  coldplane rules test ./rules",
		RunE:    func(c *cobra.Command, dirs []string) error { return testRules(c.Context(), e, g, &from, dirs) },
	}
	from.register(c)
	confined(c)
	return c
}

func testRules(ctx context.Context, e *env, g *globals, from *source, dirs []string) error {
	custom, cases, err := lintRules(e.err, dirs)
	if err != nil {
		return err
	}
	var inputs []string
	for _, c := range cases {
		inputs = append(inputs, c.Inputs...)
	}
	if err := from.enter(e, g, inputs); err != nil {
		return err
	}
	passed, failed := 0, 0
	for _, r := range custom {
		if !slices.ContainsFunc(cases, func(c *userrules.Case) bool { return c.Rule == r }) {
			failed++
			fmt.Fprintf(e.out, "FAIL  %s has no cases: write them in %s\n", r.ID, visible(r.CasesFile()))
		}
	}
	for _, c := range cases {
		diff, err := c.Run(ctx, from.options(e, g))
		if err != nil {
			return err
		}
		if diff == nil {
			passed++
			fmt.Fprintf(e.out, "ok    %s %s\n", c.Rule.ID, visible(c.Name))
			continue
		}
		failed++
		fmt.Fprintf(e.out, "FAIL  %s %s (%s:%d)\n", c.Rule.ID, visible(c.Name), visible(c.Rule.CasesFile()), c.Line)
		for _, line := range diff {
			fmt.Fprintf(e.out, "      %s\n", visible(line))
		}
	}
	if fmt.Fprintf(e.out, "%d passed, %d failed\n", passed, failed); failed > 0 {
		return exitError(exitFindings)
	}
	return nil
}
