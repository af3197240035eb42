package rescuecampaign

import (
	"bytes"
	"errors"
	"io"
	"path"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// checkExport checks that each object which undelete wrote has the label of a write that etcd
// stored under its name, in a history of the inputs. It returns the number of objects.
func (j *historyJudge) checkExport(inputs []*input, export []byte) (objects int) {
	branches := j.candidates(inputs)
	for decoder := yaml.NewDecoder(bytes.NewReader(export)); ; {
		var o *struct {
			Kind     string
			Metadata struct {
				Name, Namespace string
				Labels          map[string]string
			}
		}
		if err := decoder.Decode(&o); err != nil {
			if !errors.Is(err, io.EOF) {
				j.violate(ruleReport, "the export is not YAML: %v", err)
			}
			return objects
		}
		if o == nil {
			continue // only comments
		}
		if o.Kind == "Namespace" && len(o.Metadata.Labels) == 0 {
			continue // only a name, which the objects in it need
		}
		objects++
		id, suffix := o.Metadata.Labels["write"], path.Join("/", o.Metadata.Namespace, o.Metadata.Name)
		switch w := j.life.writes[id]; {
		case w != nil && strings.HasSuffix(w.Key, suffix) && (w.repeated || slices.Contains(branches, w.branch)):
		case j.unknowableExport(inputs, suffix, w):
			j.undetectable++
		default:
			j.violate(ruleUnstored, "%s %s with the label write=%s", o.Kind, suffix[1:], id)
		}
	}
}
