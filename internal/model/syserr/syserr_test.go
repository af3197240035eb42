package syserr

import "testing"

func TestParse(t *testing.T) {
	for text, want := range map[string]Error{
		`Get "https://api.example/api/v1/nodes?limit=1": dial tcp: lookup api.example on 10.0.0.2:53: read udp 10.0.0.1:4->10.0.0.2:53: i/o timeout`: {Kind: Kind{Step: Resolve}, Server: "api.example:443"},
		`Put "https://10.0.0.1:6443/apis": proxyconnect tcp: dial tcp 10.0.0.9:3128: connect: connection refused`:                                    {Kind: Kind{Step: Proxy}, Server: "10.0.0.1:6443"},
		`desc = \"transport: Error while dialing: dial tcp [fd00::1]:2379: i/o timeout\"`:                                                            {Kind: Kind{Step: Route}, Server: "[fd00::1]:2379"},
		`dial unix /run/crio/crio.sock: connect: no such file or directory`:                                                                          {Kind: Kind{Step: Listen}, Server: "/run/crio/crio.sock"},
		`open /var/lib/etcd/.touch: read-only file system`:                                                                                           {Kind: Kind{Step: Writable}, Path: "/var/lib/etcd/.touch"},
		`inotify_add_watch failed: no space left on device`:                                                                                          {Kind: Kind{Step: Watches}},
		`pods "a" is forbidden: exceeded quota: budget, requested: pods=1`:                                                                           {Kind: Kind{Step: Admission}, Name: "budget"},
		`nothing that the table knows`: {},
	} {
		if got := Parse(text); got.Step != want.Step || got.Server != want.Server || got.Path != want.Path || got.Name != want.Name {
			t.Errorf("%s:\ngot step %q, server %q, path %q, name %q", text, got.Step, got.Server, got.Path, got.Name)
		}
	}
}

func TestGist(t *testing.T) {
	const text = `rpc error: code = Unavailable desc = connection error: desc = \"transport: Error while dialing: dial tcp 127.0.0.1:2379: i/o timeout\"`
	if got := Gist(text); got != "dial tcp 127.0.0.1:2379: i/o timeout" {
		t.Errorf("got %q", got)
	}
}

func TestGistDropsWhatFollowsTheError(t *testing.T) {
	const want = "dial tcp 127.0.0.1:9099: connect: connection refused"
	for _, text := range []string{
		`Put "https://10.0.0.1:6443/": ` + want + ", falling back to slow path",
		`an error on the server ("Internal Server Error: "/api": Post "http://127.0.0.1:9099/": ` + want + `") has prevented the request from succeeding (get pods)`,
	} {
		if got := Gist(text); got != want {
			t.Errorf("got %q", got)
		}
	}
}
