package blame

import (
	"iter"
	"strings"

	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/model/change"
)

// serverArgs returns the flags that the configuration of k3s or RKE2 passes to the component,
// each with the file that holds it.
func (l *loader) serverArgs() iter.Seq2[staticpod.Flag, *bundle.File] {
	return func(yield func(staticpod.Flag, *bundle.File) bool) {
		for _, source := range layout.Glob(l.node, layout.Of(l.node).ConfigFiles...) {
			b, err := source.Bytes(maxFile)
			if err != nil {
				continue
			}
			var config file
			config.parse(b)
			for _, at := range config.fields {
				arg := strings.TrimLeft(at.Value, "-")
				switch key := strings.TrimSuffix(at.Path[0], "+"); {
				case arg == "":
					continue
				case key == "audit-policy-file" && l.program == staticpod.APIServer:
					arg = key + "=" + at.Value
				case key != l.program+"-arg":
					continue
				}
				if !yield(change.ParseFlags([]string{"--" + arg}, source.Line(at.Line))[0], source) {
					return
				}
			}
		}
	}
}
