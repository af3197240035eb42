package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"coldplane/analyze/objects"
	"coldplane/cmd/coldplane/internal/audit/auditview"
	"coldplane/cmd/coldplane/internal/etcd/etcdview"
	"coldplane/cmd/coldplane/internal/get/kubeget"
	"coldplane/cmd/coldplane/internal/logs"
	"coldplane/cmd/coldplane/internal/mcpserver"
	"coldplane/report"
	"coldplane/report/certtable"
)

func addTools(s *mcpserver.Server[*openCase]) {
	mcpserver.Add(s, "digest", "The case on a few pages: what fails, errors, changes, unusual settings and coldplane's verdict. Call this first.", (*openCase).digest)
	mcpserver.Add(s, "findings", "coldplane's report, with the evidence and the recovery plan.", (*openCase).findings)
	mcpserver.Add(s, "logs", "Search the logs of all nodes in time order, or list their distinct errors.", (*openCase).logs)
	mcpserver.Add(s, "audit", "Who did what: the requests in the API server's audit logs in time order, without their bodies, or counted by user.", (*openCase).audit)
	mcpserver.Add(s, "timeline", "Starts, exits, known log messages and changes in time order, or the story of the latest incident.", (*openCase).timeline)
	mcpserver.Add(s, "objects", "Kubernetes objects as kubectl get shows them, also earlier states, deleted objects and the history of one object.", (*openCase).objects)
	mcpserver.Add(s, "etcd", "What fills the etcd database, its status, its members, or its recent writes and deletions.", (*openCase).etcd)
	mcpserver.Add(s, "certificates", "All certificates with their expiry, trust chain, key and usage.", (*openCase).certificates)
	mcpserver.Add(s, "list_files", "The files of the nodes with mode, owner, size and time. A bundle has processes, mounts, sockets and firewalls in /host, and probes in /probe.", (*openCase).listFiles)
	mcpserver.Add(s, "read_file", "One of the files of list_files, redacted and with line numbers.", (*openCase).readFile)
}

func (c *openCase) digest(_ context.Context, _ mcpserver.Paged, out mcpserver.Output) error {
	text, err := redactedReport{c.report, c.View}.digest(c.globals.lang.code)
	fmt.Fprint(out.Text, text)
	return err
}

type findingsArgs struct {
	mcpserver.Paged
	Wide bool `json:"wide,omitempty" jsonschema:"also minor findings, dismissed errors and the result of each check"`
}

func (c *openCase) findings(_ context.Context, a findingsArgs, out mcpserver.Output) error {
	format := "text"
	if a.Wide {
		format = "wide"
	}
	return withHints(out, findingsHints, func(out mcpserver.Output) error {
		return output{format: format}.write(c.env(out), nil, c.report, redactedReport{}, c.globals)
	})
}

type logsArgs struct {
	mcpserver.Paged
	Grep      string `json:"grep,omitempty" jsonschema:"text or a regular expression; ignores case unless it has a capital letter"`
	Errors    bool   `json:"errors,omitempty" jsonschema:"list each distinct error once, new ones first"`
	Level     string `json:"level,omitempty" jsonschema:"only this level and above: info, warning, error or fatal"`
	Log       string `json:"log,omitempty" jsonschema:"a log or a line as other tools cite it, such as cp1:etcd/1.log:97"`
	Context   int    `json:"context,omitempty" jsonschema:"entries to show before and after each match"`
	Since     string `json:"since,omitempty" jsonschema:"a time, a time of day or a duration before the end of the input, such as 2026-01-31 08:00, 03:24 or 10m"`
	Until     string `json:"until,omitempty" jsonschema:"in the same forms as since"`
	Node      string `json:"node,omitempty" jsonschema:"only this node"`
	Component string `json:"component,omitempty" jsonschema:"only these components, such as etcd,apiserver,kubelet"`
}

// commaList splits an argument that may be empty.
func commaList(s string) []string {
	return strings.FieldsFunc(s, func(r rune) bool { return r == ',' || r == ' ' })
}

func (c *openCase) logs(ctx context.Context, a logsArgs, out mcpserver.Output) error {
	f := &logsFlags{output: "text", errors: a.Errors, query: logs.Query{Level: a.Level, Context: a.Context, Nodes: commaList(a.Node), Components: commaList(a.Component)}}
	q := &f.query
	if a.Context < 0 || a.Context > logs.MaxContext || a.Errors && a.Context > 0 {
		return usagef("for more, use since and until", "context must be from 0 to %d, and 0 with errors", logs.MaxContext)
	}
	if a.Grep != "" {
		q.Grep = []string{a.Grep}
	}
	if a.Log != "" {
		if q.Cited = []logs.Citation{logs.Cite(a.Log)}; q.CitesLine() && !a.Errors {
			q.Context = cmp.Or(q.Context, citedContext)
		}
	}
	within, err := periodFlags{since: a.Since, until: a.Until}.parse(c.now())
	if err = cmp.Or(err, q.Compile()); err == nil {
		err = f.print(ctx, c.env(out), c.globals, c.eng, within, &target{})
	}
	if errors.Is(err, exitError(exitIncomplete)) { // the notes name the logs
		return nil
	}
	return logsError(err)
}

