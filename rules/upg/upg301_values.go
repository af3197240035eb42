package upg

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/releases"
	"coldplane/analyze/running"
	"coldplane/internal/advice/look"
	"coldplane/internal/evidence/masked"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// untriedValues checks the values in kubeadm-config with which no component has started yet.
func untriedValues(p *analyze.Pass, configured, live []running.Token) {
	for _, t := range configured {
		if t.Kind != running.FlagToken || inUse(live, t) {
			continue
		}
		if why := invalidValue(t, configured); why != "" {
			p.Report(analyze.Finding{Subject: t.Label() + " in " + t.Source, Severity: report.High, Evidence: []analyze.Evidence{analyze.See(t.Ref, t.Text)},
				Text: msg.Sentences(msg.Sprintf("%s will not start with --%s=%s from kubeadm-config.", t.Component, t.Name, t.Value), why),
				Fix:  steps(look.Do(msg.Sprintf("Correct %s in the extraArgs of %s in kubeadm-config.", t.Name, t.Component)))})
		}
	}
}

// inUse reports that a component runs with a flag's value. A masked value may be it.
func inUse(live []running.Token, t running.Token) bool {
	return slices.ContainsFunc(live, func(l running.Token) bool {
		same := l.Value == t.Value || l.Value == "" && t.Value == "true" || strings.Contains(l.Value+t.Value, masked.Unknown)
		return l.Component == t.Component && l.Name == t.Name && same
	})
}

// invalidValue says why a component refuses a value beside its other flags, or returns "". A flag's default shows its type.
func invalidValue(t running.Token, all []running.Token) msg.Text {
	if strings.Contains(t.Value, "$(") || strings.Contains(t.Value, masked.Unknown) || t.Text == "--"+t.Name {
		return ""
	}
	value := func(flag string) string {
		for _, c := range slices.Backward(all) {
			if c.Component == t.Component && c.Name == flag {
				return c.Value
			}
		}
		return releases.Default(t.Component, flag)
	}
	duration := func(text string) time.Duration { d, _ := time.ParseDuration(text); return d } // 0 if it is none
	usual := releases.Default(t.Component, t.Name)
	if _, err := time.ParseDuration(t.Value); err != nil && (duration(usual) != 0 || usual == "0s") {
		return msg.Text("It must be a duration with a unit: s, m or h.")
	}
	if _, err := strconv.ParseBool(t.Value); err != nil && (usual == "true" || usual == "false") {
		return msg.Text("It must be true or false.")
	}
	if plain := t.Name != "auto-compaction-retention" && !strings.HasSuffix(t.Name, "-info-buffer-size"); plain && isNumber(usual) && !isNumber(t.Value) {
		return msg.Text("It must be a number without a unit.")
	}
	switch t.Name {
	case "leader-elect-lease-duration", "leader-elect-renew-deadline":
		if lease := duration(value("leader-elect-lease-duration")); lease > 0 && lease <= duration(value("leader-elect-renew-deadline")) && value("leader-elect") != "false" {
			return msg.Text("The lease must last longer than the deadline for its renewal.")
		}
	case "election-timeout", "heartbeat-interval":
		if election := duration(value("election-timeout") + "ms"); election > 0 && election < 5*duration(value("heartbeat-interval")+"ms") {
			return msg.Text("The election timeout must be at least five heartbeat intervals.")
		}
	}
	return ""
}

func isNumber(text string) bool {
	_, noInteger := strconv.ParseInt(text, 0, 64)
	_, noFraction := strconv.ParseFloat(text, 64)
	return noInteger == nil || noFraction == nil
}
