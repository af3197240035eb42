package report

import "time"

// FactSeries is the key of a report's []Series. It is absent unless a log tells of slow requests.
const FactSeries = "series"

// The names of series. A latency is the longest that was logged in an interval, in seconds. The others are per second.
const (
	SeriesEtcdLatency  = "etcdLatency"
	SeriesSyncLatency  = "syncLatency"
	SeriesAPILatency   = "apiLatency"
	SeriesSlowRequests = "slowRequests" // the lines that etcd and the API server logged about them
	SeriesAPIRequests  = "apiRequests"  // in the audit log
	SeriesWrites       = "writes"       // etcd's revisions
)

// A Series is a latency or a load over time. An interval of which nothing is known has no point.
type Series struct {
	Name        string  `json:"name"`
	Node        string  `json:"node,omitempty"`
	StepSeconds int     `json:"stepSeconds"`
	Points      []Point `json:"points"`
}

// A Point is the value of the interval that begins at its time.
type Point struct {
	Time  time.Time `json:"time"`
	Value float64   `json:"value"`
}

// IsLatency reports whether the values are durations.
func (s Series) IsLatency() bool {
	return s.Name == SeriesEtcdLatency || s.Name == SeriesSyncLatency || s.Name == SeriesAPILatency
}
