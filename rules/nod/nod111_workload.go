package nod

import (
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/internal/model/component"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
)

var (
	// firstDisk matches the devices on which the operating system is usually installed.
	firstDisk = lazyregexp.New(`^(?:(?:[shv]d|xvd)a\d*|(?:nvme0n1|mmcblk0)(?:p\d+)?|dm-0|md\d+)$`)
	// networkVolume matches the block devices that CSI drivers attach.
	networkVolume = lazyregexp.New(`^(?:rbd|nbd|drbd)\d`)
	// kernelThread matches the tasks that work on every file system.
	kernelThread = lazyregexp.New(`^(?:kworker|jbd2|ext4|kmmpd|u?mount$)`)
	// nodeProcess matches the programs of the control plane and of its host.
	nodeProcess = lazyregexp.New(`^(?:etcd|kube|containerd|docker|crio|runc|k3s|k0s|rke2|systemd|rs:|rsyslog|sshd)`)
)

// workloadVolume reports whether a device of unknown use is a workload's volume: its
// errors hit only programs that are not the node's own.
func workloadVolume(device string, hits []logs.At) bool {
	if device == "" || firstDisk.MatchString(device) {
		return false
	}
	users := affected(hits)
	return !slices.ContainsFunc(users, nodeProcess.MatchString) && (len(users) > 0 || networkVolume.MatchString(device))
}

// affected lists the programs that the kernel names in file system errors.
func affected(hits []logs.At) (out []string) {
	for _, h := range hits {
		if t := h.Value("task"); t != "" && !kernelThread.MatchString(t) && !slices.Contains(out, t) {
			out = append(out, t)
		}
	}
	return out
}

func onWorkloadVolume(device string, hits []logs.At) analyze.Finding {
	f := elsewhere(msg.Plain(device), hits)
	f.Component = component.Workloads
	f.Text = msg.Sprintf("The kernel reports errors on %s, which appears to be a workload's volume.", device)
	if users := affected(hits); len(users) > 0 {
		f.Text = msg.Sentences(f.Text, msg.Sprintf("The errors affect only %s.", msg.List(users, 4)))
	}
	return f
}
