package etcdview

import (
	"io"
	"strings"

	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/facts"
	"coldplane/cmd/coldplane/internal/plaintext"
)

// A Member is an entry of a stored member list.
type Member struct {
	ID         string   `json:"id"`
	Name       string   `json:"name"`
	Started    bool     `json:"started"`
	Learner    bool     `json:"learner"`
	PeerURLs   []string `json:"peerURLs"`
	ClientURLs []string `json:"clientURLs"`
}

// A Membership is the member list of one database.
type Membership struct {
	Path    string   `json:"path"`
	Members []Member `json:"members"`
	Damage  string   `json:"damage,omitempty"` // why members may be missing
	Removed []string `json:"removed,omitempty"`
	Voters  []string `json:"confStateVoters,omitempty"`
	Etcdctl bool     `json:"etcdctl,omitempty"` // it is saved output, and not from a database
	Kine    bool     `json:"-"`                 // a datastore without members
}

// Memberships are the member lists of several databases, which may differ.
type Memberships []Membership

// MembershipsOf reads the member list of each database.
func MembershipsOf(dbs []*etcddb.DB) (out Memberships) {
	for _, d := range dbs {
		m := Membership{Path: Name(d), Members: []Member{}, Damage: facts.Store(d, nil).Damage, Kine: d.Kine}
		if d.Store != nil {
			for _, x := range d.Store.Members {
				m.Members = append(m.Members, Member{etcdstore.MemberID(x.ID), x.Name, x.Started(), x.Learner, x.PeerURLs, x.ClientURLs})
			}
			for _, id := range d.Store.Removed {
				m.Removed = append(m.Removed, etcdstore.MemberID(id))
			}
			if cs := d.Store.Meta.ConfState; cs != nil {
				for _, id := range cs.Voters {
					m.Voters = append(m.Voters, etcdstore.MemberID(id))
				}
			}
		}
		out = append(out, m)
	}
	return out
}

// WriteText writes a table for each database.
func (ms Memberships) WriteText(w io.Writer) {
	if len(ms) > 0 && ms[0].Etcdctl {
		plaintext.Row(w, savedNote)
	}
	for _, d := range ms {
		plaintext.Row(w, d.Path)
		if d.Kine {
			plaintext.Row(w, "kine has no members")
			continue
		}
		if d.Damage != "" {
			plaintext.Row(w, "DAMAGE: "+d.Damage)
		}
		if len(d.Members) == 0 {
			plaintext.Row(w, "no readable member list")
			plaintext.Row(w, "")
			continue
		}
		plaintext.Row(w, "ID", "NAME", "STATE", "PEER URLS", "CLIENT URLS")
		for _, m := range d.Members {
			state := "voter"
			if m.Learner {
				state = "learner"
			}
			if !m.Started {
				state += ", never started"
			}
			plaintext.Row(w, m.ID, m.Name, state, strings.Join(m.PeerURLs, ","), strings.Join(m.ClientURLs, ","))
		}
		for _, id := range d.Removed {
			plaintext.Row(w, id, "", "removed")
		}
		plaintext.Row(w, "")
	}
}
