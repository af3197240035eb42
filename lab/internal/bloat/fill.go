package bloat

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"coldplane/lab/internal/node"
	"coldplane/lab/internal/probe"
)

const (
	prefix         = "bloat-" // of the names of the objects that fill etcd
	manyNamespaces = 12
	bystanders     = "search" // a namespace with a few objects of the same type
)

var errFull = errors.New("database space exceeded")

// A filler writes a load through the API server of the lab node that it runs on.
type filler struct {
	Load
	kind   kind
	server string
	client *http.Client
}

func newFiller(l Load) (*filler, error) {
	if _, err := os.Stat("/run/lab/functions.sh"); err != nil {
		return nil, fmt.Errorf("this fills etcd, so it runs only on a node of the lab: %w", err)
	}
	k, kindErr := l.kind()
	server, cert, configErr := probe.ReadKubeconfig("/etc/kubernetes/admin.conf")
	ca, caErr := os.ReadFile("/etc/kubernetes/pki/ca.crt")
	config := &tls.Config{RootCAs: x509.NewCertPool(), Certificates: []tls.Certificate{cert}}
	config.RootCAs.AppendCertsFromPEM(ca)
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: config, MaxIdleConnsPerHost: 8, DisableCompression: true}}
	return &filler{l, k, server, client}, errors.Join(kindErr, configErr, caErr)
}

// Fill writes until etcd refuses.
func Fill(ctx context.Context, l Load) error {
	f, err := newFiller(l)
	if err == nil {
		err = f.prepare(ctx)
	}
	if err != nil {
		return err
	}
	workers := 4
	if f.kind.existing == 1 || l.Size > 128*kib {
		workers = 1
	}
	var next atomic.Int64
	g, ctx := errgroup.WithContext(ctx)
	for range workers {
		g.Go(func() (err error) {
			for err == nil {
				err = f.kind.write(f, ctx, int(next.Add(1)))
			}
			return err
		})
	}
	if err := g.Wait(); !errors.Is(err, errFull) {
		return err
	}
	return nil
}

// WriteTenth creates ConfigMaps of the load's size that add up to a tenth of its quota.
func WriteTenth(ctx context.Context, l Load) error {
	f, err := newFiller(l)
	for i := 0; err == nil && int64(i*l.Size) < l.Quota/10; i++ {
		err = f.post(ctx, l.Other, configMaps, "default", fmt.Sprint("after-", i))
	}
	return err
}

// prepare creates all that does not fill etcd.
func (f *filler) prepare(ctx context.Context) (err error) {
	create := func(r resource, namespace, name string) {
		if err == nil { // a new CRD is not served at once
			err = node.Retry(ctx, 20*time.Second, time.Second, func() error { return f.post(ctx, f.Other, r, namespace, name) })
		}
	}
	create(definitions, "", "reports.lab.test")
	create(namespaces, "", bystanders)
	for i := 0; i == 0 || f.kind.spread && i < manyNamespaces; i++ {
		create(namespaces, "", f.namespace(i))
	}
	for i := range f.kind.existing {
		create(f.kind.resource, f.Namespace, objectName(i))
	}
	for i := 0; int64(i*f.Size) < f.Quota/32; i++ {
		create(f.kind.resource, bystanders, fmt.Sprint("bystander-", i))
	}
	return err
}

func objectName(i int) string { return fmt.Sprint(prefix, i) }

func (f *filler) namespace(i int) string {
	if f.kind.spread {
		return fmt.Sprint(f.Namespace, "-", i%manyNamespaces)
	}
	return f.Namespace
}

func (f *filler) path(i int) string {
	return f.kind.resource.collection(f.namespace(i)) + "/" + objectName(i)
}

func (f *filler) post(ctx context.Context, agent string, r resource, namespace, name string) error {
	return f.call(ctx, agent, http.MethodPost, r.collection(namespace), r.object(namespace, name, f.Size))
}

// call makes a request. The API server takes the field manager from the user agent.
func (f *filler) call(ctx context.Context, agent, method, path, body string) error {
	request, err := http.NewRequestWithContext(ctx, method, f.server+path, strings.NewReader(body))
	if err != nil {
		return err
	}
	request.Header = http.Header{"User-Agent": {agent + "/v1"}, "Content-Type": {"application/json"}}
	if method == http.MethodPatch {
		request.Header.Set("Content-Type", "application/merge-patch+json")
	}
	response, err := f.client.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	switch {
	case err != nil || response.StatusCode < http.StatusMultipleChoices:
		return err
	case strings.Contains(string(answer), errFull.Error()):
		return errFull
	}
	return fmt.Errorf("%s %s: %s: %.300s", method, path, response.Status, answer)
}
