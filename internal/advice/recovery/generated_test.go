package recovery_test

import (
	"errors"
	"os"
	"slices"
	"strings"
	"testing"
	"time"
)

const (
	manifests    = "/etc/kubernetes/manifests/"
	storedConfig = "/kubeadm-config.yaml"
)

// A fileEdit replaces a text in a file of a node. Without old it writes the file, and without either it removes it.
type fileEdit struct{ file, old, new string }

// incident unpacks a node of the corpus, and edits it.
func incident(t *testing.T, name string, edits ...fileEdit) (root string) {
	t.Helper()
	root = unpacked(t, testdata+"corpus/"+name+".tar.zst")
	for _, e := range edits {
		switch {
		case e.old != "":
			replaceIn(t, root+e.file, e.old, e.new)
		case e.new != "":
			writeIn(t, root, e.file, e.new)
		default:
			if _, err := os.Stat(root + e.file); errors.Join(err, os.RemoveAll(root+e.file)) != nil {
				t.Fatalf("cannot remove %s: %v", e.file, err)
			}
		}
	}
	return root
}

func breaks(component string) fileEdit {
	return fileEdit{manifests + component + ".yaml", "  hostNetwork: true", "\thostNetwork: true"}
}

func addsFlag(component, flag string) fileEdit {
	return fileEdit{manifests + component + ".yaml", "    - " + component + "\n", "    - " + component + "\n    - " + flag + "\n"}
}

// withoutTraces takes away all that shows a pod besides its manifest.
var withoutTraces = []fileEdit{{file: "/crictl"}, {file: "/etcd"}, {file: "/var/log"}, {file: "/probe"}}

func TestWhatKubeadmGenerates(t *testing.T) {
	server, err := os.ReadFile(incident(t, "untouched-one/cp1") + manifests + "kube-apiserver.yaml")
	if err != nil {
		t.Fatal(err)
	}
	misspeltMode := strings.Replace(string(server), "--authorization-mode", "--authorisation-mode", 1)
	external := []fileEdit{{file: manifests + "etcd.yaml"}, {storedConfig, "    etcd:\n      local:", "    etcd:\n      external: {endpoints: ['https://192.0.2.21:2379']}\n    unused:\n      local:"}}
	for name, c := range map[string]struct {
		incident        string
		edits           [][]fileEdit
		plan, want, not string
	}{
		"the ConfigMap is edited, not uploaded": {"restored-into-new-directory/cp1", nil, "align-kubeadm-config", `get configmap kubeadm-config.*--as-config-map --etcd-data-dir.* replace -f`, `upload-config`},
		"a certificate keeps its SANs":          {"missing-san/cp1", nil, "reissue", `--keep-cert-sans.*--rootfs.*kubeadm-merge.*cp /root/\S+apiserver\.\{key,crt\}`, `--replace`},
		"a renewal is compared first":           {"certificates-expired/cp1", nil, "renew-certificates", `kubeadm version -o short\) == v1\.34\.3.*renew all --rootfs.*kubeadm-merge.*cp --parents -t /`, `new-subject`},
		"a kubeadm that drops a group": {"certificates-expired/cp1", [][]fileEdit{{{"/listing/kubeadm-version.txt", "", "v1.34.8\n"}}}, "renew-certificates",
			`subject of pki/apiserver-kubelet-client\.crt changes.*--new-subject apiserver-kubelet-client\.crt.*Restart.*create clusterrolebinding kubeadm:apiserver-kubelet-client`, ""},
		"etcd keeps its version": {"untouched-one/cp1", [][]fileEdit{{breaks("etcd"), {"/listing/kubeadm-version.txt", "", "v1.37.2\n"}}}, "write-manifest",
			`--stored-only.*phase etcd local --rootfs.*--from mirror-pod,container.* --set image=\S+/etcd:3\.6\.5-0`, ""},
		"an edit that never ran is left": {"untouched-one/cp1", [][]fileEdit{{addsFlag("kube-scheduler", "--v=4"), breaks("kube-scheduler")}}, "write-manifest", `--from mirror-pod,container`, `--v=4`},
		"a flag that only kubeadm-config has": {"untouched-one/cp1", [][]fileEdit{{breaks("kube-scheduler"), {storedConfig, "    scheduler:\n      extraArgs:\n", "    scheduler:\n      extraArgs:\n      - {name: profilng, value: 'false'}\n"}}}, "write-manifest",
			`does not get --profilng, which the old pod did not have.*--remove --profilng`, ""},
		"a typo with a hidden value in a moved manifest": {"apiserver-manifest-missing/cp1", [][]fileEdit{{{"/etc/kubernetes/kube-apiserver.yaml", "", misspeltMode}}}, "return-manifests",
			`s\|--authorisation-mode=\|--authorization-mode=\|`, `no plan is safe`},
		"flags of the broken file": {"untouched-one/cp1", [][]fileEdit{withoutTraces, {addsFlag("kube-scheduler", "--v=4"), breaks("kube-scheduler")}}, "write-manifest",
			`keeps these settings of the old pod: --v\..*--from manifest --set --v=4`, ""},
		"but not its fault": {"untouched-one/cp1", [][]fileEdit{withoutTraces, {addsFlag("kube-scheduler", "--profilng=false"), breaks("kube-scheduler")}}, "write-manifest",
			`does not get the old --profilng.*--remove --profilng --set --profiling=false`, ""},
		"a secret is copied on the node": {"untouched-one/cp1", [][]fileEdit{withoutTraces, {addsFlag("kube-apiserver", "--oidc-client-id=xxxxxxxx"), breaks("kube-apiserver")}}, "write-manifest",
			`--require --oidc-client-id`, `xxxxxxxx`},
		"an external etcd": {"untouched-one/cp1", [][]fileEdit{withoutTraces, external, {{manifests + "kube-apiserver.yaml", "127.0.0.1:2379", "192.0.2.21:2379"}, breaks("kube-scheduler")}}, "write-manifest",
			`echo '\{.*192\.0\.2\.21.* > \S+/stored\.json.*kubeadm-config / --config-map`, ""},
		"a new address with an external etcd": {"untouched-one/cp1", [][]fileEdit{withoutTraces, external, {{manifests + "kube-apiserver.yaml", "127.0.0.1:2379", "192.0.2.21:2379"},
			{"/host/interfaces.json", "10.77.0.11/", "10.77.0.31/"}}}, "move-address", `phase certs apiserver .*configmap cluster-info`, `etcdctl|etcd-server|etcd\.yaml`},
		"a kubelet with swap": {"reset-half-restored/cp1", [][]fileEdit{{{"/host/node.json", `"swaps": []`, `"swaps": [{"device": "/swap.img"}]`}}}, "restore-snapshot",
			`kubelet-start.*failSwapOn: false.*maxPods: .*start etcd on the restored.*phase kubelet-config.*failSwapOn: false`, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var edits []fileEdit
			for _, some := range c.edits {
				edits = append(edits, some...)
			}
			r := analyzed(t, time.Time{}, incident(t, c.incident, edits...))
			expectAdvice(t, r, c.plan, c.want, c.not)
			for _, fault := range slices.Concat(faultsOfForms(r), checksThatPassAlone(t, r), outsideTheFrame(r)) {
				t.Error(fault)
			}
		})
	}
}

