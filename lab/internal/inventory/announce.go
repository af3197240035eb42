package inventory

import (
	"path"
	"regexp"
	"slices"
	"strings"
)

// A Statement is what a plan, or one of its steps, tells the operator.
type Statement struct {
	Node    string // on which the step runs; "" for all
	Words   string
	Diff    string
	Command string
}

// Partition separates the differences that one of some statements announces from the others.
func Partition(all []Difference, statements []Statement) (announced, unannounced []Difference) {
	for _, d := range all {
		if slices.ContainsFunc(statements, func(s Statement) bool { return s.announces(d) }) {
			announced = append(announced, d)
		} else {
			unannounced = append(unannounced, d)
		}
	}
	return announced, unannounced
}

// announces reports whether the statement tells of a difference.
func (s Statement) announces(d Difference) bool {
	if s.Node != "" && d.Node != Cluster && s.Node != d.Node && !mentions(s.Words, d.Node) {
		return false
	}
	item := d.After
	if item.Value == "" {
		item = d.Before
	}
	switch item.Kind {
	case Renewal:
		return s.renews(d.Source)
	case Content: // a diff belongs to the file that the step's words name
		return mentions(s.Words, shortName(d.Source))
	}
	told := s.Words + "\n" + changedLines(s.Diff)
	all := told + "\n" + escapedDot.Replace(s.Command)
	if slices.ContainsFunc(item.Names, func(name string) bool { return namesSetting(told, s.Command, name) }) {
		return true
	}
	added, removed := changedParts(d, item.Kind)
	switch {
	case len(added) == 0: // a command that has a value does not say that it goes
		return len(removed) > 0 && spellsOut(told, removed)
	case item.Kind == Image:
		return spellsOut(all, added)
	}
	// The new value alone may be there for another setting.
	return spellsOut(all, added) && spellsOut(all, removed)
}

// escapedDot turns the pattern of an address or a name back into that.
var escapedDot = strings.NewReplacer(`\.`, ".", "[.]", ".", `\b`, " ")

var (
	sentenceEnd = regexp.MustCompile(`\.\s|\n`)
	renewsAll   = regexp.MustCompile(`(?i)\b(renew|(re)?issue)s? (\w+ ){0,2}certificates\b`)
	renewsSome  = regexp.MustCompile(`(?i)\b(renew|(re)?issue|new\b)`)
	credential  = regexp.MustCompile(`(?i)certificate|kubeconfig|credential|\.(crt|pem|conf)\b`)
)

// renews reports a sentence that renews the certificates in general, or that of a file.
func (s Statement) renews(file string) bool {
	name := strings.TrimSuffix(strings.TrimSuffix(path.Base(file), path.Ext(file)), "-key")
	named := regexp.MustCompile(`(^|[^\w-]|kube-)` + regexp.QuoteMeta(name) + `($|[^\w-])`)
	return slices.ContainsFunc(sentenceEnd.Split(s.Words, -1), func(sentence string) bool {
		return renewsAll.MatchString(sentence) ||
			renewsSome.MatchString(sentence) && credential.MatchString(sentence) && named.MatchString(sentence)
	})
}

// shortName returns the name of a file without its directory, or that of a component or ConfigMap.
func shortName(source string) string {
	return path.Base(strings.TrimPrefix(strings.TrimPrefix(source, running), configMap))
}

func changedLines(diff string) string {
	var changed strings.Builder
	for line := range strings.Lines(diff) {
		if line[0] == '+' || line[0] == '-' {
			changed.WriteString(line[1:])
		}
	}
	return changed.String()
}

var (
	plainWord = regexp.MustCompile(`^([A-Za-z][a-z]*|.{0,3})$`)
	separator = regexp.MustCompile(`://|[\s,=:\[\]]`)
)

// namesSetting reports that words or a command have the name of a flag or field. A name such as "port", which
// any sentence and the options of any program may have, counts only in words, as --port, port: or port=.
func namesSetting(words, command, name string) bool {
	if plainWord.MatchString(name) {
		return mentions(words, "--"+name) || regexp.MustCompile(`(^|[^\w./-])`+regexp.QuoteMeta(name)+`(:| ?=)`).MatchString(words)
	}
	text := words + "\n" + command
	return mentions(text, name) || mentions(text, "--"+name)
}

// changedParts returns the parts of a value that have come and gone: the entries of a list,
// the host and port of a URL, the repository and tag of an image.
func changedParts(d Difference, kind Kind) (added, removed []string) {
	parts := func(value string) []string {
		if at := strings.LastIndex(value, ":"); kind == Image && at >= 0 {
			return []string{value[:at], value[at+1:]}
		}
		return separator.Split(value, -1)
	}
	only := func(in, notIn string) []string {
		return slices.DeleteFunc(parts(in), func(part string) bool { return part == "" || slices.Contains(parts(notIn), part) })
	}
	return only(d.After.Value, d.Before.Value), only(d.Before.Value, d.After.Value)
}

// spellsOut reports that a text has all of some values, and that none is one which it could have by chance.
func spellsOut(text string, values []string) bool {
	return !slices.ContainsFunc(values, func(value string) bool { return plainWord.MatchString(value) || !mentions(text, value) })
}

// mentions reports that a text has a term which is not part of a longer name, number or path below it.
func mentions(text, term string) bool {
	end := `[^\w.-]`
	if path.IsAbs(term) {
		end = `[^\w./-]`
	}
	return regexp.MustCompile(`(^|[^\w-])` + regexp.QuoteMeta(term) + `($|` + end + `|\.(\s|$))`).MatchString(text)
}
