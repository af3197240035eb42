package kubeconfig

import (
	"fmt"
	"slices"

	"coldplane/bundle"
	"coldplane/internal/text/msg"
)

// A Fault is a reason why client-go makes no client of a kubeconfig, so that the
// component that is given the file ends at its start.
type Fault struct {
	Text    string
	Message msg.Text // Text, translatable
	Ref     bundle.Ref
}

func fault(text msg.Text, at bundle.Ref) Fault { return Fault{text.String(), text, at} }

// faults checks what client-go's clientcmd checks of the current context
// (tools/clientcmd validation.go and api/v1/conversion.go) as far as the file and
// those it names tell. An excerpt without any context is not judged.
func (c *Config) faults(k *file) []Fault {
	var out []Fault
	add := func(pointer string, text msg.Text) { out = append(out, fault(text, c.Ref(pointer))) }
	twice := func(list string, names []string) {
		seen := map[string]bool{}
		for i, n := range names {
			if seen[n] {
				add(fmt.Sprintf("/%s/%d/name", list, i), msg.Sprintf("two %s are named %q", list, n))
			}
			seen[n] = true
		}
	}
	var contexts, clusters, users []string
	for _, x := range k.Contexts {
		contexts = append(contexts, x.Name)
	}
	for _, x := range k.Clusters {
		clusters = append(clusters, x.Name)
	}
	for _, x := range k.Users {
		users = append(users, x.Name)
	}
	twice("contexts", contexts)
	twice("clusters", clusters)
	twice("users", users)

	at := -1
	for i, n := range contexts {
		if at < 0 && n == k.CurrentContext {
			at = i
		}
	}
	switch {
	case len(contexts) == 0:
	case k.CurrentContext == "":
		add("/contexts", msg.Text("current-context is not set"))
	case at < 0:
		add("/current-context", msg.Sprintf("current-context %q is not defined", k.CurrentContext))
	default:
		x := k.Contexts[at].Context
		p := fmt.Sprintf("/contexts/%d/context", at)
		if !slices.Contains(clusters, x.Cluster) {
			add(p+"/cluster", msg.Sprintf("cluster %q is not defined", x.Cluster))
		}
		if x.User != "" && !slices.Contains(users, x.User) {
			add(p+"/user", msg.Sprintf("user %q is not defined", x.User))
		}
	}
	for _, m := range []struct {
		what string
		m    *Material
	}{{"certificate-authority", &c.CA}, {"client-certificate", &c.Cert}, {"client-key", &c.Key}} {
		switch {
		case m.m.Both:
			out = append(out, fault(msg.Sprintf("both %s and %s-data are set", m.what, m.what), m.m.Line))
		case m.what == "client-key": // keys are taken out of evidence in many ways
		case m.m.NotBase64:
			out = append(out, fault(msg.Sprintf("%s-data is not valid base64", m.what), m.m.Line))
		case m.m.Set && !m.m.Inline && bundle.IsAbsent(m.m.Err) && c.Role != Kubelet: // the kubelet's: PKI302
			out = append(out, fault(msg.Sprintf("%s refers to %s, which does not exist", m.what, m.m.Path), m.m.Line))
		}
	}
	return out
}
