package collect

import (
	"errors"
	"os"
	"testing"

	"coldplane/bundle/hostfacts"
	"coldplane/bundle/mountinfo"
)

// TestTracking: chronyc's first line is of a clock that is 400 s slow of NTP time.
func TestTracking(t *testing.T) {
	for csv, want := range map[string]float64{
		"A29FC87B,162.159.200.123,4,1780271400.1,400.000000000,0.1,0.1,-1.2,0.0,0.1,0.01,0.001,64.2,Normal":  -400,
		"A29FC87B,162.159.200.123,4,1780271400.1,-0.000012000,0.1,0.1,-1.2,0.0,0.1,0.01,0.001,64.2,Normal\n": 0.000012,
	} {
		var c hostfacts.Clock
		if tracking(csv, &c); c.Source != "162.159.200.123" || c.OffsetSeconds == nil || *c.OffsetSeconds != want {
			t.Errorf("%+v, want %v", c, want)
		}
	}
}

func TestDeviceHasNoAccount(t *testing.T) {
	for source, want := range map[string]string{"ftpfs#a:word@h": "h", "//a%word@h/s": "h/s", "/dev/sda1": "/dev/sda1"} {
		if got := device(source); got != want {
			t.Errorf("%s: %s", source, got)
		}
	}
}

func TestNoLinkLeadsOntoARemoteMount(t *testing.T) {
	n := newTree(t)
	n.put("mnt/config", "")
	r, err := openRoot(n.dir)
	if err := errors.Join(err, os.Symlink("mnt", n.dir+"/link")); err != nil {
		t.Fatal(err)
	}
	defer r.close()
	r.net = mountinfo.Mounts{"/mnt"}
	if _, _, err := r.open("/link/config"); !errors.Is(err, mountinfo.ErrRemote) {
		t.Error(err)
	}
}
