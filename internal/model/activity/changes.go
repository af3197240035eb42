package activity

import (
	"cmp"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

const (
	namespaces = "namespaces"
	nodes      = "nodes"
	crds       = "customresourcedefinitions"

	maxChanges = 500 // at least the newest this many are kept of each changeKey
)

// kinds are the resources whose changes are kept.
var kinds = map[string]string{
	namespaces: "Namespace", nodes: "Node", crds: "CustomResourceDefinition",
	"clusterrolebindings": "ClusterRoleBinding", "clusterroles": "ClusterRole", "rolebindings": "RoleBinding", "roles": "Role",
	"validatingwebhookconfigurations": "ValidatingWebhookConfiguration", "mutatingwebhookconfigurations": "MutatingWebhookConfiguration",
}

// A Change is a write to a namespace, a Node, a CRD, a role, a binding or a webhook configuration.
type Change struct {
	Request
	// Confirmed is set if the request is known to have taken effect. A client can ask for a dry
	// run in the body of a deletion, which the log's metadata does not show, and an update that
	// changes nothing succeeds too.
	Confirmed bool
	// Rival is set on some changes that are not confirmed. It is what counts if they did nothing:
	// the last sure write before an update, or another user's deletion.
	Rival *Change

	cascade bool // the namespace controller is emptying the namespace
}

// A changeLog keeps the newest changes. Frequent kinds of them do not displace rare ones.
type changeLog map[changeKey][]Change

type changeKey struct {
	kind                             string
	op                               Operation
	serviceAccount, routine, cascade bool
}

func (l changeLog) add(r *Request) {
	c := Change{Request: *r}
	// The controller deletes the collection of every type. One type is enough to see it begin.
	if r.verb == "deletecollection" && r.Object.Resource == "configmaps" && (r.User == namespaceController || r.User == controllerManager) {
		c.cascade, c.Object = true, report.ObjectRef{Resource: namespaces, Name: r.Object.Namespace}
	}
	kind := kinds[c.Object.Resource]
	// A routine creation is kept, because it undoes an earlier deletion.
	if kind == "" || c.routine() && c.Operation != Created && !c.cascade {
		return
	}
	key := changeKey{kind, c.Operation, c.serviceAccount(), c.routine(), c.cascade}
	if len(l[key]) == 2*maxChanges {
		l[key] = slices.Delete(l[key], 0, maxChanges)
	}
	c.Request = c.clone()
	l[key] = append(l[key], c)
}

// routine reports whether a change is the everyday work of a cluster and nobody's decision.
func (c *Change) routine() bool {
	switch {
	case c.builtin():
		return true
	case c.Object.Resource == namespaces, c.Object.Resource == crds:
		return c.Operation != Deleted
	case c.Object.Resource == nodes:
		return c.Operation != Deleted || c.accountLike(autoscalers)
	}
	return c.webhook() && c.Operation == Updated && c.accountLike(caInjectors)
}

func (c *Change) webhook() bool { return strings.HasSuffix(c.Object.Resource, "webhookconfigurations") }

// Notable reports whether a change matters on its own: a deletion, or any change of a webhook.
func (c *Change) Notable() bool { return c.Operation == Deleted || c.webhook() }

// Kind is the kind of the object.
func (c *Change) Kind() string { return kinds[c.Object.Resource] }

// Text says who did what, or who requested it if the effect is not confirmed.
func (c *Change) Text() msg.Text {
	object := c.Kind() + " " + c.name()
	switch {
	case c.Operation == Created:
		return msg.Sprintf("%s created %s", c.Describe(), strings.TrimSpace(object))
	case c.Operation == Updated && c.Confirmed:
		return msg.Sprintf("%s changed %s", c.Describe(), object)
	case c.Operation == Updated:
		return msg.Sprintf("%s requested a change of %s", c.Describe(), object)
	case c.Confirmed:
		return msg.Sprintf("%s deleted %s", c.Describe(), object)
	case c.Object.Name != "":
		return msg.Sprintf("%s requested the deletion of %s", c.Describe(), object)
	case c.Object.Namespace != "":
		return msg.Sprintf("%s requested the deletion of a collection of %s in namespace %s, which may have been empty", c.Describe(), c.Object.Resource, c.Object.Namespace)
	}
	return msg.Sprintf("%s requested the deletion of a collection of %s, which may have been empty", c.Describe(), c.Object.Resource)
}

// A History is the changes that somebody made to a cluster, without routine work.
type History struct {
	Changes []Change // the oldest first
	latest  map[report.ObjectRef]Change
}

// Latest returns the last change of an object, unless a controller has created it again since.
func (h *History) Latest(o report.ObjectRef) (Change, bool) {
	c, ok := h.latest[o]
	return c, ok
}

// Changes is the history in the audit logs of all nodes. It is empty if there are none.
var Changes = &analyze.Fact[*History]{
	Name:  "audit.changes",
	Scope: analyze.PerCluster,
	Kinds: []bundle.Kind{bundle.KindLogs},
	Needs: []analyze.Need{OnNode, objects.Any},
	Compute: func(c *analyze.Ctx) (*History, error) {
		byObject := map[report.ObjectRef][]Change{}
		for _, s := range summaries(c) {
			for _, list := range s.changes {
				for _, change := range list {
					byObject[change.Object] = append(byObject[change.Object], change)
				}
			}
		}
		h, stored := &History{latest: map[report.ObjectRef]Change{}}, newStore(c)
		for object, list := range byObject {
			slices.SortFunc(list, byTime)
			if object.Name != "" {
				list = effective(withoutReconciling(list), stored)
			} else {
				list = slices.DeleteFunc(list, func(c Change) bool { return stored.matchedNothing(&c) })
			}
			for _, change := range list {
				if delete(h.latest, object); !change.routine() {
					h.Changes, h.latest[object] = append(h.Changes, change), change
				}
			}
		}
		slices.SortFunc(h.Changes, byTime)
		return h, nil
	},
}

func byTime(a, b Change) int {
	return cmp.Or(a.Time.Compare(b.Time), cmp.Compare(a.Ref.Node, b.Ref.Node), cmp.Compare(a.Ref.Path, b.Ref.Path), cmp.Compare(a.Ref.Line, b.Ref.Line))
}

// reconciling is the number of updates of one webhook configuration from which a service
// account counts as the controller that maintains it.
const reconciling = 3

// withoutReconciling removes the updates of such controllers from the changes of one object.
func withoutReconciling(list []Change) []Change {
	updates := map[string]int{}
	for _, c := range list {
		if c.webhook() && c.Operation == Updated && c.serviceAccount() {
			updates[c.User]++
		}
	}
	return slices.DeleteFunc(list, func(c Change) bool { return c.Operation == Updated && updates[c.User] >= reconciling })
}
