package mountinfo

import (
	"slices"
	"testing"
)

func TestMayHang(t *testing.T) {
	got := mayHang(`22 1 0:21 / / rw,relatime shared:1 - ext4 /dev/sda1 rw
30 22 0:30 / /mnt/a\040b rw shared:9 - nfs4 srv:/x rw
31 22 0:31 / /var/lib/etcd rw - autofs systemd-1 rw
32 31 8:2 / /var/lib/etcd rw - xfs /dev/sdb1 rw
33 22 0:33 / /home rw - autofs auto.home rw
34 22 0:34 / /sys/fs/fuse/connections rw - fusectl fusectl rw
35 22 0:35 / /data rw - fuse.sshfs u@h:/ rw
`)
	if want := []string{"/data", "/home", "/mnt/a b"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}
