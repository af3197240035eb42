package campaign

// round is how many trials of each kind follow each other. A program refuses every mistake of
// syntax and names the flag itself, so an even draw would flatter the result.
var round = []Kind{Syntax, File, Value, File, Value, File, Value}

// order shuffles trials so that any beginning of them is a sample with the mix of round.
func (g generator) order(trials []Trial) []Trial {
	byKind := map[Kind][]Trial{}
	for _, i := range g.Perm(len(trials)) {
		byKind[trials[i].Kind] = append(byKind[trials[i].Kind], trials[i])
	}
	var out []Trial
	for len(out) < len(trials) {
		for _, kind := range round {
			if rest := byKind[kind]; len(rest) > 0 {
				out, byKind[kind] = append(out, rest[0]), rest[1:]
			}
		}
	}
	return out
}
