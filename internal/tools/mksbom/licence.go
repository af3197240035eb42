package main

import (
	"bytes"
	"cmp"
	"debug/buildinfo"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/google/licensecheck"
)

// covered is how many per cent of a file must be known texts of licences.
const covered = 75

// chosen are the licences taken where a module offers a choice.
var chosen = map[string][]string{
	"kernel.org/pub/linux/libs/security/libcap/psx": {"BSD-3-Clause"}, // or GPL-2.0
}

// sources returns the directories of modules, by path; none for a source that is not here.
func sources(mods []*debug.Module) map[string]string {
	args := []string{"list", "-m", "-f", "{{.Path}}\t{{.Dir}}"}
	for _, m := range mods {
		args = append(args, m.Path)
	}
	dirs := map[string]string{}
	out, err := exec.Command("go", args...).Output()
	if err != nil || len(mods) == 0 {
		return dirs
	}
	for line := range strings.Lines(string(out)) {
		if path, dir, _ := strings.Cut(strings.TrimSpace(line), "\t"); dir != "" {
			dirs[path] = dir
		}
	}
	return dirs
}

// licences returns the SPDX names of the licences of modules, by path.
func licences(mods []*debug.Module) map[string][]string {
	found := map[string][]string{}
	for path, dir := range sources(mods) {
		if found[path] = chosen[path]; found[path] == nil {
			found[path] = licencesIn(dir)
		}
	}
	return found
}

// legalTexts returns the licence and notice files of a module.
func legalTexts(dir string) (texts [][]byte) {
	files, _ := os.ReadDir(dir) // none: the module is not here
	for _, f := range files {
		named := func(prefix string) bool { return strings.HasPrefix(strings.ToUpper(f.Name()), prefix) }
		if !slices.ContainsFunc([]string{"LICENSE", "LICENCE", "COPYING", "NOTICE"}, named) {
			continue
		}
		if text, err := os.ReadFile(filepath.Join(dir, f.Name())); err == nil {
			texts = append(texts, text)
		}
	}
	return texts
}

// notices writes the licence and notice files of Go and of every module in a binary.
func notices(w io.Writer, path string) error {
	info, err := buildinfo.ReadFile(path)
	if err != nil {
		return err
	}
	goroot, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		return err
	}
	dirs := sources(info.Deps)
	dirs["Go"] = strings.TrimSpace(string(goroot))
	for _, m := range append([]*debug.Module{{Path: "Go", Version: info.GoVersion}}, info.Deps...) {
		fmt.Fprintf(w, "==== %s %s\n\n%s\n\n", m.Path, m.Version, bytes.Join(legalTexts(dirs[m.Path]), []byte("\n")))
	}
	return nil
}

func licencesIn(dir string) (ids []string) {
	for _, text := range legalTexts(dir) {
		if c := licensecheck.Scan(text); c.Percent >= covered {
			for _, x := range c.Match {
				ids = append(ids, x.ID)
			}
		}
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// table writes the modules in a binary with their licences, as Markdown. A module
// without a known licence is an error: somebody has to look.
func table(w io.Writer, path string) error {
	info, err := buildinfo.ReadFile(path)
	if err != nil {
		return err
	}
	known := licences(info.Deps)
	var unknown []string
	fmt.Fprint(w, "# Licences\n\nThe modules in the binary (written by `make supply`). Their texts are in `THIRD-PARTY-NOTICES` of each release.\n\n| module | version | licence |\n|---|---|---|\n")
	for _, m := range info.Deps {
		m = cmp.Or(m.Replace, m)
		ids := known[m.Path]
		if len(ids) == 0 {
			unknown = append(unknown, m.Path)
		}
		fmt.Fprintf(w, "| `%s` | %s | %s |\n", m.Path, m.Version, strings.Join(ids, ", "))
	}
	if len(unknown) > 0 {
		return fmt.Errorf("no known licence: %s", strings.Join(unknown, ", "))
	}
	return nil
}
