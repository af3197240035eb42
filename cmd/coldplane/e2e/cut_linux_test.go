package e2e

import (
	"archive/tar"
	"bytes"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/bundle/bundletest"
)

// A bundle that lost its end has lost its manifest too, with the times of all files
// and what was looked for, and perhaps the log of a later start.
func TestSlowCutBundleAccusesNobody(t *testing.T) {
	root := t.TempDir()
	if err := os.CopyFS(root, os.DirFS(filepath.Join(sampleDir, "nodes/cp2"))); err != nil {
		t.Fatal(err)
	}
	const pods, api = "var/log/pods/kube-system_", "kube-apiserver-cp2_"
	bundletest.Write(t, root, map[string]string{
		// The first start of a node that has run ever since.
		pods + "etcd-cp2_00000000000000000000000000000002/etcd/0.log": `2026-05-01T15:53:49.412569284Z stderr F {"level":"info","ts":"2026-05-01T15:53:49.412240Z","caller":"embed/etcd.go:321","msg":"starting an etcd server","etcd-version":"3.6.0","member-initialized":false,"name":"cp2","data-dir":"/var/lib/etcd","initial-cluster-state":"new"}
2026-05-01T15:53:49.605749873Z stderr F {"level":"info","ts":"2026-05-01T15:53:49.596546Z","caller":"mvcc/kvstore.go:419","msg":"kvstore restored","current-rev":1}
`,
		// A start that failed, and the pod of a mended manifest.
		pods + api + "1/kube-apiserver/3.log": `2026-05-12T08:59:48.032881654Z stderr F I0512 08:59:48.004301       1 options.go:261] external host was not specified, using 10.0.0.12
2026-05-12T09:00:08.229381508Z stderr F E0512 09:00:08.213367       1 run.go:72] "command failed" err="error creating storage factory: etcd grpc connection not ready: context deadline exceeded"
`,
		pods + api + "2/kube-apiserver/0.log": `2026-05-12T09:00:30.664890648Z stderr F I0512 09:00:30.663615       1 options.go:261] external host was not specified, using 10.0.0.12
2026-05-12T09:29:33.557178734Z stderr F I0512 09:29:33.505356       1 controller.go:667] quota admission added evaluator for: endpointslices.discovery.k8s.io
`,
	})
	out := filepath.Join(t.TempDir(), "cp2.tar")
	if code, _, errs := command(t, "collect", "--root", root, "-o", out, "--compress", "none", "--rate", "0", "--low-priority=false", "--reserve", "0"); code != exitOK {
		t.Fatalf("exit %d: %s", code, errs)
	}
	whole, err := os.ReadFile(out)
	if err != nil {
		t.Fatal(err)
	}
	// Before each entry from the logs on, and within it.
	var cuts []int
	r := bytes.NewReader(whole)
	for tr, end := tar.NewReader(r), 0; ; {
		h, err := tr.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
		if strings.HasPrefix(h.Name, "var/log/") || len(cuts) > 0 {
			cuts = append(cuts, end, len(whole)-r.Len()+int(h.Size)/2)
		}
		end = len(whole) - r.Len() + int(h.Size+511)/512*512
	}
	accusesNobody(t, whole, cuts, "cp2.tar is incomplete")
}
