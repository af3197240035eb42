package bench

import (
	"fmt"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"coldplane/bundle/bundletest"
	"coldplane/internal/tools/testenv"
)

// BenchmarkDistinctErrors analyzes 400 logs in which no error is like another.
func BenchmarkDistinctErrors(b *testing.B) {
	random, dir := rand.New(rand.NewPCG(1, 2)), filepath.Join(inputDir(b), "distinct")
	word := func() (w []byte) {
		for range 4 {
			w = append(w, "bdfgklmnprstvz"[random.IntN(14)], "aeiou"[random.IntN(5)])
		}
		return w
	}
	logs, programs := map[string][]byte{}, []string{"kube-apiserver", "kube-controller-manager", "kube-scheduler", "etcd"}
	for i := range 100_000 {
		at := time.Date(2026, 5, 12, 9, 0, 0, 0, time.UTC).Add(time.Duration(i) * 25 * time.Millisecond)
		name := fmt.Sprintf("var/log/pods/kube-system_%s-cp1_1/%[1]s/%d.log", programs[i%4], i/1000)
		logs[name] = fmt.Appendf(logs[name], "%s stderr F E%s       1 %s.go:%d] \"Failed to %s the %s\" err=\"%s: open /var/%s: no such file or directory\"\n",
			at.Format(time.RFC3339Nano), at.Format("0102 15:04:05.000000"), word(), 1+i%900, word(), word(), word(), word())
	}
	bundletest.Write(b, dir, logs)
	timePeers(b, dir, analyze(b, "", dir))
}

// multiply unpacks the must-gather $0 into $1, and copies its four namespaces 117 times, with their 12 mirror pods.
const multiply = `mkdir "$1" || exit 0
tar -I zstd -xf "$0" -C "$1" && cd "$(find "$1" -maxdepth 3 -name namespaces)"
for ns in openshift-etcd openshift-kube-apiserver openshift-kube-controller-manager openshift-kube-scheduler; do
  for i in $(seq 117); do
    cp -rl $ns $ns-$i && find $ns-$i -name '*.yaml' -exec sed -i "s/namespace: $ns$/&-$i/" {} +
  done
done`

func BenchmarkMirrorPods(b *testing.B) {
	dir := filepath.Join(inputDir(b), "must-gather")
	if out, err := exec.Command("sh", "-ec", multiply, testenv.Shared(b, "foreign/must-gather-aws.tar.zst"), dir).CombinedOutput(); err != nil {
		b.Fatalf("%v: %s", err, out)
	}
	timePeers(b, dir, analyze(b, "", dir))
}