func TestManifestGetsTheManualChangesOfOtherNodes(t *testing.T) {
	lost := incident(t, "untouched-three/cp1", append([]fileEdit{breaks("kube-scheduler")}, withoutTraces...)...)
	other := func(flags ...string) string {
		edits := append([]fileEdit{}, withoutTraces...)
		for _, flag := range flags {
			edits = append(edits, addsFlag("kube-scheduler", flag))
		}
		return incident(t, "untouched-three/cp2", edits...)
	}
	expectAdvice(t, analyzed(t, time.Time{}, lost, other("--profiling=false", "--master=https://10.77.0.12:6443")), "write-manifest", `expect this risk \(STA205\).*as on cp2: --profiling\..*--set --profiling=false`, `--set --master`)
	expectAdvice(t, analyzed(t, time.Time{}, lost, other("--vmodule=xxxxxxxx")), "", `no plan is safe.*would lack --vmodule`, `kubeadm init phase control-plane scheduler --rootfs`)
}

func TestRenewalAsksForACAKeyThatTheInputLeftOut(t *testing.T) {
	const guard = `ls /etc/kubernetes/pki/ca\.key`
	expectAdvice(t, analyzed(t, time.Time{}, incident(t, "certificates-expired/cp1")), "renew-certificates", `renew all`, guard)
	withoutKeys := incident(t, "certificates-expired/cp1", append(withoutTraces, fileEdit{file: "/coldplane"}, fileEdit{file: "/var"})...) // only the bundle's own files tell of keys
	expectAdvice(t, analyzed(t, time.Date(2026, 12, 27, 0, 0, 0, 0, time.UTC), withoutKeys), "renew-certificates", guard+`.*renew all`, "")
}

func TestOnlyAdminConfHasExpiredInATable(t *testing.T) {
	table := "root@cp1:~# kubeadm certs check-expiration\nCERTIFICATE   EXPIRES                  RESIDUAL TIME   CERTIFICATE AUTHORITY   EXTERNALLY MANAGED\n" +
		"admin.conf    Dec 26, 2026 11:02 UTC   <invalid>       ca                      no\napiserver     Dec 26, 2027 11:02 UTC   364d            ca                      no\n"
	dir, asOf := t.TempDir(), time.Date(2026, 12, 27, 0, 0, 0, 0, time.UTC)
	writeIn(t, dir, "one.txt", table)
	r := analyzed(t, asOf, dir+"/one.txt")
	expectAdvice(t, r, "renew-certificates", `certs renew admin\.conf`, `kubelet|crictl|renew all`)
	if f := r.HeadlineFinding(); f.Subject != "admin.conf" || f.Severity != "high" {
		t.Errorf("the headline is about %s, at %s", f.Subject, f.Severity)
	}
	writeIn(t, dir, "all.txt", strings.Replace(table, "2027 11:02 UTC   364d     ", "2026 11:02 UTC   <invalid>", 1))
	expectAdvice(t, analyzed(t, asOf, dir+"/all.txt"), "renew-certificates", `renew all.*Restart etcd`, "")
}
