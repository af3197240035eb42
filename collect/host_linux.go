package collect

import (
	"bufio"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"

	"coldplane/bundle/hostfacts"
	"coldplane/bundle/mountinfo"
	"coldplane/bundle/redact"
)

// host writes the facts of the machine: see package hostfacts for the files.
func (r *run) host(ctx context.Context, s *sink) error {
	start := r.o.Now().UTC()
	mono := time.Now() //nolint:forbidigo // monotonic part only
	boot := bootTime()
	s.json(hostfacts.NodePath, hostNode(boot))
	procs := processes(ctx, boot)
	s.json(hostfacts.ProcessesPath, kept(procs))
	s.json(hostfacts.SocketsPath, sockets(ctx, procs))
	s.json(hostfacts.MountsPath, mounts(ctx, r.root))
	s.json(hostfacts.BlocksPath, blocks())
	s.json(hostfacts.InterfacesPath, interfaces())
	s.json(hostfacts.SysctlsPath, sysctls())
	if !r.systemdRuns() {
		s.note("systemd is not running, so unit status was not collected")
	} else if u, err := units(ctx); err != nil {
		s.fail("the states of units", err)
	} else {
		s.json(hostfacts.UnitsPath, u)
	}
	clock := hostfacts.Clock{Start: start, Zone: readClock(r.o.Now, r.root).Zone}
	if c := readClock(r.o.Now, r.root); c.Unsynchronised != nil {
		sync := !*c.Unsynchronised
		clock.Synchronized = &sync
	}
	_, off := time.Now().Local().Zone() //nolint:forbidigo // the offset, not the time
	clock.UTCOffset = &off
	s.lacks("the offset of the clock", clockSource(ctx, procs, &clock))
	clock.End = r.o.Now().UTC()
	clock.MonotonicNano = time.Since(mono).Nanoseconds()
	s.json(hostfacts.ClockPath, clock)
	return ctx.Err()
}

func readText(p string) string {
	b, err := os.ReadFile(p)
	if err != nil {
		return ""
	}
	return strings.TrimSpace(string(b))
}

func bootTime() time.Time {
	for line := range strings.Lines(readText("/proc/stat")) {
		if v, ok := strings.CutPrefix(line, "btime "); ok {
			if n, err := strconv.ParseInt(strings.TrimSpace(v), 10, 64); err == nil {
				return time.Unix(n, 0).UTC()
			}
		}
	}
	return time.Time{}
}

func hostNode(boot time.Time) hostfacts.Node {
	n := hostfacts.Node{CPUs: runtime.NumCPU(), MachineID: readText("/etc/machine-id"), BootID: readText("/proc/sys/kernel/random/boot_id")}
	n.Hostname, _ = os.Hostname()
	if !boot.IsZero() {
		n.BootTime = &boot
	}
	f := readNode(&nodeRoot{path: "/"})
	n.Kernel, n.Arch = f.Kernel, f.Arch
	for line := range strings.Lines(readText("/etc/os-release") + "\n") {
		if v, ok := strings.CutPrefix(strings.TrimSpace(line), "PRETTY_NAME="); ok {
			n.OS = strings.Trim(v, `"`)
		}
	}
	for line := range strings.Lines(readText("/proc/meminfo") + "\n") {
		f := strings.Fields(line)
		if len(f) < 2 {
			continue
		}
		kb, _ := strconv.ParseInt(f[1], 10, 64)
		switch f[0] {
		case "MemTotal:":
			n.MemTotal = kb << 10
		case "MemAvailable:":
			n.MemAvailable = kb << 10
		}
	}
	if b, err := os.ReadFile("/proc/swaps"); err == nil {
		n.Swaps = []hostfacts.Swap{}
		for i, line := range strings.Split(strings.TrimSpace(string(b)), "\n") {
			if f := strings.Fields(line); i > 0 && len(f) >= 4 {
				size, _ := strconv.ParseInt(f[2], 10, 64)
				used, _ := strconv.ParseInt(f[3], 10, 64)
				n.Swaps = append(n.Swaps, hostfacts.Swap{Device: f[0], Size: size << 10, Used: used << 10})
			}
		}
	}
	var st unix.Statfs_t
	if unix.Statfs("/sys/fs/cgroup", &st) == nil {
		v2 := st.Type == unix.CGROUP2_SUPER_MAGIC
		n.CgroupV2 = &v2
	}
	n.SELinux = selinux("/sys/fs/selinux")
	n.Vendor, n.Product, n.SystemUUID = readText("/sys/class/dmi/id/sys_vendor"), readText("/sys/class/dmi/id/product_name"), readText("/sys/class/dmi/id/product_uuid")
	return n
}

