package collect

import (
	"io"
	"maps"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/prometheus/procfs"

	"coldplane/internal/evidence/sampled"
	"coldplane/internal/tools/testenv"
)

func TestCgroupLimits(t *testing.T) {
	mount, files := t.TempDir(), fstest.MapFS{}
	for name, content := range map[string]string{
		"pod/cpu.max": "5000 100000", "pod/cpu.stat": "usage_usec 1\nnr_periods 50\nnr_throttled 40\n", "pod/etcd/cpu.max": "max 100000",
		"pod/etcd/io.max":          "8:0 rbps=9 wbps=max riops=max wiops=max\n8:16 rbps=max wbps=max riops=max wiops=10\n",
		"cpu/old/cpu.cfs_quota_us": "20000", "cpu/old/cpu.cfs_period_us": "100000", "cpu/cpu.cfs_quota_us": "-1",
		"blkio/old/blkio.throttle.write_bps_device": "8:0 4096\n",
	} {
		files[name] = &fstest.MapFile{Data: []byte(content)}
	}
	if err := os.CopyFS(mount, files); err != nil {
		t.Fatal(err)
	}
	quotas, limits := cgroupLimits(mount, []procfs.Cgroup{{Path: "/pod/etcd"}, {Path: "/../.."},
		{HierarchyID: 1, Controllers: []string{"cpuacct", "cpu"}, Path: "/old"}, {HierarchyID: 2, Controllers: []string{"blkio"}, Path: "/old"},
		{HierarchyID: 3, Controllers: []string{"memory"}, Path: "/pod"}})
	if want := []sampled.Quota{{File: mount + "/pod/cpu.max", CPUs: 0.05, Periods: 50, Throttled: 40}, {File: mount + "/cpu/old/cpu.cfs_quota_us", CPUs: 0.2}}; !slices.Equal(quotas, want) {
		t.Errorf("quotas are %v, want %v", quotas, want)
	}
	if len(limits) != 2 || !strings.HasPrefix(limits[0].Line, "8:16") || limits[1].Line != "8:0 4096" {
		t.Errorf("write limits are %v", limits)
	}
}

func TestConnections(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	client, err := net.Dial("tcp", listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	server, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	for _, ends := range [][2]net.Conn{{server, client}, {client, server}} { // the reply acknowledges the first write
		_, _ = ends[0].Write(make([]byte, 1000))
		if _, err := io.CopyN(io.Discard, ends[1], 1000); err != nil {
			t.Fatal(err)
		}
	}
	got, err := connections(nil, portOf(listener.Addr().String()))
	if err != nil {
		testenv.Missing(t, "the kernel's TCP statistics (tcp_diag): %v", err)
	}
	if len(got) != 1 || got[0].Remote != client.LocalAddr().String() || got[0].AckedBytes != 1000 || got[0].Segments-got[0].Retransmitted != 1 || got[0].Peer {
		t.Errorf("got %+v, want one client that has received 1000 bytes", got)
	}
}

func TestCountRequests(t *testing.T) {
	seen := map[sampled.Request]int{}
	countRequests(strings.NewReader(`PriorityLevelName, UserName, Verb, APIPath,      Name, Resource
workload-low,      scanner,  list, /api/v1/pods, ,     pods
workload-low,      scanner,  list, /api/v1/pods, ,     pods
global-default,    admin,    get,  /metrics,     ,
global-default,    admin,    get,  /a,b,hidden,  x,    pods
`), seen)
	if want := (map[sampled.Request]int{{User: "scanner", Verb: "list", Resource: "pods"}: 2}); !maps.Equal(seen, want) {
		t.Errorf("got %v, want %v", seen, want)
	}
}

func TestSampledMetricsAreListed(t *testing.T) {
	for line, want := range map[string]bool{
		`etcd_disk_wal_fsync_duration_seconds_bucket{le="+Inf"} 12`: true,
		`process_cpu_seconds_total 1.5e+03`:                         true,
		`etcd_server_id{token="abc"} 1`:                             false,
		`etcd_server_id{server_id="https://a:b@c"} 1`:               false,
		`etcd_server_id 1 # text`:                                   false,
		`go_goroutines 7`:                                           false,
	} {
		if ofFamilies(etcdFamilies)([]byte(line)) != want {
			t.Errorf("%s: kept is %t", line, !want)
		}
	}
}

func TestKeepBusiest(t *testing.T) {
	var first, second sampled.Host
	for pid := range 10 {
		first.Processes = append(first.Processes, sampled.Process{PID: pid, CPUSeconds: float64(100 - 10*pid)})
		second.Processes = append(second.Processes, sampled.Process{PID: pid, CPUSeconds: float64(100 - 9*pid)})
	}
	second.Processes[1].Program, second.Processes[2].WriteBytes = "etcd", 1
	keepBusiest(&first, &second)
	var got []int
	for _, p := range second.Processes {
		got = append(got, p.PID)
	}
	if want := []int{1, 2, 7, 8, 9}; !slices.Equal(got, want) {
		t.Errorf("kept %v, want %v", got, want)
	}
}
