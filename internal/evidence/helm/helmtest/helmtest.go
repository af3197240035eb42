// Package helmtest encodes Helm releases for tests.
package helmtest

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/json"
	"fmt"
)

// Payload encodes the JSON of a release as Helm's storage drivers do.
func Payload(release []byte) string {
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	_, _ = z.Write(release) // a buffer does not fail
	_ = z.Close()
	return base64.StdEncoding.EncodeToString(b.Bytes())
}

// JSON is a release that has a manifest and one value.
func JSON(manifest, value string) []byte {
	b, _ := json.Marshal(map[string]any{"config": map[string]string{"password": value}, "info": map[string]string{"notes": value}, "manifest": manifest})
	return b
}

// Object is the Secret or ConfigMap of a revision, in the language of storetest.
func Object(kind, namespace, name string, revision int, status string, release []byte) string {
	data := fmt.Sprintf("data: {release: %s}", Payload(release))
	if kind == "Secret" {
		data = fmt.Sprintf("type: helm.sh/release.v1\ndata: {release: %s}", base64.StdEncoding.EncodeToString([]byte(Payload(release))))
	}
	return fmt.Sprintf("object\napiVersion: v1\nkind: %s\nmetadata: {namespace: %s, name: sh.helm.release.v1.%s.v%d, labels: {owner: helm, status: %s}}\n%s\nend\n",
		kind, namespace, name, revision, status, data)
}
