package analyze

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"coldplane/analyze/logs/signature"
	"coldplane/bundle"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// Options of an analysis.
type Options struct {
	AsOf   time.Time                     // judges expiry, and dates an input that has no collection time; zero: each node's own
	Now    time.Time                     // the present, for the running system's root and for expiry where the input has no time
	Target string                        // Kubernetes version of a pre-upgrade audit, or ""
	Params map[string]map[string]float64 // rule -> parameter -> value
	// Zone is that of the local times of which the input tells none. Without it, they are taken for UTC with a remark.
	Zone *time.Location
	// LatestPatch says that Target names only a minor version, and stands for its latest patch.
	LatestPatch bool
	// Domains are machines that can fail as one, by a name for what they share:
	// a rack, a room, a hypervisor. Only people know them.
	Domains map[string][]string
	Jobs    int // parallel rules and scans; 0 is GOMAXPROCS

	// NoChecksum leaves the SHA-256 at the end of a snapshot unchecked, which is most of
	// the time that reading one takes. It is for callers that only want its objects.
	NoChecksum bool
	// SkipHashCheck checks the pages and records of a snapshot among the inputs, but not its SHA-256. The rules say so.
	SkipHashCheck bool
	// Assume, when set, is asked in the place of a slow check that nearly always holds. If it answers true
	// without waiting for the check, the caller must discard all results unless the check holds.
	Assume func(holds func() bool) bool

	// Signatures are searched for in the same pass over the logs as the built-in ones. They
	// are found only by name, and change no other fact.
	Signatures []signature.Signature

	// Witnesses give times seen inside the evidence, for inputs that do not
	// say when they were taken. The newest wins.
	Witnesses []Witness

	// Clock corrects a time that a node's own clock gave, for comparing nodes; nil
	// takes every clock for right.
	Clock func(c *Ctx, n *bundle.Node, t time.Time) time.Time

	// Kubeadm reports whether a node is laid out by kubeadm; nil means all are.
	Kubeadm func(*Ctx) (ok bool, what string)

	// Mixed says why questions about the cluster as a whole have no meaning for
	// this input, "" when they have; nil means they always have. Rules about the
	// evidence itself (Evidence) are asked all the same.
	Mixed func(*Ctx) string

	// Progress, when set, is called from several goroutines after each
	// question, with how many are done of how many.
	Progress func(done, total int)

	// Reading, when set, is called from several goroutines while a large file is
	// read: its path, and how many of its bytes are done.
	Reading func(path string, done, total int64)

	// Helper is the program that facts may start beside them for what may crash;
	// the zero value says that none can be started.
	Helper Helper

	// Defect is told about panics of ours, for the log.
	Defect func(what string, stack []byte)
}

// A Helper is this program, to be started as a limited child.
type Helper struct {
	Exe string // path of the program
	Dir string // directory for its private files; "" is the temp directory
	// Auto keeps expensive checks to the evidence on which they decide something.
	Auto bool
}

// A Witness returns the newest time it knows on a node, and where it was seen; or
// no time, and why one that is there does not count.
type Witness func(c *Ctx) (time.Time, string)

// AsOf is a time that judges ages and where it comes from.
type AsOf struct {
	Time   time.Time
	Source string // "given", "collection", "inferred", "now"; "" when unknown
	Detail string // what an inferred time was read from, or why none is known
}

// An Engine computes facts and asks rules over one set.
type Engine struct {
	ctx   context.Context
	set   *bundle.Set
	opts  Options
	cache sync.Map // cacheKey -> *cacheEntry

	// In a state that is only supposed: the engine of the evidence, and the facts that differ, by name.
	present *Engine
	assumed map[string]Assumption

	messages msg.Table

	asOfMu sync.Mutex
	asOf   map[*bundle.Node]AsOf
}

// New makes an engine over a set.
func New(ctx context.Context, set *bundle.Set, o Options) *Engine {
	if o.Jobs <= 0 {
		o.Jobs = runtime.GOMAXPROCS(0)
	}
	return &Engine{ctx: ctx, set: set, opts: o, asOf: map[*bundle.Node]AsOf{}}
}

// Render returns the English of a message, for a field of the report. Messages keeps its ID.
func (e *Engine) Render(t msg.Text) string { return e.messages.Render(t) }

// Render is Engine.Render.
func (c *Ctx) Render(t msg.Text) string { return c.engine.Render(t) }

// Render is Engine.Render.
func (p *Pass) Render(t msg.Text) string { return p.engine.Render(t) }