// selinux is the state that the kernel's directory for SELinux tells. The kernel makes
// the directory when it starts with SELinux.
func selinux(dir string) string {
	switch readText(dir + "/enforce") {
	case "1":
		return "enforcing"
	case "0":
		return "permissive"
	}
	if _, err := os.Stat(dir); errors.Is(err, fs.ErrNotExist) {
		return "disabled"
	}
	return ""
}

// sockets are the listening ones.
func sockets(ctx context.Context, procs []hostfacts.Process) []hostfacts.Socket {
	owner := map[string]hostfacts.Process{}
	for _, p := range procs {
		if ctx.Err() != nil {
			break
		}
		fds, err := os.ReadDir(fmt.Sprintf("/proc/%d/fd", p.PID))
		if err != nil {
			continue
		}
		for _, fd := range fds {
			if l, err := os.Readlink(fmt.Sprintf("/proc/%d/fd/%s", p.PID, fd.Name())); err == nil {
				if ino, ok := strings.CutPrefix(l, "socket:["); ok {
					owner[strings.TrimSuffix(ino, "]")] = p
				}
			}
		}
	}
	out := []hostfacts.Socket{}
	for _, proto := range []string{"tcp", "tcp6", "udp", "udp6"} {
		f, err := os.Open("/proc/net/" + proto)
		if err != nil {
			continue
		}
		sc := bufio.NewScanner(f)
		for sc.Scan() && len(out) < 10000 {
			c := strings.Fields(sc.Text())
			if len(c) < 10 || strings.HasPrefix(proto, "tcp") && c[3] != "0A" || strings.HasPrefix(proto, "udp") && c[3] != "07" {
				continue
			}
			addr, port, ok := procAddress(c[1])
			if !ok {
				continue
			}
			p := owner[c[9]]
			out = append(out, hostfacts.Socket{Proto: proto, Address: addr, Port: port, PID: p.PID, Comm: p.Comm})
		}
		f.Close()
	}
	return out
}

func procAddress(s string) (string, int, bool) {
	a, p, ok := strings.Cut(s, ":")
	port, err := strconv.ParseUint(p, 16, 16)
	b, err2 := hex.DecodeString(a)
	if !ok || err != nil || err2 != nil || len(b)%4 != 0 {
		return "", 0, false
	}
	for i := 0; i < len(b); i += 4 { // words in host order
		slices.Reverse(b[i : i+4])
	}
	return net.IP(b).String(), int(port), true
}

// mountTable is that of the first process, because a service with ProtectSystem sees every file system as read-only.
// In a chroot, or in a container that shares the host's processes, that table has other paths.
func mountTable() string {
	own, err := os.Stat("/")
	if first, errFirst := os.Stat("/proc/1/root"); err == nil && errFirst == nil && os.SameFile(own, first) {
		return readText("/proc/1/mountinfo")
	}
	return readText("/proc/self/mountinfo")
}

func mounts(ctx context.Context, r *nodeRoot) []hostfacts.Mount {
	out := []hostfacts.Mount{}
	for line := range strings.Lines(mountTable() + "\n") {
		f := strings.Fields(line)
		i := slices.Index(f, "-")
		if i < 6 || i+3 >= len(f) || ctx.Err() != nil {
			continue
		}
		m := hostfacts.Mount{Device: device(f[i+2]), MountPoint: mountinfo.Unescape(f[4]), FSType: f[i+1], DevNumber: f[2], Options: redact.String(f[5])}
		if m.Root = mountinfo.Unescape(f[3]); m.Root == "/" {
			m.Root = ""
		}
		m.ReadOnly = slices.Contains(strings.Split(f[5], ","), "ro")
		if real := !r.net.Hold(m.MountPoint) && (strings.HasPrefix(f[i+2], "/") || m.FSType == "tmpfs" || m.FSType == "overlay" || m.FSType == "zfs" || m.FSType == "btrfs"); !real {
			if strings.HasPrefix(m.MountPoint, "/var/lib/kubelet/pods/") || m.FSType == "proc" || m.FSType == "sysfs" {
				continue
			}
		} else if !strings.HasPrefix(m.MountPoint, "/run/containerd") && !strings.HasPrefix(m.MountPoint, "/var/lib/kubelet/pods/") {
			var st unix.Statfs_t
			if err := unix.Statfs(m.MountPoint, &st); err != nil {
				m.Error = err.Error()
			} else {
				bs := st.Bsize
				m.Size, m.Free, m.Available = int64(st.Blocks)*bs, int64(st.Bfree)*bs, int64(st.Bavail)*bs
				m.Inodes, m.InodesFree = int64(st.Files), int64(st.Ffree)
			}
		} else {
			continue
		}
		if out = append(out, m); len(out) > 2000 {
			break
		}
	}
	return out
}

