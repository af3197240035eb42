package rescue

import (
	"fmt"
	"io"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze/objects"
	"coldplane/cmd/coldplane/internal/plaintext"
	"coldplane/cmd/coldplane/internal/rescue/history"
	"coldplane/internal/advice/shell"
	"coldplane/internal/text/msg"
)

// accessTypes are those of which a deleted object must not come back unnoticed. Those that grant the most come first.
var accessTypes = []string{"clusterrolebindings", "rolebindings", "secrets", "clusterroles", "roles"}

// grantsAccess reports an RBAC object, or a Secret that is a token or cannot be read.
func (p *planner) grantsAccess(v history.Version) bool {
	if typ := p.name(v.Key).Type; typ != "secrets" {
		return slices.Contains(accessTypes, typ)
	}
	value, _ := p.value(v) // without one there is no head
	head, err := objects.ReadHead(value)
	return err != nil || head.SecretType == string(corev1.SecretTypeServiceAccountToken) || head.SecretType == string(corev1.SecretTypeBootstrapToken)
}

func (k Key) restoresAccess() bool { return k.GrantsAccess && k.Written }

func (r *Result) writeAccess(w io.Writer) {
	keys := slices.DeleteFunc(slices.Clone(r.Keys), func(k Key) bool { return !k.restoresAccess() })
	if len(keys) == 0 {
		return
	}
	order := func(k Key) int {
		n := r.name(k.Key)
		if strings.HasPrefix(n.Object, "system:") || strings.HasPrefix(n.Object, "kubeadm:") { // the cluster's own
			return len(accessTypes)
		}
		return slices.Index(accessTypes, n.Type)
	}
	slices.SortStableFunc(keys, func(a, b Key) int { return order(a) - order(b) })
	r.tell(w, "\n", msg.Count(len(keys), "Access that may have been revoked comes back with %d object", "Access that may have been revoked comes back with %d objects"))
	rows(w, keys, func(k Key) []any { return []any{k.Key, r.say(msg.Text("written")) + ": " + r.say(reasons[k.Reason])} })
	r.tell(w, "  ", msg.Text("To leave one out, rescue again and add its key, as in:"))
	fmt.Fprintln(w, "    --exclude-key "+plaintext.Cell(shell.Quote(keys[0].Key)))
}
