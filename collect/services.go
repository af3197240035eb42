//go:build linux

package collect

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"net/http"
	"net/url"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"

	"coldplane/bundle/archive"
	"coldplane/bundle/hostfacts"
	"coldplane/bundle/redact"
	"coldplane/internal/text/userinfo"
)

const (
	serviceTimeout = 10 * time.Second
	serviceWorkers = 16
)

// ParseProbe checks a URL for Options.Probes. Its errors do not repeat the URL, which
// may hold credentials.
func ParseProbe(s string) (*url.URL, error) {
	u, err := userinfo.Parse(s)
	if errors.Is(err, userinfo.ErrUnescaped) {
		return nil, errors.New("all before the last @ counts as user and password: percent-encode the signs in those, or write an @ in the path as %40")
	}
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" {
		return nil, errors.New("not an http or https URL")
	}
	return u, nil
}

// services requests each URL of Options.Probes once.
func (r *run) services(ctx context.Context, s *sink) error {
	if len(r.o.Probes) == 0 {
		return errNothing
	}
	if r.dry {
		s.record(archive.Entry{Path: entryPath(hostfacts.ServicesPath), Treatment: archive.Derived})
		return nil
	}
	results := make([]hostfacts.Service, len(r.o.Probes))
	var g errgroup.Group
	g.SetLimit(serviceWorkers)
	for i, u := range r.o.Probes {
		// Logs may repeat the command line.
		password, _ := u.User.Password()
		r.scan.Password([]byte(password))
		g.Go(func() error {
			results[i] = r.service(ctx, u)
			return ctx.Err()
		})
	}
	if err := g.Wait(); err != nil {
		return err // an aborted request says nothing about the service
	}
	s.json(hostfacts.ServicesPath, results)
	return nil
}

// service requests u. A server with an untrusted certificate is asked again, without
// credentials and query.
func (r *run) service(ctx context.Context, u *url.URL) hostfacts.Service {
	public := &url.URL{Scheme: u.Scheme, Host: u.Host, Path: u.Path, RawPath: u.RawPath}
	out := hostfacts.Service{URL: redact.URL(public.String()), At: r.o.Now().UTC()}
	err := requestService(ctx, u, nil, &out)
	if out.Untrusted = errors.As(err, new(*tls.CertificateVerificationError)); out.Untrusted {
		err = requestService(ctx, public, &tls.Config{InsecureSkipVerify: true}, &out) //nolint:gosec // nothing secret is sent
	}
	if err != nil {
		out.Failure = serviceFailure(err)
	}
	return out
}

// requestService fills in the status and latency of a GET. It does not read the body.
func requestService(ctx context.Context, u *url.URL, cfg *tls.Config, out *hostfacts.Service) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, u.String(), nil)
	if err != nil {
		return err
	}
	client := httpClient(cfg)
	client.Timeout = serviceTimeout
	began := time.Now() //nolint:forbidigo // monotonic
	res, err := client.Do(req)
	out.LatencyMS = time.Since(began).Milliseconds()
	if err != nil {
		return err
	}
	out.Status = res.StatusCode
	res.Body.Close()
	return nil
}

// serviceFailure classifies an error. Its text is not kept: it can quote the server.
func serviceFailure(err error) string {
	var ne net.Error
	var op *net.OpError
	switch {
	case errors.As(err, new(*net.DNSError)):
		return hostfacts.ServiceUnresolved
	case errors.Is(err, syscall.ECONNREFUSED):
		return hostfacts.ServiceRefused
	case errors.As(err, &ne) && ne.Timeout():
		return hostfacts.ServiceTimeout
	case errors.As(err, &op) && op.Op == "dial":
		return hostfacts.ServiceUnreachable
	}
	return hostfacts.ServiceNoHTTP
}
