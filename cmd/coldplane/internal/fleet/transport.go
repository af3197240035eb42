package fleet

import (
	"context"
	"crypto/x509"
	"fmt"
	"net"
	"net/http"
	"os"
	"time"

	"github.com/minio/minio-go/v7"
	mozilla "golang.org/x/crypto/x509roots/fallback/bundle"
)

const (
	dialTimeout  = 5 * time.Second
	stallTimeout = 30 * time.Second // without a byte in either direction
)

// newTransport is minio's transport with our roots, on which no transfer can hang.
func newTransport() (*http.Transport, error) {
	t, err := minio.DefaultTransport(true)
	if err != nil {
		return nil, err
	}
	t.DialContext = func(ctx context.Context, network, addr string) (net.Conn, error) {
		c, err := (&net.Dialer{Timeout: dialTimeout}).DialContext(ctx, network, addr)
		if err != nil {
			return nil, err
		}
		return watchedConn{c}, nil
	}
	t.IdleConnTimeout = stallTimeout / 2
	t.TLSClientConfig.RootCAs, err = trustedRoots()
	return t, err
}

// A watchedConn fails when it stalls.
type watchedConn struct{ net.Conn }

func (c watchedConn) Read(b []byte) (int, error) {
	_ = c.SetDeadline(time.Now().Add(stallTimeout)) // if it is closed, Read says so
	return c.Conn.Read(b)
}

func (c watchedConn) Write(b []byte) (int, error) {
	_ = c.SetDeadline(time.Now().Add(stallTimeout))
	return c.Conn.Write(b)
}

// trustedRoots are those of AWS_CA_BUNDLE, or else the system's, or else, as in
// the container image, Mozilla's.
func trustedRoots() (*x509.CertPool, error) {
	pool := x509.NewCertPool()
	if file := os.Getenv("AWS_CA_BUNDLE"); file != "" {
		pem, err := os.ReadFile(file)
		if err == nil && !pool.AppendCertsFromPEM(pem) {
			err = fmt.Errorf("%s holds no certificate", file)
		}
		return pool, err
	}
	if system, err := x509.SystemCertPool(); err == nil && !system.Equal(pool) {
		return system, nil
	}
	// Importing the package fallback would parse these at the start of every command.
	for root := range mozilla.Roots() {
		if cert, err := x509.ParseCertificate(root.Certificate); err == nil {
			pool.AddCertWithConstraint(cert, root.Constraint)
		}
	}
	return pool, nil
}