// Messages are the IDs of the texts that this analysis has rendered.
func (e *Engine) Messages() *msg.Table { return &e.messages }

// SetTarget replaces Options.Target with one that follows from facts. Call it before Evaluate.
func (e *Engine) SetTarget(version string) { e.opts.Target = version }

// LatestPatch is that of the Options.
func (e *Engine) LatestPatch() bool { return e.opts.LatestPatch }

// Set is the evidence.
func (e *Engine) Set() *bundle.Set { return e.set }

// Ctx gives access to facts outside a rule, for the report's inventory. n is
// nil for the cluster.
func (e *Engine) Ctx(n *bundle.Node) *Ctx { return &Ctx{engine: e, node: n} }

// Jobs is how many things may run at once.
func (c *Ctx) Jobs() int { return c.engine.opts.Jobs }

// NoChecksum reports that snapshots are not to be hashed; see Options.
func (c *Ctx) NoChecksum() bool { return c.engine.opts.NoChecksum }

// SkipHashCheck reports that snapshots are judged without their SHA-256; see Options.
func (c *Ctx) SkipHashCheck() bool { return c.engine.opts.SkipHashCheck }

// Assume returns the result of a slow check, or true while it is assumed to hold; see Options.
func (c *Ctx) Assume(holds func() bool) bool {
	if assume := c.engine.opts.Assume; assume != nil {
		return assume(holds)
	}
	return holds()
}

// Signatures are the log texts to search for besides the built-in ones; see Options.
func (c *Ctx) Signatures() []signature.Signature { return c.engine.opts.Signatures }

// Helper is the program that facts may start; see Options.
func (c *Ctx) Helper() Helper { return c.engine.opts.Helper }

// Reading tells that a part of a large file has been read.
func (c *Ctx) Reading(path string, done, total int64) {
	if f := c.engine.opts.Reading; f != nil {
		f(path, done, total)
	}
}

// Context is cancelled when the analysis is to stop.
func (c *Ctx) Context() context.Context { return c.engine.ctx }

// AsOf is the time that judges ages on the context's node, or of the cluster.
func (c *Ctx) AsOf() AsOf { return c.engine.AsOf(c.node) }

// Zone is Options.Zone.
func (c *Ctx) Zone() *time.Location { return c.engine.opts.Zone }

// StatedAsOf is the node's collection time, or else the given time; the
// zero time without either. Facts that inference itself reads use it.
func (c *Ctx) StatedAsOf() time.Time {
	o := c.engine.opts
	switch {
	case c.node == nil || !collected(c.node):
		return o.AsOf.UTC()
	case c.node.Live:
		return cmp.Or(o.Now, o.AsOf).UTC()
	}
	return c.node.CollectedAt.UTC()
}

// collected reports that the input says when the node was seen.
func collected(n *bundle.Node) bool { return n.Live || !n.CollectedAt.IsZero() }

func (e *Engine) defect(what string, stack []byte) {
	if e.opts.Defect != nil {
		e.opts.Defect(what, stack)
	}
}

// AsOf decides the time that judges liveness and ages on n, by its own clock. For the cluster
// (nil) it is the newest of its nodes, by a right one. Evidence says nothing of the time after its
// collection, so Options.AsOf counts only if no input has a collection time.
func (e *Engine) AsOf(n *bundle.Node) AsOf {
	if e.present != nil {
		return e.present.AsOf(e.presentNode(n))
	}
	if !e.opts.AsOf.IsZero() && !slices.ContainsFunc(e.set.All(), collected) {
		return e.ReferenceTime(n)
	}
	e.asOfMu.Lock()
	a, ok := e.asOf[n]
	e.asOfMu.Unlock()
	if ok {
		return a
	}
	if n == nil {
		for _, m := range e.set.All() {
			b := e.AsOf(m)
			if e.opts.Clock != nil {
				b.Time = e.opts.Clock(e.Ctx(nil), m, b.Time)
			}
			if b.Time.After(a.Time) || a.Time.IsZero() && a.Detail == "" {
				a = b
			}
		}
	} else {
		a = e.nodeAsOf(n)
	}
	e.asOfMu.Lock()
	e.asOf[n] = a
	e.asOfMu.Unlock()
	return a
}

// ReferenceTime is the time that deadlines are compared with: Options.AsOf, or else AsOf.
func (e *Engine) ReferenceTime(n *bundle.Node) AsOf {
	if !e.opts.AsOf.IsZero() {
		return AsOf{Time: e.opts.AsOf.UTC(), Source: "given"}
	}
	return e.AsOf(n)
}

