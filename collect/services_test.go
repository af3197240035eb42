//go:build linux

package collect

import (
	"encoding/json"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"coldplane/bundle/hostfacts"
)

func TestServices(t *testing.T) {
	n := newTree(t)
	body, password, query := n.secret("a response"), n.secret("the URL's user"), n.secret("the query")
	handler := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, given, _ := r.BasicAuth()
		switch {
		case r.TLS != nil && (given != "" || r.URL.RawQuery != ""):
			t.Error("credentials went to an untrusted server")
		case r.URL.Path == "/moved":
			http.Redirect(w, r, "/"+body, http.StatusFound)
		case r.URL.Path == "/garbled":
			conn, _, _ := w.(http.Hijacker).Hijack()
			io.WriteString(conn, body+"\r\n\r\n")
			conn.Close()
			return
		case r.TLS == nil && (given != password || r.FormValue("q") != query):
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		io.WriteString(w, body)
	})
	plain, secure, closed := httptest.NewServer(handler), httptest.NewUnstartedServer(handler), httptest.NewServer(handler)
	secure.Config.ErrorLog = log.New(io.Discard, "", 0)
	secure.StartTLS()
	defer plain.Close()
	defer secure.Close()
	closed.Close()
	private := func(u string) string {
		return strings.Replace(u, "://", "://me:"+password+"@", 1) + "/ok?q=" + query + "#" + query
	}
	cases := []struct {
		url  string
		want hostfacts.Service
	}{
		{private(plain.URL), hostfacts.Service{URL: plain.URL + "/ok", Status: 200}},
		{private(secure.URL), hostfacts.Service{URL: secure.URL + "/ok", Status: 200, Untrusted: true}},
		{private(closed.URL), hostfacts.Service{URL: closed.URL + "/ok", Failure: hostfacts.ServiceRefused}},
		{plain.URL, hostfacts.Service{URL: plain.URL, Status: 503}},
		{plain.URL + "/hook/9f8a7Bcd6Efg5Hi43JklMnoPqr/health", hostfacts.Service{URL: plain.URL + "/hook/1x1x1xxx1xxx1xx11xxxxxxxxx/health", Status: 503}},
		{plain.URL + "/moved", hostfacts.Service{URL: plain.URL + "/moved", Status: 302}},
		{plain.URL + "/garbled", hostfacts.Service{URL: plain.URL + "/garbled", Failure: hostfacts.ServiceNoHTTP}},
	}
	files, _ := n.collected(func(o *Options) {
		for _, c := range cases {
			u, err := ParseProbe(c.url)
			if err != nil {
				t.Fatal(err)
			}
			o.Probes = append(o.Probes, u)
		}
	})
	var got []hostfacts.Service
	if err := json.Unmarshal([]byte(files[entryPath(hostfacts.ServicesPath)]), &got); err != nil || len(got) != len(cases) {
		t.Fatal(got, err)
	}
	for i, c := range cases {
		if c.want.At, c.want.LatencyMS = got[i].At, got[i].LatencyMS; got[i] != c.want || got[i].At.IsZero() {
			t.Errorf("got %+v, want %+v", got[i], c.want)
		}
	}
	for _, bad := range []string{"shop.example.com", "file:///etc/hosts", "http://", "http://me:" + password + "@[x"} {
		if _, err := ParseProbe(bad); err == nil || strings.Contains(err.Error(), password) {
			t.Errorf("%s: %v", bad, err)
		}
	}
}
