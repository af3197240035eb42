package e2e

import (
	"archive/tar"
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"strings"
	"testing"
	"unicode/utf16"

	"coldplane/bundle/bundletest"
	"coldplane/report"
)

// inDirOf makes a directory of files, given as name and content, the working directory.
func inDirOf(t *testing.T, pairs ...string) { t.Chdir(attachment(t, pairs...)) }

func tgz(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	bundletest.Write(t, dir, files)
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	if err := errors.Join(w.AddFS(os.DirFS(dir)), w.Close()); err != nil {
		t.Fatal(err)
	}
	return gzipped(b.String())
}

// Inputs as people send them.
func TestOrdinaryInputs(t *testing.T) {
	const appleDouble = "\x00\x05\x16\x07\x00\x02\x00\x00Mac OS X        "
	const kubelet = `May 31 23:00:00 cp1 kubelet[7]: E0531 23:00:00.000000       7 run.go:74] "command failed" err="failed to parse kubelet flag: unknown flag: --network-plugin"` + "\n" +
		"May 31 23:00:00 cp1 systemd[1]: kubelet.service: Main process exited, code=exited, status=1/FAILURE\n"
	node, mac := map[string]string{}, map[string]string{"._node": appleDouble}
	for name, content := range bundletest.Members(t, corpusDir+"/scheduler-flag-typo/cp1.tar.zst", func(name string) bool { return strings.HasPrefix(name, "etc/kubernetes/") }) {
		node[name] = string(content)
		mac["node/"+name], mac["node/"+path.Dir(name)+"/._"+path.Base(name)] = string(content), appleDouble
	}
	dir := t.TempDir()
	bundletest.Write(t, dir, node)
	snapshot := builtStore(t, fullStore+"trailer\n")
	withSnapshot := maps.Clone(node)
	withSnapshot["snapshot.db.gz"] = gzipped(snapshot)
	const backup = beforeDeletionSpec + "member 1f name=cp1 peer=https://10.77.0.11:2380\nput /registry/configmaps/shop/a size=1000 count=50\n"
	inDirOf(t,
		"node.zip", string(readFile(t, zipFolder(t, dir))),
		"snapshot.tar.gz", tgz(t, map[string]string{"snapshot.db": snapshot}),
		"with-snapshot.tgz", tgz(t, withSnapshot),
		"nested.tgz", tgz(t, map[string]string{"ticket/kubelet.log": "I0531 23:00:00.000000       7 server.go:1] \"Started kubelet\"\n", "ticket/node.tar.gz": tgz(t, node)}),
		"mac.tgz", tgz(t, mac),
		"kubelet.log", strings.ReplaceAll(kubelet, " ", "\u00a0"),
		"fenced.yaml", "```yaml\napiVersion: kubeadm.k8s.io/v1beta4\nkind: ClusterConfiguration\nkubernetesVersion: v1.34.3\n```\n",
		"quoted.yaml", "params: {PKI102: {medium: \"30\"}}\n",
		"waiver.yaml", "waivers: [{rule: STA203, node: cp9, reason: known, expires: 2099-01-01}]\n",
		"cut/backups/full-1.gz", gzipped(builtStore(t, backup+"trailer\n")),
		"cut/backups/full-2.gz", gzipped(builtStore(t, backup+"put /registry/configmaps/shop/b\ntrailer cut=40\n")),
		"cut/restore.log", "FATA[0001] Failed to restore snapshot: snapshot missing hash but --skip-hash-check=false\n")
	for _, c := range []struct{ args, want, not string }{
		{"analyze node.zip", "STA203", "Not read"},
		{"analyze snapshot.tar.gz", "CAP101", "Not read"},
		{"analyze with-snapshot.tgz", "CAP101", "Not read"},
		{"analyze nested.tgz", "STA203", "Not read"},
		{"analyze mac.tgz", "cp1", "._"},
		{"certs mac.tgz", "apiserver", "._"},
		{"analyze kubelet.log", "--network-plugin", "Not read"},
		{"analyze fenced.yaml -o wide", "fenced.yaml, file", "damaged"},
		{"analyze node.zip --config quoted.yaml", "STA203", "unmarshal"},
		{"analyze node.zip --config waiver.yaml", "waiver 1 (STA203 cp9) matches no finding", "unmarshal"},
		{"verify snapshot.tar.gz", "SHA-256 matches", "not a coldplane bundle"},
		{"analyze cut", "full-1.gz instead", "Cause not found"},
	} {
		answer{[]string{c.want}, []string{c.not}}.check(t, strings.Fields(c.args)...)
	}
}

