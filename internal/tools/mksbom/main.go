// Command mksbom writes the bill of materials of a built binary as CycloneDX
// 1.5 JSON. It reads what the linker put into the binary, so it lists what is
// in it and nothing else, and writes the same bytes for the same binary. With
// -licences it writes the table of modules and their licences instead, and with
// -notices the texts that must go with the binary.
package main

import (
	"cmp"
	"crypto/sha256"
	"debug/buildinfo"
	"encoding/hex"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime/debug"
	"strings"
)

type bom struct {
	Format     string      `json:"bomFormat"`
	Spec       string      `json:"specVersion"`
	Version    int         `json:"version"`
	Metadata   metadata    `json:"metadata"`
	Components []component `json:"components"`
}

type metadata struct {
	Component component `json:"component"`
}

type component struct {
	Type       string     `json:"type"`
	Ref        string     `json:"bom-ref"`
	Name       string     `json:"name"`
	Version    string     `json:"version,omitempty"`
	PURL       string     `json:"purl,omitempty"`
	Licences   []licence  `json:"licenses,omitempty"`
	Hashes     []hash     `json:"hashes,omitempty"`
	Properties []property `json:"properties,omitempty"`
}

type licence struct {
	Licence struct {
		ID string `json:"id"`
	} `json:"license"`
}

type hash struct {
	Alg     string `json:"alg"`
	Content string `json:"content"`
}

type property struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

func main() {
	asTable := flag.Bool("licences", false, "write the table of licences")
	asNotices := flag.Bool("notices", false, "write the texts of the licences")
	version := flag.String("version", "", "the program's version, if its build information has none")
	flag.Parse()
	if flag.NArg() != 1 {
		fmt.Fprintln(os.Stderr, "usage: mksbom [-licences | -notices | -version VERSION] BINARY")
		os.Exit(2)
	}
	to := func(w io.Writer, path string) error { return write(w, path, *version) }
	switch {
	case *asTable:
		to = table
	case *asNotices:
		to = notices
	}
	if err := to(os.Stdout, flag.Arg(0)); err != nil {
		fmt.Fprintln(os.Stderr, "mksbom:", err)
		os.Exit(1)
	}
}

func write(w io.Writer, path, version string) error {
	info, err := buildinfo.ReadFile(path)
	if err != nil {
		return err
	}
	sum, err := digest(path)
	if err != nil {
		return err
	}
	name := filepath.Base(path)
	b := bom{Format: "CycloneDX", Spec: "1.5", Version: 1, Components: []component{}}
	b.Metadata.Component = component{
		Type: "application", Ref: name, Name: info.Main.Path, Version: cmp.Or(version, info.Main.Version),
		Hashes: []hash{{"SHA-256", sum}}, Properties: []property{{"file", name}},
	}
	for _, s := range info.Settings {
		switch s.Key {
		case "GOOS", "GOARCH", "CGO_ENABLED", "-trimpath", "-ldflags":
			b.Metadata.Component.Properties = append(b.Metadata.Component.Properties, property{s.Key, s.Value})
		}
	}
	b.Components = append(b.Components, component{
		Type: "library", Ref: "std@" + info.GoVersion, Name: "std", Version: info.GoVersion, PURL: "pkg:golang/std@" + strings.TrimPrefix(info.GoVersion, "go"),
	})
	known := licences(info.Deps)
	for _, m := range info.Deps {
		b.Components = append(b.Components, module(m, known))
	}
	enc := json.NewEncoder(w)
	enc.SetIndent("", "  ")
	return enc.Encode(b)
}

func module(m *debug.Module, known map[string][]string) component {
	if m.Replace != nil {
		m = m.Replace
	}
	id := m.Path + "@" + m.Version
	c := component{Type: "library", Ref: id, Name: m.Path, Version: m.Version, PURL: "pkg:golang/" + id, Properties: []property{{"go.sum", m.Sum}}}
	for _, id := range known[m.Path] {
		var l licence
		l.Licence.ID = id
		c.Licences = append(c.Licences, l)
	}
	return c
}

func digest(path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	h := sha256.New()
	if _, err := io.Copy(h, f); err != nil {
		return "", err
	}
	return hex.EncodeToString(h.Sum(nil)), nil
}
