package campaign

import (
	"encoding/json"
	"regexp"
	"slices"

	"coldplane/lab/internal/runner"
	"coldplane/lab/internal/verdict"
)

// The outcomes of a program that serves, besides verdict.Harmless.
const (
	Latent        verdict.Outcome = "latent" // the damaged file is a fault all the same, and is named
	FalseIncident verdict.Outcome = "false incident"
)

func hasIncident(r *runner.Report) bool {
	return r.Verdict.Incident == "ongoing" || r.Verdict.Incident == "ended"
}

// vague are the reasons that are true of any refusal, and so are no other cause.
var vague = []string{"", "FatalError", "InvalidFlagValue", "InvalidConfigFile", "FileUnreadable", "MissingFlag"}

// classify judges the report of a trial that was refused or served.
func classify(t Trial, outcome Outcome, r *runner.Report) verdict.Outcome {
	switch {
	case outcome != Served:
		return verdict.Of(r, verdict.Truth{Fit: t.fit, DataIntact: true}).Outcome
	case !hasIncident(r):
		return verdict.Harmless
	case t.Kind == File && t.fit(r) == verdict.Exact:
		return Latent
	}
	return FalseIncident
}

// fit says whether the headline names the mistake of a trial.
func (t Trial) fit(r *runner.Report) verdict.Fit {
	f, ok := r.Headline()
	if !ok || !hasIncident(r) {
		return verdict.Vague
	}
	var args struct{ Flag, Path string }
	_ = json.Unmarshal(f.Args, &args) // a finding may have none
	says := func(pattern string) bool { return regexp.MustCompile(pattern).MatchString(f.Message) }
	const end = `(?:$|[^\w.-]|\.(?:$| ))`
	flag := regexp.QuoteMeta(t.Flag)
	switch {
	case args.Flag == t.Flag && (f.Component == t.Component || f.Component == "host"), t.Path != "" && args.Path == t.Path:
		return verdict.Exact
	case says(`^(?:[^"]*because of \S+ and |(?:--\S+ (?:and )?)*)--` + flag + `=`): // one of two flags that conflict
		return verdict.Exact
	case args.Flag != "", args.Path != "": // whatever the error that it quotes says
		return verdict.Other
	case says(`(?:^|[^\w-])--?` + flag + end), t.Path != "" && says(regexp.QuoteMeta(t.Path)+end):
		return verdict.Exact
	case f.Component != t.Component, f.Kind == "fault" && !slices.Contains(vague, f.Reason):
		return verdict.Other
	}
	return verdict.Vague
}
