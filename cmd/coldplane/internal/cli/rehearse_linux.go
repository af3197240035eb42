package cli

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/prometheus/procfs"
	"github.com/spf13/cobra"

	"coldplane/cmd/coldplane/internal/rehearse"
	"coldplane/cmd/coldplane/internal/rehearse/programs"
	"coldplane/cmd/coldplane/internal/rehearse/sandbox"
	"coldplane/cmd/coldplane/value"
	"coldplane/report"
)

type rehearseFlags struct {
	analyzeFlags
	programs, accept, gates, apis     []string
	encryption, memory, disk, timeout string
	onControlPlane                    bool
}

func newRehearse(e *env, g *globals) *cobra.Command {
	f := &rehearseFlags{analyzeFlags: analyzeFlags{failOn: "none"}}
	c := &cobra.Command{
		Use:   "rehearse INPUT... --programs DIR",
		Short: "Try a restore, an edit or an upgrade with the real programs",
		Long: `Start a throwaway control plane on a copy of the input, in a sandbox.

  an etcd snapshot       restore it, list every object and make a write
  a bundle or the files  start etcd and the three components with the
  of a kubeadm node      node's flags and configuration files
  those, with --target   let the target's kubeadm write the manifests, start
                         the new programs on the old data, and audit

It needs bubblewrap (bwrap) and downloads nothing. The programs have no network
and see no file of the host. Nothing from the input is executed. -v prints
their logs.

Exit codes: 0 PASSED, 1 FAILED, 2 invalid usage, 3 INCOMPLETE.
With --target, the audit must also be READY for 0.`,
		Example: `  coldplane rehearse snapshot.db --programs v1.34/ --encryption-config enc.yaml
  coldplane rehearse snapshot.db --programs v1.34/ --accept kms
  coldplane rehearse edited-copy/ --programs v1.34/
  coldplane rehearse cp*.tar.zst --programs v1.35/ --target next`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, inputs []string) error {
			if err := keepInputs(c, inputs); err != nil {
				return err
			}
			err := f.run(c.Context(), e, g, inputs)
			if input, ok := errors.AsType[*rehearse.InputError](err); ok {
				return usagef(input.Hint, "%s", input.Problem)
			} else if errors.Is(err, sandbox.ErrNoBubblewrap) {
				return usagef("install the package bubblewrap", "%s", err.Error())
			} else if errors.Is(err, sandbox.ErrUnavailable) {
				return usagef("run as root, and in a container with --privileged. Another user needs user namespaces, which Ubuntu 24.04 and later allow only with an AppArmor profile for coldplane", "%s", err.Error())
			}
			return err
		},
	}
	flags := c.Flags()
	flags.StringArrayVar(&f.programs, "programs", nil, "directory with the programs or their saved images, or one such archive (repeatable)")
	flags.StringVar(&f.target, "target", "", "rehearse and audit an upgrade to this Kubernetes version, e.g. v1.37, or next")
	flags.StringVar(&f.config, "config", "", "configuration file with the parameters and waivers of that audit")
	flags.StringVar(&f.encryption, "encryption-config", "", "the API server's EncryptionConfiguration, to decrypt a snapshot")
	flags.StringSliceVar(&f.gates, "feature-gates", nil, "the API server's --feature-gates, to drill a snapshot")
	flags.StringSliceVar(&f.apis, "runtime-config", nil, "the API server's --runtime-config, to drill a snapshot")
	flags.StringSliceVar(&f.accept, "accept", nil, "pass despite this gap, by the name that an INCOMPLETE result prints, e.g. kms (repeatable)")
	flags.StringVarP(&f.output, "output", "o", "text", "output format: text, json, junit")
	flags.StringVar(&f.out, "out", "", "write the result to this file instead of stdout")
	flags.StringArrayVar(&f.reports, "report", nil, "also write the result to a file, as FORMAT=FILE (repeatable)")
	flags.StringVar(&f.memory, "memory", "", "limit of each program's memory, e.g. 4GiB (default: a third of what is available, at least 1GiB)")
	flags.StringVar(&f.disk, "disk", "", "limit of the scratch files, which are kept in memory (default: as for --memory)")
	flags.StringVar(&f.timeout, "timeout", "20m", "time limit of the programs")
	flags.BoolVar(&f.onControlPlane, "allow-control-plane", false, "run although this host runs a control plane, which may then lack memory or CPU")
	addLimitFlag(flags, &g.limits)
	identityFlag(c, &f.identity)
	f.given = flags.Changed
	return c
}

// run checks the command line, and then runs again inside the sandbox's namespaces.
func (f *rehearseFlags) run(ctx context.Context, e *env, g *globals, inputs []string) error {
	outs, err := outputsOf([]string{"text", "json", "junit"}, f.output, f.out, f.reports)
	if err != nil {
		return err
	}
	o, limits, err := f.rehearsal(e, g)
	if err := cmp.Or(err, rehearse.CheckGapNames(f.accept), f.checkPrograms(inputs)); err != nil {
		return err
	}
	if !sandbox.Enclosed() {
		if name := controlPlaneProcess(); name != "" && !f.onControlPlane {
			return usagef("run it on another machine, or pass --allow-control-plane", "this host runs %s, and a rehearsal would compete with it for memory and CPU", name)
		} else if !e.alone {
			return sandbox.ErrUnavailable
		}
		code, err := sandbox.Enclose(ctx, e.args)
		return cmp.Or(err, error(exitError(code)))
	}
	targets, err := openTargets(outs)
	if err != nil {
		return err
	}
	defer discardAll(targets)
	if o.Stage, err = sandbox.Open(limits); err != nil {
		return err
	}
	r, err := f.rehearse(ctx, e, g, inputs, o)
	if err != nil {
		return err
	}
	for i, out := range outs {
		if err := e.printTo(targets[i], func(e *env) error { return writeRehearsal(e, g, r, out.format) }); err != nil {
			return err
		}
	}
	return map[rehearse.Outcome]error{rehearse.Failed: exitError(exitFindings), rehearse.Incomplete: exitError(exitIncomplete)}[r.Gate()]
}

