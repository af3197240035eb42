package campaign

import (
	"regexp"
	"slices"
)

// A Class says how well a report fits a trial.
type Class string

// The classes of a refusal, and then those of a program that serves.
const (
	Named         Class = "named"
	Unnamed       Class = "unnamed"
	OtherCause    Class = "other cause"
	Harmless      Class = "harmless"
	Latent        Class = "latent" // it serves, but the damaged file is a fault all the same, and is named
	FalseIncident Class = "false incident"
)

// A report is what the campaign reads of coldplane's JSON report.
type report struct {
	Verdict  struct{ Incident, Headline, Summary string }
	Findings []finding
}

type finding struct {
	ID, Rule, Kind, Reason, Component, Confidence, Message string

	Args struct{ Flag, Path string }
}

func (r *report) headline() (finding, bool) {
	i := slices.IndexFunc(r.Findings, func(f finding) bool { return f.ID == r.Verdict.Headline })
	if i < 0 {
		return finding{}, false
	}
	return r.Findings[i], true
}

func (r *report) incident() bool {
	return r.Verdict.Incident == "ongoing" || r.Verdict.Incident == "ended"
}

// vague are the reasons that are true of any refusal, and so are no other cause.
var vague = []string{"", "FatalError", "InvalidFlagValue", "InvalidConfigFile", "FileUnreadable", "MissingFlag"}

// classify judges the report of a trial that was refused or served.
func classify(t Trial, outcome Outcome, r *report) Class {
	class := blamed(t, r)
	switch {
	case outcome != Served:
		return class
	case !r.incident():
		return Harmless
	case t.Kind == File && class == Named:
		return Latent
	}
	return FalseIncident
}

// blamed says whether the headline names the mistake of a trial.
func blamed(t Trial, r *report) Class {
	f, ok := r.headline()
	if !ok || !r.incident() {
		return Unnamed
	}
	says := func(pattern string) bool { return regexp.MustCompile(pattern).MatchString(f.Message) }
	const end = `(?:$|[^\w.-]|\.(?:$| ))`
	flag := regexp.QuoteMeta(t.Flag)
	switch {
	case f.Args.Flag == t.Flag && (f.Component == t.Component || f.Component == "host"), t.Path != "" && f.Args.Path == t.Path:
		return Named
	case says(`^(?:[^"]*because of \S+ and |(?:--\S+ (?:and )?)*)--` + flag + `=`): // one of two flags that conflict
		return Named
	case f.Args.Flag != "", f.Args.Path != "": // whatever the error that it quotes says
		return OtherCause
	case says(`(?:^|[^\w-])--?` + flag + end), t.Path != "" && says(regexp.QuoteMeta(t.Path)+end):
		return Named
	case f.Component != t.Component, f.Kind == "fault" && !slices.Contains(vague, f.Reason):
		return OtherCause
	}
	return Unnamed
}
