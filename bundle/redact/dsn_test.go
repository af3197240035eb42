package redact

import (
	"strings"
	"testing"
)

// In a URL or a DSN its place tells a password, however short or wordy it is.
func TestPasswordInADataSource(t *testing.T) {
	for _, form := range []string{
		"postgres://k3s:PW@db:5432/k3s", "postgres://k3s:PW@db", "mysql://k3s:PW@tcp(db:3306)/k3s", "nats://k3s:PW@10.0.0.5:4222",
		"k3s:PW@tcp(db:3306)/k3s", "k3s:PW@tcp6([::1]:3306)/k3s", "k3s:PW@unix(/run/mysqld.sock)/k3s", "k3s:PW@(db)/k3s", "k3s:PW@/k3s", "mysql://k3s:PW@/k3s",
		"postgres://db/k3s?user=k3s&password=PW&sslmode=disable", "host=db user=k3s password='PW' dbname=k3s", "host=db user=k3s password=PW dbname=k3s",
	} {
		for _, password := range []string{"qz", "sunshine", "1234", "qz/w", "/qzw", "qz@w", "qz#w", "qz?w", "qz:w", "qz wv", "12/qz"} {
			if strings.Contains(password, " ") && strings.Contains(form, "=PW") {
				continue // no driver reads that
			}
			if password[0] == '/' && strings.Contains(form, "password=") {
				continue // taken for the name of a file
			}
			before, after, _ := strings.Cut(`level=fatal msg="cannot parse `+form+`: timeout"`, "PW")
			b := []byte(before + password + after)
			Text(b)
			got := string(b)
			for _, part := range strings.FieldsFunc(password, notAlnum) {
				if strings.Contains(got[len(before):len(before)+len(password)], part) {
					t.Errorf("%q stays in %s", password, got)
					break
				}
			}
			if !strings.HasPrefix(got, `level=fatal msg="cannot parse `) || !strings.HasSuffix(got, `: timeout"`) {
				t.Errorf("the message is lost: %s", got)
			}
		}
	}
}

func TestDataSourceWithoutAPassword(t *testing.T) {
	for _, line := range []string{
		"postgres://db:5432/k3s refused admin@example.org", "dial unix:@/containerd-shim/a.sock", "error: dial k3s@tcp(db:3306)/k3s", "listen unix @/run/a",
	} {
		b := []byte(line)
		if Text(b); string(b) != line {
			t.Errorf("%s became %s", line, b)
		}
	}
}