// aliceDid is an audit event. Its second is also its ID.
func aliceDid(second int, verb, namespace string) string {
	return fmt.Sprintf(`{"kind":"Event","apiVersion":"audit.k8s.io/v1","level":"Metadata","auditID":"a%[1]d","stage":"ResponseComplete","requestURI":"/api/v1/namespaces/%[3]s",`+
		`"verb":%[2]q,"user":{"username":"alice"},"userAgent":"kubectl/v1.34.3","objectRef":{"resource":"namespaces","namespace":%[3]q,"name":%[3]q,"apiVersion":"v1"},"responseStatus":{"code":200},`+
		`"requestReceivedTimestamp":"2026-05-31T23:00:0%[1]d.000000Z","stageTimestamp":"2026-05-31T23:00:0%[1]d.000000Z"}`, second, verb, namespace)
}

// resaved calls check with a file as it is, and as Windows programs save it.
func resaved(t *testing.T, file string, check func(how string)) {
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	crlf := strings.ReplaceAll(string(b), "\n", "\r\n")
	wide, _ := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune("\ufeff"+crlf)))
	for how, text := range map[string]string{"as it is": string(b), "CRLF": crlf, "BOM": "\ufeff" + crlf, "UTF-16": string(wide)} {
		writeTo(t, file, []byte(text))
		check(file + ", " + how)
	}
}

func TestAuditExports(t *testing.T) {
	const at = "2026-05-31T23:00:01.000000Z"
	events := []string{aliceDid(1, "get", "shop"), aliceDid(2, "delete", "shop")}
	each := func(format string) string {
		return fmt.Sprintf(format+"\n", events[0]) + fmt.Sprintf(format+"\n", events[1])
	}
	plain := each("%s")
	var sorted, gke string
	for i, verb := range []string{"get", "delete"} {
		var fields map[string]any
		if err := json.Unmarshal([]byte(events[i]), &fields); err != nil {
			t.Fatal(err)
		}
		b, _ := json.Marshal(fields) // what was read can be written
		sorted += strings.ReplaceAll(string(b), `":`, `": `) + "\n"
		gke += fmt.Sprintf(`{"protoPayload":{"@type":"type.googleapis.com/google.cloud.audit.AuditLog","authenticationInfo":{"principalEmail":"alice"},"serviceName":"k8s.io",`+
			`"methodName":"io.k8s.core.v1.namespaces.%s","resourceName":"core/v1/namespaces/shop"},"timestamp":"2026-05-31T23:00:0%d.000000Z"}`+"\n", verb, i+1)
	}
	requests := func(file string) (rows string) {
		_, out, errs := command(t, "audit", "-q", file)
		for line := range strings.Lines(out) {
			columns := strings.Fields(line)
			rows += strings.Join(columns[:min(len(columns), 7)], " ") + "\n" // GKE names no client
		}
		return rows + errs
	}
	inDirOf(t, "plain.log", plain)
	want := requests("plain.log")
	if !strings.Contains(want, "alice delete namespaces shop 200") {
		t.Fatal(want)
	}
	for file, text := range map[string]string{
		"plain.log":           plain,
		"twice.log":           plain + events[1] + "\n",
		"sorted-keys.log":     sorted,
		"code-as-text.log":    strings.ReplaceAll(plain, `:200`, `:"200"`),
		"time-with-space.log": strings.ReplaceAll(plain, "31T23", "31 23"),
		"kubectl-logs.log":    "I0531 23:00:00.000000       1 secure_serving.go:211] Serving securely on [::]:6443\n" + plain,
		"grep.log":            each("/var/log/kubernetes/audit.log:%s"),
		"oc-node-logs.log":    each("master-0 %s"),
		"docker-json.log":     each(`{"log":%q,"stream":"stdout","time":"` + at + `"}`),
		"eks-s3.log":          each(at + " %s"),
		"eks-tail.log":        each("2026-05-31T23:00:01.000000+00:00 kube-apiserver-audit-a %s"),
		"eks-filter.json":     "{\n    \"events\": [\n" + strings.TrimSuffix(each("        {\n            \"logStreamName\": \"kube-apiserver-audit-a\",\n            \"message\": %q,\n            \"eventId\": \"1\"\n        },"), ",\n") + "\n    ]\n}\n",
		"aks.json":            each(`{"category":"kube-audit","properties":{"log":%q,"stream":"stdout"},"time":"` + at + `"}`),
		"gke.json":            gke,
	} {
		writeTo(t, file, []byte(text))
		resaved(t, file, func(how string) {
			if got := requests(file); got != want {
				t.Errorf("%s:\n%s", how, got)
			}
		})
	}
}

const ruleForComponents = "apiVersion: coldplane/v1\nid: ACM002\ntitle: Example\nseverity: low\nwhy: Example.\nfix: Example.\nforEach: components\nwhen: >\n  "

