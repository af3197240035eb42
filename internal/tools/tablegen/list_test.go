package main

import (
	"fmt"
	"strings"
	"testing"
)

func TestAddToTheList(t *testing.T) {
	for version, want := range map[string]string{
		"v1.38.0":      "[v1.36.3 v1.37.2 v1.38.0 v3.7.3]",
		"v1.36.9":      "[v1.36.9 v1.37.2 v3.7.3]",
		"v3.8.1":       "[v1.36.3 v1.37.2 v3.7.3 v3.8.1]",
		"v1.39.0":      "add v1.38 first",
		"1.38":         "no release",
		"v1.38.0-rc.1": "no release",
	} {
		l, err := list{"v1.36.3", "v1.37.2", "v3.7.3"}.with(version)
		if got := fmt.Sprint(l, err); !strings.Contains(got, want) {
			t.Errorf("%s: %s, want %s", version, got, want)
		}
	}
}
