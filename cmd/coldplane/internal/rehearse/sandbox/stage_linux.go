package sandbox

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// ErrUnavailable says that this host cannot make a sandbox.
var ErrUnavailable = errors.New("no sandbox can be made")

// ErrNoBubblewrap is the ErrUnavailable of a host that lacks the program.
var ErrNoBubblewrap = fmt.Errorf("%w: bwrap is not installed", ErrUnavailable)

// Enclose runs this program with args as the stage, and returns its exit code.
func Enclose(ctx context.Context, args []string) (code int, err error) {
	dir, err := os.MkdirTemp("", "coldplane-stage-")
	if err != nil {
		return 0, err
	}
	defer os.Remove(dir)
	plain := syscall.SysProcAttr{Cloneflags: unix.CLONE_NEWPID | unix.CLONE_NEWNS | unix.CLONE_NEWNET, Pdeathsig: syscall.SIGKILL}
	asUser := plain // not for root, who could no longer read the files of other users
	asUser.Cloneflags |= unix.CLONE_NEWUSER
	asUser.UidMappings = []syscall.SysProcIDMap{{HostID: os.Geteuid(), Size: 1}}
	asUser.GidMappings = []syscall.SysProcIDMap{{HostID: os.Getegid(), Size: 1}}
	for _, namespaces := range []*syscall.SysProcAttr{&plain, &asUser} {
		cmd := exec.CommandContext(ctx, "/proc/self/exe", args...)
		cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = os.Stdin, os.Stdout, os.Stderr, namespaces
		cmd.Env = append(os.Environ(), stageVariable+"="+dir)
		cmd.Cancel, cmd.WaitDelay = func() error { return cmd.Process.Signal(syscall.SIGTERM) }, 3*time.Second
		if err = cmd.Start(); err != nil {
			continue
		}
		if err := cmd.Wait(); !cmd.ProcessState.Exited() {
			return 0, cmp.Or(ctx.Err(), err)
		}
		return cmd.ProcessState.ExitCode(), nil
	}
	return 0, fmt.Errorf("%w: creating namespaces: %w", ErrUnavailable, errors.Unwrap(err))
}

// Limits are in bytes.
type Limits struct {
	Memory int64 // of each program
	Disk   int64 // of all scratch files
}

// A Stage is where programs run.
type Stage struct {
	Scratch  string // nothing in it can be executed
	Programs string // for programs that are unpacked
	bwrap    string
	limits   Limits
}

// Open prepares the stage in a process that is Enclosed.
func Open(l Limits) (*Stage, error) {
	dir := os.Getenv(stageVariable)
	s := &Stage{Scratch: filepath.Join(dir, "scratch"), Programs: dir, limits: l}
	interfaces, err := net.Interfaces()
	if err != nil || !Enclosed() || slices.ContainsFunc(interfaces, func(i net.Interface) bool { return i.Flags&net.FlagUp != 0 }) {
		return nil, fmt.Errorf("%w: the process has no network namespace of its own", ErrUnavailable)
	}
	if s.bwrap, err = exec.LookPath("bwrap"); err != nil {
		return nil, ErrNoBubblewrap
	}
	const inert = unix.MS_NOSUID | unix.MS_NODEV
	for _, step := range []func() error{
		func() error { return unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, "") },
		func() error { return unix.Mount("proc", "/proc", "proc", inert|unix.MS_NOEXEC, "") },
		func() error { return unix.Mount("tmpfs", dir, "tmpfs", inert, "mode=700,size=2g") },
		func() error { return os.Mkdir(s.Scratch, 0o700) },
		func() error {
			return unix.Mount("tmpfs", s.Scratch, "tmpfs", inert|unix.MS_NOEXEC, fmt.Sprintf("mode=700,nr_inodes=100000,size=%d", l.Disk))
		},
		func() error { return unix.Setrlimit(unix.RLIMIT_CORE, &unix.Rlimit{}) },
		openLoopback,
	} {
		if err := step(); err != nil {
			return nil, fmt.Errorf("%w: preparing its namespaces: %w", ErrUnavailable, err)
		}
	}
	return s, nil
}
