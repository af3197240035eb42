package walks

import (
	"fmt"
	"slices"

	"coldplane/lab/internal/scenario"
)

// An action is one thing that the operator does, with the intent behind it.
type action struct {
	Name string   `json:"name"`
	Node string   `json:"node,omitempty"` // of Run; cp1 if empty, or all that are on
	Run  string   `json:"run,omitempty"`  // a script that can use functions.sh
	Off  []string `json:"off,omitempty"`  // nodes that are powered off after Run
	On   []string `json:"on,omitempty"`   // nodes that are powered on after that

	Passive  bool   `json:"passive,omitempty"`  // it starts and stops nothing
	Marker   string `json:"marker,omitempty"`   // the object that it writes
	Restores bool   `json:"restores,omitempty"` // it makes a directory of snapshotFile
	TakesUp  bool   `json:"takesUp,omitempty"`  // the last restore is no drill, so what it lacks is given up
	Means    string `json:"means,omitempty"`    // the directory that etcd is meant to use from now on
	ForGood  bool   `json:"forGood,omitempty"`  // Off will not come back
}

// A move is a kind of action. draw also applies the action to the model.
type move struct {
	name    string
	allowed func(*model) bool
	draw    func(*model) action
}

func always(*model) bool    { return true }
func hasData(m *model) bool { return !m.vacant() }
func allOn(m *model) bool   { return m.off == nil }
func threeOn(m *model) bool { return m.three && m.off == nil }

var moves = []move{
	{"write", (*model).writable, func(m *model) action {
		marker := markerName(m.serial + len(firstMarkers))
		return action{Run: "write_marker " + marker, Marker: marker, Passive: true}
	}},
	{"snapshot", (*model).writable, func(*model) action { return action{Run: "save_snapshot", Passive: true} }},
	{"restore", always, func(m *model) action {
		return restore(m, "restore_as_member %s"+pick(m.random, "", " --bump-revision 1000000 --mark-compacted"))
	}},
	{"restore-bare", always, func(m *model) action { return restore(m, "restore %s") }},
	{"copy-dir", hasData, func(m *model) action {
		m.target, m.restored = fmt.Sprint("/data/etcd", m.serial), false
		return action{Node: m.scope, Run: "mkdir -p /data; cp -a $(host_path) " + m.target, Passive: true}
	}},
	{"move-dir", hasData, func(m *model) action {
		m.target, m.restored, m.vacated = fmt.Sprint("/data/etcd", m.serial), false, append(m.vacated, m.hostPath)
		return action{Node: m.scope, Run: "mkdir -p /data; mv $(host_path) " + m.target, Means: m.target, Passive: m.etcdParked}
	}},
	{"set-dir-aside", hasData, func(m *model) action {
		m.vacated = append(m.vacated, m.hostPath)
		return action{Node: m.scope, Run: fmt.Sprintf("mv $(host_path) %s.old%d", defaultDir, m.serial), Passive: m.etcdParked}
	}},
	{"edit-host-path", func(m *model) bool { return m.hostPath != m.target }, func(m *model) action { return point(m, "set_host_path", &m.hostPath) }},
	{"edit-mount-path", func(m *model) bool { return m.mountPath != m.target }, func(m *model) action { return point(m, "set_mount_path", &m.mountPath) }},
	{"edit-data-dir", func(m *model) bool { return m.dataDir != m.target }, func(m *model) action { return point(m, "set_data_dir", &m.dataDir) }},
	{"copy-manifest", func(m *model) bool { return !m.copyLeft && !m.etcdParked }, func(m *model) action {
		m.copyLeft = true
		name := pick(m.random, "etcd.yaml.bak", "etcd.yaml.orig", "etcd-backup.yaml", ".etcd.yaml.bak")
		return action{Node: m.scope, Run: "cp $manifests/etcd.yaml $manifests/" + name + "; sleep 2"} // the kubelet may switch to the copy
	}},
	{"manifests-out", func(m *model) bool { return !m.parked }, func(m *model) action {
		m.parked, m.etcdParked = true, true
		return action{Node: m.scope, Run: "park " + pick(m.random, "etcd", "kube-apiserver etcd", "$control_plane")}
	}},
	{"api-manifest-out", func(m *model) bool { return !m.parked }, func(m *model) action {
		m.parked = true
		return action{Node: m.scope, Run: "park kube-apiserver"}
	}},
	{"manifests-back", func(m *model) bool { return m.parked }, func(m *model) action {
		m.parked, m.etcdParked = false, false
		return action{Node: scenario.All, Run: "applying unpark"}
	}},
	{"kubeadm-manifests", always, func(m *model) action {
		m.hostPath, m.mountPath, m.dataDir, m.parked, m.etcdParked = m.configured, m.configured, m.configured, false, false
		return action{Node: m.scope, Run: "fetch_kubeadm_config || true; applying write_manifests"}
	}},
	{"edit-kubeadm-config", func(m *model) bool { return m.writable() && m.configured != m.target }, func(m *model) action {
		m.configured = m.target
		return action{Run: "configure_data_dir " + m.target, Passive: true}
	}},
	{"expire", func(m *model) bool { return !m.expired }, func(m *model) action {
		m.expired = true
		return action{Node: m.scope, Run: "expire_certificates"}
	}},
	{"renew-some", func(m *model) bool { return m.expired }, func(m *model) action {
		return action{Node: m.scope, Run: "renew " + pick(m.random, "apiserver", "apiserver admin.conf",
			"etcd-{server,peer,healthcheck-client}", "apiserver{,-etcd-client,-kubelet-client} etcd-{server,peer} admin.conf")}
	}},
	{"renew-all", always, func(m *model) action {
		m.expired = false
		return action{Node: m.scope, Run: "renew all"}
	}},
	{"fill", (*model).writable, func(m *model) action {
		m.full = true
		return action{Run: "fill_quota " + pick(m.random, "history", "history", "live")}
	}},
	{"compact", (*model).etcdUp, func(*model) action { return action{Run: "compact", Passive: true} }},
	{"defragment", (*model).etcdUp, func(m *model) action { return action{Node: m.scope, Run: "etcdctl defrag", Passive: true} }},
	{"disarm", func(m *model) bool { return m.etcdUp() && m.full }, func(m *model) action {
		m.full = false
		return action{Run: "etcdctl alarm disarm"}
	}},
	{"add-member", func(m *model) bool { return m.etcdUp() && (m.removed || !m.three && !m.added) }, func(m *model) action {
		learner := pick(m.random, "", " --learner")
		m.removed, m.added, m.addedVoter = false, true, !m.three && learner == ""
		return action{Run: "within 10 etcdctl member add cp3 --peer-urls $(peer_url cp3)" + learner}
	}},
	{"remove-member", func(m *model) bool { return m.etcdUp() && !m.forced && !m.removed && (m.three || m.added) }, func(m *model) action {
		m.removed = true
		return action{Run: "within 10 etcdctl member remove $(member_id $(peer_url cp3))"}
	}},
	{"force-new-cluster", func(m *model) bool { return !m.forced && !m.writable() }, func(m *model) action {
		m.forced = true
		return action{Run: `edit_etcd 's|^    - etcd$|&\n    - --force-new-cluster|'`, Passive: m.etcdParked}
	}},
	{"remove-force-flag", func(m *model) bool { return m.forced }, func(m *model) action {
		return action{Run: "edit_etcd /--force-new-cluster/d", Passive: m.etcdParked}
	}},
	{"restart", always, func(m *model) action {
		return action{Node: m.scope, Run: pick(m.random, "restart_kubelet", "halt etcd", "halt $control_plane", "halt $control_plane; restart_kubelet")}
	}},
	{"reboot", always, func(m *model) action {
		nodes := []string{m.scope}
		if m.scope == scenario.All {
			nodes = without([]string{"cp1", "cp2", "cp3"}, m.off)
		}
		return action{Node: m.scope, Run: "journalctl --sync", Off: nodes, On: nodes}
	}},
	{"power-off", allOn, func(m *model) action {
		if m.three {
			return powerOff(m, false, "cp3")
		}
		return powerOff(m, false, firstNode)
	}},
	{"power-off-two", threeOn, func(m *model) action { return powerOff(m, false, "cp2", "cp3") }},
	{"lose-one", threeOn, func(m *model) action { return powerOff(m, true, "cp3") }},
	{"lose-two", threeOn, func(m *model) action { return powerOff(m, true, "cp2", "cp3") }},
	{powerOn, func(m *model) bool { return m.off != nil && !m.forGood }, func(m *model) action {
		nodes := m.off
		m.off = nil
		return action{On: nodes}
	}},
}

