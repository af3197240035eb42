package releases

import (
	"fmt"
	"os"
	"regexp"
	"strconv"
	"testing"
)

// A kept is something outside the generated tables that a new release puts out of date.
type kept struct {
	file    string
	finds   string // a pattern that finds it in the file
	checked int    // the newest minor version for which it holds; 0 if the pattern's group has that number
	check   string
}

// keptForKubernetes is what to review for a new minor version of Kubernetes. Raise checked afterwards.
var keptForKubernetes = []kept{
	{"analyze/releases/data/defaults.txt", `v1\.(\d+)\.\d+; etcd`, 0, "Run make defaults."},
	{"analyze/kubeadm/render/render.go", `const NewestMinor = (\d+)`, 0, "Run make oracle for the release, and render its static pods as its kubeadm does."},
	{"go.mod", `k8s.io/apiserver v0\.(\d+)\.`, 0, "Update all k8s.io modules together: the validators, and the types that objects are decoded with. Then run make supply."},
	{"internal/tools/mksample/go.mod", `k8s.io/api v0\.(\d+)\.`, 0, "Use the k8s.io modules of go.mod."},
	{"internal/evidence/configcheck/configcheck.go", `const Linked = (\d+)`, 0, "Compare the new validators with the old, and record the differences in releases.go beside it."},
	{"rules/upg/upg204.go", `func notes\(`, 37, "Read the changelog's urgent upgrade notes, and add each one that can be checked from the input."},
	{"rules/upg/upg504.go", `func leastContainerd\(`, 37, "Compare with the table in containerd's RELEASES.md, and raise the version that the message about it names."},
	{"rules/upg/upg504.go", `requires from 1\.38`, 37, "Check in the kubelet's source from which release it requires RuntimeConfig."},
	{"rules/upg/upg504_docker.go", `webSocketsMinor`, 37, "Check that ExtendWebSocketsToKubelet can still be turned off, and whether a cri-dockerd works with it."},
	{"rules/upg/upg302_fields.go", `Kubernetes 1\.\d+ and 1\.(\d+)`, 0, "Compare the fields with kubeadm's ClusterConfiguration."},
	{"rules/upg/upg501.go", `func upgradeChecks\(`, 37, "Compare with the checks in cmd/kubeadm/app/phases/upgrade."},
	{"rules/upg/upg204_selinux.go", `selinuxwarning of Kubernetes 1\.(\d+)`, 0, "Compare with the controller selinuxwarning."},
	{"rules/sta/sta103.go", `HasAPIObjectReference of Kubernetes 1\.(\d+)`, 0, "Compare with the references that the kubelet refuses in a static pod."},
	{"analyze/staticpod/files.go", `Kubernetes 1\.22 to 1\.(\d+)`, 0, "Add the new flags in data/flags.txt that name a file."},
	{"analyze/drift/harmless_flags.go", `var flagForms`, 37, "Check that no change in the release makes one of these values harmful."},
	{"analyze/logs/signature/data/controllers.yaml", `texts:`, 37, "Check that the release still words the messages of this directory in this way."},
	{"cmd/coldplane/internal/get/kubetable/printer.go", `Kubernetes 1\.30 to 1\.(\d+)`, 0, "Compare the columns with pkg/printers."},
	{"internal/tools/tablegen/flags.go", `var unregistered`, 37, "Add the flags that the changelog calls removed and that data/flags.txt still has."},
	{"Makefile", `ORACLE_STAGING \?=`, 37, "Check that make defaults and make oracle find the release's staging modules."},
	{"lab/internal/programs/programs.go", `New = "1\.`, 37, "Raise New and extend previous, if the lab can install newer programs."},
	{"scripts/campaign", `survey --values 1\.`, 37, "Survey the newest programs that the lab can install, and raise examined in internal/model/flagvalue."},
	{"README.md", `Kubernetes 1\.22 to 1\.(\d+)`, 0, "State the new range."},
	{"docs/reference/upgrade-audit.md", `Kubernetes 1\.22 to 1\.(\d+)`, 0, "State the new range, also in the table of checked values."},
}

