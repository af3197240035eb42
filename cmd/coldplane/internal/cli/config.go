package cli

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math"
	"os"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"time"

	"sigs.k8s.io/yaml"

	"coldplane/analyze"
	"coldplane/bundle/decode/yamldoc"
	"coldplane/cmd/coldplane/internal/pasted"
	"coldplane/cmd/coldplane/value"
	"coldplane/report"
	"coldplane/rules"
)

// A config is coldplane.yaml: parameters, waivers and failure domains.
type config struct {
	Params  map[string]map[string]float64 `json:"-"`       // rule -> parameter -> value
	Written map[string]map[string]any     `json:"params"`  // Params as the file has them
	Rules   []string                      `json:"rules"`   // selectors, as --rules
	Domains map[string][]string           `json:"domains"` // machines that can fail as one, as --domains
	Waivers []struct {
		Rule    string `json:"rule"`
		Node    string `json:"node"`
		Subject string `json:"subject"`
		Reason  string `json:"reason"`
		Expires string `json:"expires"` // a day or a time; not valid from then on
	} `json:"waivers"`
	RulesDir pathList `json:"rulesDir"` // as --rules-dir, relative to the file

	catalogue []*analyze.Rule // the built-in rules, then the custom ones
}

const configBytes = 1 << 20

// readConfig reads a configuration file strictly, and the custom rules that it and rulesDirs name.
func readConfig(path string, rulesDirs ...string) (*config, error) {
	c := &config{}
	if path == "" {
		return c, c.loadRules(path, rulesDirs)
	}
	b, err := readSmall(path, "--config")
	if err != nil {
		return nil, err
	}
	doc := &yamldoc.Doc{}
	if y, _ := yamldoc.Parse(b); len(y.Docs) > 0 { // readSmall has checked it
		doc = y.Docs[0]
	}
	if err := yaml.UnmarshalStrict(b, c); err != nil {
		return nil, explainPaste(path, usagef("valid keys: params, rules, rulesDir, domains, waivers (each with rule, node, subject, reason, expires)", "%s: %s", path, configFault(doc, b, err)))
	}
	if err := checkDomains(path, c.Domains); err != nil {
		return nil, err
	}
	if err := c.loadRules(path, rulesDirs); err != nil {
		return nil, err
	}
	c.Params = map[string]map[string]float64{}
	for _, rule := range slices.Sorted(maps.Keys(c.Written)) {
		for _, name := range slices.Sorted(maps.Keys(c.Written[rule])) {
			text := fmt.Sprint(c.Written[rule][name]) // in quotes or not
			v, err := strconv.ParseFloat(strings.TrimSpace(text), 64)
			if err != nil {
				return nil, usagef("write a number without a unit, for example 45 or 0.85", "%s: line %d: params.%s.%s: %q is not a number", path, doc.Line("/params/"+rule+"/"+name), rule, name, text)
			}
			if err := c.setParam(rule, name, v); err != nil {
				return nil, explainPaste(path, err)
			}
		}
	}
	return c, nil
}

// explainPaste replaces the error of a file with what was pasted into it, if anything.
func explainPaste(path string, err error) error {
	if a, ok := pasted.Find(path); ok {
		return usagef(a.Hint, "%s: line %d: %s", path, a.Line, a.What)
	}
	return err
}

// configFault names the key and line of a value of the wrong type.
func configFault(doc *yamldoc.Doc, b []byte, err error) string {
	var wrong *json.UnmarshalTypeError
	if j, jerr := yaml.YAMLToJSON(b); jerr != nil || !errors.As(json.Unmarshal(j, &config{}), &wrong) {
		_, why, _ := strings.Cut(err.Error(), "while decoding JSON: json: ")
		return cmp.Or(why, err.Error())
	}
	want := cmp.Or(map[reflect.Kind]string{reflect.Slice: "a list", reflect.String: "a string"}[wrong.Type.Kind()], "keys and values")
	return fmt.Sprintf("line %d: %s: expected %s", doc.Line("/"+strings.ReplaceAll(wrong.Field, ".", "/")), cmp.Or(wrong.Field, "the file"), want)
}

// unusedWaivers warns of each waiver that matches no finding: it may have a typo.
func (e *env) unusedWaivers(g *globals, ws []rules.Waiver, r *report.Report) {
	for i, w := range ws {
		var others []string
		used := false
		for _, f := range slices.Concat(r.Findings, r.Suppressed) {
			if f.Rule == w.Rule {
				waived := f.Waiver != nil && f.Waiver.Reason == w.Reason && !slices.ContainsFunc(ws, func(o rules.Waiver) bool { return o.Node == f.Node })
				used = used || (w.Node == "" || w.Node == f.Node || waived) && (w.Subject == "" || w.Subject == f.Subject)
				others = append(others, fmt.Sprintf("node %q, subject %q", f.Node, f.Subject))
			}
		}
		if used || g.quiet {
			continue
		}
		s := fmt.Sprintf("waiver %d (%s) matches no finding", i+1, strings.Join(strings.Fields(w.Rule+" "+w.Node+" "+w.Subject), " "))
		if len(others) > 0 {
			s += ". " + w.Rule + " was found for " + others[0]
		}
		e.warn(visible(s))
	}
}