// device is what is mounted, without the account that drivers write before a server's name.
func device(source string) string {
	if !strings.HasPrefix(source, "/dev/") {
		source = source[strings.LastIndexByte(source, '@')+1:]
	}
	return redact.String(source)
}

func blocks() []hostfacts.Block {
	out := []hostfacts.Block{}
	devs, _ := os.ReadDir("/sys/class/block")
	for _, d := range devs {
		base := "/sys/class/block/" + d.Name()
		if strings.HasPrefix(d.Name(), "loop") || strings.HasPrefix(d.Name(), "ram") {
			continue
		}
		b := hostfacts.Block{Name: d.Name(), DevNumber: readText(base + "/dev"), Model: readText(base + "/device/model")}
		if n, err := strconv.ParseInt(readText(base+"/size"), 10, 64); err == nil {
			b.Size = n * 512
		}
		if l, err := os.Readlink(base); err == nil && readText(base+"/partition") != "" {
			b.Parent = filepath.Base(filepath.Dir(l))
		}
		below, _ := os.ReadDir(base + "/slaves")
		for _, d := range below {
			b.Below = strings.TrimSpace(b.Below + " " + d.Name())
		}
		if v := readText(base + "/queue/rotational"); v != "" {
			rot := v == "1"
			b.Rotational = &rot
		}
		if v := readText(base + "/queue/scheduler"); v != "" {
			if i, j := strings.IndexByte(v, '['), strings.IndexByte(v, ']'); i >= 0 && j > i {
				b.Scheduler = v[i+1 : j]
			}
		}
		out = append(out, b)
	}
	return out
}

func interfaces() []hostfacts.Interface {
	out := []hostfacts.Interface{}
	is, _ := net.Interfaces()
	for _, i := range is {
		if strings.HasPrefix(i.Name, "veth") || strings.HasPrefix(i.Name, "cali") || len(out) > 500 {
			continue
		}
		x := hostfacts.Interface{Name: i.Name, Up: i.Flags&net.FlagUp != 0, MTU: i.MTU, Addresses: []string{}}
		as, _ := i.Addrs()
		for _, a := range as {
			x.Addresses = append(x.Addresses, a.String())
		}
		out = append(out, x)
	}
	return out
}

func sysctls() map[string]string {
	out := map[string]string{}
	for _, k := range []string{"net.ipv4.ip_forward", "net.ipv6.conf.all.forwarding", "net.bridge.bridge-nf-call-iptables", "vm.overcommit_memory", "vm.swappiness", "vm.dirty_ratio",
		"vm.dirty_background_ratio", "fs.file-max", "fs.inotify.max_user_instances", "fs.inotify.max_user_watches", "kernel.panic", "kernel.panic_on_oops", "net.ipv4.ip_local_port_range",
		"net.core.somaxconn", "net.netfilter.nf_conntrack_max", "net.netfilter.nf_conntrack_count", "kernel.pid_max"} {
		if v := readText("/proc/sys/" + strings.ReplaceAll(k, ".", "/")); v != "" {
			out[k] = v
		}
	}
	return out
}

// clockSource asks the time service, if a known one runs, how far off the clock
// is.
func clockSource(ctx context.Context, procs []hostfacts.Process, c *hostfacts.Clock) error {
	for _, p := range procs {
		switch {
		case p.Comm == "chronyd", p.Comm == "ntpd":
			c.Service = p.Comm
		case strings.HasPrefix(p.Comm, "systemd-timesyn"):
			c.Service = "systemd-timesyncd"
		}
	}
	if c.Service != "chronyd" {
		return nil
	}
	b, err := command(ctx, 3, 4096, "chronyc", "-c", "tracking")
	if err == nil {
		tracking(string(b), c)
	}
	return err
}

// tracking reads chronyc's table of values: the fifth is by how much the clock is
// behind ("slow"), negative when it is ahead.
func tracking(csv string, c *hostfacts.Clock) {
	f := strings.Split(strings.TrimSpace(csv), ",")
	if len(f) < 5 {
		return
	}
	c.Source = f[1]
	if slow, err := strconv.ParseFloat(f[4], 64); err == nil {
		off := -slow
		c.OffsetSeconds = &off
	}
}
