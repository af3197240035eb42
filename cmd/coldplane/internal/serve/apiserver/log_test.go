package apiserver

import (
	"maps"
	"strings"
	"testing"
)

func TestLogs(t *testing.T) {
	const (
		web    = "var/log/pods/shop_web_u2/app/"
		static = "var/log/pods/kube-system_kube-apiserver-cp1_"
	)
	long := strings.Repeat("long ", maxRecord/4)
	files := database(t, "")
	maps.Copy(files, map[string]string{
		web + "9.log":                  "2026-01-01T00:00:00Z stdout F before\n",
		web + "10.log.20260101-000101": "2026-01-01T00:01:00Z stdout F one\n",
		web + "10.log": "2026-01-01T00:02:00Z stdout P t\n2026-01-01T00:02:01Z stdout F wo\n" +
			"2026-01-01T00:03:00Z stderr F \x1b[2J\tthree\n",
		"var/log/pods/shop_web_other/app/11.log": "2026-01-02T00:00:00Z stdout F of another pod\n",
		"var/log/pods/shop_db_u1/a/0.log": `{"log":"password=hunter2","stream":"stdout","time":"2026-01-01T00:00:00Z"}` + "\n" +
			`{"log":"hunter2\n","stream":"stdout","time":"2026-01-01T00:00:01Z"}` + "\n",
		"var/log/pods/shop_db_u1/b/0.log":     "older\n",
		"var/log/pods/shop_db_u1/b/1.log":     long + "\n",
		static + "hash1/kube-apiserver/4.log": "2026-01-01T00:00:00Z stderr F serving\n",
		static + "hash0/kube-apiserver/0.log": "2026-01-02T00:00:00Z stderr F unknown flag\n",
	})
	s := open(t, files, 0)
	const three = `\x1b[2J` + "\tthree\n"
	for path, want := range map[string]string{
		"shop/pods/web/log":                                     "one\ntwo\n" + three,
		"shop/pods/web/log?previous=true":                       "before\n",
		"shop/pods/web/log?tailLines=2&follow=true":             "two\n" + three,
		"shop/pods/web/log?tailLines=0":                         "",
		"shop/pods/web/log?sinceTime=2026-01-01T00:02:01Z":      three,
		"shop/pods/web/log?limitBytes=5":                        "one\nt",
		"shop/pods/web/log?previous=true&timestamps=true":       "2026-01-01T00:00:00.000000000Z before\n",
		"shop/pods/db/log?container=b&previous=1&tailLines=1":   long + "\n",
		"kube-system/pods/kube-apiserver-cp1/log":               "unknown flag\n",
		"kube-system/pods/kube-apiserver-cp1/log?previous=true": "serving\n",
	} {
		w := s.get("/api/v1/namespaces/"+path, "")
		if w.Code != 200 || w.Body.String() != want || w.Flushed != strings.Contains(path, "follow") {
			t.Errorf("%s: %d, %.200q, want %.200q", path, w.Code, w.Body, want)
		}
		if warned := w.Header().Get("Warning") != ""; warned != (want == "unknown flag\n") {
			t.Errorf("%s: %v", path, w.Header())
		}
	}
	if got := s.get("/api/v1/namespaces/shop/pods/db/log?container=a", "").Body.String(); len(got) != len("password=hunter2hunter2\n") || strings.Contains(got, "hunter") {
		t.Errorf("a password in two parts of a line: %q", got)
	}
	for query, want := range map[string]string{
		"":                            "choose one of: [a b]",
		"container=../a":              "is not valid",
		"container=a&previous=true":   "previous terminated container",
		"container=a&sinceTime=today": "invalid sinceTime",
	} {
		if w := s.get("/api/v1/namespaces/shop/pods/db/log?"+query, ""); w.Code != 400 || !strings.Contains(w.Body.String(), want) {
			t.Errorf("%s: %d, %s", query, w.Code, w.Body)
		}
	}
}

func TestLogsOfASupportBundle(t *testing.T) {
	s := open(t, map[string]string{
		"cluster-resources/pods/kube-system.yaml":                                                cluster[0],
		"cluster-resources/pods/shop.yaml":                                                       cluster[2],
		"cluster-resources/pods/logs/kube-system/kube-apiserver-cp1/kube-apiserver.log":          "now\n",
		"cluster-resources/pods/logs/kube-system/kube-apiserver-cp1/kube-apiserver-previous.log": "before\n",
	}, 0)
	for path, want := range map[string]string{
		"kube-system/pods/kube-apiserver-cp1/log":            "now\n",
		"kube-system/pods/kube-apiserver-cp1/log?previous=1": "before\n",
		"shop/pods/web/log":                                  "the input has no log",
	} {
		if got := s.get("/api/v1/namespaces/"+path, "").Body.String(); !strings.Contains(got, want) {
			t.Errorf("%s: %q", path, got)
		}
	}
}
