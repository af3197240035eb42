package testenv

import (
	"net"
	"testing"
)

// Among 400 ports that are closed again, the kernel almost always repeats one.
func TestPortIsNeverGivenTwice(t *testing.T) {
	seen := map[int]bool{}
	for range 400 {
		port := Port(t)
		if seen[port] {
			t.Fatalf("port %d was given twice", port)
		}
		seen[port] = true
	}
}

func TestReservedPortRefusesUntilAServerTakesIt(t *testing.T) {
	address := URL(t, "http").Host
	if c, err := net.Dial("tcp", address); err == nil {
		c.Close()
		t.Error("something listens on the reserved port")
	}
	l, err := net.Listen("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	l.Close()
}
