package releases

import (
	"time"

	"coldplane/internal/text/msg"
)

// EtcdEnd returns when the support of a series 3.minor ended: the project cares for
// two, so with the release of the second one after it. Zero for what ended long ago,
// and for series whose end is not known.
func EtcdEnd(minor int) time.Time {
	switch minor {
	case 2:
		return time.Date(2019, 8, 30, 0, 0, 0, 0, time.UTC)
	case 3:
		return time.Date(2021, 6, 15, 0, 0, 0, 0, time.UTC)
	case 4:
		return time.Date(2025, 5, 15, 0, 0, 0, 0, time.UTC)
	}
	return time.Time{}
}

// Oldest patch of a series from which a member may go to the next minor of
// etcd: https://etcd.io/docs/v3.6/upgrades/upgrade_3_6/ (3.5.26 carries the
// membership fix, the page asks for 3.5.32) and upgrade_3_7.
const (
	floorPatch35   = 26
	advisedPatch35 = 32
	floorPatch36   = 11
)

// EtcdFloor returns the oldest version of a member's own series that may go to
// etcd 3.toMinor, and the one the documentation advises. ok is false when the
// step is not one of the known ones.
func EtcdFloor(fromMinor, toMinor int) (floor, advised Version, ok bool) {
	switch {
	case fromMinor == 5 && toMinor >= 6:
		return Version{3, 5, floorPatch35, ""}, Version{3, 5, advisedPatch35, ""}, true
	case fromMinor == 6 && toMinor >= 7:
		return Version{3, 6, floorPatch36, ""}, Version{3, 6, floorPatch36, ""}, true
	}
	return Version{}, Version{}, false
}

// A KnownBug is trouble in a range of etcd versions: those of a series with a
// patch below Fixed (and at or above From). Source: CHANGELOG-3.5 to 3.7 of
// etcd and the project's posts of 2025 and 2026.
type KnownBug struct {
	Minor, From, Fixed int
	What               string
	Grave              bool // data corruption without an operator's doing
}

// EtcdBugs returns what is known about a version, gravest first.
func EtcdBugs(v Version) []KnownBug {
	var out []KnownBug
	if v.Major != 3 {
		return nil
	}
	for _, b := range knownBugs() {
		if b.Minor == v.Minor && v.Patch >= b.From && v.Patch < b.Fixed {
			out = append(out, b)
		}
	}
	return out
}

func knownBugs() []KnownBug {
	return []KnownBug{
		{5, 0, 3, msg.Const("data may be corrupted when etcd crashes under load"), true},
		{5, 0, 6, msg.Const("an interrupted defragmentation may leave the member inconsistent with the others"), false},
		{5, 0, 12, msg.Const("concurrent reads may return inconsistent results after a delete"), false},
		{5, 0, 13, msg.Const("leases may be revoked incorrectly when the leader stalls"), false},
		{5, 0, 14, msg.Const("a panic during compaction may decrease the revision"), false},
		{5, 1, 20, msg.Const("the promotion of a learner is not stored in the v3 store"), false},
		{5, 0, 23, msg.Const("a snapshot applied during a defragmentation may corrupt the member"), false},
		{5, 0, 26, msg.Const("removed members may reappear after an upgrade to 3.6"), false},
		{5, 0, 28, msg.Const("reads may be stale after the process was paused"), false},
		{5, 0, 30, msg.Const("a member cannot be added while another one is down"), false},
		{5, 0, 31, msg.Const("member update silently promotes a learner"), false},
		{5, 0, 33, msg.Const("a client can exhaust server resources during the TLS handshake, and read permission on one key exposes later keys"), false},
		{6, 0, 4, msg.Const("the server may not start when it replays a promotion"), false},
		{6, 0, 5, msg.Const("a snapshot applied during a defragmentation may corrupt the member"), false},
		{6, 0, 9, msg.Const("reads may be stale after the process was paused"), false},
		{6, 0, 11, msg.Const("a member cannot be added while another one is down"), false},
		{6, 0, 12, msg.Const("member update silently promotes a learner"), false},
		{6, 0, 14, msg.Const("a client can exhaust server resources during the TLS handshake, and read permission on one key exposes later keys"), false},
		{7, 0, 1, msg.Const("a client can exhaust server resources during the TLS handshake, and read permission on one key exposes later keys"), false},
	}
}
