package rescuecampaign

import (
	"math/rand/v2"
	"slices"
)

const maxInputs = 8

// A mix chooses the inputs of a trial. It returns first those whose logs must stay undamaged.
type mix func(*life, *rand.Rand) (majority, others []*saved)

var mixes = []mix{majorityMix, anyMix, majorityMix, nearbyMix, majorityMix, oneHistoryMix, majorityAndAnyMix, anyMix}

func filter[T any](from []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(from), func(x T) bool { return !keep(x) })
}

func without[T comparable](from []T, left ...T) []T {
	return filter(from, func(x T) bool { return !slices.Contains(left, x) })
}

// sample returns at most n elements in random order.
func sample[T any](rng *rand.Rand, from []T, n int) []T {
	from = slices.Clone(from)
	rng.Shuffle(len(from), func(i, j int) { from[i], from[j] = from[j], from[i] })
	return from[:min(n, len(from))]
}

// subset prefers few inputs, because many are nearly always refused.
func subset(rng *rand.Rand, from []*saved) []*saved {
	return sample(rng, from, pick(rng, []int{1, 2, 2, 2, 2, 3, 3, 3, 4, 5, 6, maxInputs}))
}

func anyMix(l *life, rng *rand.Rand) (_, others []*saved) { return nil, subset(rng, l.Saved) }

// nearbyMix has the histories that are the hardest to tell apart.
func nearbyMix(l *life, rng *rand.Rand) (_, others []*saved) {
	point := pick(rng, l.Saved).Point
	return nil, subset(rng, filter(l.Saved, func(s *saved) bool { return point-2 <= s.Point && s.Point <= point+2 }))
}

func oneHistoryMix(l *life, rng *rand.Rand) (_, others []*saved) {
	branch := pick(rng, l.Saved).Branch
	return nil, subset(rng, filter(l.Saved, func(s *saved) bool { return s.Branch == branch }))
}

// majorityMix has most members from one point, and some files of their history that are no newer.
func majorityMix(l *life, rng *rand.Rand) (majority, others []*saved) {
	together := func(a *saved) []*saved { return filter(l.Saved, func(b *saved) bool { return a.Point == b.Point }) }
	last := pick(rng, filter(l.Saved, func(s *saved) bool { return !s.backup() && len(together(s)) > s.Voters/2 }))
	majority = sample(rng, together(last), last.Voters/2+1)
	older := filter(l.Saved, func(s *saved) bool { return s.Branch == last.Branch && s.Point < last.Point })
	return majority, append(sample(rng, without(together(last), majority...), rng.IntN(2)), sample(rng, older, pick(rng, []int{0, 1, 1, 2, 2, 5}))...)
}

// majorityAndAnyMix adds any files to some that would be COMPLETE alone.
func majorityAndAnyMix(l *life, rng *rand.Rand) (majority, others []*saved) {
	majority, _ = majorityMix(l, rng)
	return majority, sample(rng, without(l.Saved, majority...), 1+rng.IntN(2))
}
