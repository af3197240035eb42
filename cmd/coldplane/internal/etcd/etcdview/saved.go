package etcdview

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/etcdctl"
	"coldplane/analyze/etcdstore"
	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/plaintext"
)

// An Endpoint is a row of a saved "etcdctl endpoint status", with what was saved of its health and alarms.
type Endpoint struct {
	Path     string   `json:"path"`
	Endpoint string   `json:"endpoint"`
	ID       string   `json:"id,omitempty"` // "" if it gave no status
	Version  string   `json:"version,omitempty"`
	Size     int64    `json:"size,omitempty"`
	InUse    int64    `json:"inUse,omitempty"`
	Leader   bool     `json:"leader"`
	Learner  bool     `json:"learner"`
	Revision int64    `json:"revision,omitempty"`
	Term     uint64   `json:"term,omitempty"`
	Index    uint64   `json:"raftIndex,omitempty"`
	Errors   []string `json:"errors,omitempty"`
}

// SavedStatus takes the place of Status for an input that has etcdctl's output and no database.
type SavedStatus struct {
	Databases []Database `json:"databases"` // empty
	Endpoints []Endpoint `json:"endpoints"`
}

func savedOutputs(eng *analyze.Engine) (out []*etcdctl.Saved) {
	for _, n := range eng.Set().All() {
		if s, err := etcdctl.OnNode.Get(eng.Ctx(n)); err == nil {
			out = append(out, s)
		}
	}
	return out
}

// SavedMemberships returns the saved outputs of "etcdctl member list".
func SavedMemberships(eng *analyze.Engine) (out Memberships) {
	for _, saved := range savedOutputs(eng) {
		for _, list := range saved.Members {
			m := Membership{Path: nameOf(list.Ref.Node, list.Ref.Path), Members: []Member{}, Etcdctl: true}
			for _, x := range list.Members {
				m.Members = append(m.Members, Member{etcdstore.MemberID(x.ID), x.Name, x.Started, x.Learner, x.PeerURLs, x.ClientURLs})
			}
			out = append(out, m)
		}
	}
	return out
}

// SavedStatusOf returns the saved outputs of "etcdctl endpoint status", and the endpoints that did not answer.
func SavedStatusOf(eng *analyze.Engine) SavedStatus {
	out := SavedStatus{Databases: []Database{}}
	for _, saved := range savedOutputs(eng) {
		out.Endpoints = append(out.Endpoints, endpointsOf(saved)...)
	}
	return out
}

func endpointsOf(saved *etcdctl.Saved) (out []Endpoint) {
	for _, s := range saved.Status {
		e := Endpoint{Path: nameOf(s.Ref.Node, s.Ref.Path), Endpoint: s.Endpoint, ID: etcdstore.MemberID(s.ID), Version: s.Version,
			Size: max(s.Size, 0), InUse: max(s.InUse, 0), Leader: s.IsLeader, Learner: s.Learner, Revision: s.Revision, Term: s.Term, Index: s.Index}
		e.addError(strings.Trim(s.Errors, "[] "))
		for _, a := range saved.Alarms {
			if a.ID == s.ID {
				e.addError("alarm:" + a.Type)
			}
		}
		out = append(out, e)
	}
	failed := func(endpoint, why string, ref bundle.Ref) {
		i := slices.IndexFunc(out, func(e Endpoint) bool { return e.Endpoint == endpoint })
		if i < 0 {
			i, out = len(out), append(out, Endpoint{Path: nameOf(ref.Node, ref.Path), Endpoint: endpoint})
		}
		out[i].addError(why)
	}
	for _, h := range saved.Health {
		if !h.Healthy && !h.LearnerOnly() {
			failed(h.Endpoint, "unhealthy: "+h.Error, h.Ref)
		}
	}
	for _, f := range saved.Failures {
		if f.Endpoint != "" && len(out) > 0 {
			failed(f.Endpoint, f.Error, f.Ref)
		}
	}
	return out
}

func (e *Endpoint) addError(text string) {
	if !strings.Contains(strings.Join(e.Errors, "\n"), text) {
		e.Errors = append(e.Errors, text)
	}
}

const savedNote = "The input has no etcd database. This is saved etcdctl output."

// WriteText writes a table for each file, and then the errors.
func (s SavedStatus) WriteText(w io.Writer) {
	plaintext.Row(w, savedNote)
	for i, e := range s.Endpoints {
		if i == 0 || e.Path != s.Endpoints[i-1].Path {
			plaintext.Row(w, e.Path)
			plaintext.Row(w, "ENDPOINT", "ID", "VERSION", "STATE", "SIZE", "IN USE", "REVISION", "TERM", "RAFT INDEX")
		}
		known := func(n int64, text string) string {
			if n == 0 {
				return "-"
			}
			return text
		}
		if e.ID == "" {
			plaintext.Row(w, e.Endpoint, "-", "-", "no status", "-", "-", "-", "-", "-")
			continue
		}
		plaintext.Row(w, e.Endpoint, e.ID, e.Version, e.state(), known(e.Size, bundle.FormatBytes(e.Size)), known(e.InUse, bundle.FormatBytes(e.InUse)),
			known(e.Revision, fmt.Sprint(e.Revision)), e.Term, e.Index)
	}
	for _, e := range s.Endpoints {
		for _, text := range e.Errors {
			plaintext.Row(w, e.Endpoint+": "+text)
		}
	}
}

func (e *Endpoint) state() string {
	switch {
	case e.Leader:
		return "leader"
	case e.Learner:
		return "learner"
	}
	return "voter"
}
