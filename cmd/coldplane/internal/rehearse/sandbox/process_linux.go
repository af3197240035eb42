package sandbox

import (
	"bytes"
	"context"
	"debug/elf"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// A Command is a program with all that it can see.
type Command struct {
	Program      string // on the host
	Args, Env    []string
	Root         string          // a directory in the stage's Scratch
	ReadOnly     map[string]bool // says of some paths in Root whether they are read-only
	ReadOnlyRoot bool            // says so of the others
}

// A Process is a Command that has been started.
type Process struct {
	Name string
	Done <-chan struct{} // closed when it has ended
	Code int             // valid then; 128 and above for a signal

	kill context.CancelFunc
	mu   sync.Mutex
	log  []byte
}

// Start starts a program, which ends with the context at the latest.
func (s *Stage) Start(ctx context.Context, c Command) (*Process, error) {
	gate, release, err := os.Pipe() // bwrap waits for its end, so that the limit is there before the program is
	if err != nil {
		return nil, err
	}
	defer gate.Close()
	defer release.Close()
	ctx, kill := context.WithCancel(ctx)
	done := make(chan struct{})
	p := &Process{Name: filepath.Base(c.Program), Done: done, kill: kill}
	cmd := exec.CommandContext(ctx, s.bwrap, append([]string{"--args", "3"}, c.options()...)...)
	cmd.Env, cmd.Stdout, cmd.Stderr, cmd.ExtraFiles, cmd.WaitDelay = []string{}, p, p, []*os.File{gate}, 30*time.Second
	if err := cmd.Start(); err != nil {
		kill()
		return nil, err
	}
	go func() {
		_ = cmd.Wait() // the code tells
		if p.Code = cmd.ProcessState.ExitCode(); p.Code < 0 {
			p.Code = 128 + int(syscall.SIGKILL)
		}
		close(done)
	}()
	if err := unix.Prlimit(cmd.Process.Pid, unix.RLIMIT_DATA, &unix.Rlimit{Cur: uint64(s.limits.Memory), Max: uint64(s.limits.Memory)}, nil); err != nil {
		p.Stop()
		return nil, err
	}
	return p, nil
}

// Run runs a program to its end.
func (s *Stage) Run(ctx context.Context, c Command) (*Process, error) {
	p, err := s.Start(ctx, c)
	if err != nil {
		return nil, err
	}
	defer p.Stop()
	<-p.Done
	return p, ctx.Err()
}

func (c Command) options() []string {
	o := []string{"--unshare-all", "--share-net", "--die-with-parent", "--new-session", "--cap-drop", "ALL", "--hostname", "rehearsal", "--bind", c.Root, "/", "--chdir", "/"}
	for _, name := range slices.Sorted(maps.Keys(c.ReadOnly)) { // outer ones first
		inside := path.Clean("/" + name)
		o = append(o, map[bool]string{true: "--ro-bind", false: "--bind"}[c.ReadOnly[name]], filepath.Join(c.Root, inside), inside)
	}
	o = append(o, "--proc", "/proc", "--remount-ro", "/proc", "--dev", "/dev", "--remount-ro", "/dev")
	for _, variable := range c.Env {
		name, value, _ := strings.Cut(variable, "=")
		o = append(o, "--setenv", name, value)
	}
	for _, library := range libraries(c.Program, nil) {
		o = append(o, "--ro-bind", library, library)
	}
	inside := ProgramDir + filepath.Base(c.Program)
	if o = append(o, "--ro-bind", c.Program, inside); c.ReadOnlyRoot {
		o = append(o, "--remount-ro", "/")
	}
	return slices.Concat(o, []string{inside}, c.Args)
}

// libraries adds the loader and the host's libraries that a dynamically linked program needs.
func libraries(file string, found []string) []string {
	f, err := elf.Open(file)
	if err != nil {
		return found // its start will say so
	}
	defer f.Close()
	if section := f.Section(".interp"); section != nil && found == nil {
		loader, _ := section.Data()
		found = append(found, string(bytes.TrimRight(loader, "\x00")))
	}
	names, _ := f.ImportedLibraries()
	for _, name := range names {
		for _, dir := range []string{"/lib/*-linux-*", "/lib64", "/usr/lib"} {
			matches, _ := filepath.Glob(filepath.Join(dir, filepath.Base(name)))
			for _, library := range matches {
				if !slices.Contains(found, library) {
					found = libraries(library, append(found, library))
				}
			}
		}
	}
	return found
}

// Stop kills it and waits for its end.
func (p *Process) Stop() {
	p.kill()
	<-p.Done
}

// Ended reports whether Done is closed.
func (p *Process) Ended() bool {
	select {
	case <-p.Done:
		return true
	default:
		return false
	}
}

// Write keeps the end of its output.
func (p *Process) Write(b []byte) (int, error) {
	const kept = 1 << 20
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.log = append(p.log, b...); len(p.log) > 2*kept {
		p.log = slices.Clone(p.log[len(p.log)-kept:])
	}
	return len(b), nil
}

// Log returns what it has printed.
func (p *Process) Log() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return string(p.log)
}
