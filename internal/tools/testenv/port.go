package testenv

import (
	"net"
	"net/url"
	"strconv"
	"testing"
)

// Port reserves a loopback port until the test ends. Nothing listens on it, and a server that
// is told to use it can.
func Port(t testing.TB) int {
	t.Helper()
	port, release, err := ReservePort()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(release)
	return port
}

// ReservePort is Port for a program that is no test.
//
// A port that is merely closed again may be given out twice, or to an outgoing connection. So a
// connection stays open on it: the kernel then skips it, but lets a listener with SO_REUSEADDR bind.
func ReservePort() (port int, release func(), err error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return 0, nil, err
	}
	defer l.Close()
	client, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		return 0, nil, err
	}
	server, err := l.Accept()
	if err != nil {
		client.Close()
		return 0, nil, err
	}
	return l.Addr().(*net.TCPAddr).Port, func() { server.Close(); client.Close() }, nil
}

// URL is Port as an address with a scheme.
func URL(t testing.TB, scheme string) url.URL {
	t.Helper()
	return url.URL{Scheme: scheme, Host: net.JoinHostPort("127.0.0.1", strconv.Itoa(Port(t)))}
}