// ExpiryTime is the time against which certificates on n are checked: the node's reference time,
// else the cluster's, else the present. It is zero only if Options.Now is.
func (e *Engine) ExpiryTime(n *bundle.Node) time.Time {
	return cmp.Or(e.ReferenceTime(n).Time, e.ReferenceTime(nil).Time, e.opts.Now.UTC().Truncate(time.Second))
}

func (e *Engine) nodeAsOf(n *bundle.Node) AsOf {
	if n.Live {
		return AsOf{Time: e.Ctx(n).StatedAsOf(), Source: "now"}
	}
	if !n.CollectedAt.IsZero() {
		return AsOf{Time: n.CollectedAt.UTC(), Source: "collection"}
	}
	var a AsOf
	doubt := ""
	for _, w := range e.opts.Witnesses {
		t, what := e.witness(w, n)
		if t.After(a.Time) {
			a = AsOf{Time: t.UTC(), Source: "inferred", Detail: what}
		} else if t.IsZero() && what != "" {
			doubt = strings.TrimPrefix(doubt+"; "+what, "; ")
		}
	}
	if doubt != "" {
		a.Detail = strings.TrimPrefix(a.Detail+"; "+doubt, "; ")
	}
	return a
}

func (e *Engine) witness(w Witness, n *bundle.Node) (t time.Time, what string) {
	defer func() {
		if r := recover(); r != nil {
			e.defect(fmt.Sprintf("time witness: %v", r), debug.Stack())
			t, what = time.Time{}, ""
		}
	}()
	return w(&Ctx{engine: e, node: n})
}

// Evaluate asks every rule and returns findings and results, both in a fixed
// order. Only a cancelled context is an error.
func (e *Engine) Evaluate(rules []*Rule) ([]report.Finding, []report.Result, error) {
	var passes []*Pass
	for _, r := range rules {
		second := r.Audit && e.opts.Target == ""
		if second && r.Fallback == nil {
			continue
		}
		params := e.params(r)
		if r.Scope == PerCluster {
			passes = append(passes, &Pass{rule: r, engine: e, params: params, second: second})
			continue
		}
		for _, n := range e.set.Nodes {
			passes = append(passes, &Pass{rule: r, engine: e, node: n, params: params, second: second})
		}
		if all := e.set.All(); len(all) > len(e.set.Nodes) && r.Fallback != nil { // a log may lie beside the nodes
			passes = append(passes, &Pass{rule: r, engine: e, node: e.set.Shared, params: params, second: true})
		}
	}
	var g errgroup.Group
	if e.opts.Jobs > 1 {
		g.SetLimit(4 * e.opts.Jobs) // most wait for what another one reads
	} else {
		g.SetLimit(1)
	}
	var done atomic.Int64
	for _, p := range passes {
		g.Go(func() error {
			e.run(p)
			if n := done.Add(1); e.opts.Progress != nil {
				e.opts.Progress(int(n), len(passes))
			}
			return nil
		})
	}
	_ = g.Wait()
	if err := e.ctx.Err(); err != nil {
		return nil, nil, err
	}
	findings, results := []report.Finding{}, []report.Result{}
	for _, p := range passes {
		if p.second && len(p.findings) == 0 && p.err == nil {
			continue
		}
		r := p.result()
		if r.Outcome == report.Fail {
			findings = append(findings, p.findings...)
		}
		results = append(results, r)
	}
	return findings, results, nil
}

// dedupe keeps the gravest of findings with one id.
func dedupe(fs []report.Finding) []report.Finding {
	at := map[string]int{}
	var out []report.Finding
	for _, f := range fs {
		i, ok := at[f.ID]
		if !ok {
			at[f.ID] = len(out)
			out = append(out, f)
			continue
		}
		if f.Severity.Rank() > out[i].Severity.Rank() {
			f.Evidence = append(f.Evidence, out[i].Evidence...)
			out[i] = f
			continue
		}
		for _, ev := range f.Evidence {
			if !slices.Contains(out[i].Evidence, ev) {
				out[i].Evidence = append(out[i].Evidence, ev)
			}
		}
	}
	return out
}

func (e *Engine) params(r *Rule) map[string]float64 {
	m := map[string]float64{}
	for _, p := range r.Params {
		m[p.Name] = p.Default
		if v, ok := e.opts.Params[r.ID][p.Name]; ok {
			m[p.Name] = v
		}
	}
	return m
}

