package lazyregexp

import (
	"cmp"
	"encoding/binary"
	"regexp/syntax"
	"slices"
	"sync"
	"sync/atomic"
	"unicode/utf8"
)

// maxStates bounds the memory of one DFA. A text that needs more is left to package regexp.
const maxStates = 1000

// A dfa says whether a text has a match, with one look-up for each byte. Package regexp has none, and takes up to
// a hundred times as long. As in RE2, a state is made when a text first reaches it. It reads only ASCII.
type dfa struct {
	prog   *syntax.Prog
	class  [256]uint8 // bytes of one class lead to the same states
	sample []rune     // of each class
	start  *state

	mu     sync.Mutex
	states map[string]*state
}

// The classes that no ASCII byte has.
const (
	endOfText = iota
	notASCII
)

// A state is the threads that wait for the next byte.
type state struct {
	threads []uint32
	before  rune                    // stands for the last byte, for assertions such as \b
	next    []atomic.Pointer[state] // by class; nil in a final state
}

// The final states.
var matched, failed, undecided = &state{}, &state{}, &state{}

// newDFA takes an expression that compiles.
func newDFA(expr string) *dfa {
	re, _ := syntax.Parse(expr, syntax.Perl)
	prog, _ := syntax.Compile(re.Simplify())
	d := &dfa{prog: prog, sample: []rune{endOfText: -1, notASCII: utf8.RuneError}, states: map[string]*state{}}
	classes := map[string]uint8{}
	for c := range rune(utf8.RuneSelf) {
		key := []byte{byte(contextOf(c))}
		for pc := range prog.Inst {
			if prog.Inst[pc].MatchRune(c) {
				key = binary.AppendUvarint(key, uint64(pc))
			}
		}
		if classes[string(key)] == 0 {
			classes[string(key)], d.sample = uint8(len(d.sample)), append(d.sample, c)
		}
		d.class[c], d.class[c+utf8.RuneSelf] = classes[string(key)], notASCII
	}
	d.start = d.state(nil, -1)
	return d
}

// run returns a final state.
func run[T string | []byte](d *dfa, text T) *state {
	s := d.start
	for i := range len(text) {
		next := s.next[d.class[text[i]]].Load()
		if next == nil {
			next = d.follow(s, d.class[text[i]])
		}
		if s = next; s.next == nil {
			return s
		}
	}
	if last := s.next[endOfText].Load(); last != nil {
		return last
	}
	return d.follow(s, endOfText)
}

// follow makes a transition.
func (d *dfa) follow(s *state, class uint8) *state {
	d.mu.Lock()
	defer d.mu.Unlock()
	threads, match := d.step(s, d.sample[class])
	next := failed
	switch anchored := d.prog.StartCond()&syntax.EmptyBeginText != 0; {
	case match:
		next = matched
	case class == notASCII:
		next = undecided
	case class != endOfText && (threads != nil || !anchored):
		next = d.state(threads, contextOf(d.sample[class]))
	}
	s.next[class].Store(next)
	return next
}

// step returns the threads that have consumed c, or that one has matched before it. A new thread starts at every byte.
func (d *dfa) step(s *state, c rune) (threads []uint32, match bool) {
	seen := make([]bool, len(d.prog.Inst))
	for todo := append(slices.Clone(s.threads), uint32(d.prog.Start)); len(todo) > 0; {
		pc := todo[len(todo)-1]
		if todo = todo[:len(todo)-1]; seen[pc] {
			continue
		}
		seen[pc] = true
		switch inst := &d.prog.Inst[pc]; {
		case inst.Op == syntax.InstMatch:
			return nil, true
		case inst.Op == syntax.InstAlt, inst.Op == syntax.InstAltMatch:
			todo = append(todo, inst.Out, inst.Arg)
		case inst.Op == syntax.InstNop, inst.Op == syntax.InstCapture, inst.Op == syntax.InstEmptyWidth && inst.MatchEmptyWidth(s.before, c):
			todo = append(todo, inst.Out)
		case inst.MatchRune(c):
			threads = append(threads, inst.Out)
		}
	}
	slices.Sort(threads)
	return slices.Compact(threads), false
}

func (d *dfa) state(threads []uint32, before rune) *state {
	key := []byte{byte(before)}
	for _, pc := range threads {
		key = binary.AppendUvarint(key, uint64(pc))
	}
	if d.states[string(key)] == nil && len(d.states) < maxStates {
		d.states[string(key)] = &state{threads, before, make([]atomic.Pointer[state], len(d.sample))}
	}
	return cmp.Or(d.states[string(key)], undecided)
}

// contextOf returns one of the three bytes that assertions tell apart.
func contextOf(c rune) rune {
	if syntax.IsWordChar(c) {
		return 'a'
	} else if c == '\n' {
		return c
	}
	return ' '
}
