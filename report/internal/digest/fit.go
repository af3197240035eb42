package digest

import (
	"cmp"
	"slices"
	"strings"
)

// A section is a heading with a list. One without a weight is text that always stays.
type section struct {
	heading string
	weight  int    // its share of the space, if not all fits
	items   []item // the most important first
	omitted int    // before the digest was made

	seen map[string]bool
}

// An item is one line. Those that fit are written by their position.
type item struct {
	text     string
	position int64
}

func part(heading, text string) *section {
	return &section{heading: strings.TrimSpace(heading + "\n\n" + text)}
}

func list(heading string, weight int) *section {
	return &section{heading: "### " + heading, weight: weight, seen: map[string]bool{}}
}

func (s *section) add(words ...string) { s.addAt(0, words...) }

func (s *section) addAt(position int64, words ...string) {
	if text := join(words...); text != "" && !s.seen[text] {
		s.items, s.seen[text] = append(s.items, item{"- " + text + "\n", position}), true
	}
}

// fit writes the sections within some bytes. They take turns by their weights, so that what one leaves goes to the others.
func fit(sections []*section, room int, cut func(items int) string) string {
	type share struct {
		*section
		kept       []item
		next, used int
	}
	var shares []*share
	for _, s := range sections {
		if s.weight == 0 || len(s.items) > 0 {
			shares, room = append(shares, &share{section: s}), room-len(s.heading+"\n\n- "+cut(len(s.items)+s.omitted)+"\n\n")
		}
	}
	for {
		waiting := slices.DeleteFunc(slices.Clone(shares), func(s *share) bool { return s.next == len(s.items) })
		if len(waiting) == 0 {
			break
		}
		s := slices.MinFunc(waiting, func(a, b *share) int { return cmp.Or(a.used*b.weight-b.used*a.weight, b.weight-a.weight) })
		x := s.items[s.next]
		if s.next++; len(x.text) <= room {
			s.kept, s.used, room = append(s.kept, x), s.used+len(x.text), room-len(x.text)
		}
	}
	var out strings.Builder
	for _, s := range shares {
		out.WriteString(s.heading + "\n\n")
		slices.SortStableFunc(s.kept, func(a, b item) int { return cmp.Compare(a.position, b.position) })
		for _, x := range s.kept {
			out.WriteString(x.text)
		}
		if n := len(s.items) - len(s.kept) + s.omitted; n > 0 {
			out.WriteString("- " + cut(n) + "\n")
		}
		if s.weight > 0 {
			out.WriteString("\n")
		}
	}
	return strings.TrimSuffix(out.String(), "\n")
}
