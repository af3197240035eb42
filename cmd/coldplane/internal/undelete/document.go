package undelete

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/rescue/history"
	"coldplane/internal/advice/shell"
	"coldplane/report/jsonfmt"
)

// indent begins a line that is a command.
const indent = "  "

// content returns the fields of the version to export, or why it cannot be exported.
func (f *finder) content(o *object) (fields, error) {
	if o.err != nil {
		return nil, o.err
	}
	all, err := f.decode(o, o.version)
	if err == nil && (all.text("kind") == "" || o.typ.Kind != "" && all.text("kind") != o.typ.Kind) {
		return nil, errUnreadable
	}
	return all, err
}

// render makes the document of an object.
func (f *finder) render(o *object) (document, error) {
	all, err := f.content(o)
	if err != nil {
		return document{}, err
	}
	d := document{object: o, comments: f.provenance(o, all)}
	advice := f.advice(o, all)
	convert(o, all)
	meta := all.object("metadata")
	owners := f.liveOwners(o, meta.objects("ownerReferences"))
	status := all["status"]
	d.comments = slices.Concat(d.comments, clean(o.typ.Key, all), advice)
	if status != nil && f.createsStatus(o, all.text("apiVersion")) {
		all["status"] = status
	}
	if len(owners) > 0 {
		meta["ownerReferences"] = owners
	} else if ref := metav1.GetControllerOfNoCopy(&o.meta); ref != nil {
		d.comments = append(d.comments, fmt.Sprintf("It belonged to %s %s, and that reference is removed. Check that a new owner adopts it.", ref.Kind, ref.Name))
	}
	var text bytes.Buffer
	if err := jsonfmt.WriteYAML(&text, all); err != nil {
		return document{}, err
	}
	d.yaml = text.Bytes()
	f.warn(o, advice)
	return d, nil
}

// createsStatus reports that the status of a custom resource is an ordinary field, because its version has no such subresource.
func (f *finder) createsStatus(o *object, apiVersion string) bool {
	for _, id := range f.containers(o.identity) {
		if crd := f.object(id); id.typ.Key == crdKey && crd.err == nil {
			all, _ := f.decode(crd, crd.version) // an unreadable one has no versions
			return slices.ContainsFunc(all.object("spec").objects("versions"), func(v fields) bool {
				return o.typ.Group+"/"+v.text("name") == apiVersion && v.object("subresources", "status") == nil
			})
		}
	}
	return false
}

// convert gives an object a version that is served. One that is stays, because a conversion
// webhook may be among the deleted.
func convert(o *object, all fields) {
	served := func(version string) bool { return all["apiVersion"] == o.typ.Group+"/"+version }
	if o.typ.Version != "" && !slices.ContainsFunc(o.typ.Versions, served) {
		o.typ.Convert(all, o.typ.Version)
	}
}

// bareNamespace stands in for a namespace that cannot be read, so that its objects can be created.
func bareNamespace(o *object) document {
	name, _ := json.Marshal(o.name) // a string has no error, and JSON is YAML
	return document{o, []string{o.String() + ": only its name is known. Its labels and annotations are lost."},
		fmt.Appendf(nil, "apiVersion: v1\nkind: Namespace\nmetadata:\n  name: %s\n", name)}
}

var origins = map[history.Origin]string{
	history.Database: "in a database", history.Log: "in the write-ahead log", history.FreePage: "on a free page",
}

// provenance says how old the exported version is, where it was found and when it was deleted.
func (f *finder) provenance(o *object, all fields) []string {
	v := o.version
	lines := []string{fmt.Sprintf("%s: revision %d, written %s, found %s.", o, v.Revision, f.written(o, all), origins[v.Origin])}
	switch end := o.versions[len(o.versions)-1]; {
	case !end.Deleted && f.mayBeDeleted[o.key]:
		lines = append(lines, "The record of its deletion is lost, so it may have been changed later, or deleted on purpose.")
	case !end.Deleted && f.FromBackup:
	case !end.Deleted:
		lines = append(lines, "Its deletion was not finished when the input was copied.")
	case end.Estimated:
		lines = append(lines, "The record of its deletion is compacted, so it may have been changed later, or deleted on purpose.")
	default:
		lines = append(lines, fmt.Sprintf("Deleted at revision %d, %s.", end.Revision, about(f.View.TimeOf(end.Revision))))
	}
	if o.replaced {
		lines = append(lines, "It was created again. This is its earlier content.")
	}
	if o.meta.DeletionTimestamp != nil {
		lines = append(lines, "This version was already terminating. The one before it is lost.")
	}
	if n := o.newer; n != nil {
		lines = append(lines, fmt.Sprintf("OUTDATED: the newer revision %d is lost: %v.", n.Revision, n.err))
	}
	return lines
}

// written dates a version by its own metadata, or else by the writes around it.
func (f *finder) written(o *object, all fields) string {
	if created := o.meta.CreationTimestamp.Time; o.version.Revision == o.version.Created && !created.IsZero() {
		return "at " + bundle.FormatTime(created)
	}
	var newest time.Time
	for _, entry := range all.object("metadata").objects("managedFields") {
		if t, err := time.Parse(time.RFC3339, entry.text("time")); err == nil && t.After(newest) {
			newest = t
		}
	}
	if newest.IsZero() {
		return about(f.View.TimeOf(o.version.Revision))
	}
	return about(newest, true)
}

func about(t time.Time, known bool) string {
	if !known {
		return "at an unknown time"
	}
	return "at about " + bundle.FormatTime(t)
}

// advice says what creating an object does or needs. It may change the object to match.
func (f *finder) advice(o *object, all fields) []string {
	switch o.typ.Key {
	case claimKey:
		return f.rebind(o, all.object("spec"))
	case namespaceKey, crdKey:
		if !deleted(o.versions) && !f.FromBackup {
			return []string{"It is still terminating. Wait until it is gone before you create the objects."}
		}
	case jobKey, podKey:
		return f.hold(o, all)
	}
	return nil
}

// warn repeats advice about an object in the summary.
func (f *finder) warn(o *object, advice []string) {
	if len(advice) > 0 {
		f.export.warnings = append(append(f.export.warnings, o.String()+": "+advice[0]), advice[1:]...)
	}
}

// warnOfDefaultAccount hands back the settings of a default ServiceAccount, which the cluster
// recreates without them.
func (f *finder) warnOfDefaultAccount(o *object) {
	if o.typ.Key != accountKey || o.name != "default" || o.err != nil || !f.Since.IsZero() && f.deletedBeforeSince(o) {
		return
	}
	all, err := f.decode(o, o.version)
	if err != nil {
		return
	}
	clean(accountKey, all)
	all.remove("apiVersion", "kind", "secrets")
	all.removeFrom("metadata", "name", "namespace")
	if patch, err := json.Marshal(all); err == nil && len(all) > 0 {
		f.warn(o, []string{"The cluster recreates it without its settings. To restore them:",
			indent + "kubectl patch serviceaccount default -n " + shell.Quote(o.namespace) + " --type merge -p " + shell.Quote(string(patch))})
	}
}
