package health_test

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/analyzetest"
	"coldplane/bundle"
	"coldplane/internal/diagnosis/observe/over"
	"coldplane/internal/model/component"
	"coldplane/internal/model/event"
	"coldplane/internal/model/health"
	"coldplane/report"
)

var now = analyzetest.DefaultAsOf.UTC()

// A scene is the files of one node.
type scene struct {
	files      map[string][]byte
	containers []string
}

func newScene() *scene { return &scene{files: map[string][]byte{"etc/hostname": []byte("cp1\n")}} }

func (s *scene) file(path, format string, args ...any) *scene {
	s.files[path] = fmt.Appendf(nil, format, args...)
	return s
}

func (s *scene) unit(name, active, result string) *scene {
	return s.file("systemctl-"+name+".txt", "Id=%s.service\nActiveState=%s\nResult=%s\n", name, active, result)
}

func (s *scene) ready() *scene {
	return s.file("probe/ladder.json", `[{"name":"local","url":"https://10.0.0.11:6443","rungs":[{"step":"readyz","ok":true,"status":200}]}]`)
}

// A run is a container that began and ended so long before now. It still runs if its exit is "".
type run struct {
	began, ended time.Duration
	exit         string   // the exit code and the runtime's reason
	lines        []string // each a level's letter and a text; all but the first are logged at its end
}

func (s *scene) runs(name report.ComponentName, runs ...run) *scene {
	for attempt, r := range runs {
		id, state := fmt.Sprintf("%012x%d", len(s.containers)+1<<44, attempt), "CONTAINER_RUNNING"
		head := fmt.Sprintf(`"id":%q,"metadata":{"name":%q,"attempt":%d},"labels":{"io.kubernetes.pod.uid":"u1"}`, id, name, attempt)
		if code, why, exited := strings.Cut(r.exit, " "); exited {
			state = "CONTAINER_EXITED"
			s.file("crictl/inspect/"+id+".json", `{"status":{%s,"state":%q,"startedAt":%q,"finishedAt":%q,"exitCode":%s,"reason":%q}}`,
				head, state, now.Add(-r.began).Format(time.RFC3339), now.Add(-r.ended).Format(time.RFC3339), code, why)
		}
		s.containers = append(s.containers, fmt.Sprintf(`{%s,"state":%q,"createdAt":"%d"}`, head, state, now.Add(-r.began).UnixNano()))
		log, at := "", now.Add(-r.began)
		for _, line := range append([]string{`I "Golang settings" GOGC=""`}, r.lines...) {
			if level, text, _ := strings.Cut(line, " "); len(level) == 1 {
				line = fmt.Sprintf("%s%s       1 a.go:1] %s", level, at.Format("0102 15:04:05.000000"), text)
			}
			log += at.Format(time.RFC3339Nano) + " stderr F " + line + "\n"
			at = now.Add(-r.ended)
		}
		s.file(fmt.Sprintf("var/log/pods/kube-system_%s-cp1_u1/%[1]s/%d.log", name, attempt), "%s", log)
	}
	return s.file("crictl/ps.json", `{"containers":[%s]}`, strings.Join(s.containers, ","))
}

