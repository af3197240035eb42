package runner

import (
	"reflect"
	"testing"
)

func TestParsePlan(t *testing.T) {
	got := parsePlan(`/root/a.db: intact
  restorable   yes

# Restore etcd from /root/a.db.
# Run the steps as root.
# Warning: Changes are lost.

# 1. On cp2: Stop etcd.
mkdir a &&
mv b a
# Check that this prints "0". It waits up to 5 minutes:
crictl ps | wc -l

# 2. On cp1: Look.
# Check that this prints "done":
echo done
`)
	want := &Plan{Loses: "Changes are lost.", Steps: []Step{
		{Node: "cp2", Text: "Stop etcd.", Command: "mkdir a &&\nmv b a", Check: "crictl ps | wc -l", Expect: "0", WaitSeconds: 300, CheckWaits: true},
		{Node: "cp1", Text: "Look.", Check: "echo done", Expect: "done"}}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
