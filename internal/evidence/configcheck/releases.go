package configcheck

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"coldplane/bundle/decode/yamldoc"
)

// A kind says how the releases differ in reading a file. The facts are from a comparison of
// k8s.io/apiserver at each minor version from 1.29 to Linked.
type kind struct {
	strictSince int            // the first minor that refuses an unknown field; 0 if none does
	agreesSince int            // from this minor to Linked, validation differs only as this table says
	introduced  map[string]int // the minor of each version, and of each field or field=value without indexes
}

var (
	encryption  = kind{strictSince: 31, agreesSince: 30}
	podSecurity = kind{strictSince: 22, agreesSince: 29}

	kinds = map[string]kind{
		"Policy":                  {agreesSince: 29, introduced: map[string]int{"rules.resources.group=*": 36}},
		"EncryptionConfiguration": encryption,
		"EncryptionConfig":        encryption,
		"AdmissionConfiguration":  {strictSince: 32, agreesSince: 29},
		"AuthenticationConfiguration": {strictSince: 29, agreesSince: 32,
			introduced: map[string]int{configVersion + "v1beta1": 30, configVersion + "v1": 34, "anonymous": 31, "jwt.issuer.egressSelectorType": 34}},
		"AuthorizationConfiguration": {strictSince: 29, agreesSince: 30,
			introduced: map[string]int{configVersion + "v1beta1": 30, configVersion + "v1": 32, "authorizers.webhook.cacheAuthorizedRequests": 34, "authorizers.webhook.cacheUnauthorizedRequests": 34}},
		"PodSecurityConfiguration":    podSecurity,
		"EgressSelectorConfiguration": {strictSince: 32, agreesSince: 29},
		"TracingConfiguration":        {strictSince: 32, agreesSince: 29, introduced: map[string]int{configVersion + "v1": 34}},
		"KubeSchedulerConfiguration":  {strictSince: 22, agreesSince: 29},
	}
)

const configVersion = "apiVersion=apiserver.config.k8s.io/"

// Agrees reports whether a minor version is known to validate a kind of file as the validators of the minor linked do.
func Agrees(kind string, minor, linked int) bool {
	k, known := kinds[kind]
	return known && k.agreesSince <= minor && minor <= linked
}

// tooNew returns what the linked release accepts and an earlier one does not.
func tooNew(doc *yamldoc.Doc) (problems []Problem) {
	introduced := kinds[doc.String("/kind")].introduced
	var walk func(field string, value any)
	walk = func(field string, value any) {
		text, _ := value.(string)
		name := index.ReplaceAllString(field, "")
		p := problem(field, TooNew, "")
		if p.Before = cmp.Or(introduced[name], introduced[name+"="+text]); p.Before > 0 {
			problems = append(problems, p)
		}
		switch v := value.(type) {
		case map[string]any:
			for _, key := range slices.Sorted(maps.Keys(v)) {
				walk(strings.TrimPrefix(field+"."+key, "."), v[key])
			}
		case []any:
			for i, item := range v {
				walk(fmt.Sprintf("%s[%d]", field, i), item)
			}
		}
	}
	var root any
	if introduced != nil && doc.Decode(&root) == nil {
		walk("", root)
	}
	return problems
}
