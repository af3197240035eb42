package node

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"
)

// isolatedVariable holds the process id of a lab that has a mount namespace of its own.
const isolatedVariable = "COLDPLANE_LAB_ISOLATED"

// hostPrograms are what the lab and its nodes take from the host, with their Debian packages.
var hostPrograms = [][2]string{
	{"/usr/lib/systemd/systemd", "systemd"}, {"containerd", "containerd"}, {"ctr", "containerd"}, {"runc", "runc"},
	{"ip", "iproute2"}, {"nsenter", "util-linux"}, {"unshare", "util-linux"}, {"setpriv", "util-linux"},
	{"mkfs.ext4", "e2fsprogs"}, {"openssl", "openssl"}, {"curl", "curl"}, {"bash", "bash"},
}

// Isolate says what the host lacks, or else starts the program again in a mount namespace
// of its own, so that no mount is seen by the host or outlives the lab. It returns nil in
// that namespace. Call it before anything else in this package.
func Isolate() error {
	if isolated() {
		removeAbandoned()
		return nil
	}
	var missing []string
	if os.Geteuid() != 0 {
		missing = append(missing, "root")
	}
	for _, p := range hostPrograms {
		if _, err := exec.LookPath(p[0]); err != nil {
			missing = append(missing, fmt.Sprintf("%s (package %s)", p[0], p[1]))
		}
	}
	if _, err := os.Stat("/dev/loop-control"); err != nil {
		missing = append(missing, "loop devices")
	}
	if len(missing) > 0 {
		return errors.New("the lab needs " + strings.Join(missing, ", "))
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	runtime.LockOSThread()
	if err := syscall.Unshare(syscall.CLONE_NEWNS); err != nil {
		return fmt.Errorf("the lab needs to create namespaces: %w", err)
	}
	if err := syscall.Mount("", "/", "", syscall.MS_REC|syscall.MS_PRIVATE, ""); err != nil {
		return err
	}
	if err := os.Setenv(isolatedVariable, fmt.Sprint(os.Getpid())); err != nil {
		return err
	}
	return syscall.Exec(self, os.Args, os.Environ())
}

func isolated() bool { return os.Getenv(isolatedVariable) == fmt.Sprint(os.Getpid()) }
