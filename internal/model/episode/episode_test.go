package episode_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/analyzetest"
	"coldplane/analyze/logs"
	"coldplane/bundle"
	"coldplane/internal/diagnosis/observe/over"
	"coldplane/internal/model/episode"
	"coldplane/internal/model/reason"
	"coldplane/report"
)

var now = analyzetest.DefaultAsOf.UTC()

const (
	second, minute = time.Second, time.Minute

	runtimeDown = `"Skipping pod synchronization" err="container runtime is down"`
	diskFull    = `"Failed to write" err="write /var/lib/kubelet/a: no space left on device"`
	registered  = `"Successfully registered node" node="cp1"`
	started     = `"Kubelet version" kubeletVersion="v1.34.3"`
	ordinary    = `"SyncLoop (PLEG): event for pod"`
)

// kubelet is a line of the journal, logged so long before now.
func kubelet(ago time.Duration, text string) string {
	at := now.Add(-ago)
	return fmt.Sprintf("%s cp1 kubelet[9]: I%s       9 kubelet.go:1] %s\n", at.Format("2006-01-02T15:04:05.000000-07:00"), at.Format("0102 15:04:05.000000"), text)
}

// repeated is an error that was logged every so often, last so long before now.
func repeated(text string, every, last time.Duration) (log string) {
	for i := 9; i >= 0; i-- {
		log += kubelet(last+time.Duration(i)*every, text)
	}
	return log
}

func TestJudge(t *testing.T) {
	const roomy, noInodes = "Filesystem Size Used Avail Use% Mounted on\n/dev/vda 59G 29G 28G 52% /\n", "Filesystem Inodes IUsed IFree IUse% Mounted on\n/dev/vda 1000 1000 0 100% /\n"
	booted := fmt.Sprintf(`{"bootTime":%q}`, now.Add(-3*minute).Format(time.RFC3339))
	for name, c := range map[string]struct {
		log    string
		reason report.Reason
		files  map[string]string
		want   over.Proof
	}{
		"to the end of the log":       {log: repeated(runtimeDown, 5*second, 0)},
		"a short pause":               {log: repeated(runtimeDown, 5*second, minute) + kubelet(0, ordinary)},
		"far longer than its pauses":  {log: repeated(runtimeDown, 5*second, 3*minute) + kubelet(0, ordinary), want: over.Silence},
		"as long as its pauses":       {log: repeated(runtimeDown, 4*minute, 6*minute) + kubelet(0, ordinary)},
		"its program fell silent too": {log: repeated(runtimeDown, 5*second, 30*minute) + strings.Replace(kubelet(0, "tick"), "kubelet[9]", "containerd[8]", 1)},
		"while it started":            {log: kubelet(9*second, started) + kubelet(8*second, runtimeDown) + kubelet(5*second, registered), want: over.Phase},
		"a later run became ready":    {log: repeated(runtimeDown, 9*second, 90*second) + kubelet(minute, started) + kubelet(50*second, registered) + kubelet(0, ordinary), want: over.GotFurther},
		"a later run has just begun":  {log: repeated(runtimeDown, 9*second, 30*second) + kubelet(5*second, started) + kubelet(0, registered)},
		"damage outlasts silence":     {log: repeated(runtimeDown, 5*second, 30*minute) + kubelet(0, ordinary), reason: reason.DataCorrupt},
		"an alarm outlasts a restart": {log: kubelet(90*second, runtimeDown) + kubelet(minute, started) + kubelet(50*second, registered) + kubelet(0, ordinary), reason: reason.NoSpaceAlarm},
		"bursts on a schedule":        {log: repeated(runtimeDown, 5*second, 137*minute) + repeated(runtimeDown, 5*second, 77*minute) + repeated(runtimeDown, 5*second, 17*minute) + kubelet(0, ordinary)},

		"one failed write long ago":  {log: kubelet(3*time.Hour, diskFull) + kubelet(0, ordinary), reason: reason.DiskFull, want: over.Silence},
		"a full disk comes and goes": {log: repeated(diskFull, 5*second, 5*minute) + kubelet(0, ordinary), reason: reason.DiskFull},
		"df shows room": {log: repeated(diskFull, 5*second, 5*minute) + kubelet(0, ordinary), reason: reason.DiskFull,
			files: map[string]string{"df-h.txt": roomy}, want: over.Measured},
		"but no inodes": {log: repeated(diskFull, 5*second, 5*minute) + kubelet(0, ordinary), reason: reason.DiskFull,
			files: map[string]string{"df-h.txt": roomy, "df-i.txt": noInodes}},
		"writes fail although df shows room": {log: repeated(diskFull, 5*second, 0), reason: reason.DiskFull, files: map[string]string{"df-h.txt": roomy}},
		"a new boot": {log: repeated(diskFull, 5*second, 5*minute) + kubelet(2*minute, started) + kubelet(0, ordinary), reason: reason.DiskFull,
			files: map[string]string{"host/node.json": booted}, want: over.Rebooted},
	} {
		files := map[string][]byte{"etc/hostname": []byte("cp1\n"), "var/log/syslog": []byte(c.log)}
		for path, text := range c.files {
			files[path] = []byte(text)
		}
		set, err := bundle.Open(t.Context(), []string{analyzetest.Write(t, files)}, bundle.Options{SpoolDir: t.TempDir()})
		if err != nil {
			t.Fatal(err)
		}
		defer set.Close()
		ctx := analyze.New(t.Context(), set, analyze.Options{AsOf: now}).Ctx(set.Nodes[0])
		judge, err := episode.OnNode.Get(ctx)
		if err != nil {
			t.Fatal(err)
		}
		log, _ := logs.OnNode.Get(ctx)
		at, ok := log.Last(0, "runtime-down", "no-space-left")
		if !ok {
			t.Fatalf("%s: the log has no error", name)
		}
		e := over.Logged(at)
		if e.Reason = c.reason; c.reason == "" {
			e.Reason = reason.RuntimeDown
		}
		if got := judge.Of(e); got.Proof != c.want {
			t.Errorf("%s: %+v, want proof %d", name, got, c.want)
		}
	}
}

func TestWorkersDoNotKeepTheControlPlaneFromWorking(t *testing.T) {
	for inputs, want := range map[string]bool{"healthy/cp1": true, "healthy/cp1 healthy/w1": true, "healthy/w1": false, "no-backend/cp1 no-backend/w1": false} {
		var paths []string
		for _, name := range strings.Fields(inputs) {
			paths = append(paths, "../../../testdata/corpus/lived-in-"+name+".tar.zst")
		}
		set, err := bundle.Open(t.Context(), paths, bundle.Options{SpoolDir: t.TempDir()})
		if err != nil {
			t.Fatal(err)
		}
		defer set.Close()
		if c, _ := episode.OfCluster.Get(analyze.New(t.Context(), set, analyze.Options{}).Ctx(nil)); c.Working != want {
			t.Errorf("%s: working is %t", inputs, c.Working)
		}
	}
}
