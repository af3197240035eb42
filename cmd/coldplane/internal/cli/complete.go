package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"coldplane/internal/evidence/kubetypes"
	"coldplane/report/formats"
	"coldplane/report/words"
	"coldplane/rules"
)

const offeredValues = "coldplane_offered_values"

// commonValues are offered for a flag in every command that has it.
var commonValues = map[string][]string{
	"lang": words.Languages(), "fail-on": {"critical", "high", "medium", "low", "info", "none"}, "target": {"next"},
	"since": nil, "until": nil, "as-of": nil, "node": nil,
}

// offer makes shells complete a flag with some values, and not with files.
func offer(c *cobra.Command, flag string, values ...string) {
	_ = c.Flags().SetAnnotation(flag, offeredValues, values) // the flag exists
}

// completeFlags makes shells complete the flags of c and its subcommands. cobra never frees what is registered.
func completeFlags(c *cobra.Command) {
	// Registering fails only for a flag that is missing or has a function already.
	if f := c.LocalFlags().Lookup("output"); f != nil {
		if names := offeredFormats(f.Usage); names != nil {
			_ = c.RegisterFlagCompletionFunc(f.Name, completeFormats(names))
			_ = c.RegisterFlagCompletionFunc("report", completeReport(names))
		}
	}
	c.LocalFlags().VisitAll(func(f *pflag.Flag) {
		values, ok := f.Annotations[offeredValues]
		if !ok {
			values, ok = commonValues[f.Name]
		}
		if ok {
			_ = c.RegisterFlagCompletionFunc(f.Name, completeList(values...))
		}
	})
	if c.LocalFlags().Lookup("rules") != nil {
		_ = c.RegisterFlagCompletionFunc("rules", completeRules)
	}
	for _, s := range c.Commands() {
		completeFlags(s)
	}
}

// offeredFormats are the formats that the help of -o lists.
func offeredFormats(usage string) (names []string) {
	list, ok := strings.CutPrefix(usage, "output format: ")
	if !ok {
		return nil
	}
	list, _, _ = strings.Cut(list, ". ")
	for name := range strings.SplitSeq(list, ", ") {
		if name == "csv-TABLE" {
			names = append(names, withPrefix(formats.Names(), "csv-")...)
		} else {
			names = append(names, strings.SplitAfter(name, "=")[0]) // jsonpath=TEMPLATE
		}
	}
	return names
}

func completeFormats(names []string) cobra.CompletionFunc {
	return func(_ *cobra.Command, _ []string, typed string) (out []cobra.Completion, d cobra.ShellCompDirective) {
		out, d = withPrefix(names, typed), cobra.ShellCompDirectiveNoFileComp
		if len(out) == 1 && strings.HasSuffix(out[0], "=") {
			d |= cobra.ShellCompDirectiveNoSpace
		}
		return out, d
	}
}

// completeReport offers the format of FORMAT=FILE, and then files.
func completeReport(names []string) cobra.CompletionFunc {
	return func(_ *cobra.Command, _ []string, typed string) (out []cobra.Completion, _ cobra.ShellCompDirective) {
		if strings.Contains(typed, "=") {
			return nil, cobra.ShellCompDirectiveDefault
		}
		for _, name := range withPrefix(names, typed) {
			out = append(out, name+"=")
		}
		return out, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveNoSpace
	}
}

// completeRules offers rule IDs for the last item of a list, which may begin with a minus.
func completeRules(_ *cobra.Command, _ []string, typed string) (out []cobra.Completion, _ cobra.ShellCompDirective) {
	before := typed[:strings.LastIndexAny(typed, ",-")+1]
	for _, r := range rules.All() {
		if strings.Contains(before, ",") { // cobra's script for bash drops a value with both a comma and a description
			out = append(out, before+r.ID)
		} else {
			out = append(out, cobra.CompletionWithDesc(before+r.ID, r.Doc.Title))
		}
	}
	return withPrefix(out, typed), cobra.ShellCompDirectiveNoFileComp
}

// completeTypes offers the built-in resource types for the first argument, and files after it.
func completeTypes(_ *cobra.Command, args []string, typed string) (out []cobra.Completion, _ cobra.ShellCompDirective) {
	if len(args) > 0 {
		return nil, cobra.ShellCompDirectiveDefault
	}
	before := typed[:strings.LastIndexByte(typed, ',')+1]
	for _, group := range kubetypes.Builtin {
		for _, t := range group.Types {
			out = append(out, before+t.Resource)
		}
	}
	slices.Sort(out)
	return withPrefix(slices.Compact(out), typed), cobra.ShellCompDirectiveNoFileComp
}

// completeList offers names for the last item of a comma-separated list.
func completeList(names ...string) cobra.CompletionFunc {
	return func(_ *cobra.Command, _ []string, typed string) (out []cobra.Completion, _ cobra.ShellCompDirective) {
		before := typed[:strings.LastIndexByte(typed, ',')+1]
		for _, name := range names {
			out = append(out, before+name)
		}
		return withPrefix(out, typed), cobra.ShellCompDirectiveNoFileComp
	}
}

func withPrefix(names []string, prefix string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(s string) bool { return !strings.HasPrefix(s, prefix) })
}
