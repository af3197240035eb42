package dir

import (
	"strings"
	"testing"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/etcdstore/opinion"
	"coldplane/bundle"
	"coldplane/report"
)

func TestUndecodableRecordKeepsEtcdFromStarting(t *testing.T) {
	db := &etcddb.DB{File: &bundle.File{Node: &bundle.Node{}, Input: &bundle.Input{}}, Store: &etcdstore.Store{Undecoded: 1}}
	for want, o := range map[string]opinion.Opinion{
		"etcd will probably exit at startup": {},
		`fails with "failed to unmarshal"`:   {Bolt: opinion.Opens, Etcd: "failed to unmarshal"},
		"etcd will start on it":              {Bolt: opinion.Opens, Etcd: opinion.Starts},
	} {
		f := analyze.Finding{Severity: report.Critical}
		if !damagedRecords(db, o, &f) || !strings.Contains(f.Text.String(), want) || f.Severity != report.Critical {
			t.Errorf("%+v: got %s %q, want %q", o, f.Severity, f.Text, want)
		}
	}
}