// readSmall reads a YAML file the user wrote for a flag.
func readSmall(path, flag string) ([]byte, error) {
	fi, err := os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, usagef("check the path given to "+flag, "%s: does not exist", path)
	case err != nil:
		return nil, usagef("check the path given to "+flag, "%s", err.Error())
	case !fi.Mode().IsRegular() || fi.Size() > configBytes:
		return nil, usagef("use a YAML file of at most 1 MiB", "%s: not a regular file, or larger than 1 MiB", path)
	}
	b, err := os.ReadFile(path)
	if err != nil {
		return nil, usagef("check the path given to "+flag, "%s", err.Error())
	}
	switch y, err := yamldoc.Parse(b); {
	case err != nil:
		return nil, explainPaste(path, usagef("use plain YAML, indented with spaces and without aliases", "%s: %s", path, err.Error()))
	case len(y.Docs) > 1 && slices.ContainsFunc(y.Docs[1:], func(d *yamldoc.Doc) bool { return d.Root != nil && d.Root.Tag != "!!null" }):
		return nil, usagef("merge the documents into one", "%s: more than one YAML document", path)
	}
	return b, nil
}

// readDomains reads the file of --domains.
func readDomains(path string) (map[string][]string, error) {
	b, err := readSmall(path, "--domains")
	if err != nil {
		return nil, err
	}
	var out map[string][]string
	if err := yaml.UnmarshalStrict(b, &out); err != nil || len(out) == 0 {
		return nil, explainPaste(path, usagef(domainsHint, "%s: expected a map of failure domains to lists of nodes", path))
	}
	return out, checkDomains(path, out)
}

const domainsHint = "write one line per domain, for example rack-a: [cp1, cp2]"

func checkDomains(path string, domains map[string][]string) error {
	for _, d := range slices.Sorted(maps.Keys(domains)) {
		if d == "" || len(domains[d]) == 0 || slices.Contains(domains[d], "") {
			return usagef(domainsHint, "%s: domain %q has no nodes, or an empty name", path, d)
		}
	}
	return nil
}

// waivers turns the file's waivers into rules.Waiver.
func (c *config) waivers(path string) ([]rules.Waiver, error) {
	var out []rules.Waiver
	for i, w := range c.Waivers {
		if c.findRule(w.Rule) == nil {
			return nil, usagef(rulesHint, "%s: waiver %d: unknown rule %q", path, i+1, w.Rule)
		}
		if strings.TrimSpace(w.Reason) == "" {
			return nil, usagef("add a reason that explains why the finding is accepted", "%s: waiver %d (%s): reason is empty", path, i+1, w.Rule)
		}
		x := rules.Waiver{Rule: c.findRule(w.Rule).ID, Node: w.Node, Subject: w.Subject, Reason: w.Reason}
		if w.Expires != "" {
			t, ok := value.Time(w.Expires, time.Time{})
			if !ok {
				return nil, usagef("example: expires: 2026-12-31", "%s: waiver %d (%s): invalid date %q in expires", path, i+1, w.Rule, w.Expires)
			}
			x.Expires = t
		}
		out = append(out, x)
	}
	return out, nil
}

// setParams applies --set RULE.NAME=VALUE over the file's parameters.
func (c *config) setParams(sets []string) error {
	if c.Params == nil {
		c.Params = map[string]map[string]float64{}
	}
	for _, s := range sets {
		key, text, ok := strings.Cut(s, "=")
		rule, name, ok2 := strings.Cut(key, ".")
		if !ok || !ok2 {
			return usagef("example: --set CAP102.high=0.85", "invalid --set %q: expected RULE.NAME=VALUE", s)
		}
		v, err := strconv.ParseFloat(strings.TrimSpace(text), 64)
		if err != nil {
			return usagef("example: --set CAP102.high=0.85", "--set %s: %q is not a number", key, text)
		}
		if err := c.setParam(rule, name, v); err != nil {
			return err
		}
	}
	return nil
}

// setParam sets a rule's parameter. It refuses parameters that no rule has, and values
// that switch one off.
func (c *config) setParam(rule, name string, v float64) error {
	r := c.findRule(rule)
	if r == nil {
		return usagef(rulesHint, "unknown rule %q", rule)
	}
	rule = r.ID
	var names []string
	for _, p := range r.Params {
		if strings.EqualFold(p.Name, name) {
			if v < 0 || math.IsNaN(v) || v > p.Max() {
				return usagef(fmt.Sprintf("the default is %v %s", p.Default, p.Unit), "%s.%s cannot be %v", rule, name, v)
			}
			if c.Params[rule] == nil {
				c.Params[rule] = map[string]float64{}
			}
			c.Params[rule][p.Name] = v
			return nil
		}
		names = append(names, p.Name)
	}
	hint := rule + " has no parameters"
	if len(names) > 0 {
		hint = "parameters of " + rule + ": " + strings.Join(names, ", ")
	}
	return usagef(hint, "rule %s has no parameter %q", rule, name)
}
