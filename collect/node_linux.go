package collect

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"io/fs"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"coldplane/bundle/archive"
	"coldplane/internal/text/lazyregexp"
)

type nodeFacts struct{ Kernel, Arch string }

func effectiveUID() int { return os.Geteuid() }

func readNode(r *nodeRoot) (n nodeFacts) {
	if r.path != "/" {
		return n
	}
	var u unix.Utsname
	if unix.Uname(&u) == nil {
		n.Kernel, n.Arch = unix.ByteSliceToString(u.Release[:]), unix.ByteSliceToString(u.Machine[:])
	}
	return n
}

var (
	nodeUser = lazyregexp.New(`system:node:([a-z0-9.-]+)`)
	etcdName = lazyregexp.New(`(?m)^\s*- --name=["']?([A-Za-z0-9._-]+)`)
	override = lazyregexp.New(`--hostname-override=([A-Za-z0-9.-]+)`)
	goodName = lazyregexp.New(`^[A-Za-z0-9]([A-Za-z0-9._-]*[A-Za-z0-9])?$`)
)

func isGoodName(s string) bool { return len(s) <= 202 && goodName.MatchString(s) }

// nodeName is what Kubernetes calls the node, as far as its files say.
func nodeName(r *nodeRoot) string {
	for _, s := range []struct {
		p  string
		re *lazyregexp.Regexp
	}{{kubeletDir + "/kubeadm-flags.env", override}, {kubeDir + "/kubelet.conf", nodeUser}, {kubeDir + "/manifests/etcd.yaml", etcdName}} {
		if m := s.re.FindSubmatch(r.small(s.p)); m != nil && isGoodName(string(m[1])) {
			if s.re == nodeUser && isAnotherNode(r, string(m[1])) {
				return strings.ToLower(hostName(r))
			}
			return string(m[1])
		}
	}
	if h := hostName(r); h != "" {
		return h
	}
	if b := path.Base(path.Clean(r.path)); isGoodName(b) {
		return b
	}
	return "node"
}

// setUpFiles are written when a node joins, or when its kubelet first runs.
var setUpFiles = []string{kubeletDir + "/pki/kubelet.crt", kubeletDir + "/config.yaml", kubeletDir + "/kubeadm-flags.env", kubeDir + "/manifests/kube-apiserver.yaml"}

// isAnotherNode reports that the name in kubelet.conf is not this node's, because the host has had a different one all along,
// or the kubelet has never been set up to use the file.
// A cloud provider may name a node apart from its host.
func isAnotherNode(r *nodeRoot, name string) bool {
	own := strings.ToLower(hostName(r))
	short, _, _ := strings.Cut(own, ".")
	neverRan := !slices.ContainsFunc(setUpFiles, func(file string) bool {
		_, err := r.lstat(file)
		return !errors.Is(err, fs.ErrNotExist) // a file that cannot be looked at may be there
	})
	return own != "" && (neverRan || strings.EqualFold(own, firstName(r))) && !strings.HasPrefix(name+".", short+".") &&
		!strings.Contains(string(r.small(kubeletDir+"/kubeadm-flags.env")), "--cloud-provider")
}

// firstName is the name under which the kubelet first started, by the certificate that it made for itself then, or "".
func firstName(r *nodeRoot) string {
	block, _ := pem.Decode(r.small(kubeletDir + "/pki/kubelet.crt"))
	if block == nil {
		return ""
	}
	cert, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		return ""
	}
	name, _, _ := strings.Cut(cert.Subject.CommonName, "@")
	return name
}

// hostName returns "" if it is not known.
func hostName(r *nodeRoot) string {
	if h := strings.TrimSpace(string(r.small("/etc/hostname"))); isGoodName(h) {
		return h
	}
	if r.path == "/" {
		if h, err := os.Hostname(); err == nil && isGoodName(h) {
			return h
		}
	}
	return ""
}

func readClock(now func() time.Time, r *nodeRoot) archive.Clock {
	c := archive.Clock{Wall: now().UTC()}
	if r.path != "/" {
		return c
	}
	var ts unix.Timespec
	if unix.ClockGettime(unix.CLOCK_BOOTTIME, &ts) == nil {
		c.BootSeconds = float64(ts.Sec) + float64(ts.Nsec)/1e9
	}
	if b, err := os.ReadFile("/proc/sys/kernel/random/boot_id"); err == nil {
		c.BootID = string(bytes.TrimSpace(b))
	}
	var tx unix.Timex
	if state, err := unix.Adjtimex(&tx); err == nil { // modes 0: reads only
		un := tx.Status&unix.STA_UNSYNC != 0 || state == unix.TIME_ERROR
		c.Unsynchronised, c.MaxErrorMicros = &un, int64(tx.Maxerror)
	}
	if l, err := os.Readlink("/etc/localtime"); err == nil {
		if _, z, ok := strings.Cut(l, "zoneinfo/"); ok {
			c.Zone = z
		}
	}
	return c
}

