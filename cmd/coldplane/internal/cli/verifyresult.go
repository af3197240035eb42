package cli

import (
	"time"

	"coldplane/bundle/archive"
	"coldplane/cmd/coldplane/internal/verify/dbfile"
	"coldplane/internal/evidence/dbcheck"
	"coldplane/report"
)

// A verification is the JSON of verify.
type verification struct {
	APIVersion string           `json:"apiVersion"`
	Kind       string           `json:"kind"`
	Files      []verifiedFile   `json:"files"`
	RollBack   *report.Recovery `json:"rollBack,omitempty"` // with --cluster
}

// refused is the state of a file in a directory that could not be checked.
const refused = "refused"

// A verifiedFile is the result for one bundle or snapshot.
type verifiedFile struct {
	Path         string            `json:"path"`
	State        string            `json:"state"`
	OK           bool              `json:"ok"`
	Problems     []string          `json:"problems,omitempty"`
	MoreProblems int               `json:"moreProblems,omitempty"`
	Bundle       *verifiedBundle   `json:"bundle,omitempty"`
	Snapshot     *verifiedSnapshot `json:"snapshot,omitempty"`
}

type verifiedBundle struct {
	Node        string    `json:"node"`
	CollectedAt time.Time `json:"collectedAt"`
	CaseID      string    `json:"caseId,omitempty"`
	Fingerprint string    `json:"fingerprint,omitempty"`
}

type verifiedSnapshot struct {
	Size          int64     `json:"size"`
	Revision      int64     `json:"revision,omitempty"` // like Keys, absent if the file is damaged
	Keys          *int64    `json:"keys,omitempty"`
	LastWrite     time.Time `json:"lastWrite,omitzero"`
	EtcdVersion   string    `json:"etcdVersion,omitempty"`
	Alarms        []string  `json:"alarms,omitempty"`
	Restorable    bool      `json:"restorable"`
	SkipHashCheck bool      `json:"needsSkipHashCheck,omitempty"`
}

func bundleResult(path string, v *archive.Verification) verifiedFile {
	f := verifiedFile{Path: path, State: string(v.State), OK: v.State == archive.Intact, Problems: v.Problems, MoreProblems: v.Dropped}
	if h := v.Header; h != nil {
		f.Bundle = &verifiedBundle{h.Node, h.CollectedAt, h.CaseID, v.Fingerprint}
	}
	return f
}

func snapshotResult(v *dbfile.Verdict, size int64, restorable bool) verifiedFile {
	s := &verifiedSnapshot{Size: size, EtcdVersion: v.EtcdVersion(), Restorable: restorable, SkipHashCheck: restorable && v.Restorability() != dbcheck.Restorable}
	if v.Whole() {
		s.Revision, s.Keys = v.Store.MaxRev, new(int64(v.Store.Live))
	}
	if last, ok := v.Objects().LastWrite(); ok {
		s.LastWrite = last.Time.UTC()
	}
	for _, a := range v.Store.Alarms {
		s.Alarms = append(s.Alarms, a.Type)
	}
	f := verifiedFile{Path: v.Path, State: string(v.State), OK: v.OK(), Snapshot: s, MoreProblems: max(len(v.Problems)-shownProblems, 0)}
	for _, p := range v.Problems[:len(v.Problems)-f.MoreProblems] {
		f.Problems = append(f.Problems, p.String())
	}
	return f
}
