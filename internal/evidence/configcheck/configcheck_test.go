package configcheck

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
)

const (
	policy = "apiVersion: audit.k8s.io/v1\nkind: Policy\n"
	server = "apiVersion: apiserver.config.k8s.io/v1\nkind: "
	beta   = "apiVersion: apiserver.config.k8s.io/v1beta1\nkind: "
	issuer = beta + "AuthenticationConfiguration\njwt:\n- issuer: {url: 'https://login.test', audiences: [a]}\n  claimMappings:\n    username: "
	hook   = beta + "AuthorizationConfiguration\nauthorizers:\n- {type: Webhook, name: a, webhook: {timeout: 3s, subjectAccessReviewVersion: v1, failurePolicy: Deny, connectionInfo: "
	plugin = server + "AdmissionConfiguration\nplugins:\n- name: PodSecurity\n  configuration: {apiVersion: pod-security.admission.config.k8s.io/v1, kind: PodSecurityConfiguration, defaults: "
	sched  = "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n"
)

// cases have the first problem for Kubernetes 1.33, as LINE FIELD TYPE.
var cases = map[string]string{
	policy + "rules: [{level: None, verb: get}]":                        "",
	policy + "rules: []":                                                "3 rules FieldValueRequired",
	policy + "rules:\n- level: None\n- level: metadata":                 "5 rules[1].level FieldValueNotSupported",
	policy + "rules: [{level: None, resources: [pods]}]":                "3 rules.resources Undecodable",
	policy + "rules: [{level: None, resources: [{group: '*'}]}]":        "3 rules[0].resources[0].group TooNew",
	"apiVersion: audit.k8s.io/v2\nkind: Policy":                         "1 apiVersion FieldValueNotSupported",
	issuer + "{claim: sub, prefix: ''}":                                 "",
	issuer + "{claim: sub}":                                             "6 jwt[0].claimMappings.username.prefix FieldValueRequired",
	issuer + "{expression: 'claims.'}":                                  "6 jwt[0].claimMappings.username.expression FieldValueInvalid",
	server + "AuthenticationConfiguration":                              "1 apiVersion TooNew",
	hook + "{type: KubeConfigFile, kubeConfigFile: /not/on/the/host}}}": "",
	hook + "{type: KubeConfigFile, kubeConfigFile: a.conf}}}":           "4 authorizers[0].webhook.connectionInfo.kubeConfigFile FieldValueInvalid",
	plugin + "{enforce: baseline}}":                                     "",
	plugin + "{enforce: strict}}":                                       "5 plugins[0].configuration.defaults.enforce FieldValueInvalid",
	sched + "profiles: [{schedulerName: a, pluginConfig: [{name: NodeResourcesFit, args: {scoringStrategy: {type: MostAllocated}}}, {name: Own, args: {a: b}}]}]": "",
	sched + "profile: []": "3 profile UnknownField",
	server + "EncryptionConfiguration\nresources: [{resources: [secrets], providers: [{kms: {apiVersion: v2, name: a, endpoint: 'unix:///none'}}]}]": "",
	server + "EncryptionConfiguration\nresources: [{resources: [secrets], providers: [{aescbc: {keys: [{name: a, secret: YQ==}]}}]}]":                "3 resources[0].providers[0].aescbc.keys[0].secret FieldValueInvalid",
}

func TestCheck(t *testing.T) {
	for file, want := range cases {
		problems, ok := Check([]byte(file))
		got := ""
		if i := slices.IndexFunc(problems, func(p Problem) bool { return p.Since <= 33 && (p.Before == 0 || 33 < p.Before) }); i >= 0 {
			got = fmt.Sprint(problems[i].Line, " ", problems[i].Field, " ", problems[i].Type)
		}
		if !ok || got != want {
			t.Errorf("%s\ngot %q (%t), want %q: %v", file, got, ok, want, problems)
		}
	}
}

func TestARecordNamesNoMaskedKey(t *testing.T) {
	problems, _ := Check([]byte(sched + "hunter2: a"))
	if got := Record(problems, []byte(sched+"xxxxxx1: x")).Problems; len(got) != 1 || got[0].Field != "" || got[0].Line != 3 {
		t.Errorf("%+v", got)
	}
}

func TestAMaskedFileGetsNoRecord(t *testing.T) {
	problems, _ := Check([]byte(server + "EncryptionConfiguration\nresources: [{resources: [secrets], providers: [{aescbc: {keys: [{name: a, secret: REDACTED}]}}]}]"))
	if got := Record(problems, nil); got != nil {
		t.Errorf("%+v", got)
	}
}

func TestLinkedIsTheModulesVersion(t *testing.T) {
	if text, err := os.ReadFile("../../../go.mod"); err != nil || !strings.Contains(string(text), fmt.Sprintf("k8s.io/apiserver v0.%d.", Linked)) {
		t.Errorf("compare the new release's validators with the old, and update kinds and Linked (%v)", err)
	}
}

func FuzzCheck(f *testing.F) {
	for _, file := range slices.Sorted(maps.Keys(cases)) {
		f.Add([]byte(file))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		if problems, ok := Check(b); !ok && problems != nil || slices.ContainsFunc(problems, func(p Problem) bool { return p.Line < 1 || p.Type == "" }) {
			t.Errorf("%t: %v", ok, problems)
		}
	})
}
