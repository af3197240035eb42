package cap

import (
	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/internal/advice/look"
	"coldplane/internal/model/kinedb"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// eachKine makes a rule of a check of one kine database.
func eachKine(check func(*analyze.Pass, *kinedb.DB)) func(*analyze.Pass) error {
	return func(p *analyze.Pass) error {
		found := false
		for _, n := range p.All() {
			d, err := kinedb.OnNode.Try(p, n)
			switch {
			case bundle.ReasonOf(err) == bundle.NotCollected:
				continue
			case err != nil:
				p.UnknownErr(bundle.KindStore, n, err)
			case !d.Measured():
				p.UnknownErr(bundle.KindStore, n, d.Err)
			default:
				check(p, d)
			}
			found = true
		}
		if !found {
			return p.NotApplicable("the input has no kine database")
		}
		return nil
	}
}

// offline wraps steps that need the database to themselves. Their hazard gets them the step that stops the server and copies its files.
func offline(steps ...report.Step) []report.Step {
	for i := range steps {
		steps[i].Hazard = report.RewritesSQLite
	}
	return append(steps, report.Step{Text: "Start the server again."})
}

func vacuum(d *kinedb.DB) report.Step {
	return look.Do(msg.Sprintf("Open %s with sqlite3 and run VACUUM. This needs free disk space of twice the data that remains.", d.File.Origin))
}
