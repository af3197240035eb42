package blame

import "testing"

func TestInPlainUnits(t *testing.T) {
	for _, c := range [][3]string{
		{"quota-backend-bytes", "8GB", "8589934592"}, {"max-request-bytes", "10Mi", "10485760"}, {"event-ttl", "7d", "168h"},
		{"event-ttl", "5m", ""}, {"quota-backend-bytes", "lots", ""}, {"quota-backend-bytes", "1024", ""},
	} {
		if got := inPlainUnits(c[0], c[1], "unknown unit in duration"); got != c[2] {
			t.Errorf("--%s=%s: got %q, want %q", c[0], c[1], got, c[2])
		}
	}
}
