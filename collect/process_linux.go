package collect

import (
	"context"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"coldplane/bundle/hostfacts"
	"coldplane/bundle/redact"
	"coldplane/internal/text/lazyregexp"
)

// known are programs whose arguments are taken, masked by the flags' list.
var known = lazyregexp.New(`^(kube-apiserver|kube-controller|kube-scheduler|kube-proxy|kubelet|etcd|containerd|crio|dockerd|cri-dockerd|haproxy|keepalived|kube-vip|chronyd|ntpd|systemd-timesyn|coredns|k3s|rke2|k0s)`)

const ticks = 100 // USER_HZ, the same on every architecture Linux supports here

// processTable yields what /proc/PID/stat says of every process (proc_pid_stat(5)).
func processTable(boot time.Time) iter.Seq[hostfacts.Process] {
	return func(yield func(hostfacts.Process) bool) {
		dirs, _ := filepath.Glob("/proc/[0-9]*")
		for _, d := range dirs {
			stat := readText(d + "/stat")
			open, shut := strings.IndexByte(stat, '('), strings.LastIndexByte(stat, ')')
			f := strings.Fields(stat[shut+1:])
			if open < 0 || shut < open || len(f) < 22 {
				continue
			}
			p := hostfacts.Process{Comm: stat[open+1 : shut], State: f[0]}
			p.PID, _ = strconv.Atoi(filepath.Base(d))
			p.PPID, _ = strconv.Atoi(f[1])
			if t, err := strconv.ParseInt(f[19], 10, 64); err == nil && !boot.IsZero() {
				at := boot.Add(time.Duration(t) * (time.Second / ticks)).UTC()
				p.StartedAt = &at
			}
			if rss, err := strconv.ParseInt(f[21], 10, 64); err == nil {
				p.RSS = rss * int64(os.Getpagesize())
			}
			if fi, err := os.Stat(d); err == nil {
				p.UID = owner(fi)
			}
			if !yield(p) {
				return
			}
		}
	}
}

func processes(ctx context.Context, boot time.Time) (out []hostfacts.Process) {
	for p := range processTable(boot) {
		if ctx.Err() != nil || len(out) > 32768 {
			break
		}
		if known.MatchString(p.Comm) {
			describe(&p)
		}
		out = append(out, p)
	}
	slices.SortFunc(out, func(a, b hostfacts.Process) int { return a.PID - b.PID })
	return out
}

// describe adds what is taken of a known program.
func describe(p *hostfacts.Process) {
	d := "/proc/" + strconv.Itoa(p.PID)
	cgroup := readText(d + "/cgroup")
	its, _ := os.Readlink(d + "/ns/net")
	nodes, _ := os.Readlink("/proc/1/ns/net")
	p.ContainerID = cgroupID.FindString(cgroup)
	if p.Foreign = foreign(p.UID, cgroup, its != nodes && its != "" && nodes != ""); p.Foreign {
		return
	}
	p.Exe, _ = os.Readlink(d + "/exe")
	if b, err := os.ReadFile(d + "/cmdline"); err == nil && len(b) > 0 {
		p.Args = redact.Args(strings.Split(strings.TrimRight(string(b[:min(len(b), 64<<10)]), "\x00"), "\x00"))
	}
	if fds, err := os.ReadDir(d + "/fd"); err == nil {
		p.OpenFiles = len(fds)
	}
	_, limits, _ := strings.Cut(readText(d+"/limits"), "Max open files")
	if f := strings.Fields(limits); len(f) > 0 {
		p.FileLimit, _ = strconv.ParseInt(f[0], 10, 64)
	}
}

var cgroupID = lazyregexp.New(`[0-9a-f]{64}`)

// foreign reports a process that is not the node's own, whatever it is called: it runs in a
// pod with a network of its own, or a user started it.
func foreign(uid int, cgroup string, ownNetwork bool) bool {
	managed := !strings.Contains(cgroup, "/user.slice/") && (strings.Contains(cgroup, "/system") || cgroupID.MatchString(cgroup))
	return ownNetwork && strings.Contains(cgroup, "kubepods") || otherUser(uid) && !managed
}

// kept are the processes that are named one by one: those of the control plane, whatever
// hangs or is dead, and init, which shows that the whole machine's could be seen.
func kept(all []hostfacts.Process) []hostfacts.Process {
	out := []hostfacts.Process{}
	for _, p := range all {
		if known.MatchString(p.Comm) || p.State == "D" || p.State == "Z" || p.PID == 1 && (p.Comm == "systemd" || p.Comm == "init") {
			out = append(out, p)
		}
	}
	return out
}
