package procedure

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/objects"
	"coldplane/analyze/pki"
	"coldplane/bundle/decode/spki"
	"coldplane/internal/diagnosis/observe/process"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/event"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// keyRotation follows the service account key's part of https://kubernetes.io/docs/tasks/tls/manual-rotation-of-ca-certificates/.
var keyRotation = &Procedure{
	Name: "rotation of the service account key", Reason: reason.KeyRotated, Component: component.PKI, Begun: keyReplaced,
	Steps: []Step{{ID: defect.RenewTokens, Undone: oldTokensInUse, Harm: report.High}},
}

// tokenKeys returns the keys with which a node signs tokens, and those that it accepts with the newest of their files.
func (s *Scene) tokenKeys() (signs, accepts []spki.Fingerprint, file *pki.Source) {
	if s.credentials == nil {
		return nil, nil, nil
	}
	for _, k := range s.credentials.SA {
		if k.Signing {
			signs = append(signs, k.Key.SPKI)
		} else if accepts = append(accepts, k.Fingerprints()...); k.Source != nil && (file == nil || k.Source.ModTime.After(file.ModTime)) {
			file = k.Source
		}
	}
	return signs, accepts, file
}

// keysAgree reports that every control plane node is in the input, and accepts what each of them signs.
func (all *cluster) keysAgree() bool {
	items, known := all.nodes()
	var signed []spki.Fingerprint
	var accepted [][]spki.Fingerprint
	for _, s := range all.scenes {
		if signs, accepts, _ := s.tokenKeys(); signs != nil {
			signed, accepted = append(signed, signs...), append(accepted, accepts)
		}
	}
	servers := slices.DeleteFunc(slices.Clone(items), func(o objects.Object[corev1.Node]) bool { return !objects.IsControlPlane(o.Value) })
	return known && len(accepted) >= len(servers) && !slices.ContainsFunc(accepted, func(keys []spki.Fingerprint) bool {
		return slices.ContainsFunc(signed, func(key spki.Fingerprint) bool { return !slices.Contains(keys, key) })
	})
}

// keyReplaced finds a key file that was written between two runs of the API server, and that all nodes agree with.
func keyReplaced(s *Scene) []Trace {
	_, _, file := s.tokenKeys()
	if file == nil || !s.dated || s.events(signature.APIServer, event.TokenOfAnotherKey) == nil {
		return nil
	}
	api := s.health.Of(component.APIServer)
	ranBefore := slices.ContainsFunc(api.Runs, func(r process.Run) bool { return !r.Began().IsZero() && r.Began().Before(file.ModTime) })
	if !ranBefore || api.Started().Before(file.ModTime.Truncate(time.Second)) || !s.keysAgree() {
		return nil
	}
	return []Trace{{Text: msg.Text("The service account key was replaced"), Time: file.ModTime, Evidence: analyze.Context(file.Ref, file.Name+" has the new key")}}
}

// oldTokensInUse finds signatures that the API server has refused only since then, and still does, while an add-on is refused.
// Any other client's token is that client's trouble.
func oldTokensInUse(s *Scene, begun Trace) []Trace {
	const pause = 90 * time.Second // client-go tries again within a minute
	refused := s.events(signature.APIServer, event.TokenOfAnotherKey)
	last := refused[len(refused)-1]
	if slices.ContainsFunc(refused, func(at logs.At) bool { return at.Time.Before(begun.Time) }) || s.health.End.Sub(last.Time) > pause {
		return nil
	}
	if !slices.ContainsFunc(s.scenes, func(o *Scene) bool {
		return slices.ContainsFunc(o.events(signature.Addon, reason.Unauthorized), func(at logs.At) bool { return o.health.End.Sub(at.Time) <= pause })
	}) {
		return nil
	}
	return []Trace{{Text: msg.Text("pods still have tokens from the old key, which kube-apiserver rejects"), Evidence: last.See()}}
}
