package e2e

import (
	"path/filepath"
	"regexp"
	"testing"
)

func TestReplyMatchesTheTicket(t *testing.T) {
	file := filepath.Join(t.TempDir(), "b.tar.zst")
	_, _, errs := command(t, "collect", "--root", "../../../testdata/incident/nodes/cp1", "--case-id", "SR4711", "-o", file, "--rate", "0", "--reserve", "0", "--low-priority=false")
	fingerprint := regexp.MustCompile(`[0-9a-f]{64}`).FindString(errs)
	if fingerprint == "" {
		t.Fatal(errs)
	}
	ticket := answer{has: []string{"SR4711", fingerprint}}
	ticket.check(t, "verify", file)
	ticket.check(t, "inspect", file)
	for _, format := range []string{"text", "wide", "html", "json"} {
		ticket.check(t, "analyze", file, "-o", format)
	}
	ticket.lacks = []string{"-o wide"}
	ticket.check(t, "analyze", file, "-o", "markdown")
}
