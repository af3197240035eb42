//go:build linux

package collect

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/bundle/archive"
	"coldplane/internal/evidence/auditlog/audittest"
)

// audited returns a node whose API server logs to a path; /logs is the node's /srv/k8s.
func audited(t *testing.T, path string) *tree {
	n := newTree(t)
	n.put("etc/kubernetes/manifests/kube-apiserver.yaml", `apiVersion: v1
kind: Pod
metadata: {name: kube-apiserver}
spec:
  containers:
  - command: [kube-apiserver, --audit-log-path=`+path+`]
    volumeMounts: [{name: a, mountPath: /logs}]
  volumes: [{name: a, hostPath: {path: /srv/k8s}}]
`)
	return n
}

// collectAudit returns a bundle's entries, the objects of its audit events, and the source's result.
func collectAudit(t *testing.T, o Options) (entries map[string]string, objects []string, res archive.Result) {
	t.Helper()
	var out bytes.Buffer
	rep, err := Run(t.Context(), &out, o)
	if err != nil {
		t.Fatal(err)
	}
	entries = members(t, out.Bytes())
	for name, text := range entries {
		for line := range strings.Lines(text) {
			var e struct{ ObjectRef struct{ Name string } }
			if !strings.HasPrefix(name, "audit/") {
				break
			} else if err := json.Unmarshal([]byte(line), &e); err != nil {
				t.Fatalf("%s: %v: %s", name, err, line)
			}
			objects = append(objects, e.ObjectRef.Name)
		}
	}
	slices.Sort(objects)
	return entries, objects, rep.Results[slices.IndexFunc(rep.Results, func(r archive.Result) bool { return r.Source == "audit" })]
}

func TestAuditLeavesSecrets(t *testing.T) {
	// Words, so that no detector of secrets' forms helps.
	const word, token = "plantedword", "abc123.0a1b2c3d4e5f6g7h"
	log := audittest.Log(
		audittest.Line{ID: 1, Stage: "RequestReceived"},
		audittest.Line{ID: 1, More: `,"requestObject":{"data":"` + word + `"},"responseObject":{"data":"` + word + `"}`},
		audittest.Line{ID: 2, URI: `/api/v1/namespaces/shop/pods/o2/exec?command=` + word},
		audittest.Line{ID: 3, URI: `/api/v1/namespaces/shop/pods/o3/proxy/` + word},
		audittest.Line{ID: 4, More: `,"responseStatus":{"message":"` + word + `"},"annotations":{"x":"` + word + `"},"auditID":"` + word + `",` +
			`"impersonatedUser":{"username":"` + token + `","uid":"` + word + `","extra":{"x":["` + word + `"]}},"userAgent":"tool password=` + word + `1"`},
	) + `{"requestObject":{"cut":"` + word + "\n"
	var container string
	for line := range strings.Lines(log) {
		container += "2026-05-12T09:30:00.000000000Z stdout F " + line + "2026-05-12T09:30:00.000000000Z stderr F I0512 own line\n"
	}
	const containerLog = "var/log/pods/kube-system_kube-apiserver-cp1_1/kube-apiserver/0.log"
	for name, c := range map[string]struct{ flag, file, text string }{
		"mounted":       {"/logs/events", "srv/k8s/events", log},
		"stdout":        {"-", containerLog, container},
		"saved by hand": {"/elsewhere", "audit.log", strings.TrimSuffix(log, `{"requestObject":{"cut":"`+word+"\n")},
	} {
		n := audited(t, c.flag)
		n.put(c.file, c.text)
		entries, objects, _ := collectAudit(t, options(n.dir, t))
		if !slices.Equal(objects, []string{"o1", "o2", "o3", "o4"}) {
			t.Errorf("%s: requests for %v", name, objects)
		}
		for path, text := range entries {
			if strings.Contains(text, word) || strings.Contains(text, token) {
				t.Errorf("%s: %s has a secret:\n%s", name, path, text)
			}
		}
		if c.file == containerLog && strings.Count(entries[containerLog], "own line") != 6 {
			t.Errorf("the API server's own lines are lost:\n%s", entries[containerLog])
		}
	}
}

func TestAuditNewestFirst(t *testing.T) {
	at := func(hour int) string { return audittest.Line{ID: hour, At: time.Duration(hour) * time.Hour}.String() }
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	z.Write([]byte(at(3) + at(4)))
	z.Close()
	n := newTree(t)
	n.put("etc/rancher/k3s/config.yaml", "kube-apiserver-arg:\n- audit-log-path=/srv/a.log\n")
	n.put("var/lib/rancher/k3s/server/tls/x", "")
	n.put("srv/a.log.2", at(1)+at(2))
	n.put("srv/a-2026-05-12T13-30-00.000.log.gz", packed.String())
	n.put("srv/a.log", at(5)+at(6))
	size := int64(len(at(1)))
	for _, c := range []struct {
		since   time.Duration
		bytes   int64
		want    string
		outcome archive.Outcome
	}{
		{24 * time.Hour, 6 * size, "o1 o2 o3 o4 o5 o6", archive.OK},
		{150 * time.Minute, 0, "o4 o5 o6", archive.OK},
		{30 * time.Minute, 3 * size, "o6", archive.OK},
		{24 * time.Hour, 3*size + 100, "o4 o5 o6", archive.Partial},
		{24 * time.Hour, 2 * size, "o5 o6", archive.Partial},
		{24 * time.Hour, size, "o6", archive.Partial},
	} {
		o := options(n.dir, t)
		o.Since, o.AuditBytes, o.Only = c.since, c.bytes, []string{"audit"}
		entries, objects, res := collectAudit(t, o)
		truncated := strings.Contains(entries[archive.ManifestPath], `"truncated"`)
		if got := strings.Join(objects, " "); got != c.want || res.Outcome != c.outcome || truncated != (c.outcome == archive.Partial) {
			t.Errorf("%v: got %s, %s, truncated %v", c, got, res.Outcome, truncated)
		}
	}
}
