//go:build linux

// Package rehearse starts a throwaway control plane on a copy of an input, to try a restore, an edit or an upgrade.
package rehearse

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/bundle/redact"
	"coldplane/cmd/coldplane/internal/rehearse/programs"
	"coldplane/cmd/coldplane/internal/rehearse/sandbox"
	"coldplane/cmd/coldplane/internal/rehearse/throwaway"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/model/rehearsed"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules"
	"coldplane/rules/plan"
)

// Options say what to rehearse, and with what.
type Options struct {
	Stage      *sandbox.Stage
	Programs   []string      // directories and image archives
	Analysis   rules.Options // its Target asks for an upgrade
	Encryption []byte        // an EncryptionConfiguration for the drill of a snapshot, or nil
	Features   []string      // --feature-gates and --runtime-config for the API server of a drill
	Accept     []string      // names of gaps, which CheckGapNames has passed
	Timeout    time.Duration
	Progress   func(doing string)
	Log        func(line string) // gets what the programs have printed; may be nil
}

// An InputError says that an input cannot be rehearsed, and what to give instead.
type InputError = programs.Error

type rehearsal struct {
	Options
	ctx    context.Context // ends at the time limit
	engine *analyze.Engine
	shelf  *programs.Shelf
	pki    throwaway.PKI
	result *Result

	dir     string             // the scratch files of the present subject
	running []*sandbox.Process // its programs
}

// Run rehearses each node that has manifests of the control plane, and drills each database that was given by itself.
func Run(ctx context.Context, set *bundle.Set, o Options) (*Result, error) {
	limited, cancel := context.WithTimeout(ctx, o.Timeout)
	defer cancel()
	r := &rehearsal{Options: o, ctx: limited, engine: analyze.New(ctx, set, o.Analysis.Options), shelf: programs.Open(o.Stage, o.Programs),
		result: &Result{APIVersion: report.APIVersion, Kind: "Rehearsal", NotTried: []string{}}}
	if o.Analysis.Target == report.NextMinor {
		r.engine.SetTarget(plan.NextMinor(r.engine))
	}
	backups, nodes, err := r.subjects()
	if err != nil {
		return nil, err
	}
	for _, db := range backups {
		if err := r.play(backupName(db), func() error { return r.drill(db, nodes) }); err != nil {
			return nil, cmp.Or(ctx.Err(), r.withAllLacking(err, backups, nodes))
		}
	}
	for _, n := range nodes {
		if err := cmp.Or(r.play(n.Name, n.rehearse), n.confirm()); err != nil {
			return nil, cmp.Or(ctx.Err(), r.withAllLacking(err, backups, nodes))
		}
	}
	for _, p := range set.Problems {
		r.step(p.Evidence, "input").doubt("This input cannot be used: %s.", p.Detail)
	}
	r.result.Programs = r.shelf.Used
	r.result.mask(r.engine)
	r.result.conclude(r.success(nodes))
	if o.Analysis.Target != "" {
		r.Progress("auditing the upgrade")
		r.result.Audit, err = rules.Evaluate(rehearsed.With(ctx, r.result.forAudit()), set, o.Analysis)
	}
	return r.result, cmp.Or(ctx.Err(), err)
}

func (r *rehearsal) subjects() (backups []*etcddb.DB, nodes []*node, err error) {
	for _, n := range r.engine.Set().All() {
		c := r.engine.Ctx(n)
		dir, err := staticpod.Manifests.Get(c)
		isNode := err == nil && !dir.Mirrored && layout.Of(n).Kubeadm &&
			slices.ContainsFunc(staticpod.Components(), func(name string) bool { return dir.Component(name) != nil || dir.Broken(name) != nil })
		if isNode {
			nodes = append(nodes, &node{rehearsal: r, Node: n, facts: c, manifests: dir})
		}
		databases, _ := etcddb.OnNode.Get(c) // a node need not have one
		for _, db := range databases {
			if !isNode || db.File.Input.Database() != nil {
				backups = append(backups, db)
			}
		}
	}
	switch {
	case r.Analysis.Target != "" && (nodes == nil || r.engine.Ctx(nil).Target() == ""):
		err = &InputError{Problem: "--target needs the files of a kubeadm control plane node, and the input has none", Hint: "pass the bundles of the control plane"}
	case r.Analysis.Target != "":
		backups = nil // they are the old data
	case backups == nil && nodes == nil:
		err = &InputError{Problem: "the input has neither an etcd database nor the manifests of a kubeadm control plane", Hint: "pass an etcd snapshot, a bundle or a copy of /etc/kubernetes"}
	}
	if err == nil && backups == nil && r.Features != nil {
		err = &InputError{Problem: "--feature-gates and --runtime-config are for the drill of a snapshot, and there is none", Hint: "a node starts with the flags of its manifest, so set them there"}
	}
	return backups, nodes, err
}

