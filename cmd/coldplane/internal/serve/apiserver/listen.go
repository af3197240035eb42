package apiserver

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"log"
	"net"
	"net/http"
	"time"
)

// A Listener is a port on the loopback interface, with a key and a token of its own.
type Listener struct {
	Token string

	tcp  net.Listener
	cert tls.Certificate
}

var loopback = net.IPv4(127, 0, 0, 1)

// Listen opens a port, or any free one for 0. Connections wait until Serve is called.
func Listen(port int) (*Listener, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	now := time.Now()
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: "coldplane"}, IPAddresses: []net.IP{loopback},
		NotBefore: now.AddDate(0, 0, -1), NotAfter: now.AddDate(1, 0, 0),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	if err != nil {
		return nil, err
	}
	tcp, err := net.ListenTCP("tcp4", &net.TCPAddr{IP: loopback, Port: port})
	if err != nil {
		return nil, err
	}
	return &Listener{rand.Text(), tcp, tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}}, nil
}

// URL is where clients connect.
func (l *Listener) URL() string { return "https://" + l.tcp.Addr().String() }

// Close gives up the port.
func (l *Listener) Close() error { return l.tcp.Close() }

// shutdownGrace is how long requests get to notice that the server stops.
const shutdownGrace = time.Second

// Serve answers requests until the context ends, and then returns its error.
func (l *Listener) Serve(ctx context.Context, h http.Handler, errorLog *log.Logger) error {
	s := &http.Server{
		Handler: h, ErrorLog: errorLog,
		BaseContext:                  func(net.Listener) context.Context { return ctx },
		TLSConfig:                    &tls.Config{Certificates: []tls.Certificate{l.cert}, MinVersion: tls.VersionTLS12},
		DisableGeneralOptionsHandler: true,
		ReadHeaderTimeout:            10 * time.Second, IdleTimeout: 2 * time.Minute, MaxHeaderBytes: 64 << 10,
	}
	failed := make(chan error, 1)
	go func() { failed <- s.ServeTLS(l.tcp, "", "") }()
	select {
	case err := <-failed:
		return err
	case <-ctx.Done():
	}
	grace, cancel := context.WithTimeout(context.Background(), shutdownGrace)
	defer cancel()
	if s.Shutdown(grace) != nil {
		s.Close()
	}
	return ctx.Err()
}
