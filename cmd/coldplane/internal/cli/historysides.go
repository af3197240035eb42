package cli

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/rescue/history"
	"coldplane/internal/advice/shell"
	"coldplane/report"
)

// A sidesError is a usage error that lets the user choose one of several histories.
type sidesError struct {
	*history.ForkError
	chosen int // a side that does not exist, or 0
}

func (s *sidesError) Error() string {
	if s.chosen > 0 {
		return fmt.Sprintf("the inputs have no history %d", s.chosen)
	}
	return s.ForkError.Error()
}

// writeSides prints each side with the command line that takes it.
func (s *sidesError) writeSides(w io.Writer, e *env) {
	for i, side := range s.Sides {
		end := "last revision unknown"
		if side.Revision > 0 {
			end = fmt.Sprintf("last revision %d", side.Revision)
		}
		switch {
		case !side.Time.IsZero():
			end += ", about " + bundle.FormatTime(side.Time)
		case !side.Started.IsZero():
			end += ", time unknown (etcd last started at about " + bundle.FormatTime(side.Started) + ")"
		default:
			end += ", time unknown"
		}
		fmt.Fprintf(w, "\nHistory %d: %s\n  From %s\n", i+1, end, report.Visible(strings.Join(side.Sources, ", "), 0))
		if side.Origin != "" {
			fmt.Fprintf(w, "  Note: %s\n", report.Visible(side.Origin, 0))
		}
		fmt.Fprintf(w, "    %s\n", report.VisibleCommand(commandForSide(e, i+1)))
	}
	if len(s.Sides) > 1 {
		fmt.Fprintln(w, "\nChoose one. A restore, --force-new-cluster or a removed wal directory begins a new history,\nso the one with the higher revision need not be the newer one.")
	}
}

// commandForSide is the user's command line with another --history.
func commandForSide(e *env, number int) string {
	words, args := []string{"coldplane"}, e.args
	if e.plugin {
		words = slices.Insert(words, 0, "kubectl")
	}
	for ; len(args) > 0 && args[0] != "--"; args = args[1:] {
		if args[0] == "--history" && len(args) > 1 {
			args = args[1:]
		} else if !strings.HasPrefix(args[0], "--history=") {
			words = append(words, args[0])
		}
	}
	words = slices.Concat(words, []string{"--history", fmt.Sprint(number)}, args)
	for i, word := range words {
		if name := strings.TrimLeft(word, "-"); name != "" || word == "" { // Quote takes a flag for a file
			words[i] = strings.TrimSuffix(word, name) + shell.Quote(name)
		}
	}
	return strings.Join(words, " ")
}
