package cli

import (
	"os"
	"runtime/debug"
	"strings"
	"testing"
)

func TestIdentify(t *testing.T) {
	const (
		commit = "0123456789abcdef0123456789abcdef01234567"
		at     = commit + ":1778578200:"
		suffix = "20260512093000-0123456789ab"
		blank  = "$" + "Format:" + stampFormat + "$"
	)
	built := func(version string, settings ...debug.BuildSetting) *debug.BuildInfo {
		return &debug.BuildInfo{Main: debug.Module{Version: version}, Settings: settings}
	}
	for name, c := range map[string]struct {
		version, stamp string
		info           *debug.BuildInfo
		want, commit   string
	}{
		"no tag":              {"", at, nil, "v0.0.0-" + suffix, commit},
		"tag":                 {"", at + "v0.2.0", nil, "v0.2.0", commit},
		"after a tag":         {"", at + "v0.2.0-3-g0123456", nil, "v0.2.1-0." + suffix, commit},
		"after a prerelease":  {"", at + "v1.0.0-rc.1-3-g0123456", nil, "v1.0.0-rc.1.0." + suffix, commit},
		"modified":            {"", at + "v0.2.0:dirty", nil, "v0.2.0+dirty", commit},
		"old git":             {"", at + "%(describe:tags=true,match=v[0-9]*)", nil, "v0.0.0-" + suffix, commit},
		"VERSION":             {"v9.0.0", at, nil, "v9.0.0", commit},
		"in another checkout": {"", at, built("v5.0.0", debug.BuildSetting{Key: "vcs.revision", Value: "other"}), "v0.0.0-" + suffix, commit},
		"go build":            {"", blank, built("v0.2.0", debug.BuildSetting{Key: "vcs.revision", Value: commit}), "v0.2.0", commit},
		"module proxy":        {"", blank, built("v0.0.0-" + suffix), "v0.0.0-" + suffix, commit[:12]},
		"nothing recorded":    {"", blank, built("(devel)"), "devel", ""},
	} {
		if got := identify(c.version, c.stamp, c.info); got.Version != c.want || got.Commit != c.commit {
			t.Errorf("%s: %+v, want %s and %q", name, got, c.want, c.commit)
		}
	}
}

func TestMakefileStampFormat(t *testing.T) {
	b, err := os.ReadFile("../../../../Makefile")
	if err != nil || !strings.Contains(string(b), stampFormat) {
		t.Errorf("the Makefile does not stamp with %s: %v", stampFormat, err)
	}
}