// errStopped ends the steps of one subject. The last of them says why.
var errStopped = errors.New("stopped")

// play takes the steps of one subject and clears the stage. A failure of the rehearsal itself makes it incomplete.
func (r *rehearsal) play(subject string, steps func() error) (err error) {
	if r.dir, err = os.MkdirTemp(r.Stage.Scratch, ""); err != nil {
		return err
	}
	err = steps()
	for _, p := range slices.Backward(r.running) {
		p.Stop()
	}
	for i := 0; i < len(r.running) && r.Log != nil; i++ {
		for line := range strings.Lines(r.running[i].Log()) {
			r.Log(r.running[i].Name + ": " + redact.String(strings.TrimSpace(line)))
		}
	}
	r.running = nil
	r.result.Steps = slices.DeleteFunc(r.result.Steps, func(s *Step) bool { return err != nil && s.lines() == nil })
	switch _, isInput := errors.AsType[*InputError](err); {
	case isInput, errors.Is(err, sandbox.ErrUnavailable), errors.Is(err, context.Canceled):
		return err
	case err == nil, errors.Is(err, errStopped):
	case r.ctx.Err() != nil:
		r.step(subject, "rehearsal").doubt("The time limit of %s ran out. Raise --timeout.", r.Timeout)
	case errors.Is(err, syscall.ENOSPC):
		r.step(subject, "rehearsal").doubt(outOfDisk)
	default:
		r.step(subject, "rehearsal").doubt("The rehearsal could not go on: %v.", err)
	}
	return os.RemoveAll(r.dir)
}

// step begins one, which is incomplete until it passes or fails.
func (r *rehearsal) step(subject, name string) *Step {
	s := &Step{Subject: subject, Name: name, Outcome: Incomplete}
	r.result.Steps = append(r.result.Steps, s)
	return s
}

// omit names something that is not tried, and on which the question of the rehearsal does not depend.
func (r *rehearsal) omit(format string, args ...any) {
	r.result.NotTried = addOnce(r.result.NotTried, fmt.Sprintf(format, args...))
}

func (r *rehearsal) success(nodes []*node) string {
	var names, sentences []string
	for _, b := range r.result.Backups {
		listed := "its objects"
		if b.Unread > 0 {
			listed = fmt.Sprintf("all but %d of its objects", b.Unread)
		}
		sentences = append(sentences, fmt.Sprintf("%s restores to a control plane that lists %s and takes a write.", b.Path, listed))
	}
	for _, n := range nodes {
		names = append(names, n.Name)
	}
	if r.Analysis.Target != "" {
		return fmt.Sprintf("The new programs start with the manifests that their kubeadm writes for %s.", msg.List(names, 5))
	} else if names != nil {
		sentences = append(sentences, fmt.Sprintf("The control plane starts with the files of %s.", msg.List(names, 5)))
	}
	return strings.Join(sentences, " ")
}

// A root is a directory that stands for a program's or a node's "/". It holds no links.
type root string

func (r *rehearsal) newRoot() (root, error) {
	dir, err := os.MkdirTemp(r.dir, "")
	if err != nil {
		return "", err
	}
	return root(dir), errors.Join(root(dir).mkdir("/tmp"), root(dir).write("/etc/hosts", []byte(localHosts)))
}

const localHosts = "127.0.0.1 localhost\n"

func (r root) path(name string) string { return filepath.Join(string(r), path.Clean("/"+name)) }

func (r root) mkdir(name string) error { return os.MkdirAll(r.path(name), 0o700) }

func (r root) write(name string, content []byte) error {
	return cmp.Or(r.mkdir(path.Dir(name)), os.WriteFile(r.path(name), content, 0o600))
}