// keptForEtcd is keptForKubernetes for a new minor version of etcd.
var keptForEtcd = []kept{
	{"internal/tools/tablegen/releases.txt", `v3\.(\d+)\.\d+\s*\z`, 0, "kubeadm installs this etcd, so run make add-release for it."},
	{"analyze/releases/data/defaults.txt", `v3\.(\d+)\.\d+\n`, 0, "Run make defaults."},
	{"go.mod", `go.etcd.io/etcd/server/v3 v3\.(\d+)\.`, 0, "Update the etcd modules, also in internal/tools/mksample and internal/tools/peers."},
	{"internal/advice/recovery/kubeadm_etcd.go", `const newestEtcd = (\d+)`, 0, "Check that this etcd starts on what coldplane snapshot restore writes."},
	{"analyze/releases/etcd.go", `func EtcdFloor\(`, 7, "Add the oldest patch from which etcd's upgrade guide allows the step."},
	{"analyze/releases/etcd.go", `func EtcdEnd\(`, 7, "Add the day on which the support of an older series ended."},
	{"analyze/releases/etcd.go", `CHANGELOG-3\.5 to 3\.(\d+)`, 0, "Add the faults that the changelogs name to knownBugs."},
	{"bundle/decode/walframe/kind.go", `an etcd up to 3\.(\d+)`, 0, "Add the new requests of raft_internal.proto."},
	{"bundle/decode/walframe/walk.go", `etcd \(3\.4 to 3\.(\d+)\)`, 0, "Compare with how etcd reads its log at the start."},
	{"internal/evidence/etcdtext/etcdtext.go", `etcd 3\.3 to 3\.(\d+)`, 0, "Check that the output of the new etcdctl is read."},
	{"rules/upg/upg403.go", `var kubeadmWrote`, 7, "Read etcd's upgrade guide for flags and data that it no longer takes."},
	{"lab/internal/programs/build.go", `var etcdVersions`, 7, "Add the release if the lab's kubeadm installs it, and survey it in scripts/campaign."},
	{"README.md", `etcd 3\.5 to 3\.(\d+)`, 0, "State the new range, also in the help of coldplane etcd and snapshot restore."},
	{"docs/reference/upgrade-audit.md", `etcd 3\.5 to 3\.(\d+)`, 0, "State the new range."},
}

// outdated returns what to do about it for a minor version of a series such as "etcd 3", or "".
func (k kept) outdated(t *testing.T, series string, minor int) string {
	text, err := os.ReadFile("../../" + k.file)
	found := regexp.MustCompile(k.finds).FindSubmatch(text)
	if found == nil {
		t.Errorf("%s no longer has %s (%v); correct its line in handkept_test.go", k.file, k.finds, err)
		return ""
	}
	has, then := k.checked, " Then raise its number in analyze/releases/handkept_test.go."
	if k.checked == 0 {
		has, _ = strconv.Atoi(string(found[1])) // the group has digits only
		then = ""
	}
	if has >= minor {
		return ""
	}
	return fmt.Sprintf("%s: %q is kept for %s.%d, but the tables reach %s.%d. %s%s", k.file, found[0], series, has, series, minor, k.check, then)
}

// newestEtcdMinor is the newest that has a table, or that a kubeadm installs.
func newestEtcdMinor() int {
	k, _ := KubeadmOf(NewestMinor())
	installed, _ := Parse(k.Etcd)
	return max(installed.Minor, NearestMinor("etcd", 99))
}

func TestWhatIsKeptByHandFollowsTheTables(t *testing.T) {
	for _, c := range []struct {
		series string
		minor  int
		all    []kept
	}{{"Kubernetes 1", NewestMinor(), keptForKubernetes}, {"etcd 3", newestEtcdMinor(), keptForEtcd}} {
		for _, k := range c.all {
			if todo := k.outdated(t, c.series, c.minor); todo != "" {
				t.Error(todo)
			}
			if k.outdated(t, c.series, c.minor+1) == "" {
				t.Errorf("%s: %s would not be named for %s.%d", k.file, k.finds, c.series, c.minor+1)
			}
		}
	}
}
