package redact

import (
	"bytes"
	"strings"
	"testing"
)

func TestURLPasswordInEverySpelling(t *testing.T) {
	s := NewScanner()
	for _, secret := range SecretsIn([]byte(`a: "postgres://k3s:Wint3r%21p%2Fa%26ss@db/k3s"` + "\nb: https://me:connection%20refused@db\n")) {
		s.Password(secret)
	}
	for text, hidden := range map[string]bool{
		"Wint3r%21p%2Fa%26ss": true, "Wint3r!p/a&ss": true, "Wint3r%21p%2fa%26ss": true, "Wint3r%21p%2Fa&ss": true,
		`Wint3r!p/a\u0026ss`: true, "V2ludDNyIXAvYSZzcw": true, "connection refused": false,
	} {
		b := []byte("saw " + text + " here")
		if _, err := s.Conceal(inMemory{bytes.NewReader(b), &fileAt{b}}, 0, int64(len(b))); err != nil || Masked(b[4:len(b)-5]) != hidden {
			t.Errorf("%s: got %s, %v", text, b, err)
		}
	}
}

func TestURL(t *testing.T) {
	const random = "9f8a7Bcd6Efg5Hi43JklMnoPqr"
	for in, want := range map[string]string{
		"http://shop.example:8080/api/v1/" + random + "/ready": "http://shop.example:8080/api/v1/1x1x1xxx1xxx1xx11xxxxxxxxx/ready",
		"https://[::1]:8443/Status/2":                          "https://[::1]:8443/Status/2",
	} {
		if got := URL(in); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
	// A token with slashes in it, whose parts are too short to look random.
	if got := URL("http://a:80/k/9f8a7Bcd6E/fg5Hi43Jkl/Mn0oP7qrZ2"); strings.ContainsAny(got, "BHM") {
		t.Errorf("got %s", got)
	}
}
