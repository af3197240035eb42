//go:build linux

package rehearse

import (
	"encoding/base64"
	"fmt"
	"strings"

	"sigs.k8s.io/yaml"

	"coldplane/analyze/kubeconfig"
	"coldplane/analyze/staticpod"
	"coldplane/bundle/decode/spki"
	"coldplane/cmd/coldplane/internal/rehearse/throwaway"
)

// adaptKubeconfig replaces the keys of a kubeconfig and takes out its commands. The API server's are those of webhooks.
func (c *container) adaptKubeconfig(doc map[string]any, name string) ([]byte, error) {
	for _, entry := range items(doc["clusters"]) {
		cluster := mapping(entry["cluster"])
		if err := c.adaptCredential(cluster, "certificate-authority", name); err != nil {
			return nil, err
		}
		if server, _ := cluster["server"].(string); c.name == staticpod.APIServer {
			c.callsOut = true
			c.omit("The webhook that %s names.", name)
		} else if c.isEndpoint(server) {
			c.omit("The control plane endpoint: %s asks its own node.", c.name)
			cluster["server"], cluster["tls-server-name"] = c.api.base, hostOf(server)
		}
	}
	for _, entry := range items(doc["users"]) {
		user := mapping(entry["user"])
		for _, plugin := range []string{"exec", "auth-provider"} {
			if user[plugin] != nil {
				delete(user, plugin)
				c.alter("The %s plugin in %s was not run.", plugin, name)
			}
		}
		key := c.keyFor(decoded(user["client-certificate-data"]))
		for _, field := range []string{"client-certificate", "client-key", "tokenFile"} {
			if err := c.adaptCredential(user, field, name); err != nil {
				return nil, err
			}
		}
		if text, _ := user["client-key-data"].(string); text != "" && len(spki.Parse(decoded(text)).Blocks) == 0 && key != nil { // it is masked
			user["client-key-data"] = key
		}
	}
	return yaml.Marshal(doc)
}

func decoded(v any) []byte {
	text, _ := v.(string)
	b, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		return nil
	}
	return b
}

// adaptCredential handles a field that names a file, and its twin that holds the data.
func (c *container) adaptCredential(in map[string]any, field, owner string) error {
	if text := decoded(in[field+"-data"]); len(spki.Parse(text).Blocks) > 0 {
		text, err := c.pki.Replace(text)
		if in[field+"-data"] = base64.StdEncoding.EncodeToString(text); err != nil {
			return err
		}
	} else if in[field+"-data"] != nil && field != "client-key" && !c.OfWholeDisk() {
		return fmt.Errorf("%s %w", owner, errUnusable)
	}
	if file, _ := in[field].(string); file != "" {
		return c.provide(beside(owner, file), "")
	}
	return nil
}

// isEndpoint reports a server that is a load balancer: the administrator uses it too, and it is not where an API server listens by default.
func (c *container) isEndpoint(server string) bool {
	files, err := kubeconfig.Files.Get(c.facts)
	if err != nil || files.Role(kubeconfig.Admin) == nil || files.Role(kubeconfig.Admin).Server == nil {
		return server != "" && !c.isOwn(server)
	}
	return strings.Contains(server, "//"+files.Role(kubeconfig.Admin).Server.Host) && !(c.isOwn(server) && strings.HasSuffix(server, ":6443"))
}

func (c *container) standInKubeconfig(certificate, key []byte) []byte {
	if issued := c.admin; issued != nil {
		certificate, key = throwaway.Encode(issued[0])
	}
	return fmt.Appendf(nil, `{"apiVersion": "v1", "kind": "Config", "current-context": "a", "contexts": [{"name": "a", "context": {"cluster": "a", "user": "a"}}],
"clusters": [{"name": "a", "cluster": {"server": %q, "insecure-skip-tls-verify": true}}], "users": [{"name": "a", "user": {"client-certificate-data": %q, "client-key-data": %q}}]}`,
		c.api.base, base64.StdEncoding.EncodeToString(certificate), base64.StdEncoding.EncodeToString(key))
}
