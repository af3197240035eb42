package redacted

import (
	"io"
	"sync"

	"coldplane/bundle"
	"coldplane/report"
)

// The search for what looks like a secret can take ten times as long as the analysis of a log, of which a report quotes a few lines.
// So the analysis reads a draft of a large log, which has had every treatment but that search.

// smallestDraft is the size of a log from which a draft saves time.
const smallestDraft = 256 << 10

// Analyze returns the report that an analysis makes of the view's Set. Nothing else may read the view meanwhile.
//
// The analysis redacts each line that it keeps of a draft, as it does for raw files. If the report still has a word that the
// redaction of the whole log overwrites, the analysis runs again without drafts. drafted says that the last run has read
// drafts: nothing of it but the report may then be shown.
func (v *View) Analyze(analysis func() (*report.Report, error)) (r *report.Report, drafted bool, err error) {
	v.drafting.Store(true)
	r, err = analysis()
	v.drafting.Store(false)
	if err != nil {
		return nil, false, err
	}
	shown := sync.OnceValue(func() *wording { return wordingOf(r) })
	for _, once := range v.files.Range {
		log := once.(func() result)()
		if log.final == nil {
			continue
		}
		if leaks, err := shown().hasSecretOf(v.ctx, log.content); err != nil {
			return nil, false, err
		} else if leaks {
			r, err = analysis()
			return r, false, err
		}
		drafted = true
	}
	return r, drafted, nil
}

// draft is log for an analysis.
func (v *View) draft(f *bundle.File, c bundle.Content) result {
	r := v.spool(func(out io.Writer) error { return v.copyLog(out, f, c) })
	if r.err != nil {
		return r
	}
	if r.concealed { // with a part overwritten, the rest of a secret may not look like one
		return v.log(f, c)
	}
	text := r.content
	final := sync.OnceValue(func() result {
		done := v.masked(func(out io.Writer) error { _, err := io.Copy(out, bundle.Reader(shared{text})); return err })
		if done.err != nil {
			done.err = missing(f, bundle.Unreadable, done.err.Error())
		}
		return done
	})
	if text.Size() < smallestDraft {
		return final()
	}
	r.final = final
	return r
}
