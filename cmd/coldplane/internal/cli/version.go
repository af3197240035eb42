package cli

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/mod/module"
	"golang.org/x/mod/semver"

	"coldplane/cmd/coldplane/confine"
)

// version and stamp are those of package main.
var version, stamp string

const stampFormat = "%H:%ct:%(describe:tags=true,match=v[0-9]*)"

// A buildID says which source a binary was built from. What is unknown is empty.
type buildID struct {
	Version    string    `json:"version"`
	Commit     string    `json:"commit,omitempty"`
	CommitTime time.Time `json:"commitTime,omitzero"`
}

// toolVersion is the version in reports and bundles.
func toolVersion() string {
	info, _ := debug.ReadBuildInfo()
	return identify(version, stamp, info).Version
}

// identify prefers the stamp to Go's build information, which describes another
// repository if a source archive was unpacked inside one.
func identify(version, stamp string, info *debug.BuildInfo) buildID {
	id := parseStamp(stamp)
	if id.Commit == "" && info != nil {
		id = fromBuildInfo(info)
	}
	id.Version = cmp.Or(version, id.Version, "devel")
	return id
}

// parseStamp gives a commit the version that the go command would: its tag, or
// else a pseudo-version.
func parseStamp(stamp string) buildID {
	stamp, dirty := strings.CutSuffix(stamp, ":dirty")
	commit, rest, _ := strings.Cut(stamp, ":")
	seconds, described, _ := strings.Cut(rest, ":")
	unix, err := strconv.ParseInt(seconds, 10, 64)
	if err != nil || len(commit) < 12 {
		return buildID{}
	}
	id := buildID{Version: described, Commit: commit, CommitTime: time.Unix(unix, 0).UTC()}
	tag := regexp.MustCompile(`-\d+-g[0-9a-f]+$`).ReplaceAllString(described, "")
	if tag != described || !semver.IsValid(tag) {
		id.Version = module.PseudoVersion(semver.Major(tag), tag, id.CommitTime, commit[:12])
	}
	if dirty {
		id.Version += "+dirty"
	}
	return id
}

func fromBuildInfo(info *debug.BuildInfo) (id buildID) {
	if info.Main.Version != "(devel)" {
		id.Version = info.Main.Version
	}
	if module.IsPseudoVersion(id.Version) { // all that a module proxy tells of the commit
		id.Commit, _ = module.PseudoVersionRev(id.Version)
		id.CommitTime, _ = module.PseudoVersionTime(id.Version)
	}
	for _, s := range info.Settings {
		switch s.Key {
		case "vcs.revision":
			id.Commit = s.Value
		case "vcs.time":
			id.CommitTime, _ = time.Parse(time.RFC3339, s.Value)
		}
	}
	return id
}

// goRunStamp asks git under go run, which records no commit but has just built
// the program from the working directory. It is empty for any other binary.
func goRunStamp() string {
	// go run starts the program from its work directory or from the build cache.
	built := regexp.MustCompile(`/(go-build\d+/b\d+/exe|[0-9a-f]{64}-d)/[^/]+$`)
	if exe, err := os.Executable(); err != nil || !built.MatchString(filepath.ToSlash(exe)) {
		return ""
	}
	out, err := exec.Command("git", "log", "-1", "--no-show-signature", "--format="+stampFormat).Output()
	if err != nil {
		return ""
	}
	s := strings.TrimSpace(string(out))
	if changes, _ := exec.Command("git", "status", "--porcelain").Output(); len(changes) > 0 {
		s += ":dirty"
	}
	return s
}

// thisBuild identifies the running program.
func thisBuild() buildID {
	info, _ := debug.ReadBuildInfo()
	if id := identify(version, stamp, info); id.Commit != "" {
		return id
	}
	return identify(version, goRunStamp(), info)
}

func newVersion(e *env, g *globals) *cobra.Command {
	var format string
	c := &cobra.Command{
		Use: "version", Short: "Print the version and commit (with -v, also the sandbox settings)", Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			if err := choose("--output", &format, "text", "json"); err != nil {
				return err
			}
			if format == "json" {
				return json.NewEncoder(e.out).Encode(thisBuild())
			}
			return printVersion(e, g)
		},
	}
	c.Flags().StringVarP(&format, "output", "o", "text", "output format: text, json")
	return c
}

func printVersion(e *env, g *globals) error {
	w, id := e.text(), thisBuild()
	fmt.Fprintf(w, "coldplane %s %s %s/%s commit %.12s\n", id.Version, runtime.Version(), runtime.GOOS, runtime.GOARCH, cmp.Or(id.Commit, "unknown"))
	if g.verbose > 0 {
		fmt.Fprintf(w, "sandbox for commands that read inputs: %s\n", confinement())
	}
	return w.Flush()
}

// confinement says what is in force when a command reads evidence here.
func confinement() string {
	if runtime.GOOS != "linux" {
		return "none on " + runtime.GOOS
	}
	var l limits
	return fmt.Sprintf("a child process with at most %s of memory, %s of CPU time and %s per file written; %s",
		size.format(l.of("memory")), duration.format(l.of("cpu")), size.format(l.of("file")), confine.Supported())
}