func TestOrdinaryFiles(t *testing.T) {
	metrics := func(size string) string {
		return "# TYPE etcd_mvcc_db_total_size_in_bytes gauge\netcd_mvcc_db_total_size_in_bytes " + size +
			"\netcd_mvcc_db_total_size_in_use_in_bytes 3e+06\netcd_server_has_leader 1\netcd_server_quota_backend_bytes 1e+09\n"
	}
	zipped := string(readFile(t, zipFolder(t, filesOfCase(t, "untouched-one", "etcd").root)))
	inDirOf(t, "full/etcd.prom", metrics("1e+09"), "full/etcd-metrics.log", metrics("1e+09"), "healthy/etcd-metrics.txt", metrics("3e+06"),
		"rules/b.YAML", ruleForComponents+"item.name == 'etcd'\n",
		"nbsp.yaml", "params:\n  PKI102:\n\u00a0\u00a0\u00a0\u00a0medium: 30\n",
		"fence.yaml", "```yaml\nrules: [PKI]\n```\n",
		"cut.zip", zipped[:strings.Index(zipped, "PK\x01\x02")]) // where its directory begins
	for file, c := range map[string]struct{ args, says string }{
		"full/etcd.prom":           {"analyze FILE", "at 100% of its quota"},
		"full/etcd-metrics.log":    {"analyze FILE", "at 100% of its quota"},
		"healthy/etcd-metrics.txt": {"analyze healthy --rules CAP102,CAP103", "2 checks passed"},
		"rules/b.YAML":             {"analyze healthy --rules-dir rules -o json", "ACM002"},
		"nbsp.yaml":                {"analyze healthy --config FILE", "line 3: a no-break space"},
		"fence.yaml":               {"analyze healthy --config FILE", "line 1: a Markdown code fence"},
	} {
		resaved(t, file, func(how string) {
			if _, out, errs := command(t, strings.Fields(strings.Replace(c.args, "FILE", file, 1))...); !strings.Contains(out+errs, c.says) || strings.Contains(out, "Not fully read") {
				t.Errorf("%s: want %q:\n%s%s", how, c.says, out, errs)
			}
		})
	}
	if r := reportOf(t, "cut.zip"); r.Outcomes()[report.Pass] == 0 || !strings.Contains(r.Inputs[0].Detail, "truncated") {
		t.Errorf("%v, %+v", r.Outcomes(), r.Inputs)
	}
}

// serverOf is a node with nothing but the manifest of an API server.
func serverOf(t *testing.T, version string, more ...string) string {
	return attachment(t, append(more, serverManifest, "apiVersion: v1\nkind: Pod\nmetadata: {name: kube-apiserver, namespace: kube-system}\n"+
		"spec: {containers: [{name: kube-apiserver, image: 'registry.k8s.io/kube-apiserver:"+version+"', command: [kube-apiserver]}]}\n")...)
}

func TestRemovedAPIsInTheAuditLog(t *testing.T) {
	for _, c := range []struct{ server, group, version, resource, says string }{
		{"v1.25.4", "autoscaling", "v2beta2", "horizontalpodautoscalers", "Kubernetes 1.26 removes"},
		{"v1.33.4", "resource.k8s.io", "v1alpha3", "resourceclaims", "Kubernetes 1.34 removes"},
	} {
		event := fmt.Sprintf(`{"kind":"Event","apiVersion":"audit.k8s.io/v1","level":"Metadata","auditID":"a1","stage":"ResponseComplete","verb":"list","user":{"username":"ci"},`+
			`"requestURI":"/apis/%[1]s/%[2]s/%[3]s","objectRef":{"apiGroup":%[1]q,"apiVersion":%[2]q,"resource":%[3]q},"responseStatus":{"code":200},`+
			`"requestReceivedTimestamp":"2026-12-26T08:00:00.000000Z","stageTimestamp":"2026-12-26T08:00:00.000000Z"}`+"\n", c.group, c.version, c.resource)
		if f := one(t, reportOf(t, serverOf(t, c.server, "var/log/kubernetes/audit.log", event), "--target", "next"), "UPG206"); !strings.Contains(f.Message, c.says) {
			t.Errorf("%s: %s", c.resource, f.Message)
		}
	}
}

func TestCostlyRuleIsStopped(t *testing.T) {
	const each = "[0,1,2,3,4,5,6,7,8,9].all"
	rules := attachment(t, "costly.yaml", ruleForComponents+each+"(a,"+each+"(b,"+each+"(c,!'aaaaaaaaaa'.replace('a','"+strings.Repeat("a", 32)+"').matches('(a{1,30}){1,30}b'))))\n")
	if r := reportOf(t, serverOf(t, "v1.34.3"), "--rules-dir", rules, "--rules", "ACM").Results[0]; r.Outcome != report.Unknown || !strings.Contains(r.Gaps[len(r.Gaps)-1].Detail, "cost limit") {
		t.Errorf("%+v", r)
	}
}
