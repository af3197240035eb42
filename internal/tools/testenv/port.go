package testenv

import (
	"io"
	"net"
	"net/url"
	"strconv"
	"testing"
)

// Port reserves a loopback port until the test ends. Nothing listens on it, and a server that
// is told to use it can.
//
// A port that is merely closed again may be given out twice, or to an outgoing connection. So a
// connection stays open on it: the kernel then skips it, but lets a listener with SO_REUSEADDR bind.
func Port(t testing.TB) int {
	t.Helper()
	keep := func(c io.Closer, err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { c.Close() })
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	keep(l, err)
	defer l.Close()
	keep(net.Dial("tcp", l.Addr().String()))
	keep(l.Accept())
	return l.Addr().(*net.TCPAddr).Port
}

// URL is Port as an address with a scheme.
func URL(t testing.TB, scheme string) url.URL {
	t.Helper()
	return url.URL{Scheme: scheme, Host: net.JoinHostPort("127.0.0.1", strconv.Itoa(Port(t)))}
}