const powerOn = "power-on"

// restore goes to etcd's directory if that was moved away, and otherwise to a new one.
// Beside a control plane that runs, the latter is only a drill until the manifest names it.
func restore(m *model, script string) action {
	m.target, m.restored = fmt.Sprint(defaultDir, "-restore", m.serial), true
	a := action{Node: m.scope, Restores: true, Passive: true}
	if m.vacant() {
		m.target, m.vacated = m.hostPath, without(m.vacated, []string{m.hostPath})
	}
	if m.parked || m.target == m.hostPath {
		a.TakesUp, a.Means = m.takeUp(), m.target
	}
	a.Run = fmt.Sprintf(script, m.target)
	return a
}

// point puts the newest directory into one place of etcd's manifest.
func point(m *model, function string, place *string) action {
	*place = m.target
	return action{Node: m.scope, Run: function + " " + m.target, Means: m.target, TakesUp: m.takeUp(), Passive: m.etcdParked}
}

func powerOff(m *model, forGood bool, nodes ...string) action {
	m.off, m.forGood = nodes, forGood
	return action{Off: nodes, ForGood: forGood}
}

// try draws the action of that name, if a person might do it now.
func (m *model) try(name string) (action, bool) {
	i := slices.IndexFunc(moves, func(mv move) bool { return mv.name == name })
	if i < 0 || !moves[i].allowed(m) || !m.on() && name != powerOn {
		return action{}, false
	}
	if slices.Contains(m.off, m.scope) {
		m.scope = firstNode
	}
	m.serial++
	a := moves[i].draw(m)
	a.Name = name
	return a, true
}
