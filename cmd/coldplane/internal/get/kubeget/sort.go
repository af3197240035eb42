package kubeget

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/resource"

	"coldplane/cmd/coldplane/internal/get/kubetable"
	"coldplane/cmd/coldplane/internal/get/resources"
	"coldplane/internal/text/lazyregexp"
)

// A sortKey orders objects as kubectl does: absent values first, numbers and quantities by
// their value, and text with its runs of digits as numbers.
type sortKey struct {
	rank   rank
	number float64
	text   string
}

type rank int

const (
	absent rank = iota
	numeric
	textual
)

var (
	// The bounds keep ParseQuantity from computing huge powers.
	quantity = lazyregexp.New(`^[+-]?[0-9.]{1,32}([eE][+-]?[0-9]{1,2}|[numkMGTPE]|[KMGTPE]i)?$`)
	digits   = lazyregexp.New(`[0-9]+`)
)

// maxSortText is how much of a text is compared.
const maxSortText = 1024

func sortItems(items []*item) {
	slices.SortStableFunc(items, func(a, b *item) int {
		x, y := a.order, b.order
		return cmp.Or(cmp.Compare(x.rank, y.rank), cmp.Compare(x.number, y.number), cmp.Compare(x.text, y.text))
	})
}

// orderOf returns an object's key for --sort-by. Without that only Events have one.
func orderOf(by *Path, t resources.Type, o map[string]any) (sortKey, error) {
	if by == nil {
		if t.Kind == "Event" && t.CRD == nil {
			return sortKey{rank: numeric, number: float64(kubetable.LastSeen(o).UnixMicro())}, nil
		}
		return sortKey{}, nil
	}
	values, err := by.find(o)
	if err != nil || len(values) == 0 {
		return sortKey{}, err
	}
	switch v := values[0].(type) {
	case nil:
		return sortKey{}, nil
	case int64:
		return sortKey{rank: numeric, number: float64(v)}, nil
	case float64:
		return sortKey{rank: numeric, number: v}, nil
	}
	text := fmt.Sprint(values[0])
	if quantity.MatchString(text) {
		if q, err := resource.ParseQuantity(text); err == nil {
			return sortKey{rank: numeric, number: q.AsApproximateFloat64()}, nil
		}
	}
	natural := digits.ReplaceAllFunc([]byte(text[:min(len(text), maxSortText)]), func(run []byte) []byte {
		run = bytes.TrimLeft(run, "0")
		return fmt.Appendf(nil, "%04d%s", len(run), run)
	})
	return sortKey{rank: textual, text: string(natural)}, nil
}
