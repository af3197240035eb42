package flagvalue

import (
	"slices"

	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
)

// forms are the syntaxes that the survey cannot find: they have neither a type nor words, or a program looks at them late.
var forms = []relation{
	form("leader-elect-resource-lock", `leases`, "leases").since(28),
	form("endpoint-reconciler-type", `lease|master-count|none`, "lease"),
	form("oidc-issuer-url", `https://[^?#]+`, "https://issuer.example"),
	form("oidc-signing-algs", `[REP]S(?:256|384|512)`, "RS256"),
	form("service-account-jwks-uri", `https:.*`, "https://issuer.example/jwks"),
	form("etcd-servers-overrides", `[^/#]*/[^/#]+#[^#]*`, "/events#https://a:2379;https://b:2379"),
	form("watch-cache-sizes", `[^#]*#\d+`, "pods#0"),
	form("cors-allowed-origins", `(?:[^*].*)?(?:\^|//).*[$:].*`, `//app\.example(:|$)`).since(27),
	form("strict-transport-security-directives", `max-age=.*|includeSubDomains|preload`, "max-age=31536000,includeSubDomains"),
	form("runtime-config", `[^=]*(?:= *(?i:true|false|[tf01])?)?`, "api/all=true"),
	form("feature-gates", `[^=]*= *(?:[01tfTF]|[Tt]rue|TRUE|[Ff]alse|FALSE)|`, "Name=true"),
	form("vmodule", `[^=]+=\d+`, "httplog=3"),
	form("auto-compaction-retention", `\d+|(?:[\d.]+(?:h|m|[mun]?s))+`, "24h"),
	holds("auto-compaction-retention", `^0*([1-9]\d*)$`, "int"),
	holds("auto-compaction-retention", `^(\d.*[hms])$`, "duration"),
	holds("watch-cache-sizes", `#0*(\d+)$`, "int"),
	holds("vmodule", `=0*(\d+)$`, "int32"),
}

// form demands that each item of a flag matches a pattern.
func form(flag, pattern, example string) relation {
	re := lazyregexp.New(`^(?:` + pattern + `)$`)
	return relation{[]string{flag}, msg.Sprintf("It takes a value such as %s.", example), func(f flags) bool {
		return slices.ContainsFunc(f.list(flag), func(item string) bool { return !re.MatchString(item) })
	}}
}

// since limits a relation to a minor version and the later ones.
func (r relation) since(minor int) relation {
	return relation{r.flags, r.why, func(f flags) bool { return f.minor >= minor && r.broken(f) }}
}