type auditArgs struct {
	mcpserver.Paged
	Verb      string `json:"verb,omitempty" jsonschema:"only these verbs, such as create,patch; delete includes deletecollection and evictions"`
	Resource  string `json:"resource,omitempty" jsonschema:"only these resources, such as ns,secret,deployments.apps,pods/exec"`
	Name      string `json:"name,omitempty" jsonschema:"only objects with these names; * stands for any text"`
	Namespace string `json:"namespace,omitempty" jsonschema:"only these namespaces; * stands for any text"`
	User      string `json:"user,omitempty" jsonschema:"only requests by these users, or impersonating them; * stands for any text"`
	Code      string `json:"code,omitempty" jsonschema:"only these HTTP statuses, such as 403,5xx"`
	Since     string `json:"since,omitempty" jsonschema:"a time, a time of day or a duration before the end of the input, such as 2026-01-31 08:00, 03:24 or 10m"`
	Until     string `json:"until,omitempty" jsonschema:"in the same forms as since"`
	Top       string `json:"top,omitempty" jsonschema:"count the requests by user, agent, resource or namespace"`
}

func (c *openCase) audit(ctx context.Context, a auditArgs, out mcpserver.Output) error {
	f := &auditFlags{output: "text", top: a.Top, since: a.Since, until: a.Until, terms: auditview.Terms{Verbs: commaList(a.Verb), Resources: commaList(a.Resource),
		Names: commaList(a.Name), Namespaces: commaList(a.Namespace), Codes: commaList(a.Code)}}
	for user := range strings.FieldsFuncSeq(a.User, func(r rune) bool { return r == ',' }) { // a name may have blanks
		f.terms.Users = append(f.terms.Users, strings.TrimSpace(user))
	}
	filter, within, err := f.parse(c.now())
	if err == nil {
		err = f.print(ctx, c.env(out), c.globals, c.eng, filter, within, &target{})
	}
	if errors.Is(err, exitError(exitIncomplete)) { // the notes name the logs
		return nil
	}
	return err
}

type timelineArgs struct {
	mcpserver.Paged
	Changes   bool   `json:"changes,omitempty" jsonschema:"only what changed on the nodes and in the cluster"`
	Summary   bool   `json:"summary,omitempty" jsonschema:"the story of the latest incident, also if it is over"`
	Details   bool   `json:"details,omitempty" jsonschema:"the summary with all steps, the impact, the evidence and what is not known"`
	Since     string `json:"since,omitempty" jsonschema:"a time, a time of day or a duration before the end of the input, such as 2026-01-31 08:00, 03:24 or 10m"`
	Until     string `json:"until,omitempty" jsonschema:"in the same forms as since"`
	Node      string `json:"node,omitempty" jsonschema:"only this node"`
	Component string `json:"component,omitempty" jsonschema:"only these components, such as etcd,apiserver,kubelet"`
}

func (c *openCase) timeline(_ context.Context, a timelineArgs, out mcpserver.Output) error {
	f := &timelineFlags{output: "text", changes: a.Changes, summary: a.Summary, nodes: commaList(a.Node), components: commaList(a.Component)}
	if a.Details {
		f.output, f.summary = "markdown", true
	}
	within, err := periodFlags{since: a.Since, until: a.Until}.parse(c.now())
	if err = cmp.Or(err, f.check()); err != nil {
		return err
	}
	return withHints(out, timelineHints, func(out mcpserver.Output) error { return f.print(c.env(out), c.globals, c.report, within, &target{}) })
}

type objectsArgs struct {
	mcpserver.Paged
	Type          string `json:"type" jsonschema:"as in kubectl, such as pods, deploy or applications.argoproj.io"`
	Name          string `json:"name,omitempty" jsonschema:"of one object"`
	Namespace     string `json:"namespace,omitempty" jsonschema:"default: all namespaces"`
	Selector      string `json:"selector,omitempty" jsonschema:"label selector"`
	FieldSelector string `json:"field_selector,omitempty" jsonschema:"field selector"`
	Output        string `json:"output,omitempty" jsonschema:"text (default), wide, name, yaml or json"`
	At            string `json:"at,omitempty" jsonschema:"the state at this time, or this long before the end of the input"`
	Rev           int64  `json:"rev,omitempty" jsonschema:"the state at this etcd revision"`
	Deleted       bool   `json:"deleted,omitempty" jsonschema:"deleted objects with their last values"`
	History       bool   `json:"history,omitempty" jsonschema:"each revision of the named object, with its writer and diff, the newest first"`
	Database      uint   `json:"database,omitempty" jsonschema:"which of several databases to read, by its number"`
}

