package facts_test

import (
	"testing"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/analyzetest"
	"coldplane/analyze/facts"
	"coldplane/bundle"
	"coldplane/report"
)

// machineEvents collects a node at 02:00, 04:00 and so on. Its files are from midnight, but for those with an hour.
func machineEvents(t *testing.T, hours map[string]int, collections ...map[string]string) []report.Event {
	t.Helper()
	var set *bundle.Set
	var earlier []*bundle.Node
	for i, own := range collections {
		files, err := analyzetest.Base("single")
		if err != nil {
			t.Fatal(err)
		}
		for name, text := range own {
			files[name] = []byte(text)
		}
		next, err := bundle.Open(t.Context(), []string{editedNode(t, files, hours)}, bundle.Options{SpoolDir: t.TempDir()})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { next.Close() })
		n := next.Nodes[0]
		n.CollectedAt, n.Earlier = time.Date(2026, 5, 1, 2+2*i, 0, 0, 0, time.UTC), earlier
		set, earlier = next, append(earlier, n)
	}
	return facts.MachineEvents(analyze.New(t.Context(), set, analyze.Options{Defect: func(what string, stack []byte) { t.Errorf("%s\n%s", what, stack) }}))
}

func TestDatedChangesOfAMachine(t *testing.T) {
	wantChanges(t, machineEvents(t, map[string]int{"etc/haproxy/haproxy.cfg": 1, scheduler: 1}, map[string]string{
		"etc/haproxy/haproxy.cfg": "global\n",
		"host/node.json":          `{"bootTime":"2026-05-01T00:30:00Z"}`,
		"host/packages.json":      `[{"at":"2026-05-01T01:10:00Z","action":"replace","name":"kubelet","from":"1.33.1","to":"1.34.3"},{"at":"2026-05-01T01:11:00Z","action":"remove","name":"runc"}]`,
		"host/cron.json":          `[{"path":"/etc/cron.d/old","modified":"2020-01-01T00:00:00Z"},{"path":"/etc/cron.d/tidy","modified":"2026-05-01T01:20:00Z"}]`,
		"host/units.json": `[{"name":"containerd.service","activeState":"active","activeSince":"2026-05-01T00:30:09Z"},
			{"name":"kubelet.service","activeState":"active","restarts":9,"activeSince":"2026-05-01T01:59:00Z"},
			{"name":"firewalld.service","activeState":"active","activeSince":"2026-05-01T01:30:00Z"},
			{"name":"haproxy.service","activeState":"inactive","inactiveSince":"2026-05-01T01:40:00Z"}]`,
	}), "01:00 /etc/haproxy/haproxy.cfg written", "01:10 package kubelet: 1.33.1 → 1.34.3", "01:11 package runc removed",
		"01:20 /etc/cron.d/tidy written", "01:30 firewalld.service started", "01:40 haproxy.service stopped")
}

