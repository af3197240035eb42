package redacted

import (
	"encoding/base64"
	"strings"

	"sigs.k8s.io/yaml"

	"coldplane/bundle"
	"coldplane/bundle/decode/unpack"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/text/lazyregexp"
)

var documentStart = lazyregexp.New(`(?m)^---.*$`)

// learnSecretManifests teaches the scanner the Secrets in loose files that are no export, such as the manifests that were applied.
func (v *View) learnSecretManifests(n *bundle.Node) {
	const largest = 1 << 20
	if n.Complete() {
		return
	}
	for _, f := range layout.Glob(n, "/*.y*ml", "/*.json", "/*/*.y*ml") {
		c, err := f.Peek()
		if err != nil {
			continue
		}
		text := string(unpack.Head(c, c.Size(), largest))
		c.Close()
		for doc := range strings.SplitSeq(documentStart.ReplaceAllString(text, "\x00"), "\x00") {
			var secret struct {
				Kind             string
				Data, StringData map[string]string
			}
			if !strings.Contains(doc, "Secret") || yaml.Unmarshal([]byte(doc), &secret) != nil || secret.Kind != "Secret" {
				continue
			}
			for name, encoded := range secret.Data {
				value, _ := base64.StdEncoding.DecodeString(encoded) // as much as is valid
				v.scanner.Secret([]byte(name), value)
			}
			for name, value := range secret.StringData {
				v.scanner.Secret([]byte(name), []byte(value))
			}
		}
	}
}