func (c *openCase) objects(ctx context.Context, a objectsArgs, out mcpserver.Output) error {
	known := []string{"text", "wide", "name", "yaml", "json"}
	f := &getFlags{history: a.History, newestFirst: true,
		storeFlags: storeFlags{output: cmp.Or(a.Output, "text"), formats: strings.Join(known, ", "), to: &target{}},
		viewFlags:  viewFlags{rev: a.Rev, at: a.At, deleted: a.Deleted},
		request:    kubeget.Request{Namespace: a.Namespace, AllNamespaces: a.Namespace == "" && !a.History, Labels: a.Selector, Fields: a.FieldSelector, Limit: maxGetRows}}
	if a.Database > 0 {
		f.database = fmt.Sprint(a.Database)
	}
	if err := choose("output", &f.output, known...); err != nil {
		return err
	}
	e := c.env(out)
	format, err := f.parse(e, append([]string{a.Type}, strings.Fields(a.Name)...))
	if err != nil {
		return getError(err, "the input", false)
	}
	s, err := c.stores()
	if err != nil {
		return err
	}
	return f.print(ctx, e, c.globals, s, "the input", format)
}

type etcdArgs struct {
	mcpserver.Paged
	View string `json:"view,omitempty" jsonschema:"top (default), status, members or history"`
	Rows uint16 `json:"rows,omitempty" jsonschema:"of each table of top and history; default 20"`
}

func (c *openCase) etcd(ctx context.Context, a etcdArgs, out mcpserver.Output) (err error) {
	rows := cmp.Or(int(a.Rows), 20)
	name, e := cmp.Or(a.View, "top"), c.env(out)
	if err := choose("view", &name, "top", "status", "members", "history"); err != nil {
		return err
	}
	s, err := c.stores()
	if err != nil {
		return err
	}
	if len(s.dbs) == 0 {
		return usagef("the digest says what the input has", "the input has no etcd database")
	}
	var v view
	switch name {
	case "top":
		v, err = etcdview.TopOf(s.eng, s.dbs, rows), s.readable()
	case "status":
		v, err = etcdview.StatusOf(ctx, s.eng, s.dbs)
	case "members":
		v, err = etcdview.MembershipsOf(s.dbs), s.readable()
	case "history":
		var set *objects.Set
		if set, err = s.chosen(e); err == nil {
			v = etcdview.HistoryOf(set, rows)
		}
	}
	if err != nil {
		return err
	}
	return withHints(out, etcdHints, func(out mcpserver.Output) error { return printView(c.env(out), &target{}, "text", v) })
}

type certificatesArgs struct {
	mcpserver.Paged
	Details bool   `json:"details,omitempty" jsonschema:"JSON with the subject, issuer and names (SANs) of each"`
	Node    string `json:"node,omitempty" jsonschema:"only this node"`
	Path    string `json:"path,omitempty" jsonschema:"only files whose path contains this text, such as etcd/peer"`
}

func (c *openCase) certificates(_ context.Context, a certificatesArgs, out mcpserver.Output) error {
	format, lang := "text", c.globals.lang.code
	if a.Details {
		format = "json"
	}
	r := *c.report
	r.Findings = slices.DeleteFunc(slices.Clone(r.Findings), func(f report.Finding) bool { return !strings.HasPrefix(f.Rule, "PKI") })
	r.Results = slices.DeleteFunc(slices.Clone(r.Results), func(x report.Result) bool { return !strings.HasPrefix(x.Rule, "PKI") })
	table := certtable.New(translated(&r, lang))
	if err := a.narrow(table); err != nil {
		return err
	}
	return withHints(out, certificatesHints, func(out mcpserver.Output) error {
		return certtable.Formats()[format](out.Text, table, report.Options{Lang: lang})
	})
}

// narrow keeps the chosen rows. A finding stays unless it is only about other rows, or about another node.
func (a certificatesArgs) narrow(t *certtable.Table) error {
	if a.Node+a.Path == "" || len(t.Certificates) == 0 {
		return nil
	}
	var nodes []string
	ofChosen := map[string]bool{} // by the findings that are about a row
	t.Certificates = slices.DeleteFunc(t.Certificates, func(c report.Certificate) bool {
		chosen := cmp.Or(a.Node, c.Node) == c.Node && strings.Contains(cmp.Or(c.Origin, c.Path), a.Path)
		for _, id := range c.Findings {
			ofChosen[id] = ofChosen[id] || chosen
		}
		nodes = append(nodes, c.Node)
		return !chosen
	})
	if slices.Sort(nodes); len(t.Certificates) == 0 {
		return usagef("omit node and path to see all. Nodes with certificates: "+strings.Join(slices.Compact(nodes), ", "), "no certificate matches")
	}
	t.Findings = slices.DeleteFunc(t.Findings, func(f report.Finding) bool {
		if chosen, ofRow := ofChosen[f.ID]; ofRow {
			return !chosen
		}
		return a.Node != "" && f.Node != "" && f.Node != a.Node
	})
	return nil
}