func TestChangesBetweenCollections(t *testing.T) {
	const sometime = ", between two collections"
	for _, c := range []struct{ file, before, after, want string }{
		{"host/sysctls.json", `{"net.ipv4.ip_forward":"1","net.netfilter.nf_conntrack_count":"4"}`, `{"net.ipv4.ip_forward":"0","net.netfilter.nf_conntrack_count":"9"}`,
			"02:00 kernel setting net.ipv4.ip_forward: 1 → 0" + sometime},
		{"host/mounts.json", `[{"mountPoint":"/var","device":"/dev/sdb","options":"rw","free":9}]`, `[{"mountPoint":"/var","device":"/dev/sdb","options":"ro"},{"mountPoint":"/var/lib/kubelet/pods/1/v"}]`,
			"02:00 mount /var: options: rw → ro" + sometime},
		{"host/interfaces.json", `[{"name":"eth0","mtu":1500,"addresses":["10.0.0.9/32","fe80::1/64"]}]`, `[{"name":"eth0","mtu":1400},{"name":"lxc12ab"}]`,
			"02:00 interface eth0: 10.0.0.9/32 removed; MTU: 1500 → 1400" + sometime},
		{"host/mounts.json", `[]`, `[{"mountPoint":"/var/lib/etcd","device":"/dev/sdb","fsType":"ext4","options":"ro,noatime"},{"mountPoint":"/run/netns/cni-1","options":"rw"}]`,
			"02:00 mount /var/lib/etcd (/dev/sdb ext4, ro,noatime) added" + sometime},
		{"host/interfaces.json", `[{"name":"lxc0123456789ab"}]`, `[{"name":"lxcbr0","up":true,"mtu":1400,"addresses":["10.0.3.1/24","fe80::1/64"]},{"name":"lxc_health"}]`,
			"02:00 interface lxcbr0 (up, MTU 1400, 10.0.3.1/24) added" + sometime},
		{"host/interfaces.json", `[{"name":"br-100200","mtu":1500}]`, `[{"name":"coredns--3f9a1c"},{"name":"broker-0-3f9a1c"}]`, "02:00 interface br-100200 (down, MTU 1500) removed" + sometime},
		{"host/routes.json", `[]`, `[{"destination":"10.0.3.0/24","interface":"lxcbr0"}]`, "02:00 route to 10.0.3.0/24 (dev lxcbr0) added" + sometime},
		{"host/routes.json", `[{"destination":"0.0.0.0/0","gateway":"10.0.0.1"}]`, `[{"destination":"10.244.0.7/32","interface":"cali12"}]`,
			"02:00 route to 0.0.0.0/0 (via 10.0.0.1) removed" + sometime},
		{"host/filters.json", `[]`, `[{"program":"iptables","table":"filter","chain":"INPUT","verdict":"drop"},{"table":"filter","chain":"KUBE-SERVICES"}]`,
			"02:00 firewall chain filter INPUT (iptables): policy drop added" + sometime},
		{"host/ruleset.json", `[{"program":"nft","table":"inet f","name":"in","rules":[{"verdict":"accept","matches":[{"field":"dport","values":["2380"]}]}]}]`, `[]`,
			"02:00 firewall chain inet f in (nft): dport 2380 accept removed" + sometime},
		{"host/blocks.json", `[{"name":"sdb","scheduler":"none"},{"name":"loop1"}]`, `[{"name":"sdb","scheduler":"bfq"}]`, "02:00 disk sdb: scheduler: none → bfq" + sometime},
		{"host/processes.json", `[{"pid":1,"comm":"kubelet","args":["kubelet","--v","2"]}]`, `[{"pid":2,"comm":"kubelet","args":["kubelet","--v=2","--login=otter"],"startedAt":"2026-05-01T03:00:00Z"}]`,
			"03:00 process kubelet: --login=<redacted> added"},
		{"host/timers.json", `[{"name":"a.timer"}]`, `[{"name":"a.timer","activeState":"active","lastRun":"2026-05-01T03:00:00Z"},{"name":"b.timer"}]`, "02:00 timer b.timer added" + sometime},
		{"host/cron.json", `[]`, `[{"path":"/etc/cron.d/tidy","modified":"2026-05-01T03:00:00Z"}]`, "03:00 cron file /etc/cron.d/tidy added"},
		{"etc/default/kubelet", "# a\nKUBELET_EXTRA_ARGS=--v=2\n", "KUBELET_EXTRA_ARGS=--v=4\nPASSWORD=otter\n",
			"02:00 /etc/default/kubelet: KUBELET_EXTRA_ARGS: --v=2 → --v=4; PASSWORD (<redacted>) added" + sometime},
	} {
		before, after := map[string]string{c.file: c.before}, map[string]string{c.file: c.after}
		wantChanges(t, machineEvents(t, nil, before, after), c.want)
	}
}

func TestBalancerFileAtThePathOfItsPod(t *testing.T) {
	with := func(text string) map[string]string {
		return map[string]string{"opt/lb/main.cfg": text, "etc/kubernetes/manifests/lb.yaml": `{"apiVersion":"v1","kind":"Pod","metadata":{"name":"lb"},"spec":{
"containers":[{"name":"lb","image":"haproxy","volumeMounts":[{"name":"c","mountPath":"/usr/local/etc/haproxy"}]}],"volumes":[{"name":"c","hostPath":{"path":"/opt/lb"}}]}}`}
	}
	wantChanges(t, machineEvents(t, nil, with("global\n"), with("defaults\n")), "02:00 /opt/lb/main.cfg changed, between two collections")
}

func TestWhatWasNotCollectedIsNoChange(t *testing.T) {
	wantChanges(t, machineEvents(t, nil, map[string]string{"host/timers.json": `[{"name":"a.timer"}]`, "host/mounts.json": `[{"mountPoint":"/"}]`},
		map[string]string{"host/routes.json": `[{"destination":"0.0.0.0/0"}]`, "host/mounts.json": `[{"mountP`}))
}
