package cli

import (
	"bytes"
	"cmp"
	"context"
	"slices"

	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/redacted"
	"coldplane/report"
	"coldplane/report/formats"
	"coldplane/rules"
)

const digestFormat = "digest"

// maxScrubbedForHTML is the size of raw databases up to which an HTML report is worth a scrubbed copy of them.
const maxScrubbedForHTML = 256 << 20

// A redactedReport is the report that a digest is made of.
type redactedReport struct {
	*report.Report                // nil if there is none
	view           *redacted.View // nil for a saved report
}

func hasFormat(outs []output, formats ...string) bool {
	return slices.ContainsFunc(outs, func(o output) bool { return slices.Contains(formats, o.format) })
}

// evaluate returns the report, and that of the redacted evidence if an output needs it. Raw inputs are analyzed twice if both are needed.
func evaluate(ctx context.Context, set *bundle.Set, o rules.Options, outs []output) (r *report.Report, safe redactedReport, err error) {
	o.CaseFile = hasFormat(outs, digestFormat, "html", "json", "yaml")
	if slices.ContainsFunc(outs, func(o output) bool { return o.format != digestFormat }) {
		if r, err = rules.Evaluate(ctx, set, o); err != nil {
			return nil, safe, err
		}
		if !hasFormat(outs, digestFormat) && (!hasFormat(outs, "html") || !set.Redacted() && databaseBytes(r) > maxScrubbedForHTML) {
			return r, safe, nil
		}
	}
	if safe.view, err = redacted.Open(ctx, set); err != nil {
		return nil, safe, err
	}
	if safe.Report = r; r == nil || !set.Redacted() {
		safe.Report, _, err = safe.view.Analyze(func() (*report.Report, error) { return rules.Evaluate(ctx, safe.view.Set, o) })
	}
	return cmp.Or(r, safe.Report), safe, err
}

func databaseBytes(r *report.Report) (n int64) {
	stores, _ := report.Fact[[]report.Store](r, report.FactStore)
	for _, s := range stores {
		n += s.Size
	}
	return n
}

// digest renders the digest and scans it. It is "" without a report.
func (r redactedReport) digest(lang string) (string, error) {
	if r.Report == nil {
		return "", nil
	}
	var b bytes.Buffer
	err := formats.Digest(&b, r.Report, report.Options{Lang: lang, Rules: rules.Docs(rules.All())})
	if err == nil && r.view != nil {
		err = r.view.Scan(b.Bytes())
	}
	if err != nil {
		return "", err
	}
	return b.String(), nil
}
