package redact

import (
	"strings"
	"testing"
)

func TestPasswordThatBeginsLikeAVersion(t *testing.T) {
	for value, kept := range map[string]bool{"v3bXuM7Dt4QmWyClGFlk": false, "v1beta1": true, "v1.34.3": true, "*v1.Secret": true} {
		if got := String("the api key " + value + " was refused"); strings.Contains(got, value) != kept {
			t.Errorf("%s: got %q", value, got)
		}
	}
}
