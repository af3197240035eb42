package cli

import (
	"errors"
	"strconv"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// -n is a namespace or a number of rows, and --top a field or a number of rows, depending on the command.

// otherMeaning is the hint for a flag that was used as in another command, or "".
func otherMeaning(c *cobra.Command, err error) string {
	const namespace = "To see one namespace: coldplane get TYPE INPUT -n NAMESPACE"
	if invalid, ok := errors.AsType[*pflag.InvalidValueError](err); ok && !isNumber(invalid.GetValue()) {
		switch f := invalid.GetFlag(); {
		case f.Name == "rows" && f.Shorthand == "n":
			return "-n is --rows here, a number. " + namespace
		case f.Name == "top":
			return "--top is a number of rows here, e.g. --top 10. To count requests by a field: coldplane audit INPUT --top FIELD"
		}
	}
	unknown, ok := errors.AsType[*pflag.NotExistError](err)
	if !ok {
		return ""
	}
	has := func(name string) bool { return c.Flags().Lookup(name) != nil }
	switch typed := unknown.GetSpecifiedName(); {
	case len(unknown.GetSpecifiedShortnames()) > 1: // perhaps a long flag with one dash
	case typed == "namespace" && c.Flags().ShorthandLookup("n") != nil:
		return c.CommandPath() + " covers all namespaces. " + namespace
	case (typed == "n" || typed == "top") && has("rows"):
		return "for the number of rows, use --rows"
	case (typed == "n" || typed == "rows") && has("top"):
		return "for the number of rows, use --top"
	}
	return ""
}

// rowsNotices are for "audit --top user -n 5", which is valid and counts in the namespace 5.
func rowsNotices(c *cobra.Command) []string {
	if n := flagValues(c, "namespace"); len(n) == 1 && isNumber(n[0]) && c.Flags().Changed("top") && !c.Flags().Changed("rows") {
		return []string{"-n is --namespace here. For the number of rows, use --rows " + n[0]}
	}
	return nil
}

func isNumber(s string) bool {
	_, err := strconv.Atoi(s)
	return err == nil
}
