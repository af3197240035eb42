package cri

import (
	"strings"
	"testing"
	"time"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/bundle/bundletest"
)

func view(t *testing.T, files map[string]string, asOf time.Time) (*View, error) {
	t.Helper()
	set := bundletest.Open(t, files)
	e := analyze.New(t.Context(), set, analyze.Options{AsOf: asOf})
	return OnNode.Get(e.Ctx(set.Nodes[0]))
}

const ps = `{"containers":[
 {"id":"aaaaaaaaaaaa1","podSandboxId":"s1","metadata":{"name":"etcd","attempt":2},"image":{"image":"sha256:1"},"state":"CONTAINER_RUNNING","createdAt":"1796054029263160659","labels":{"io.kubernetes.pod.name":"etcd-cp1","io.kubernetes.pod.namespace":"kube-system"}},
 {"id":"aaaaaaaaaaaa0","metadata":{"name":"etcd","attempt":1},"state":"CONTAINER_EXITED","createdAt":"1796054000000000000"}]}`

func TestListAndInspect(t *testing.T) {
	v, err := view(t, map[string]string{
		"crictl/ps.json": ps,
		"crictl/inspect/etcd-1.json": `{"status":{"id":"aaaaaaaaaaaa0","metadata":{"name":"etcd","attempt":1},"state":"CONTAINER_EXITED","exitCode":137,"reason":"OOMKilled",
			"startedAt":"2026-11-30T15:53:20Z","finishedAt":"2026-11-30T15:53:40Z","image":{"image":"registry.k8s.io/etcd:3.6.5-0"}},
			"info":{"config":{"command":["etcd","--name=cp1"],"args":["--x"]}}}`,
		"crictl/info.json":   `{"status":{"conditions":[{"type":"NetworkReady","status":false,"reason":"NetworkPluginNotReady"}]},"config":{"containerd":{"defaultRuntimeName":"runc","runtimes":{"runc":{"options":{"SystemdCgroup":true}}}}}}`,
		"crictl/images.json": `{"images":[{"id":"sha256:1","repoTags":["registry.k8s.io/etcd:3.6.5-0"],"size":"58133225"}]}`,
	}, time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	if !v.Listed || len(v.Of("etcd")) != 2 || v.Newest("etcd").Attempt != 2 || v.Running("etcd") == nil {
		t.Fatalf("%+v", v)
	}
	old := v.Of("etcd")[1]
	if old.ExitCode == nil || *old.ExitCode != 137 || old.Reason != "OOMKilled" || len(old.Command) != 3 || !old.Inspected || old.Image != "registry.k8s.io/etcd:3.6.5-0" {
		t.Errorf("%+v", old)
	}
	if v.SystemdCgroup == nil || !*v.SystemdCgroup || v.Conditions["NetworkReady"].Status || v.Conditions["NetworkReady"].Reason == "" {
		t.Errorf("info %+v", v)
	}
	if has, known := v.HasImage("registry.k8s.io/etcd:3.6.5-0"); !has || !known {
		t.Error("image")
	}
}

const crictlTable = "CONTAINER           IMAGE               CREATED             STATE               NAME                ATTEMPT             POD ID\n" +
	"0dc22b980250c       0048118155842       43 seconds ago      Running             etcd                2                   ec877edb48950\n" +
	"0be9dfd049fcf       0048118155842       4 minutes ago       Exited              etcd                1                   ec877edb48950\n"

func TestTable(t *testing.T) {
	at := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	v, err := view(t, map[string]string{"crictl/ps.txt": crictlTable}, at)
	if err != nil {
		t.Fatal(err)
	}
	c := v.Newest("etcd")
	if !v.Listed || c.Attempt != 2 || c.State != Running || !c.CreatedAt.Equal(at.Add(-43*time.Second)) || c.Ref.Line != 2 || v.Of("etcd")[1].State != Exited {
		t.Errorf("%+v", c)
	}
}

const dockerTable = `CONTAINER ID        IMAGE                  COMMAND                  CREATED             STATUS                      PORTS               NAMES
5ae3977442f4        90d27391b780           "kube-apiserver --..."   2 seconds ago       Exited (1) 1 second ago                         k8s_kube-apiserver_kube-apiserver-m1_kube-system_efda344ebcb658fc33203cb2984024a3_10341
112253b1e53d        303ce5db0e90           "etcd --advertise-cl…"   9 minutes ago       Up 9 minutes                                    k8s_etcd_etcd-m1_kube-system_3ef5300027185858dfff340b88b38bce_61
17eadfb8a5a1        k8s.gcr.io/pause:3.1   "/pause"                 47 minutes ago      Up 47 minutes                                   k8s_POD_etcd-m1_kube-system_3ef5300027185858dfff340b88b38bce_0
`

func TestDockerTable(t *testing.T) {
	v, err := view(t, map[string]string{"docker-ps-a.txt": dockerTable}, time.Time{})
	if err != nil || !v.Listed || len(v.Containers) != 2 {
		t.Fatalf("%+v %v", v, err)
	}
	if a := v.Newest("kube-apiserver"); a.State != Exited || a.Attempt != 10341 || *a.ExitCode != 1 || a.Pod != "kube-apiserver-m1" || a.Ref.Line != 2 {
		t.Errorf("%+v", a)
	}
	if e := v.Newest("etcd"); e.State != Running || e.Attempt != 61 {
		t.Errorf("%+v", e)
	}
}

func TestLogDirectoriesAlone(t *testing.T) {
	v, err := view(t, map[string]string{
		"var/log/pods/kube-system_etcd-cp1_abc/etcd/162.log": "x\n",
		"var/log/pods/kube-system_etcd-cp1_abc/etcd/163.log": "x\n",
	}, time.Time{})
	if err != nil || v.Listed || len(v.Containers) != 1 || v.Containers[0].Attempt != 163 || v.Containers[0].State != Unknown {
		t.Errorf("%+v %v", v, err)
	}
}

func TestNothingAndDamage(t *testing.T) {
	if _, err := view(t, map[string]string{"etc/kubernetes/x": ""}, time.Time{}); bundle.ReasonOf(err) != bundle.NotCollected {
		t.Errorf("nothing: %v", err)
	}
	if _, err := view(t, map[string]string{"crictl/ps.json": `{"containers":[`}, time.Time{}); bundle.ReasonOf(err) != bundle.Damaged {
		t.Errorf("damage: %v", err)
	}
}

// FuzzTable: whatever was saved of crictl, docker or kubectl describe is read without a
// defect, and every container points into the text.
func FuzzTable(f *testing.F) {
	names := []string{"crictl/ps.txt", "crictl/ps.json", "crictl/inspect/a.json", "saved.txt"}
	f.Add(uint8(0), crictlTable)
	f.Add(uint8(1), ps)
	f.Add(uint8(2), `{"status":{"id":"a","metadata":{"name":"etcd"},"state":"CONTAINER_EXITED","exitCode":1,"startedAt":"1"},"info":{"config":{"command":["etcd"]}}}`)
	f.Add(uint8(3), crictlTable)
	f.Add(uint8(3), dockerTable)
	f.Add(uint8(3), "Name: etcd-cp1\nNamespace: kube-system\nContainers:\n  etcd:\n    State: Waiting\n    Last State: Terminated\n      Exit Code: 2\n    Restart Count: 3\n")
	f.Fuzz(func(t *testing.T, name uint8, text string) {
		v, err := view(t, map[string]string{"etc/kubernetes/x": "", names[int(name)%len(names)]: text}, time.Unix(1796054029, 0))
		if err != nil {
			if bundle.ReasonOf(err) == bundle.FactFailed {
				t.Fatal(err)
			}
			return
		}
		for _, c := range v.Containers {
			if at := c.Where(); at.Path == "" || at.Line > strings.Count(text, "\n")+1 {
				t.Fatalf("%s at %+v", c.Name, at)
			}
		}
	})
}

func TestAnAddOnsEtcdIsNotTheClusters(t *testing.T) {
	container := func(pod, uid string) string {
		return `{"id":"` + uid + `","metadata":{"name":"etcd"},"state":"CONTAINER_RUNNING","labels":{"io.kubernetes.pod.name":"` + pod +
			`","io.kubernetes.pod.uid":"` + uid + `","io.kubernetes.pod.namespace":"kube-system"}}`
	}
	v, err := view(t, map[string]string{"crictl/ps.json": `{"containers":[` + container("cache", "0b1d5c1e-7a52-4f0e-9c55-3f1f6f0f2a11") + "," +
		container("store-cp1", "5d41402abc4b2a76b9719d911017c592") + "]}"}, time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	if all := v.Of("etcd"); len(all) != 1 || all[0].Pod != "store-cp1" {
		t.Errorf("got %+v, want only the static pod's container", all)
	}
}
