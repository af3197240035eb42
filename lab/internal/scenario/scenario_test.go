package scenario

import (
	"os/exec"
	"regexp"
	"testing"
)

func TestShippedScenariosParse(t *testing.T) {
	all, err := Load("../../scenarios", regexp.MustCompile(""))
	if err != nil {
		t.Fatal(err)
	}
	for _, s := range all {
		if s.About == "" {
			t.Errorf("%s does not say what it is about", s.Name)
		}
		for _, a := range s.Actions() {
			if out, err := exec.Command("bash", "-n", "-c", a.Run+a.Until+a.Follow).CombinedOutput(); err != nil || len(out) > 0 {
				t.Errorf("%s: %v: %s", s.Name, err, out)
			}
		}
	}
}

func TestParseRefuses(t *testing.T) {
	const expect = "\nexpect: {reason: Stopped, plan: restart}"
	for name, text := range map[string]string{
		"unknown key":      "cluster: one\nbrake: []",
		"unknown kind":     "cluster: five",
		"unknown node":     "cluster: one\nbreak: [{node: cp2, powerOff: true}]" + expect,
		"two verbs":        "cluster: one\nbreak: [{run: ls, powerOff: true}]" + expect,
		"no verb":          "cluster: one\nbreak: [{node: cp1}]" + expect,
		"nothing expected": "cluster: one\nbreak: [{run: ls}]",
		"plan and advice":  "cluster: one\nbreak: [{run: ls}]\nexpect: {reason: Stopped, plan: restart, advice: [{printed: cp}]}",
		"printed and run":  "cluster: one\nbreak: [{run: ls}]\nexpect: {reason: Stopped, advice: [{printed: cp, run: ls}]}",
		"harmless fault":   "cluster: one\nbreak: [{run: ls}]\nexpect: {harmless: true, reason: Stopped, plan: restart}",
		"stages and break": "cluster: one\nstages: [{name: a}]\nbreak: [{run: ls}]" + expect,
		"a stage twice":    "cluster: one\nstages: [{name: a}, {name: a}]",
		"bad pattern":      "cluster: one\nstages: [{name: a, prints: [{has: ['(']}]}]",
		"nothing broken":   "cluster: one" + expect,
	} {
		if _, err := Parse(name, []byte(text)); err == nil {
			t.Errorf("%s: accepted", name)
		}
	}
}

func TestOutputIgnoresWrapping(t *testing.T) {
	s, err := Parse("", []byte("cluster: one\nstages: [{name: a, prints: [{has: [mv a b], lacks: [Stop etcd]}]}]"))
	if err != nil {
		t.Fatal(err)
	}
	for text, right := range map[string]bool{"mv a \\\n  b": true, "mv a c": false, "mv a b. Stop\n  etcd": false} {
		if err := s.Stages[0].Prints[0].Check(text); (err == nil) != right {
			t.Errorf("%q: %v", text, err)
		}
	}
}
