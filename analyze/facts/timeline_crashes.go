package facts

import (
	"cmp"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/logs/scan"
	"coldplane/bundle"
	"coldplane/internal/diagnosis/observe/process"
	"coldplane/internal/model/health"
	"coldplane/internal/text/gist"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// crashes adds the runs that ended in an error, with their last words, and returns their containers.
func (t *teller) crashes(c *analyze.Ctx) map[*cri.Container]bool {
	h, err := health.OnNode.Get(c)
	if err != nil {
		return nil
	}
	told := map[*cri.Container]bool{}
	for _, p := range health.Programs {
		for _, r := range h.Of(p.Component).Runs {
			if !r.Crashed() || r.EndedAt().IsZero() {
				continue
			}
			source, text, ref := exitOf(p, r)
			if w := r.Words(); w != nil && !w.Orderly {
				text, ref = msg.Sprintf("%s: %s", text, gist.Of(scan.Redact(w.Text))), r.Log.Stream.Ref(w.Line.Number, w.Line.Offset)
				if w.Earlier != nil {
					text = msg.Sprintf("%s (after: %s)", text, gist.Of(scan.Redact(w.Earlier.Text())))
				}
			}
			t.addAbout(p.Component, r.EndedAt(), c.Node().Name, source, text, ref)
			t.kind(report.EventCrash)
			told[r.Container] = true
		}
	}
	return told
}

// exitOf says how a run ended, as the runtime or else its log shows it.
func exitOf(p health.Program, r process.Run) (source string, text msg.Text, ref bundle.Ref) {
	if r.Container != nil {
		return "runtime", containerExit(r.Container), r.Container.Where()
	}
	source, text = string(p.Component), msg.Sprintf("%s exited", p.Component)
	if p.Component == health.Unidentified {
		source, text = r.Log.Stream.File.Name(), msg.Text("the program exited")
	}
	if code := r.ExitCode(); code >= 0 {
		text = msg.Sprintf("%s with code %d", text, code)
	} else if how := cmp.Or(r.Log.Signal, r.Log.Result); how != "" {
		text = msg.Sprintf("%s (%s)", text, how)
	}
	return source, text, r.Log.Stream.Ref(r.Log.Last.Number, r.Log.Last.Offset)
}

func containerExit(x *cri.Container) msg.Text {
	text := msg.Sprintf("container %s exited", x.Name)
	if x.ExitCode != nil {
		text = msg.Sprintf("%s with code %d", text, *x.ExitCode)
	}
	if x.Reason != "" && x.Reason != "Error" {
		text = msg.Sprintf("%s %s", text, x.Reason)
	}
	return text
}
