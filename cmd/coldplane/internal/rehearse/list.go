//go:build linux

package rehearse

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/cmd/coldplane/internal/get/resources"
	"coldplane/cmd/coldplane/internal/rehearse/sandbox"
)

// A storedType has live objects in a database.
type storedType struct {
	resources.Type
	stats etcdstore.TypeStats
}

func storedTypes(set *objects.Set) (all []storedType) {
	known := resources.New(set).Types()
	for _, stats := range set.Types() {
		if stats.Live == 0 || !resources.HoldsObjects(stats.Type) {
			continue
		}
		t := resources.Type{Resource: stats.Type}
		if i := slices.IndexFunc(known, func(t resources.Type) bool { return t.Key == stats.Type }); i >= 0 {
			t = known[i]
		}
		all = append(all, storedType{t, stats})
	}
	return all
}

// A lister has an API server read stored objects.
type lister struct {
	*rehearsal
	api    client
	server *sandbox.Process
}

// read counts the objects of a type at a revision, or now for 0. If they need a conversion webhook, it takes that
// out of the copy's CRD: a list ends at its first error, which would hide an object that cannot be decrypted or decoded.
func (l lister) read(t resources.Type, revision int64) (n int64, unconverted bool, err error) {
	l.Progress("listing " + t.Name())
	const patience = 30 * time.Second
	waited := l.await(l.server, patience, func() error {
		n, err = l.list(t, revision)
		if needsConversion(err) && !unconverted {
			unconverted = true
			if _, refused := l.api.do(http.MethodPatch, "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/"+t.Name(),
				http.Header{"Content-Type": {"application/merge-patch+json"}}, []byte(`{"spec": {"conversion": {"strategy": "None", "webhook": null}}}`)); refused != nil {
				return errFinal
			}
		}
		if needsConversion(err) || statusOf(err) == http.StatusTooManyRequests { // the server has yet to load the CRD, or to fill its cache
			return err
		}
		return nil
	})
	if errors.Is(waited, errExited) {
		err = waited
	}
	return n, unconverted, err
}

func needsConversion(err error) bool {
	status, ok := errors.AsType[*statusError](err)
	return ok && strings.Contains(status.Message, "conversion webhook for ")
}

// list uses the first version that is served. The server decodes each object, and sends only its metadata.
func (l lister) list(t resources.Type, revision int64) (n int64, err error) {
	prefix, versions := "/api/", []string{t.Version}
	if t.Group != "" {
		var group struct{ Versions []struct{ Version string } }
		prefix = "/apis/" + t.Group + "/"
		if body, err := l.api.do(http.MethodGet, prefix, nil, nil); err == nil && json.Unmarshal(body, &group) == nil {
			for _, v := range group.Versions {
				versions = append(versions, v.Version)
			}
		}
	}
	err = &statusError{code: http.StatusNotFound}
	for _, version := range versions {
		if version == "" { // encrypted values do not tell theirs
			continue
		}
		if n, err = l.pages(prefix+version+"/"+t.Resource, revision); statusOf(err) != http.StatusNotFound {
			break
		}
	}
	return n, err
}

func (l lister) pages(path string, revision int64) (n int64, err error) {
	accept, from := http.Header{"Accept": {"application/json;as=PartialObjectMetadataList;g=meta.k8s.io;v=v1"}}, ""
	if revision > 0 {
		from = fmt.Sprint("&resourceVersionMatch=Exact&resourceVersion=", revision)
	}
	for {
		var page struct {
			Metadata struct{ Continue string }
			Items    []struct{}
		}
		body, err := l.api.do(http.MethodGet, path+"?limit=500"+from, accept, nil)
		if err == nil {
			err = json.Unmarshal(body, &page)
		}
		if n += int64(len(page.Items)); err != nil || page.Metadata.Continue == "" {
			return n, err
		}
		from = "&continue=" + url.QueryEscape(page.Metadata.Continue)
	}
}
