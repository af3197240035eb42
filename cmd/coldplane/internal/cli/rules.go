package cli

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"coldplane/analyze"
	"coldplane/report/jsonfmt"
	"coldplane/report/words"
	"coldplane/rules"
)

func newRules(e *env, g *globals) *cobra.Command {
	var format, out string
	var from catalogueFlags
	c := &cobra.Command{
		Use: "rules", Short: "List the rules", Args: cobra.NoArgs,
		Long: "List each rule's ID, highest severity and title. Use -o markdown for the full documentation.",
		RunE: func(*cobra.Command, []string) error {
			if err := checkFormat(&format, &out, []string{"text", "json", "markdown"}); err != nil {
				return err
			}
			cfg, err := readConfig(from.config, from.dirs...)
			if err != nil {
				return err
			}
			to, err := newTarget(out)
			if err != nil {
				return err
			}
			return e.printTo(to, func(e *env) error {
				return printRules(e, format, translatedRules(cfg.catalogue, words.For(g.lang.of(format))))
			})
		},
	}
	c.Flags().StringVarP(&format, "output", "o", "text", "output format: text, json, markdown")
	c.Flags().StringVar(&out, "out", "", "write the output to this file instead of stdout")
	from.add(c.Flags())
	c.AddCommand(newRulesLint(e), newRulesTest(e, g))
	return c
}

// translatedRules returns copies of the rules with their title, reason and fix in a language.
func translatedRules(all []*analyze.Rule, say *words.Words) (out []*analyze.Rule) {
	for _, r := range all {
		r = new(*r)
		t, _ := say.Rule(r.ID, r.Doc.Title, r.Doc.Why, r.Doc.Fix)
		r.Doc.Title, r.Doc.Why, r.Doc.Fix = t.Title, t.Why, t.Fix
		out = append(out, r)
	}
	return out
}

func printRules(e *env, format string, all []*analyze.Rule) error {
	switch format {
	case "text":
		w := e.text()
		for _, r := range all {
			row(w, r.ID, r.Severities[0], r.Doc.Title)
		}
		return w.Flush()
	case "json":
		return jsonfmt.WriteJSON(e.out, ruleDocs(all))
	}
	_, err := fmt.Fprint(e.out, rules.Markdown(all))
	return err
}

// ruleDoc is a rule's documentation as JSON.
type ruleDoc struct {
	ID         string      `json:"id"`
	Name       string      `json:"name"`
	Title      string      `json:"title"`
	Why        string      `json:"why"`
	Fix        string      `json:"fix"`
	Severities []string    `json:"severities"`
	Links      []string    `json:"links,omitempty"`
	Since      string      `json:"since"`
	File       string      `json:"file,omitempty"` // of a custom rule
	Params     []ruleParam `json:"params,omitempty"`
}

type ruleParam struct {
	Name    string  `json:"name"`
	Default float64 `json:"default"`
	Unit    string  `json:"unit"`
	Source  string  `json:"source,omitempty"`
}

func ruleDocs(rs []*analyze.Rule) []ruleDoc {
	out := []ruleDoc{}
	for _, r := range rs {
		d := ruleDoc{ID: r.ID, Name: r.Name, Title: r.Doc.Title, Why: r.Doc.Why, Fix: r.Doc.Fix, Links: r.Doc.Links, Since: r.Doc.Since, File: r.File}
		for _, s := range r.Severities {
			d.Severities = append(d.Severities, string(s))
		}
		for _, p := range r.Params {
			d.Params = append(d.Params, ruleParam{p.Name, p.Default, p.Unit, p.Source})
		}
		out = append(out, d)
	}
	return out
}

func newExplain(e *env, g *globals) *cobra.Command {
	var from catalogueFlags
	c := &cobra.Command{
		Use: "explain RULE", Short: "Print a rule's documentation", Args: cobra.ExactArgs(1),
		ValidArgsFunction: func(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
			var ids []string
			for _, r := range rules.All() {
				ids = append(ids, r.ID+"\t"+r.Doc.Title)
			}
			return ids, cobra.ShellCompDirectiveNoFileComp
		},
		RunE: func(_ *cobra.Command, args []string) error {
			cfg, err := readConfig(from.config, from.dirs...)
			if err != nil {
				return err
			}
			r := cfg.findRule(args[0])
			if r == nil {
				var near []string
				for _, x := range cfg.catalogue {
					if strings.HasPrefix(x.ID, strings.ToUpper(args[0][:min(3, len(args[0]))])) {
						near = append(near, x.ID)
					}
				}
				hint := rulesHint
				if len(near) > 0 {
					hint = "similar rules: " + strings.Join(near, ", ")
				}
				return usagef(hint, "unknown rule %q", args[0])
			}
			w := e.text()
			fmt.Fprint(w, rules.Explain(r, words.For(g.lang.code)))
			return w.Flush()
		},
	}
	from.add(c.Flags())
	return c
}
