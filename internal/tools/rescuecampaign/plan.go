package rescuecampaign

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"
)

// A kind is a row of the table.
type kind struct {
	name   string
	fits   func(*recording) bool
	damage damage // for each member
	// spare leaves one of several members undamaged in a third of the trials.
	spare bool
	// aim chooses --rev and the snapshot that is needed for it. It is nil for the latest state.
	aim func(*trial)
}

func oneStopped(r *recording) bool   { return r.Members == 1 && !r.Killed }
func threeStopped(r *recording) bool { return r.Members > 1 && !r.Killed }
func killed(r *recording) bool       { return r.Killed }
func wholeLog(r *recording) bool     { return !r.purged() }

var (
	logAndPages = both(anyOf(logDamages...), anyOf(pageDamages...))
	anyDamage   = anyOf(anyOf(databaseDamages...), anyOf(databaseDamages...), anyOf(logDamages...), both(anyOf(logDamages...), anyOf(databaseDamages...)))
)

// A series is trials whose names share a prefix.
type series struct {
	prefix string
	per    int // there is one trial for this many damages
	kinds  []kind
}

func (s series) verifiesOnly() bool { return strings.HasPrefix(s.prefix, verifyOnly) }

var allSeries = []series{
	{"", 1, []kind{
		{name: "one meta page", fits: oneStopped, damage: oneMetaPage},
		{name: "both meta pages", fits: oneStopped, damage: bothMetaPages},
		{name: "zeroed pages", fits: oneStopped, damage: zeroedPages},
		{name: "swapped pages", fits: oneStopped, damage: swappedPages},
		{name: "stale pages", fits: oneStopped, damage: stalePages},
		{name: "flipped bit", fits: oneStopped, damage: flippedBit},
		{name: "truncated database", fits: oneStopped, damage: truncatedDatabase},
		{name: "missing database", fits: oneStopped, damage: missingDatabase},
		{name: "missing log", fits: oneStopped, damage: missingLog},
		{name: "cut log", fits: oneStopped, damage: cutLog},
		{name: "log and pages", fits: oneStopped, damage: logAndPages},
		{name: "three members", fits: threeStopped, damage: anyDamage, spare: true},
		{name: "kill -9", fits: killed, damage: noDamage},
		{name: "kill -9 and damage", fits: killed, damage: anyDamage, spare: true},
	}},
	{"r", 5, []kind{
		{name: "--rev, whole log", fits: wholeLog, damage: noDamage, aim: func(t *trial) {
			t.rev, t.reachable = t.revisionFrom(2), true
		}},
		{name: "--rev, snapshot and log", fits: (*recording).purged, damage: noDamage, aim: func(t *trial) {
			// The last snapshot is saved well after the remaining segment begins.
			s := t.recording.Snapshots[len(t.recording.Snapshots)-1]
			t.rev, t.reachable, t.snapshot = t.revisionFrom(s.Revision), true, s.Name
		}},
	}},
	{"p", 20, []kind{
		{name: "--rev, purged log", fits: (*recording).purged, damage: noDamage, aim: func(t *trial) {
			t.rev = t.revisionFrom(pick(t.rng, []int64{2, t.recording.LogFrom, t.recording.Acknowledged - 200}))
		}},
	}},
	{"t", 14, []kind{torn}},
	{verifyOnly + "t", 1, []kind{torn}},
	{verifyOnly, 1, []kind{
		torn,
		{name: "stale pages", fits: oneStopped, damage: stalePages},
		{name: "flipped bit", fits: oneStopped, damage: flippedBit},
		{name: "copy between commits", fits: oneStopped, damage: copyBetweenCommits},
	}},
}

// verifyOnly begins the names of trials without a rescue. They cost little, and try more of the damage that leaves pages valid.
const verifyOnly = "v"

var torn = kind{name: "torn copy", fits: oneStopped, damage: tornCopy}

func seeded(seed uint64, name string) *rand.Rand {
	return rand.New(rand.NewPCG(seed, xxhash.Sum64String(name)))
}

// plan spreads the trials evenly over the kinds, the releases, and whole and purged logs.
// A trial does not depend on count.
func plan(seed uint64, count int, releases [][]*recording) (trials []*trial) {
	for _, s := range allSeries {
		for i := range (count + s.per - 1) / s.per {
			t := &trial{name: fmt.Sprint(s.prefix, i+1), kind: s.kinds[i%len(s.kinds)], verifyOnly: s.verifiesOnly()}
			t.rng = seeded(seed, t.name)
			round := i / len(s.kinds)
			fitting := slices.DeleteFunc(slices.Clone(releases[round%len(releases)]), func(r *recording) bool { return !t.kind.fits(r) })
			if len(fitting) == 0 {
				continue
			}
			if purged := (i%len(s.kinds)+round/len(releases))%2 == 0; t.kind.aim == nil {
				fitting = slices.DeleteFunc(fitting, func(r *recording) bool { return r.purged() != purged })
			}
			t.recording = pick(t.rng, fitting)
			if t.kind.aim != nil {
				t.kind.aim(t)
			} else if !t.verifyOnly && t.rng.IntN(4) == 0 {
				t.snapshot = pick(t.rng, t.recording.Snapshots).Name
			}
			trials = append(trials, t)
		}
	}
	return trials
}