func (s *scene) health(t *testing.T) *health.Node {
	t.Helper()
	set, err := bundle.Open(t.Context(), []string{analyzetest.Write(t, s.files)}, bundle.Options{SpoolDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { set.Close() })
	set.Nodes[0].CollectedAt = now
	h, err := health.OnNode.Get(analyze.New(t.Context(), set, analyze.Options{}).Ctx(set.Nodes[0]))
	if err != nil {
		t.Fatal(err)
	}
	return h
}

const (
	standby   = "I attempting to acquire leader lease kube-system/kube-controller-manager..."
	forbidden = `E error retrieving resource lock: leases.coordination.k8s.io "kube-controller-manager" is forbidden`
	leaseLost = `E "leaderelection lost"`
	serving   = "I Serving securely on [::]:6443"
)

func TestState(t *testing.T) {
	const second, minute = time.Second, time.Minute
	controllers := component.ControllerManager
	restarted := func(exit string, words ...string) *scene {
		return newScene().ready().runs(controllers, run{9 * minute, minute, exit, words}, run{began: 30 * second, ended: 29 * second, lines: []string{standby}})
	}
	killedOften := func(backOff time.Duration) *scene {
		reboot := run{9 * time.Hour, 8 * time.Hour, "255 Unknown", nil}
		return newScene().ready().runs(controllers, reboot, reboot, run{2 * minute, 30*second + backOff, "137 Error", []string{standby}},
			run{began: 30 * second, ended: 29 * second, lines: []string{standby}})
	}
	for name, c := range map[string]struct {
		scene *scene
		of    report.ComponentName
		want  health.State
	}{
		"no evidence":                     {newScene().file("var/log/empty.txt", "x"), component.Kubelet, health.Unknown},
		"a kubelet that runs":             {newScene().unit("kubelet", "active", "success"), component.Kubelet, health.Up},
		"a kubelet that keeps exiting":    {newScene().unit("kubelet", "activating", "exit-code"), component.Kubelet, health.Down},
		"a stopped runtime":               {newScene().unit("containerd", "inactive", "success"), component.Runtime, health.Down},
		"a second runtime that is unused": {newScene().unit("containerd", "inactive", "success").unit("crio", "active", "success"), component.Runtime, health.Up},
		"a stopped k3s":                   {newScene().unit("k3s", "inactive", "success"), component.Server, health.Down},
		"the API server inside it":        {newScene().unit("k3s", "inactive", "success"), component.APIServer, health.Down},
		"RKE2's static pods outlive it":   {newScene().unit("rke2-server", "inactive", "success"), component.APIServer, health.Unknown},
		"Talos holds etcd back": {newScene().file("var/log/empty.txt", "x").file("talosctl.txt",
			"NODE  SERVICE  STATE  HEALTH  LAST CHANGE  LAST EVENT\n192.0.2.1  etcd  Waiting  ?  9m ago  Waiting for time sync\n"), component.Etcd, health.Down},

		"killed, restarted at once":      {killedOften(15 * second), controllers, health.Up},
		"killed, and held back":          {killedOften(45 * second), controllers, health.Failing},
		"a standby that was killed":      {restarted("137 Error", standby), controllers, health.Up},
		"one that ran out of memory":     {restarted("137 OOMKilled", standby), controllers, health.Failing},
		"a standby that got SIGTERM":     {restarted("2 Error", standby), controllers, health.Up},
		"after a power cut":              {restarted("255 Unknown", forbidden), controllers, health.Up},
		"a leader that is a standby now": {restarted("1 Error", forbidden, leaseLost), controllers, health.Up},
		"a leader that could not read a key": {newScene().ready().runs(controllers, run{80 * second, 45 * second, "1 Error", []string{standby,
			"I successfully acquired lease kube-system/kube-controller-manager", `E "Error starting controllers" err="open /etc/kubernetes/pki/ca.key: permission denied"`}},
			run{began: 30 * second, ended: 29 * second, lines: []string{standby}}), controllers, health.Failing},
		"its port was still in use":       {restarted("1 Error", `E "command failed" err="listen tcp 127.0.0.1:10257: bind: address already in use"`), controllers, health.Up},
		"a panic has the code of SIGTERM": {restarted("2 Error", "panic: runtime error: invalid memory address", "goroutine 1 [running]:"), controllers, health.Failing},
	} {
		if now := c.scene.health(t).Of(c.of).Now(); now.State != c.want {
			t.Errorf("%s: %s is %s (%s), want %s", name, c.of, now.State, now.Text, c.want)
		}
	}
}

// The collector reads the process table first, so a process in it may have exited since.
func TestProcessThatCrashedDuringCollection(t *testing.T) {
	for started, want := range map[time.Duration]health.State{11 * time.Second: health.Down, time.Second: health.Up, time.Hour: health.Up} {
		s := newScene().runs(component.Etcd, run{10 * time.Second, 9 * time.Second, "2 Error", []string{"panic: failed to open database", "goroutine 1 [running]:"}}).
			file("host/processes.json", `[{"pid":546,"ppid":1,"comm":"etcd","state":"S","startedAt":%q}]`, now.Add(-started).Format(time.RFC3339))
		if now := s.health(t).Of(component.Etcd).Now(); now.State != want {
			t.Errorf("a process that started %s ago is %s (%s), want %s", started, now.State, now.Text, want)
		}
	}
}

func TestProcessThatABusyRuntimeStartedLate(t *testing.T) {
	s := newScene().runs(component.Etcd, run{10 * time.Second, 9 * time.Second, "2 Error", []string{"panic: failed to open database", "goroutine 1 [running]:"}}).
		file("host/processes.json", `[{"pid":546,"ppid":1,"comm":"etcd","state":"S","startedAt":%q}]`, now.Add(-15*time.Second).Format(time.RFC3339))
	created := func(ago time.Duration) string { return fmt.Sprint(now.Add(-ago).UnixNano()) }
	s.file("crictl/ps.json", "%s", strings.Replace(string(s.files["crictl/ps.json"]), created(10*time.Second), created(16*time.Second), 1))
	if now := s.health(t).Of(component.Etcd).Now(); now.State != health.Down {
		t.Errorf("it is %s (%s)", now.State, now.Text)
	}
}

func TestStandbyFailsSinceItsErrorsBegan(t *testing.T) {
	s := newScene().runs(component.ControllerManager, run{began: time.Hour, ended: 59 * time.Minute, lines: []string{standby}})
	const log = "var/log/pods/kube-system_kube-controller-manager-cp1_u1/kube-controller-manager/0.log"
	for ago := 2 * time.Minute; ago > 0; ago -= 3 * time.Second {
		at := now.Add(-ago)
		s.file(log, "%s%s stderr F E%s       1 a.go:1] %s\n", s.files[log], at.Format(time.RFC3339Nano), at.Format("0102 15:04:05.000000"), forbidden[2:])
	}
	if got := s.health(t).Of(component.ControllerManager).Now(); got.State != health.Failing || now.Sub(got.From) != 2*time.Minute {
		t.Errorf("it is %s since %s", got.State, got.From)
	}
}

func TestLostLeaseIsRepairedOnlyWithoutErrors(t *testing.T) {
	for last, want := range map[string]bool{standby: true, forbidden: false} {
		s := newScene().ready().runs(component.ControllerManager, run{time.Hour, time.Minute, "1 Error", []string{forbidden, leaseLost}},
			run{began: 30 * time.Second, ended: time.Second, lines: []string{standby, last}})
		if got := s.health(t).Of(component.ControllerManager).Repaired; got != want {
			t.Errorf("after %q: repaired is %t", last, got)
		}
	}
}

func TestCrashAtTheStartIsRepairedOnceARunGetsFurther(t *testing.T) {
	const (
		second  = time.Second
		unknown = `E "command failed" err="the widget is upside down"`
		leads   = "I successfully acquired lease kube-system/kube-controller-manager"
	)
	atStart := run{61 * second, time.Minute, "1 Error", []string{unknown}}
	for name, c := range map[string]struct {
		before, now run
		want        bool
	}{
		"it leads":                  {atStart, run{began: 9 * second, ended: second, lines: []string{standby, leads}}, true},
		"it stands by":              {atStart, run{began: 50 * second, ended: 49 * second, lines: []string{standby}}, true},
		"it has only just started":  {atStart, run{began: 9 * second, ended: 8 * second, lines: []string{standby}}, false},
		"it crashed as the leader":  {run{65 * second, time.Minute, "1 Error", []string{leads, unknown}}, run{began: 50 * second, ended: second, lines: []string{leads}}, false},
		"it crashed after a minute": {run{2 * time.Minute, time.Minute, "1 Error", []string{unknown}}, run{began: 50 * second, ended: 49 * second, lines: []string{standby}}, false},
	} {
		if got := newScene().ready().runs(component.ControllerManager, c.before, c.now).health(t).Of(component.ControllerManager).Repaired; got != c.want {
			t.Errorf("%s: repaired is %t", name, got)
		}
	}
}

// An API server may take half a minute from its start until its clients get through.
func TestClientIsUpOnceItsErrorsStopWithTheAPIServersStart(t *testing.T) {
	const refused = "E error retrieving resource lock: dial tcp 10.0.0.11:6443: connect: connection refused"
	for last, want := range map[time.Duration]health.State{85 * time.Second: health.Up, 9 * time.Second: health.Up, time.Second: health.Failing} {
		s := newScene().ready().runs(component.APIServer, run{began: 2 * time.Minute, ended: 90 * time.Second, lines: []string{serving}}).
			runs(component.ControllerManager, run{began: 5 * time.Minute, ended: last, lines: slices.Repeat([]string{refused}, 60)})
		if now := s.health(t).Of(component.ControllerManager).Now(); now.State != want {
			t.Errorf("last error %s ago: %s (%s), want %s", last, now.State, now.Text, want)
		}
	}
}

func TestBootPhase(t *testing.T) {
	booted := func(ago time.Duration) *scene {
		return newScene().file("host/node.json", `{"bootTime":%q}`, now.Add(-ago).Format(time.RFC3339)).
			runs(component.Etcd, run{began: time.Hour, ended: 10 * time.Minute, exit: "255 Unknown"})
	}
	leaderless := func(since time.Duration) *scene {
		var log string
		for ago := since; ago > 0; ago -= 5 * time.Second {
			log += fmt.Sprintf(`{"level":"info","ts":%q,"caller":"raft/raft.go:1","msg":"a1 is starting a new election at term 5"}`+"\n", now.Add(-ago).Format(time.RFC3339))
		}
		return booted(time.Minute).file("etcd.log", "%s", log)
	}
	for name, c := range map[string]struct {
		scene *scene
		want  bool
	}{
		"its peers boot too":     {leaderless(30 * time.Second), true},
		"quorum was lost before": {leaderless(2 * time.Minute), false},
		"nothing runs yet":       {booted(time.Minute), true},
		"for too long":           {booted(4 * time.Minute), false},
		"the API has served":     {booted(time.Minute).runs(component.APIServer, run{30 * time.Second, 20 * time.Second, "0 Completed", []string{serving}}), false},
		"a component crashed":    {booted(time.Minute).runs(component.APIServer, run{30 * time.Second, 29 * time.Second, "1 Error", []string{"Error: unknown flag: --a"}}), false},
		"the kubelet has fault":  {booted(time.Minute).unit("kubelet", "activating", "exit-code"), false},
	} {
		if got := c.scene.health(t).Booting(); got != c.want {
			t.Errorf("%s: booting is %t", name, got)
		}
	}
}

func TestClientsBackOff(t *testing.T) {
	const minute = time.Minute
	lost := run{time.Hour, 10 * minute, "1 Error", []string{leaseLost}}
	for name, c := range map[string]struct {
		apiAge time.Duration
		client []run
		want   bool
	}{
		"waits for the kubelet":          {3 * minute, []run{lost}, true},
		"longer than the kubelet waits":  {6 * minute, []run{lost}, false},
		"waits for its lease":            {3 * minute, []run{lost, {began: minute / 2}}, true},
		"has run and got no lease":       {3 * minute, []run{lost, {began: 2 * minute}}, false},
		"exited again since":             {3 * minute, []run{lost, {2 * minute, minute, "1 Error", []string{leaseLost}}}, false},
		"the API server was there first": {time.Hour, []run{lost}, false},
	} {
		h := newScene().runs(component.APIServer, run{began: c.apiAge, ended: c.apiAge, lines: []string{serving}}).runs(component.ControllerManager, c.client...).health(t)
		if got := health.BackingOff([]*health.Node{h}, component.ControllerManager, now.Add(-10*minute), now); got != c.want {
			t.Errorf("%s: backing off is %t", name, got)
		}
	}
}

func TestNotJoined(t *testing.T) {
	machine := func() *scene {
		return newScene().file("etc/os-release", "ID=debian\n").file("usr/bin/kubelet", "x").file("var/lib/kubelet/.keep", "x").file("etc/kubernetes/manifests/.kubelet-keep", "x")
	}
	if !machine().health(t).NotJoined {
		t.Error("a machine with only the packages has joined")
	}
	if machine().file("etc/kubernetes/kubelet.conf", "kind: Config\n").health(t).NotJoined {
		t.Error("a node that lost its kubelet's configuration has not joined")
	}
	if newScene().file("var/log/kubelet.log", "x").health(t).NotJoined {
		t.Error("a few files of a node prove that it has not joined")
	}
}

// kubeadm reset removes the containers and leaves their logs.
func TestRemovedContainerHasNotCrashedOfAnErrorThatItOutlived(t *testing.T) {
	line := func(ago time.Duration, level, text string) string {
		at := now.Add(-ago)
		return fmt.Sprintf("%s stderr F %s%s       1 a.go:1] %s\n", at.Format(time.RFC3339Nano), level, at.Format("0102 15:04:05.000000"), text)
	}
	worked := line(150*time.Second, "I", "successfully acquired lease kube-system/kube-controller-manager") + line(95*time.Second, "E", `sync "a/b" failed with a widget`)
	for log, want := range map[string]health.State{
		worked: health.Failing,
		worked + line(90*time.Second, "I", "Syncing"):                         health.Up,
		worked + line(94*time.Second, "E", `sync "a/b" failed with a widget`): health.Up,
	} {
		s := newScene().ready().runs(component.ControllerManager, run{began: 30 * time.Second, ended: 29 * time.Second, lines: []string{standby}}).
			file("var/log/pods/kube-system_kube-controller-manager-cp1_u1/kube-controller-manager/0.log", "%s", log)
		s.files["crictl/ps.json"] = bytes.ReplaceAll(s.files["crictl/ps.json"], []byte(`"attempt":0`), []byte(`"attempt":1`))
		s.file("var/log/pods/kube-system_kube-controller-manager-cp1_u1/kube-controller-manager/1.log", "%s", line(29*time.Second, "I", standby[2:]))
		if now := s.health(t).Of(component.ControllerManager).Now(); now.State != want {
			t.Errorf("it is %s (%s), want %s, after\n%s", now.State, now.Text, want, log)
		}
	}
}

func TestLastWordsOfARepairedStandbyAreOver(t *testing.T) {
	const inUse = `E "command failed" err="listen tcp 127.0.0.1:10257: bind: address already in use"`
	h := newScene().ready().runs(component.ControllerManager, run{62 * time.Second, 61 * time.Second, "1 Error", []string{inUse}},
		run{began: time.Minute, ended: 59 * time.Second, lines: []string{standby}}).health(t)
	at, ok := h.Judge.Logs.LastEvent(0, event.AddressInUse)
	if !ok || h.Judge.Of(over.Logged(at)).Proof != over.GotFurther {
		t.Errorf("logged: %t, verdict: %+v", ok, h.Judge.Of(over.Logged(at)))
	}
}

func TestStoppedInJournal(t *testing.T) {
	const init, stopping, ended = `{"pid":1,"comm":"systemd"}`, "Stopping kubelet: The Kubernetes Node Agent...", "kubelet.service: Deactivated successfully."
	for name, c := range map[string]struct {
		of        report.ComponentName
		processes string
		lines     []string
		stopped   bool
	}{
		"kubelet":             {component.Kubelet, init, []string{stopping, ended}, true},
		"another description": {component.Kubelet, init, []string{"Stopping Kubernetes Kubelet Server...", "kubelet.service: Succeeded."}, true},
		"containerd":          {component.Runtime, init, []string{"Stopping containerd container runtime...", "containerd.service: Succeeded."}, true},
		"CRI-O":               {component.Runtime, init, []string{"crio.service: Deactivated successfully."}, true},
		"k3s":                 {component.Server, init, []string{"Stopping Lightweight Kubernetes...", "k3s.service: Deactivated successfully."}, true},
		"started again":       {component.Kubelet, init, []string{stopping, ended, "Started kubelet: The Kubernetes Node Agent."}, false},
		"crashed since":       {component.Kubelet, init, []string{stopping, ended, "kubelet.service: Failed with result 'exit-code'.", "Stopped kubelet: The Kubernetes Node Agent."}, false},
		"its process runs":    {component.Kubelet, init + `,{"pid":9,"comm":"kubelet"}`, []string{stopping, ended}, false},
		"no process table":    {component.Kubelet, "", []string{stopping, ended}, false},
	} {
		journal := ""
		for _, line := range c.lines {
			journal += now.Add(-time.Minute).Format("2006-01-02T15:04:05-0700") + " cp1 systemd[1]: " + line + "\n"
		}
		u := newScene().file("journal/units.log", "%s", journal).file("host/processes.json", "[%s]", c.processes).health(t).Of(c.of).Service
		if (u != nil && u.Stopped()) != c.stopped {
			t.Errorf("%s: %+v", name, u)
		}
	}
}

func TestALogWithoutAnExitNeedsAManifest(t *testing.T) {
	for dir, want := range map[string]health.State{"etc/kubernetes/manifests": health.Up, "root/recovery-20260531-2300": health.Down, "root": health.Unknown} {
		s := newScene().runs(component.APIServer, run{began: time.Hour, ended: 5 * time.Minute, lines: []string{serving}})
		delete(s.files, "crictl/ps.json")
		for name, in := range map[report.ComponentName]string{component.Etcd: "etc/kubernetes/manifests", component.APIServer: dir, component.ControllerManager: dir, component.Scheduler: dir} {
			s.file(in+"/"+string(name)+".yaml", "apiVersion: v1\nkind: Pod\nmetadata: {name: %s}\nspec: {containers: [{name: %[1]s, image: %[1]s, command: [%[1]s]}]}\n", name)
		}
		if now := s.health(t).Of(component.APIServer).Now(); now.State != want {
			t.Errorf("with its manifest in %s it is %s (%s), want %s", dir, now.State, now.Text, want)
		}
	}
}
