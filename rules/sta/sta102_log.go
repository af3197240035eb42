package sta

import (
	"path"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/staticpod"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/event"
	"coldplane/internal/model/function"
	"coldplane/internal/model/health"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// kubeletRepeats is how long before the end of the kubelet's log its word still
// counts: it looks at the directory every 20 seconds (pkg/kubelet/config/file.go).
const kubeletRepeats = 2 * time.Minute

// toldByKubelet takes the kubelet's word where the manifests themselves are not
// in the input: a required one it cannot read, or a directory that is not there.
// It repeats itself, so the end of its log counts.
func toldByKubelet(p *analyze.Pass) {
	l, err := logs.OnNode.Try(p, p.Node())
	if node, _ := health.OnNode.In(p); err != nil || node.NotJoined {
		return
	}
	var end time.Time
	for _, s := range l.Of(signature.Kubelet) {
		if s.Result.Last.After(end) {
			end = s.Result.Last
		}
	}
	newest := map[string]logs.At{}
	for _, h := range l.Events(signature.Kubelet, event.ManifestRejected, event.ManifestsUnreadable) {
		if file := h.Value("path"); file != "" && end.Sub(h.Time) <= kubeletRepeats {
			newest[file] = h
		}
	}
	for _, c := range staticpod.Components() {
		for file, h := range newest {
			if name := strings.TrimSuffix(path.Base(file), path.Ext(file)); name != c || !h.Says(event.ManifestRejected) {
				continue
			}
			sev, state, more := weigh(p, c)
			p.Report(analyze.Finding{Subject: c + " manifest", Severity: sev, Confidence: report.Probable, ObservedAt: h.Time,
				Text:     msg.Sentences(msg.Sprintf("The kubelet cannot read %s.", file), unparsed(h.Value("err")), state),
				Evidence: append([]analyze.Evidence{h.See()}, more...), Defect: defect.ManifestLost{Of: c, Path: file, Broken: true},
				Component: report.ComponentName(c), Args: report.Args{Path: file}})
		}
	}
	if worker, _ := function.IsWorker.Try(p, p.Node()); worker { // it needs no such directory
		return
	}
	if h, ok := l.LastEvent(signature.Kubelet, event.ManifestsUnreadable); ok && end.Sub(h.Time) <= kubeletRepeats {
		dir := msg.Plain(h.Value("path"))
		if dir == "" {
			dir = msg.Text("its static pod directory")
		}
		p.Report(analyze.Finding{Subject: "kubelet static-pod directory", Severity: report.High, Confidence: report.Probable, ObservedAt: h.Time,
			Text:     msg.Sprintf("The kubelet finds no manifests because it cannot read %s.", dir),
			Evidence: []analyze.Evidence{h.See()},
			Defect:   defect.StaticPodPath{}})
	}
}