func (f *rehearseFlags) rehearse(ctx context.Context, e *env, g *globals, inputs []string, o rehearse.Options) (r *rehearse.Result, err error) {
	if f.encryption != "" {
		if o.Encryption, err = os.ReadFile(f.encryption); err != nil {
			return nil, usagef("pass the file that --encryption-provider-config names", "--encryption-config %s: %s", f.encryption, pathError(err))
		}
	}
	g.limits.apply()
	f.spool = o.Stage.Scratch
	if err := f.enter(e, g, inputs); err != nil {
		return nil, err
	}
	set, err := f.open(ctx, e, g, inputs)
	if err != nil {
		return nil, err
	}
	defer set.Close()
	show := newProgress(e, g)
	defer show.done()
	o.Progress, o.Analysis.Reading = func(doing string) { show.step(visible(doing)) }, show.reading
	if g.verbose > 0 {
		o.Log = func(line string) { show.above(func() { fmt.Fprintln(e.err, report.Visible(line, 0)) }) }
	}
	return rehearse.Run(ctx, set, o)
}

func writeRehearsal(e *env, g *globals, r *rehearse.Result, format string) error {
	switch {
	case format == "junit":
		return r.WriteJUnit(e.out)
	case format == "json":
		out := json.NewEncoder(e.out)
		out.SetIndent("", "  ")
		return out.Encode(r)
	case r.Audit != nil:
		if err := (output{format: format}).write(e, &target{}, r.Audit, redactedReport{}, g); err != nil {
			return err
		}
	}
	return r.WriteText(e.out, e.width)
}

// rehearsal turns the flags into options.
func (f *rehearseFlags) rehearsal(e *env, g *globals) (o rehearse.Options, l sandbox.Limits, err error) {
	f.gate, o.Programs, o.Accept = f.target != "", f.programs, f.accept
	if len(f.gates) > 0 {
		o.Features = append(o.Features, "--feature-gates="+strings.Join(f.gates, ","))
	}
	if len(f.apis) > 0 {
		o.Features = append(o.Features, "--runtime-config="+strings.Join(f.apis, ","))
	}
	if o.Analysis, _, err = f.analyzeFlags.options(e, g); err != nil {
		return o, l, err
	}
	if o.Timeout, _ = value.Duration(f.timeout); o.Timeout <= 0 {
		return o, l, usagef("examples: 90s, 30m", "invalid --timeout %q", f.timeout)
	}
	share := int64(1 << 30)
	if proc, err := procfs.NewDefaultFS(); err == nil {
		if m, err := proc.Meminfo(); err == nil && m.MemAvailableBytes != nil {
			share = max(share, int64(*m.MemAvailableBytes/3))
		}
	}
	limit := func(flag, text string) int64 {
		n, _ := value.Size(text)
		if text != "" && n < 1<<20 {
			err = usagef("examples: 512MiB, 4GiB", "invalid %s %q", flag, text)
		}
		return cmp.Or(n, share)
	}
	l = sandbox.Limits{Memory: limit("--memory", f.memory), Disk: limit("--disk", f.disk)}
	return o, l, err
}

// checkPrograms refuses programs that came with an input. The running system's root is nobody else's.
func (f *rehearseFlags) checkPrograms(inputs []string) error {
	const hint = "name a directory of your own with etcd and the programs of Kubernetes, or with their saved images"
	if len(f.programs) == 0 {
		return usagef(hint, "rehearse needs --programs")
	}
	resolved := func(name string) string {
		name, _ = filepath.Abs(name)
		name, _ = filepath.EvalSymlinks(name) // "" if it does not exist
		return name + "/"
	}
	for _, place := range f.programs {
		if _, err := os.Stat(place); err != nil {
			return usagef(hint, "--programs %s: %s", place, pathError(err))
		}
		for _, input := range inputs {
			in := resolved(input)
			if len(in) <= 2 {
				continue
			}
			holdsPrograms := slices.ContainsFunc(programs.Dirs(place), func(dir string) bool { return strings.HasPrefix(resolved(dir), in) })
			isAmongImages := programs.IsArchive(input) && resolved(filepath.Dir(input)) == resolved(place)
			if holdsPrograms || isAmongImages {
				return usagef(hint, "--programs %s overlaps the input %s, and nothing from an input is executed", place, input)
			}
		}
	}
	return nil
}

// controlPlaneProcess names a program of a control plane that runs on this host, or returns "". Other rehearsals do not count.
func controlPlaneProcess() string {
	all, _ := procfs.AllProcs() // the manifest still tells
	for _, p := range all {
		name, _ := p.Comm()
		if words, _ := p.CmdLine(); len(words) > 0 && !strings.HasPrefix(words[0], sandbox.ProgramDir) && slices.Contains([]string{"kube-apiserver", "etcd", "k3s-server", "kubelite"}, name) {
			return name
		}
	}
	if _, err := os.Stat("/etc/kubernetes/manifests/kube-apiserver.yaml"); err == nil {
		return "kube-apiserver"
	}
	return ""
}
