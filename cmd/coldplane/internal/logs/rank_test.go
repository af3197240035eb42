package logs

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// repeated logs errors every ten seconds.
func repeated(from, to int, texts ...string) (log string) {
	for s := from; s <= to; s += 10 {
		for _, text := range texts {
			log += logged(s, "E", text)
		}
	}
	return log
}

func TestRanking(t *testing.T) {
	const refused = ": dial tcp 10.0.0.1:6443: connect: connection refused"
	api := func(node, file string) string { return pod(node, "kube-apiserver", file) }
	begin := logged(0, "I", "start")
	restarted := map[string]string{
		api("cp1", "0.log"): repeated(0, 900, "noise"),
		api("cp1", "1.log"): repeated(910, 990, "noise") + repeated(1000, 1020, "noise", "fault"),
	}
	for name, c := range map[string]struct {
		files map[string]string
		q     Query
		want  []string
	}{
		"a good run":        {restarted, Query{}, []string{"new 3 [cp1] fault", "known 103 [cp1] noise"}},
		"before the period": {restarted, Query{Since: after(1010)}, []string{"new 2 [cp1] fault", "known 2 [cp1] noise"}},
		"a healthy node": {map[string]string{
			api("cp1", "0.log"): repeated(0, 90, "noise") + repeated(100, 120, "noise", "fault"),
			api("cp2", "0.log"): repeated(0, 120, "noise"),
		}, Query{}, []string{"new 3 [cp1] fault", "known 26 [cp1 cp2] noise"}},
		"noise from the start":         {map[string]string{api("cp1", "0.log"): repeated(0, 90, "dial: operation was canceled")}, Query{}, []string{"known 10 [cp1] dial: operation was canceled"}},
		"canceled later":               {map[string]string{api("cp1", "0.log"): begin + repeated(100, 120, "sync: context canceled")}, Query{}, []string{"known 3 [cp1] sync: context canceled"}},
		"a finished start":             {map[string]string{api("cp1", "0.log"): begin + logged(15, "E", "not yet") + logged(35, "I", "ready")}, Query{}, []string{"known 1 [cp1] not yet"}},
		"a start that does not finish": {map[string]string{api("cp1", "0.log"): begin + repeated(10, 40, "not yet")}, Query{}, []string{"new 4 [cp1] not yet"}},
		"a workload's error": {map[string]string{pod("cp1", "kube-scheduler", "0.log"): begin + repeated(100, 120, `"bind" err="open /a: permission denied" pod="shop/web"`, "fault")},
			Query{}, []string{"new 3 [cp1] fault", "new 3 [cp1] bind: open /a: permission denied pod=shop/web"}},
		"a copy that is filtered out": {map[string]string{api("cp1", "0.log"): begin + repeated(100, 120, "fault"), "nodes/cp1/crictl/logs/kube-apiserver.log": begin + repeated(100, 120, "fault")},
			Query{Cited: []Citation{{name: "0.log"}}}, []string{"new 3 [cp1] fault"}},
		"all nodes fail": {map[string]string{api("cp1", "0.log"): begin + repeated(100, 120, "fault"), api("cp2", "0.log"): begin + repeated(100, 120, "fault")},
			Query{}, []string{"new 6 [cp1 cp2] fault"}},
		"old trouble": {map[string]string{api("cp1", "0.log"): begin + repeated(100, 200, "open /a: permission denied") + repeated(500, 520, "fault")},
			Query{}, []string{"new 3 [cp1] fault", "stopped 11 [cp1] open /a: permission denied"}},
		"a crash loop and its flood": {map[string]string{
			api("cp1", "1.log"):                   criLine(100, "Error: odd"),
			api("cp1", "2.log"):                   criLine(120, "Error: odd"),
			pod("cp1", "kube-scheduler", "0.log"): begin + repeated(90, 280, "watch"+refused, "lease"+refused, "event"+refused),
		}, Query{}, []string{"new 2 [cp1] Error: odd", "new 20 [cp1] watch" + refused}},
		"a unit exits with a warning": {map[string]string{
			"nodes/cp1/journal/kubelet.log": unitLine(1, "kubelet[5]", klog(1, "W", "odd")) + unitLine(1, "systemd[1]", "kubelet.service: Failed"),
		}, Query{}, []string{"new 1 [cp1] odd", "new 1 [cp1] kubelet.service: Failed"}},
	} {
		s := open(t, c.files)
		var got []string
		for _, it := range items[errorItem](t, &c.q, func(w io.Writer) ([]string, error) { return s.WriteErrors(t.Context(), w, &c.q, "json", 0) }) {
			got = append(got, fmt.Sprint(it.Status, " ", it.Count, it.Nodes, " ", it.Message))
		}
		if d := cmp.Diff(c.want, got); d != "" {
			t.Errorf("%s: %s", name, d)
		}
	}
}

func TestGroupsAreBounded(t *testing.T) {
	var log strings.Builder
	log.WriteString(repeated(0, 20, "common"))
	for i := range 2 * maxGroups {
		log.WriteString(logged(30, "E", strings.Map(func(r rune) rune { return r - '0' + 'a' }, fmt.Sprint(i))))
	}
	s := open(t, map[string]string{pod("cp1", "etcd", "0.log"): log.String()})
	got, err := s.tally(t.Context(), &Query{}, s.files)
	if n := len(got.groups); err != nil || n > maxGroups || n+got.dropped != 2*maxGroups+1 || got.groups["etcd common"] == nil {
		t.Errorf("%d groups, %d dropped: %v", n, got.dropped, err)
	}
}
