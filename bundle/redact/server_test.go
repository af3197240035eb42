package redact

import (
	"slices"
	"strings"
	"testing"
)

func TestServerSecrets(t *testing.T) {
	text := func(b []byte) { Text(b) }
	config := func(b []byte) { ServerConfig(b) }
	for _, c := range []struct {
		mask     func([]byte)
		in, want string
	}{
		{config, "data-dir: /srv/k3s\ntoken: open\ndatastore-endpoint: db\n", "data-dir: /srv/k3s\ntoken: xxxx\ndatastore-endpoint: xx\n"},
		{config, "kubelet-arg+:\n- max-pods=200\n- other=open\n", "kubelet-arg+:\n- max-pods=200\n- other=xxxx\n"},
		{Arguments, "ExecStart=/bin/k3s server \\\n\t'-t' \\\n\t'/open' \\\n\t'-d' \\\n\t'/srv'\n", "ExecStart=/bin/k3s server \\\n\t'-t' \\\n\t'/xxxx' \\\n\t'-d' \\\n\t'/srv'\n"},
		{Arguments, "ETCD_NAME=one\nK3S_TOKEN=/open\nEnvironment=ETCD_NAME=one\n", "ETCD_NAME=one\nK3S_TOKEN=/xxxx\nEnvironment=ETCD_NAME=one\n"},
		{text, "key /bootstrap/abcdefabcdef exists", "key /bootstrap/xxxxxxxxxxxx exists"},
		{text, "dial root:open@tcp(db)/k3s", "dial root:xxxx@tcp(db)/k3s"},
	} {
		b := []byte(c.in)
		if c.mask(b); string(b) != c.want {
			t.Errorf("got  %q\nwant %q", b, c.want)
		}
	}
	if got, want := Args([]string{"k3s", "server", "-t", "/open", "--etcd-s3-secret-key=open"}), "k3s server -t /xxxx --etcd-s3-secret-key=xxxx"; strings.Join(got, " ") != want {
		t.Errorf("got %q", got)
	}
}

func TestSecretsIn(t *testing.T) {
	var got []string
	for _, s := range SecretsIn([]byte("K10ab::server:first1\nsecond2,node-17,node-17\n")) {
		got = append(got, string(s))
	}
	if !slices.Equal(got, []string{"first1", "second2"}) {
		t.Errorf("got %q", got)
	}
}
