package syserr

import (
	"path"
	"slices"
	"strings"

	"coldplane/internal/model/reason"
	"coldplane/report"
)

// An Obstacle keeps etcd from using its files, and says nothing against what is in them. etcd logs it in
// the same words as damage, such as "failed to open WAL". No obstacle calls for a restore or a new member.
type Obstacle struct {
	Reason report.Reason // "" if there is none
	Locked bool          // another process has the files
	InWay  string        // the file or directory that is in the way, or ""
}

var (
	// bbolt's error for a lock is the bare word timeout.
	lockHeld  = newPattern(`file already locked|cannot lock data directory|resource temporarily unavailable|no locks available|device or resource busy|(?:database|db|error)"?[:=] ?"?timeout\b`)
	wrongType = newPattern(`(?:(/[^\s":,]+)"?: )?(?:is a directory|not a directory|file exists|directory not empty|too many levels of symbolic links)`)
	temporary = newPattern(`(/[^\s":,]+\.(?:tmp|broken))"?: `)
	refused   = newPattern(`permission denied|operation not permitted`)
	limited   = newPattern(`file too large|operation not supported|stale (?:NFS )?file handle`)
)

// ObstacleIn returns the obstacle that an error of etcd about its files names. Only an error without one
// can show that the data is damaged or gone.
func ObstacleIn(text string) Obstacle {
	text = Unquote(text)
	switch k := Classify(text); {
	case k.Exhausted(), slices.Contains([]Step{Space, Writable, Memory}, k.Step):
		return Obstacle{Reason: k.Reason}
	case refused.in(text):
		return Obstacle{Reason: reason.FileUnreadable}
	case lockHeld.in(text):
		return Obstacle{Reason: reason.DataBlocked, Locked: true}
	case wrongType.in(text):
		return Obstacle{Reason: reason.DataBlocked, InWay: group(wrongType, text)}
	case limited.in(text), temporary.in(text) && k.Step != Device:
		return Obstacle{Reason: reason.DataBlocked}
	}
	return Obstacle{}
}

// Stray reports that what is in the way is a temporary file of a member, which etcd makes again.
func (o Obstacle) Stray() bool {
	name := path.Base(o.InWay)
	return strings.Contains(o.InWay, "/member/") && (strings.Contains(name, "tmp") || strings.HasSuffix(name, ".broken"))
}