// run asks one question. A panic becomes the outcome "error".
func (e *Engine) run(p *Pass) {
	defer func() {
		if r := recover(); r != nil {
			p.err = fmt.Errorf("%v", r)
			e.defect(fmt.Sprintf("rule %s: %v", p.rule.ID, r), debug.Stack())
		}
	}()
	if e.ctx.Err() != nil {
		p.err = e.ctx.Err()
		return
	}
	if p.node != nil && p.rule.Kubeadm && e.opts.Kubeadm != nil {
		if ok, what := e.opts.Kubeadm(&Ctx{engine: e, node: p.node}); !ok {
			p.na = what
			return
		}
	}
	if p.node == nil && !p.rule.Evidence && e.opts.Mixed != nil {
		if why := e.opts.Mixed(&Ctx{engine: e}); why != "" {
			p.na = why
			return
		}
	}
	attempted := p.attempt()
	switch {
	case p.second && (!attempted || p.node != nil && p.node == e.set.Shared):
		p.unknown = true
	case p.needs():
		p.wants()
		p.err = p.rule.Run(p)
		if attempted && p.Target() == p.attempted {
			p.blame()
		}
	default:
		p.unknown = true
	}
	if f := p.rule.Fallback; f != nil && p.err == nil && (attempted || (p.unknown || f.Always) && p.na == "" && !p.Answered()) {
		p.err = f.Run(p)
	}
	p.crop()
	p.doubt()
	for _, in := range e.set.Inputs {
		if p.node == nil && in.Format == bundle.FormatNodes && !in.Whole() { // whole nodes may lie behind its damage
			p.gap(report.Gap{Evidence: in.Path, Reason: string(bundle.Truncated), Detail: in.Detail})
		}
	}
}

// Answered reports whether the rule has found what its Fallback could only repeat. A note or a
// risk does not keep the logs from showing a fault.
func (p *Pass) Answered() bool {
	return slices.ContainsFunc(p.findings, func(f report.Finding) bool {
		return f.Severity.AtLeast(report.High) || f.Severity == report.Medium && (f.Kind != report.Risk || p.rule.Latent) && f.EndedAt == nil
	})
}

// attempt reports whether the evidence shows a failed upgrade that the rule checks for.
func (p *Pass) attempt() (ok bool) {
	if f := p.rule.Fallback; f != nil && f.Attempted != nil {
		p.attempted, ok = f.Attempted(p)
	}
	return ok
}

// blame turns the risks that block an upgrade into faults: the upgrade has failed.
func (p *Pass) blame() {
	for i, f := range p.findings {
		if f.Kind == report.Risk && f.Severity.Rank() >= report.High.Rank() {
			p.findings[i].Kind = report.Fault
		}
	}
}

// probe computes a fact. What it omitted leaves a part of the question open.
func (p *Pass) probe(f Need, n *bundle.Node) error {
	omitted, err := f.probe(p.engine, n)
	for _, m := range omitted {
		p.miss(m)
		// A flaw keeps the rule from passing, but no Fallback overrules what could be read.
		p.unknown = p.unknown || !m.Reason.Flawed()
	}
	return err
}

// needs computes the needed facts. For a cluster rule a node fact must be
// there on at least one node; the nodes without it are gaps.
func (p *Pass) needs() bool {
	ok := true
	for _, n := range p.rule.Needs {
		if n.info().scope == PerCluster || p.node != nil {
			if err := p.probe(n, p.node); err != nil {
				p.miss(err)
				ok = false
			}
			continue
		}
		any := false
		var errs []error
		for _, node := range p.engine.set.All() {
			if err := p.probe(n, node); err != nil {
				if node.Name != "" {
					errs = append(errs, err)
				}
				continue
			}
			any = true
		}
		for _, err := range errs {
			p.miss(err)
		}
		if !any {
			if len(errs) == 0 {
				kinds := n.info().kinds
				ev := n.info().name
				if len(kinds) > 0 {
					ev = string(kinds[0])
				}
				p.gap(report.Gap{Evidence: ev, Reason: string(bundle.NotCollected)})
			}
			ok = false
		}
	}
	return ok
}

// wants records what would have helped and is not there.
func (p *Pass) wants() {
	for _, n := range p.rule.Wants {
		if n.info().scope == PerCluster || p.node != nil {
			if err := p.probe(n, p.node); err != nil {
				p.miss(err)
			}
			continue
		}
		for _, node := range p.engine.set.Nodes {
			if err := p.probe(n, node); err != nil {
				p.miss(err)
			}
		}
	}
}
