//go:build linux

package rehearse

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/analyze/releases"
	"coldplane/cmd/coldplane/internal/get/resources"
)

// count compares the number of objects of each type with what the API server lists at the snapshot's revision, before any write of its own.
func (d *drill) count(minor int) error {
	step, types := d.step(d.backup.Path, "objects"), resources.New(d.objects).Types()
	var total int64
	var faults []string
	for _, stored := range d.objects.Types() {
		if stored.Live == 0 || !resources.HoldsObjects(stored.Type) {
			continue
		}
		t := resources.Type{Resource: stored.Type}
		if i := slices.IndexFunc(types, func(t resources.Type) bool { return t.Key == stored.Type }); i >= 0 {
			t = types[i]
		}
		switch {
		case stored.Leased == stored.Live:
			d.omit("The %s, which expire.", t.Name())
			continue
		case slices.Contains(d.locked, stored.Type):
			step.doubt("The %s (%d) were not decrypted. Pass their keys with --encryption-config. A KMS cannot be reached.", t.Name(), stored.Live)
			continue
		}
		d.Progress("listing " + t.Name())
		converts := slices.ContainsFunc(d.objects.CRDs().Items, func(c objects.Object[objects.CRD]) bool {
			return c.Value.Metadata.Name == t.Resource+"."+t.Group && c.Value.Spec.Conversion.Strategy == "Webhook"
		})
		if converts {
			d.omit("The conversion webhook of %s.", t.Name())
		}
		switch listed, err := d.list(t); {
		case err != nil && statusOf(err) == 0:
			if d.await(d.server, time.Second, func() error { return err }) == errExited && limitReached(d.server) != "" {
				step.doubt("%s", limitReached(d.server))
				return errStopped
			}
			return err
		case err != nil && converts:
			step.doubt("The %s (%d) cannot be listed without their conversion webhook.", t.Name(), stored.Live)
		case statusOf(err) == http.StatusNotFound && retired(stored, minor):
			d.omit("The %s (%d), which are left over from an API that no longer exists.", t.Name(), stored.Live)
		case statusOf(err) == http.StatusNotFound:
			step.doubt("The %s (%d) are not served: they have no definition, or need a feature gate.", t.Name(), stored.Live)
		case err != nil:
			faults = append(faults, fmt.Sprintf("The %s cannot be listed: %v.", t.Name(), err))
		default:
			if d.backup.Types, total = append(d.backup.Types, Count{t.Name(), stored.Live, listed}), total+listed; listed != stored.Live {
				faults = append(faults, fmt.Sprintf("The API server lists %d of %d %s.", listed, stored.Live, t.Name()))
			}
		}
	}
	if faults != nil {
		d.fail(step, "%s", strings.Join(faults, " "))
	} else {
		step.pass("It lists %d objects of %d types, as many as are stored of those.", total, len(d.backup.Types))
	}
	return nil
}

// retired reports a type that a minor version can decode in none of its stored forms.
func retired(stored etcdstore.TypeStats, minor int) bool {
	return len(stored.Formats) > 0 && !slices.ContainsFunc(stored.Formats, func(f etcdstore.FormatStats) bool {
		presence, _ := releases.Decodable(f.APIVersion, f.Kind, minor)
		return presence != releases.Removed
	})
}

// list counts the objects of a type in the first version that is served. The server decodes each object, and sends only its metadata.
func (d *drill) list(t resources.Type) (n int64, err error) {
	prefix, versions := "/api/", []string{t.Version}
	if t.Group != "" {
		var group struct{ Versions []struct{ Version string } }
		prefix = "/apis/" + t.Group + "/"
		if body, err := d.api.do(http.MethodGet, prefix, nil, nil); err == nil && json.Unmarshal(body, &group) == nil {
			for _, v := range group.Versions {
				versions = append(versions, v.Version)
			}
		}
	}
	for _, version := range versions {
		if n, err = d.pages(prefix + version + "/" + t.Resource); statusOf(err) != http.StatusNotFound {
			break
		}
	}
	return n, err
}

func (d *drill) pages(path string) (n int64, err error) {
	accept := http.Header{"Accept": {"application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1"}}
	for from := fmt.Sprint("resourceVersionMatch=Exact&resourceVersion=", d.db.Store.Current()); ; {
		var page struct {
			Metadata struct{ Continue string }
			Items    []struct{}
		}
		body, err := d.api.do(http.MethodGet, path+"?limit=500&"+from, accept, nil)
		if err == nil {
			err = json.Unmarshal(body, &page)
		}
		if n += int64(len(page.Items)); err != nil || page.Metadata.Continue == "" {
			return n, err
		}
		from = "continue=" + url.QueryEscape(page.Metadata.Continue)
	}
}
