package certtext

import (
	"fmt"
	"testing"
	"time"
)

func TestParse(t *testing.T) {
	for text, want := range map[string]string{
		"Certificate:\r\n  Serial Number:\r\n    1a:2b\r\n  Not After : Feb  6 08:00:00 2027 GMT\r\n  Subject: O = system:nodes, CN = n1\r\n  Subject Public Key Info:\r\n" +
			"  X509v3 Subject Alternative Name: \r\n    DNS:n1, IP Address:192.0.2.1\r\n": "2027-02-06 CN=n1,O=system:nodes 1a2b [n1] [192.0.2.1]",
		"Serial Number: 4660 (0x1234)\nNot After : 2027-02-16 08:00:00Z\nSubject: CN=a": "2027-02-16 CN=a 1234 [] []",
		"subject= /O=b/CN=a\nserial=0F\nnotAfter=Feb 16 08:00:00 2027 GMT":              "2027-02-16 CN=a,O=b f [] []",
		"unable to load certificate": "",
	} {
		got := ""
		if c := Parse(text); c != nil {
			got = fmt.Sprintf("%s %s %x %s %s", c.NotAfter.Format(time.DateOnly), c.Subject, c.SerialNumber, c.DNSNames, c.IPAddresses)
		}
		if got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}
