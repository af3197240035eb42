package flagvalue

import (
	"slices"
	"strings"
	"testing"

	"coldplane/analyze/releases"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
)

func TestRefusals(t *testing.T) {
	for command, want := range map[string]string{
		"kube-scheduler --tls-cipher-suites=TLS_AES_256_GCM_SHA384":             "HTTP/2",
		"etcd --quota-backend-bytes=8Gi":                                        "without a unit",
		"etcd --quota-backend-bytes=$(QUOTA) --log-level=INFO":                  "",
		"etcd --max-concurrent-streams=4294967295":                              "",
		"etcd --max-concurrent-streams=4294967296":                              "at most 4294967295",
		"etcd --max-wals=18446744073709551616":                                  "at most 18446744073709551615",
		"etcd --max-wals=-1":                                                    "of the type uint",
		"etcd --heartbeat-interval=99999999999999":                              "five heartbeat intervals",
		"kube-apiserver --event-ttl=2562047h":                                   "",
		"kube-apiserver --event-ttl=2562048h":                                   "at most 2562047h",
		"kube-scheduler --kube-api-burst=-2147483649":                           "at least -2147483648",
		"kube-scheduler --kube-api-qps=1e39":                                    "at most 3.4028235e+38",
		"kube-scheduler --v=-1":                                                 "at least 0",
		"kubelet --max-pods=2147483648":                                         "at most 2147483647",
		"etcd --heartbeat-interval=500":                                         "five heartbeat intervals",
		"etcd --heartbeat-interval=500 --election-timeout=2500":                 "",
		"etcd --heartbeat-interval=500 --election-timeout=$(T)":                 "",
		"etcd --listen-metrics-urls=http://[::]:2381,0.0.0.0:80":                "a URL",
		"kube-apiserver --profiling --tls-min-version=":                         "",
		"kube-apiserver --service-account-max-token-expiration=0s":              "",
		"kube-apiserver --service-account-max-token-expiration=10m":             "at least 1h",
		"kube-apiserver --authorization-mode=Node,rbac":                         "one of ABAC",
		"kube-apiserver --authorization-mode=Node,Webhook":                      "--authorization-webhook-config-file",
		"kube-apiserver --event-ttl=7d --event-ttl=168h":                        "",
		"kube-controller-manager --mirroring-max-endpoints-per-subset=1000":     "",
		"kube-controller-manager --mirroring-max-endpoints-per-subset=1001":     "at most 1000",
		"kube-scheduler --leader-elect --leader-elect-renew-deadline=20s":       "last longer",
		"kube-scheduler --leader-elect=false --leader-elect-renew-deadline=20s": "",
		"kube-scheduler --leader-elect-retry-period=9s":                         "1.2 retry periods",
	} {
		got := refusalOf(command)
		if !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%s: %q, want %q", command, got, want)
		}
	}
}

func TestEveryDefaultIsAccepted(t *testing.T) {
	for key, specs := range surveyed() {
		program, flag, _ := strings.Cut(key, " ")
		for minor, s := range specs {
			if usual := releases.Default(program, flag); usual != "" && s.refuses(usual) != "" {
				t.Errorf("%s=%s in minor %d: %s", key, usual, minor, s.refuses(usual))
			}
		}
	}
}

// The survey reads the types from the programs, and the release tables from their source.
func TestSurveyAndSourceAgreeOnTypes(t *testing.T) {
	for key, specs := range surveyed() {
		program, flag, _ := strings.Cut(key, " ")
		for minor, s := range specs {
			typ := releases.NumberType(program, flag, minor)
			if program == staticpod.Etcd {
				typ = strings.TrimSuffix(typ, "32") // the survey cannot tell
			}
			kind := strings.TrimRight(s.typ, "0123456789")
			if typ == "" && !slices.Contains([]string{"int", "uint", "float", "duration"}, kind) {
				continue
			}
			if typ != s.typ {
				t.Errorf("%s in minor %d: the source has the type %q, and the program %q", key, minor, typ, s.typ)
			}
		}
	}
}

func refusalOf(command string) (why string) {
	var tokens []running.Token
	words, minor := strings.Fields(command), 34
	if words[0] == staticpod.Etcd {
		minor = 6
	}
	for _, word := range words[1:] {
		name, value, has := strings.Cut(word[2:], "=")
		tokens = append(tokens, running.FlagTokens(words[0], staticpod.Flag{Name: name, Value: value, Bare: !has})...)
	}
	for _, r := range Refusals(words[0], minor, tokens, true) {
		why += r.Name + ": " + r.Why.String()
	}
	return why
}
