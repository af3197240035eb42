package kubetable

import (
	"cmp"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"
)

var bindings = kind{columns: []column{
	name, pair("Role", "roleRef", "kind", "name", "/"), age,
	subjects("Users", "User"), subjects("Groups", "Group"), subjects("ServiceAccounts", "ServiceAccount"),
}}

func subjects(title, kind string) column {
	return derived(title, func(o object) string {
		var names []string
		for _, s := range o.list("subjects") {
			switch {
			case s.text("kind") != kind:
			case kind == "ServiceAccount":
				names = append(names, s.text("namespace")+"/"+s.text("name"))
			default:
				names = append(names, s.text("name"))
			}
		}
		return strings.Join(names, ", ")
	}).wide()
}

var signer = textOr("SignerName", "spec.signerName", none)

var certificateKinds = map[string]kind{
	"CertificateSigningRequest": {
		columns: []column{
			name, age, signer, text("Requestor", "spec.username"), derived("RequestedDuration", requestedDuration), derived("Condition", signingState),
		},
		fields: textFields("spec.signerName"),
	},
	"ClusterTrustBundle": {columns: []column{name, signer}, fields: textFields("spec.signerName")},
	"PodCertificateRequest": {
		columns: []column{
			name, text("PodName", "spec.podName"), text("ServiceAccountName", "spec.serviceAccountName"), text("NodeName", "spec.nodeName"),
			signer, derived("State", podCertificateState), labelSet("UnverifiedUserAnnotations", "spec.unverifiedUserAnnotations").from(35),
		},
		fields: textFields("spec.nodeName", "spec.podName", "spec.signerName"),
	},
}

func requestedDuration(o object) string {
	if !o.has("spec.expirationSeconds") {
		return none
	}
	return duration.HumanDuration(time.Duration(o.int("spec.expirationSeconds")) * time.Second)
}

// present returns the type of a condition if the object has it, whatever its status.
func present(o object, condition string) string { return o.condition(condition).text("type") }

func podCertificateState(o object) string {
	return cmp.Or(present(o, "Issued"), present(o, "Denied"), present(o, "Failed"), "Pending")
}

func signingState(o object) string {
	state := appendNonEmpty(cmp.Or(present(o, "Denied"), present(o, "Approved"), "Pending"), ",", present(o, "Failed"))
	if o.text("status.certificate") != "" {
		state += ",Issued"
	}
	return state
}

var (
	webhooks       = kind{columns: []column{name, count("Webhooks", "webhooks"), age}}
	paramKind      = pair("ParamKind", "spec.paramKind", "apiVersion", "kind", unset)
	policyBindings = kind{columns: []column{name, text("PolicyName", "spec.policyName"), derived("ParamRef", paramRef), age}}
)

var admissionKinds = map[string]kind{
	"MutatingAdmissionPolicy":          {columns: []column{name, count("Mutations", "spec.mutations"), paramKind, age}},
	"MutatingAdmissionPolicyBinding":   policyBindings,
	"MutatingWebhookConfiguration":     webhooks,
	"ValidatingAdmissionPolicy":        {columns: []column{name, count("Validations", "spec.validations"), paramKind, age}},
	"ValidatingAdmissionPolicyBinding": policyBindings,
	"ValidatingWebhookConfiguration":   webhooks,
}

func paramRef(o object) string {
	switch ref := o.child("spec.paramRef"); {
	case ref.text("name") != "":
		return cmp.Or(ref.text("namespace"), "*") + "/" + ref.text("name")
	case ref.has("selector"):
		return labelSelector(ref.child("selector")).String()
	}
	return unset
}
