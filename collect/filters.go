//go:build linux

package collect

import (
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"coldplane/bundle/hostfacts"
	"coldplane/internal/text/lazyregexp"
)

const (
	maxRuleset = 32 << 20 // bytes that are read of a packet filter's rules
	maxFilters = 2000
)

// filters takes the rules of the packet filter that drop or reject.
func (r *run) filters(ctx context.Context, s *sink) error {
	all, asked := []hostfacts.Filter{}, false
	list := func(program string, args ...string) string {
		out, err := command(ctx, 10, maxRuleset, program, args...)
		if asked = asked || err == nil; err != nil && !errors.Is(err, errNoProgram) {
			s.note("%s: %v", program, err)
		}
		return string(out)
	}
	for _, program := range []string{"iptables", "ip6tables"} {
		all = append(all, iptablesFilters(program, list(program+"-save", "--counters"))...)
	}
	saved := slices.Clone(all)
	for _, f := range nftFilters(list("nft", "--terse", "list", "ruleset")) {
		// iptables may keep its rules in nftables.
		if !slices.ContainsFunc(saved, func(o hostfacts.Filter) bool { return o.Chain == f.Chain && strings.HasSuffix(f.Table, " "+o.Table) }) {
			all = append(all, f)
		}
	}
	if !asked {
		return errNothing
	}
	if len(all) > maxFilters {
		s.cap("filter-rules")
	}
	s.json(hostfacts.FiltersPath, all[:min(len(all), maxFilters)])
	return ctx.Err()
}

var (
	iptablesPolicy = lazyregexp.New(`^:(\S+) DROP \[(\d+):`)
	iptablesRule   = lazyregexp.New(`^\[(\d+):\d+\] -A (\S+) (.*-j (DROP|REJECT)\b.*)`)
	nftVerdict     = lazyregexp.New(`(?:^|\s)(drop|reject)(?: with [a-z0-9 -]+)?$`)
	nftCounter     = lazyregexp.New(`counter packets (\d+) bytes \d+ ?`)
	ruleComment    = lazyregexp.New(` ?(?:-m comment --comment (?:"(?:[^"\\]|\\.)*"|\S+)|(?:comment|log prefix) "[^"]*")`)
)

func packets(count string) *int64 {
	n, _ := strconv.ParseInt(count, 10, 64) // digits
	return &n
}

// iptablesFilters reads the output of iptables-save.
func iptablesFilters(program, saved string) (out []hostfacts.Filter) {
	table := ""
	for line := range strings.SplitSeq(saved, "\n") {
		if name, ok := strings.CutPrefix(line, "*"); ok {
			table = clean(name)
		} else if !strings.Contains(line, "DROP") && !strings.Contains(line, "REJECT") {
			continue
		} else if m := iptablesPolicy.FindStringSubmatch(line); m != nil {
			out = append(out, hostfacts.Filter{Program: program, Table: table, Chain: clean(m[1]), Verdict: "drop", Packets: packets(m[2])})
		} else if m := iptablesRule.FindStringSubmatch(ruleComment.ReplaceAllString(line, "")); m != nil {
			out = append(out, hostfacts.Filter{Program: program, Table: table, Chain: clean(m[2]), Rule: clean(m[3]), Verdict: strings.ToLower(m[4]), Packets: packets(m[1])})
		}
	}
	return out
}

// nftFilters reads the output of nft list ruleset.
func nftFilters(ruleset string) (out []hostfacts.Filter) {
	var table, chain string
	for line := range strings.SplitSeq(ruleset, "\n") {
		line = strings.TrimSpace(ruleComment.ReplaceAllString(line, ""))
		if name, ok := strings.CutPrefix(line, "table "); ok {
			table, _, _ = strings.Cut(clean(name), " {")
		} else if name, ok := strings.CutPrefix(line, "chain "); ok {
			chain, _, _ = strings.Cut(clean(name), " {")
		} else if strings.HasSuffix(line, "policy drop;") {
			out = append(out, hostfacts.Filter{Program: "nft", Table: table, Chain: chain, Verdict: "drop"})
		} else if m := nftVerdict.FindStringSubmatch(line); m != nil {
			f := hostfacts.Filter{Program: "nft", Table: table, Chain: chain, Rule: clean(nftCounter.ReplaceAllString(line, "")), Verdict: m[1]}
			if counted := nftCounter.FindStringSubmatch(line); counted != nil {
				f.Packets = packets(counted[1])
			}
			out = append(out, f)
		}
	}
	return out
}
