package sta

import (
	"cmp"
	"path"
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/flagfiles"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/internal/model/blame"
	"coldplane/internal/model/config"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/gist"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// badConfigs reports configuration files that the component does not start with: in a
// version that it no longer reads, or with a fault. It returns the components it named.
func badConfigs(p *analyze.Pass, versions *running.Node) (named []string) {
	files, err := flagfiles.OnNode.Try(p, p.Node())
	if err != nil {
		return nil
	}
	for _, name := range []string{staticpod.APIServer, staticpod.Scheduler} {
		program, v := config.Of(p, p.Node(), name), versionOf(versions, name)
		if program == nil || v == nil || v.Major != 1 {
			continue
		}
		for _, flag := range program.Flags {
			if last, _ := program.Flag(flag.Name); last != flag {
				continue
			}
			c := files[flagfiles.Key{Component: name, Path: path.Clean(flag.Value)}]
			if c == nil {
				continue
			}
			if fault, certain := c.FaultIn(v.Minor); fault != nil {
				file, confidence := cmp.Or(fault.In, c.File), report.Certain
				if !certain {
					confidence = report.Probable
				}
				named = append(named, name)
				p.Report(analyze.Finding{Subject: name + " --" + flag.Name, Severity: report.Critical, Confidence: confidence, Component: runsIn(p, name), Reason: reason.InvalidConfigFile, Args: report.Args{Flag: flag.Name, Path: file.Origin},
					Text:     msg.Sprintf("%s cannot start because %s is invalid. The file %s.", name, file.Origin, fault.Message),
					Evidence: []analyze.Evidence{analyze.See(file.Line(fault.Line), fault.Says), analyze.Context(flag.Ref, flag.Text())},
					Defect:   defect.BadConfigFile{Of: name, Place: msg.Sprintf("%s, line %d", file.Origin, fault.Line)}})
				continue
			}
			if c.Err != nil || c.Removed() == 0 || v.Minor < c.Removed() {
				continue
			}
			named = append(named, name)
			args := report.Args{Flag: flag.Name, Path: c.File.Origin}
			if next := blame.Successor[c.APIVersion]; next != "" {
				args.Change = report.Change{Op: report.ReplaceText, Path: c.File.Origin, Line: c.Line, Old: c.APIVersion, Value: next}
			}
			p.Report(analyze.Finding{Subject: name + " --" + flag.Name, Severity: report.Critical, Component: runsIn(p, name), Reason: reason.InvalidConfigFile, Args: args,
				Text:     msg.Sprintf("%s v%s cannot start because %s has a removed apiVersion. %s was removed in 1.%d.", name, v.Version, c.File.Origin, c.APIVersion, c.Removed()),
				Evidence: []analyze.Evidence{analyze.See(c.File.Line(c.Line), "apiVersion: "+c.APIVersion), analyze.Context(flag.Ref, flag.Text())},
				Defect:   defect.BadConfigFile{Path: c.File.Origin, Line: c.Line, Version: c.APIVersion, Successor: blame.Successor[c.APIVersion]}})
		}
	}
	return named
}

// toldAtStart reports a component that ended last because of its arguments, in its
// own words: they name what no table of ours has.
func toldAtStart(p *analyze.Pass, log *logs.Node, named []string) {
	for _, e := range log.Ended(signature.APIServer | signature.ControllerManager | signature.Scheduler) {
		if e.Class != logs.ClassFlag && e.Class != logs.ClassConfig || slices.Contains(named, e.Component) {
			continue
		}
		text := msg.Sprintf("%s exits with \"%s\".", e.Component, e.Line.Message)
		if !brief(e.Line.Message) {
			text = msg.Sentences(msg.Sprintf("%s exits at startup because %s.", e.Component, causeByClass[e.Class]), msg.Sprintf("Its last error was %s.", quoted(gist.Of(e.Line.Message))))
		}
		p.Report(analyze.Finding{Subject: e.Component + " arguments", Severity: report.Critical, Confidence: report.Probable, ObservedAt: e.Line.Time,
			Reason: e.Reason, Reported: true, BeganEarlier: e.Attempt > 0,
			Text:     text,
			Evidence: []analyze.Evidence{analyze.See(e.Ref(e.Line.Number, e.Line.Offset), e.Line.Excerpt)}})
	}
}
