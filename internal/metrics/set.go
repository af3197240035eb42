// Package metrics writes reports in Prometheus' text format, for node_exporter's textfile collector.
//
// Every metric is a gauge without a sample timestamp. A value that is not known has no series.
package metrics

import (
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"

	"coldplane/report"
)

// maxLabel is the most runes that are kept of a label's value.
const maxLabel = 300

// A gauge is a metric with the names of its own labels.
type gauge struct {
	name, help string
	labels     []string
}

// A Set holds the series of one file. The zero value is empty.
type Set struct {
	families map[string]*dto.MetricFamily
	seen     map[string]bool
	notice   string // that names are pseudonyms
}

// A Scope adds the series of one cluster to a Set.
type Scope struct {
	set    *Set
	labels []*dto.LabelPair
}

// Only returns the scope of a file about one cluster.
func (s *Set) Only() Scope { return Scope{set: s} }

// Cluster returns a scope whose series have the label cluster.
func (s *Set) Cluster(name string) Scope {
	return Scope{s, []*dto.LabelPair{{Name: new("cluster"), Value: new(report.Visible(name, 0))}}}
}

// add adds a series, unless the set has one with these labels: node_exporter rejects a duplicate.
func (s Scope) add(g gauge, value float64, labelValues ...string) {
	labels := slices.Clone(s.labels)
	for i, name := range g.labels {
		labels = append(labels, &dto.LabelPair{Name: new(name), Value: new(report.Visible(labelValues[i], maxLabel))})
	}
	key := g.name
	for _, l := range labels {
		key += strconv.Quote(l.GetValue())
	}
	set := s.set
	if set.seen[key] {
		return
	}
	if set.seen == nil {
		set.seen, set.families = map[string]bool{}, map[string]*dto.MetricFamily{}
	}
	set.seen[key] = true
	family := set.families[g.name]
	if family == nil {
		family = &dto.MetricFamily{Name: new(g.name), Help: new(g.help), Type: dto.MetricType_GAUGE.Enum()}
		set.families[g.name] = family
	}
	family.Metric = append(family.Metric, &dto.Metric{Label: labels, Gauge: &dto.Gauge{Value: new(value)}})
}

// addTime adds a Unix time, unless it is the zero time.
func (s Scope) addTime(g gauge, t time.Time, labelValues ...string) {
	if !t.IsZero() {
		s.add(g, float64(t.Unix()), labelValues...)
	}
}

// addState adds a series for each of states, which is the last label: 1 for the current one, and 0
// for the others. It adds none if current is not among them.
func (s Scope) addState(g gauge, current string, states []string, labelValues ...string) {
	if !slices.Contains(states, current) {
		return
	}
	for _, state := range states {
		value := 0.0
		if state == current {
			value = 1
		}
		s.add(g, value, append(slices.Clip(labelValues), state)...)
	}
}

// Write writes the metrics in the order of their names.
func (s *Set) Write(w io.Writer) error {
	if s.notice != "" {
		if _, err := fmt.Fprintf(w, "# Note: %s\n", report.Visible(s.notice, 0)); err != nil {
			return err
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.families)) {
		if _, err := expfmt.MetricFamilyToText(w, s.families[name]); err != nil {
			return err
		}
	}
	return nil
}