// dropCache tells the kernel that a large file's pages are not needed again.
func dropCache(f *os.File) {
	_ = unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED) // advice only
}

// Nice is how far a collection gives way for the processor. With the most there is,
// 19, it stood still on a node at load 20 and lost the database to its deadline.
const Nice = 5

// LowPriority makes this process give way: to others' CPU and disk, and to the
// out-of-memory killer, which should take it before etcd. Linux keeps the first two
// for each thread; one that is made later has them from the one that makes it.
func LowPriority() {
	done := map[int]bool{}
	for again := true; again; {
		again = false
		tasks, _ := os.ReadDir("/proc/self/task")
		for _, t := range tasks {
			id, err := strconv.Atoi(t.Name())
			if err != nil || done[id] {
				continue
			}
			done[id], again = true, true
			_ = unix.Setpriority(unix.PRIO_PROCESS, id, Nice) // as far as it is allowed
			const idle = 3 << 13                              // IOPRIO_CLASS_IDLE
			_, _, _ = unix.Syscall(unix.SYS_IOPRIO_SET, 1, uintptr(id), idle)
		}
	}
	if f, err := os.OpenFile("/proc/self/oom_score_adj", os.O_WRONLY, 0); err == nil {
		_, _ = f.WriteString("1000")
		f.Close()
	}
}

// Room returns a function for Options.Room: how much may be written to the file
// system of a path. reserve stays free there; below zero that is the larger of 1 GiB
// and a tenth where one of the node's etcd databases lies, else 64 MiB. A file
// system in memory gives a quarter of what memory is left, whatever it says.
func Room(root string, reserve int64) func(string) int64 {
	var etcd []uint64
	if r, err := openRoot(root); err == nil && root == "/" && reserve < 0 {
		for _, d := range findWiring(r).dataDirs {
			// The directory may be missing: what it would lie on counts.
			for ; ; d = path.Dir(d) {
				if fi, err := r.stat(d); err == nil {
					if st, ok := fi.Sys().(*syscall.Stat_t); ok {
						etcd = append(etcd, uint64(st.Dev))
					}
					break
				} else if d == "/" {
					break
				}
			}
		}
		r.close()
	}
	return func(p string) int64 {
		if p == "" {
			p = os.TempDir()
		}
		var fs unix.Statfs_t
		if err := unix.Statfs(p, &fs); err != nil {
			return 1 << 62 // not known: writing will say
		}
		room := int64(fs.Bavail) * fs.Bsize
		if fs.Type == unix.TMPFS_MAGIC || fs.Type == unix.RAMFS_MAGIC {
			room = min(room, memAvailable()/4)
		}
		keep := reserve
		var st unix.Stat_t
		if keep < 0 {
			keep = 64 << 20
			if unix.Stat(p, &st) == nil && slices.Contains(etcd, uint64(st.Dev)) {
				keep = max(1<<30, int64(fs.Blocks)*fs.Bsize/10)
			}
		}
		return room - keep
	}
}

// memAvailable is how much memory can be had without swapping.
func memAvailable() int64 {
	b, _ := os.ReadFile("/proc/meminfo")
	for line := range bytes.Lines(b) {
		if v, ok := bytes.CutPrefix(line, []byte("MemAvailable:")); ok {
			kb, _ := strconv.ParseInt(string(bytes.TrimSpace(bytes.TrimSuffix(bytes.TrimSpace(v), []byte("kB")))), 10, 64)
			return kb << 10
		}
	}
	return 0
}

// SpoolDir is where a bundle that goes to stdout keeps its temporary file: the
// temporary directory with the most room, which one in memory seldom is.
func SpoolDir(room func(string) int64) string {
	best := os.TempDir()
	for _, d := range []string{"/var/tmp", "/tmp"} {
		if unix.Access(d, unix.W_OK|unix.X_OK) == nil && room(d) > room(best) {
			best = d
		}
	}
	return best
}
