package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/cmd/coldplane/internal/clitest"
	"coldplane/internal/tools/testenv"
)

func TestDiskImageGetsItsMountCommand(t *testing.T) {
	for format, head := range map[string]string{"qcow2": "QFI\xfb", "vmdk": "KDMV", "vhdx": "vhdxfile", "raw": strings.Repeat("\x00", 510) + "\x55\xaa"} {
		file := filepath.Join(t.TempDir(), "cp1.img")
		if err := os.WriteFile(file, append([]byte(head), make([]byte, 4096-len(head))...), 0o600); err != nil {
			t.Fatal(err)
		}
		if code, _, errs := command(t, "analyze", file); code != exitUsage || !strings.Contains(errs, "guestmount --ro -i --format="+format+" -a "+file) {
			t.Errorf("%s: exit code %d: %s", format, code, errs)
		}
	}
}

func TestSlowJournalNotReplayed(t *testing.T) {
	root, dir, point := "../../../testdata/incident/nodes/cp1", t.TempDir(), t.TempDir()
	const mount = `cp -a "$0" "$1/root" && cd "$1" && cp -a root/var/lib/etcd root/intact && truncate -s 16K root/var/lib/etcd*/member/snap/db &&
		mkfs.ext4 -qd root disk 1G && mount -o ro,noload disk "$2"`
	if out, err := exec.Command("sh", "-c", mount, root, dir, point).CombinedOutput(); err != nil {
		testenv.Missing(t, "cannot mount a disk image: %v: %s", err, out)
	}
	defer exec.Command("umount", "--lazy", point).Run() //nolint:errcheck // the removal of the directory fails too
	confined := func(args ...string) string {           // only a process of its own enters the sandbox
		out, _ := exec.Command(clitest.Program(t), args...).Output()
		return string(out)
	}
	const said = "The disk was mounted without replaying"
	bundle := filepath.Join(dir, "cp1.tar.zst")
	_, _, errs := coldplane(t, "collect", "--root", point, "-o", bundle, "--rate", "0", "--low-priority=false")
	expectPatterns(t, errs, said)
	for _, input := range []string{point, bundle} {
		out := confined("analyze", input, "-o", "wide")
		expectPatterns(t, out, `\AUNKNOWN  `+said, "!(CRITICAL|HIGH) +DIR105", "!snapshot restore")
	}
	out := confined("rescue", point+"/intact", "--out", filepath.Join(dir, "rescued.db"))
	expectPatterns(t, out, `\AINCOMPLETE.*`+said, "!To restore")
}

func TestNothingIsUpOnAMachineThatIsOff(t *testing.T) {
	t.Parallel()
	out := flatOutput(t, append([]string{"analyze", "-o", "wide"}, corpusArgs(t, "vm-dead-machine/*.tar.zst")...)...)
	expectText(t, out, `Control plane: unknown.*1 member, last seen up.* etcd last seen`, `members up|(kubelets?|etcd|kube-apiserver) up\b`)
}
