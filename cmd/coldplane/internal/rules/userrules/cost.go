package userrules

import (
	"math"
	"regexp/syntax"

	"cel.dev/cel-go/common"
	"cel.dev/cel-go/common/overloads"
	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
)

// Limits in CEL's units of cost. The first is that of the API server for one expression.
const (
	itemCost = 1_000_000
	ruleCost = 50 * itemCost
)

// patternCost charges a regular expression by its compiled size. CEL takes its length, which
// is a hundredth of that for (a{1,30}){1,30}.
type patternCost struct{}

func (patternCost) CallCost(function, _ string, args []ref.Val, _ ref.Val) *uint64 {
	if function != overloads.Matches || len(args) != 2 {
		return nil
	}
	text, _ := args[0].(types.String)
	pattern, _ := args[1].(types.String)
	parsed, err := syntax.Parse(string(pattern), syntax.Perl)
	if err != nil {
		return nil
	}
	program, err := syntax.Compile(parsed.Simplify())
	if err != nil {
		return nil
	}
	return new(uint64(math.Ceil(float64(1+len(text))*common.StringTraversalCostFactor) * math.Ceil(float64(max(len(pattern), len(program.Inst)))*common.RegexStringLengthCostFactor)))
}
