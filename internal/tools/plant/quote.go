package plant

import (
	"encoding/base64"
	"encoding/hex"
	"html"
	"math/rand/v2"
	"net/url"
	"strings"
)

// Quotations returns what programs make of a secret that they have read from a file.
func Quotations(secret string) []string {
	encoded := base64.StdEncoding.EncodeToString
	return []string{
		secret, strings.ToUpper(secret), secret[:8] + "...", "***" + secret[len(secret)-8:], secret[:len(secret)-1],
		url.QueryEscape(secret), url.QueryEscape(url.QueryEscape(secret)), html.EscapeString(secret), quoted(quoted(secret)),
		encoded([]byte(secret)), encoded([]byte("ann:" + secret)), encoded([]byte("node:" + secret)),
		hex.EncodeToString([]byte(secret)), strings.ToUpper(hex.EncodeToString([]byte(secret))),
	}
}

// Needed returns a text with a name, a hash or an ID that a diagnosis needs, and that part of it.
func Needed(r *rand.Rand) (text string, part string) {
	id := func(n int) string { return draw(r, "0123456789abcdef", n) }
	uid := strings.Join([]string{id(8), id(4), id(4), id(4), id(12)}, "-")
	suffix := draw(r, lower+digits, 5)
	forms := [][2]string{
		{`secret "§" not found`, "app-token-" + suffix},
		{`failed to fetch token: pod "§" not found`, "coredns-" + id(10) + "-" + suffix},
		{`MountVolume failed for volume "password" (UID: "§")`, uid},
		{`token request failed podUID=§`, uid},
		{`--discovery-token-ca-cert-hash sha256:§`, id(64)},
		{`no credentials for image app@sha256:§`, id(64)},
		{`snapshot key=§`, id(64)},
		{`"msg":"invalid auth token","local-member-id":"§"`, id(16)},
		{`--initial-cluster-token=§`, "etcd-" + suffix},
		{`open §: permission denied`, "/var/lib/kubelet/pods/" + uid + "/volumes/token"},
		{`token of user § has expired`, "system:bootstrap:" + id(6)},
		{`failed to validate token: Get "§": EOF`, "https://192.0.2.7:6443/cacerts"},
		{`cgroup /kubepods-burstable-§.slice`, "pod" + id(32)},
		{`lease="kube-system/§"`, "apiserver-" + draw(r, lower+digits, 26)},
		{`invalid --etcd-s3-config-secret=§`, "snapshots-" + suffix},
		{`Failed to get secret: §`, "cloud-creds-" + suffix},
		{`event §`, "master.1" + id(15)},
		{`parse "https://cp1:§": invalid port`, "2379x"},
	}
	f := forms[r.IntN(len(forms))]
	return strings.Replace(f[0], "§", f[1], 1), f[1]
}
