package configcheck

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/apiserver/pkg/apis/apiserver"
	"k8s.io/apiserver/pkg/apis/apiserver/install"
	"k8s.io/apiserver/pkg/apis/apiserver/validation"
	"k8s.io/apiserver/pkg/apis/audit"
	auditinstall "k8s.io/apiserver/pkg/apis/audit/install"
	auditvalidation "k8s.io/apiserver/pkg/apis/audit/validation"
	authenticationcel "k8s.io/apiserver/pkg/authentication/cel"
	authorizationcel "k8s.io/apiserver/pkg/authorization/cel"
	schedulerv1 "k8s.io/kube-scheduler/config/v1"
	podsecurityapi "k8s.io/pod-security-admission/admission/api"
	podsecurityscheme "k8s.io/pod-security-admission/admission/api/scheme"
	podsecurityvalidation "k8s.io/pod-security-admission/admission/api/validation"
)

// decoder is strict, and returns the object also with an error about unknown fields.
var decoder = sync.OnceValue(func() runtime.Decoder {
	scheme := runtime.NewScheme()
	install.Install(scheme)
	auditinstall.Install(scheme)
	podsecurityscheme.AddToScheme(scheme)
	utilruntime.Must(schedulerv1.AddToScheme(scheme))
	internal := schedulerv1.SchemeGroupVersion // the scheduler's internal types and validators are not published
	internal.Version = runtime.APIVersionInternal
	scheme.AddKnownTypes(internal, &schedulerv1.KubeSchedulerConfiguration{})
	return serializer.NewCodecFactory(scheme, serializer.EnableStrict).UniversalDecoder()
})

func validate(object runtime.Object) []Problem {
	switch c := object.(type) {
	case *audit.Policy:
		if len(c.Rules) == 0 {
			return problemsOf(field.ErrorList{field.Required(field.NewPath("rules"), "")})
		}
		return problemsOf(auditvalidation.ValidatePolicy(c))
	case *apiserver.EncryptionConfiguration:
		return problemsOf(validation.ValidateEncryptionConfiguration(c, false))
	case *apiserver.AuthenticationConfiguration:
		return problemsOf(validation.ValidateAuthenticationConfiguration(authenticationcel.NewDefaultCompiler(), c, nil))
	case *apiserver.AuthorizationConfiguration:
		return problemsOf(validateAuthorization(c))
	case *apiserver.AdmissionConfiguration:
		return validateAdmission(c)
	case *schedulerv1.KubeSchedulerConfiguration:
		return validateScheduler(c)
	case *podsecurityapi.PodSecurityConfiguration:
		return problemsOf(podsecurityvalidation.ValidatePodSecurityConfiguration(c))
	}
	return nil
}

func validateAuthorization(c *apiserver.AuthorizationConfiguration) field.ErrorList {
	var names field.ErrorList
	for i, a := range c.Authorizers {
		if want := strings.ToLower(string(a.Type)); a.Type != apiserver.TypeWebhook && a.Name != want { // kube-apiserver's own demand
			names = append(names, field.NotSupported(field.NewPath("authorizers").Index(i).Child("name"), a.Name, []string{want}))
		}
		if a.Webhook == nil {
			continue
		}
		// The validator would look for this file on the host. Package flagfiles looks for it in the input.
		if to := &a.Webhook.ConnectionInfo; to.Type == apiserver.AuthorizationWebhookConnectionInfoTypeKubeConfigFile && to.KubeConfigFile != nil {
			if !path.IsAbs(*to.KubeConfigFile) {
				names = append(names, field.Invalid(field.NewPath("authorizers").Index(i).Child("webhook", "connectionInfo", "kubeConfigFile"), "", "must be an absolute path"))
			}
			*to = apiserver.WebhookConnectionInfo{Type: apiserver.AuthorizationWebhookConnectionInfoTypeInCluster}
		}
	}
	types := sets.New("AlwaysAllow", "AlwaysDeny", "ABAC", "Webhook", "RBAC", "Node")
	return append(validation.ValidateAuthorizationConfiguration(authorizationcel.NewDefaultCompiler(), nil, c, types, sets.New("Webhook")), names...)
}

// validateAdmission validates the one plugin whose validator is published.
func validateAdmission(c *apiserver.AdmissionConfiguration) (problems []Problem) {
	i := slices.IndexFunc(c.Plugins, func(p apiserver.AdmissionPluginConfiguration) bool { return p.Name == "PodSecurity" })
	if i < 0 || c.Plugins[i].Configuration == nil {
		return nil
	}
	for _, p := range podSecurity.check(c.Plugins[i].Configuration.Raw) {
		p.Field = strings.TrimSuffix(fmt.Sprintf("plugins[%d].configuration.%s", i, p.Field), ".")
		problems = append(problems, p)
	}
	return problems
}
