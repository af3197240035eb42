package auditview

import (
	"cmp"
	"container/heap"
	"context"
	"io"
	"strconv"
	"strings"
	"time"

	"coldplane/internal/evidence/auditlog"
	"coldplane/internal/model/audittrail"
)

// sortWindow is the memory in which requests are put in the order of their Time: about
// 18,000 of them. A log has them in the order in which they were answered.
const sortWindow = 12 << 20

// List writes the requests that match, the oldest first.
func List(ctx context.Context, w io.Writer, t *audittrail.Trail, f *Filter, o Output) (Summary, error) {
	out := o.open(w, listColumns)
	var (
		sum    Summary
		window byTime
		size   int
	)
	writeOldest := func() {
		r := heap.Pop(&window).(*held)
		size -= r.Size()
		out.row(newRequest(&r.Request))
	}
	cov, err := t.Requests(ctx, func(r audittrail.Request) bool {
		if f.Match(&r.Event) {
			sum.Matched++
			heap.Push(&window, &held{r, sum.Matched})
			for size += r.Size(); size > sortWindow; {
				writeOldest()
			}
		}
		return out.err == nil
	})
	if err != nil {
		return sum, err
	}
	for len(window) > 0 && out.err == nil {
		writeOldest()
	}
	sum.cover(cov)
	return sum, out.close(sum)
}

type held struct {
	audittrail.Request
	order int
}

// byTime is a heap.
type byTime []*held

func (h byTime) Len() int      { return len(h) }
func (h byTime) Swap(i, j int) { h[i], h[j] = h[j], h[i] }
func (h byTime) Less(i, j int) bool {
	return cmp.Or(h[i].Time.Compare(h[j].Time), h[i].order-h[j].order) < 0
}
func (h *byTime) Push(x any) { *h = append(*h, x.(*held)) }
func (h *byTime) Pop() any {
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}

// A request is one row of the list.
type request struct {
	Time           time.Time `json:"time"`
	Node           string    `json:"node"`
	User           string    `json:"user"`
	Impersonated   string    `json:"impersonatedUser,omitempty"`
	Groups         []string  `json:"groups,omitempty"`
	Verb           string    `json:"verb"`
	Group          string    `json:"apiGroup,omitempty"`
	Version        string    `json:"apiVersion,omitempty"`
	Resource       string    `json:"resource,omitempty"`
	Subresource    string    `json:"subresource,omitempty"`
	Namespace      string    `json:"namespace,omitempty"`
	Name           string    `json:"name,omitempty"`
	URI            string    `json:"uri,omitempty"`
	Code           int       `json:"code,omitempty"`
	DryRun         bool      `json:"dryRun,omitempty"`
	Deprecated     bool      `json:"deprecated,omitempty"`
	RemovedRelease string    `json:"removedRelease,omitempty"`
	UserAgent      string    `json:"userAgent,omitempty"`
	SourceIPs      []string  `json:"sourceIPs,omitempty"`
	ID             string    `json:"auditID,omitempty"`
	File           string    `json:"file"`
	Line           int       `json:"line"`

	event *auditlog.Event
}

func newRequest(r *audittrail.Request) *request {
	return &request{
		Time: r.Time, Node: r.Node(), User: checked(r.User), Impersonated: checked(r.Impersonated), Groups: checkedAll(r.Groups), Verb: r.Verb,
		Group: r.Group, Version: r.Version, Resource: r.Resource, Subresource: r.Subresource, Namespace: checked(r.Namespace), Name: checked(r.Name),
		URI: checkedURI(r.SafeURI()), Code: r.Code, DryRun: r.DryRun, Deprecated: r.Deprecated, RemovedRelease: r.RemovedRelease,
		UserAgent: r.UserAgent, SourceIPs: r.SourceIPs, ID: maskedID(r.ID), File: r.Ref().Path, Line: r.Line, event: &r.Event,
	}
}

var listColumns = layout{
	kind: "AuditRequests",
	text: strings.Fields("TIME USER VERB RESOURCE OBJECT CODE AGENT SOURCE"),
	csv: strings.Fields("time node user impersonatedUser verb apiGroup apiVersion resource subresource namespace name uri code dryRun " +
		"deprecated removedRelease userAgent sourceIPs auditID file line"),
}

func (r *request) text() []string {
	user, verb, object := r.User, r.Verb, r.Name
	if r.Impersonated != "" {
		user += " as " + r.Impersonated
	}
	if r.DryRun {
		verb += " (dry run)"
	}
	if r.Namespace != "" && r.Resource != "namespaces" {
		object = r.Namespace + "/" + r.Name
	}
	agent, _, _ := strings.Cut(r.UserAgent, " (") // the platform and the commit follow
	return []string{r.Time.Format(time.DateTime), user, verb, resourceOf(r.event), object, r.code(), agent, strings.Join(r.SourceIPs, ",")}
}

func (r *request) csv() []string {
	return []string{r.Time.Format(time.RFC3339Nano), r.Node, r.User, r.Impersonated, r.Verb, r.Group, r.Version, r.Resource, r.Subresource,
		r.Namespace, r.Name, r.URI, r.code(), strconv.FormatBool(r.DryRun), strconv.FormatBool(r.Deprecated), r.RemovedRelease,
		r.UserAgent, strings.Join(r.SourceIPs, " "), r.ID, r.File, strconv.Itoa(r.Line)}
}

func (r *request) code() string {
	if r.Code == 0 {
		return ""
	}
	return strconv.Itoa(r.Code)
}

// resourceOf names what a request is for as --resource takes it, or else by its path.
func resourceOf(e *auditlog.Event) string {
	name := e.Resource
	if name == "" {
		name, _, _ = strings.Cut(e.SafeURI(), "?")
		return checked(name)
	}
	if e.Group != "" {
		name += "." + e.Group
	}
	if e.Subresource != "" {
		name += "/" + e.Subresource
	}
	return name
}
