package userinfo

import (
	"errors"
	"slices"
	"strings"
	"testing"
)

// In each line, the credentials are what stands between « and ».
func TestAll(t *testing.T) {
	for line := range strings.Lines(`https://«ann:pw»@h
https://«ann@example.org:pw»@h:443/path
https://«ann:p/w#a?b%c:d,e@f»@h/path
https://«ann:1234/5678»@h
https://«to/ken»@h
redis://«:pw»@h
http://«corp\nancy:pw»@proxy:3128
http://«o'brien:12/ab»@proxy:3128
https://«ann:two words»@h refused bob@example.org
https://«ann@example.org:two words»@h
https://«ann:p@w;x"y z»@h/
https://«ann:a://b»@h
https://«ann:p/w»@[2001:db8::1]:2379
mysql://«ann:p/w»@tcp(db:3306)/k3s
--etcd-servers=https://a:2379,https://«ann:p,w»@b:2379,https://«bob:1,2»@c:2379,https://d:2379
a=https://a:2380,b=https://«ann:pw»@b:2380
/events#https://a:2379;https://«ann:pw»@b:2379
https://a:port,https://«ann:pw»@b
Get "https://«ann:p/w»@a" through 'http://«bob:p/w»@b' as carl@example.org
{"url":"https://a:port","user":"ann@example.org"}
{"err":"Get \"https://a/b\": EOF\nuser@example.org"}
https://a:2379x is unknown to ann@example.org
https://«ann:pw»@a: denied to ann@example.org
<https://a/b>ann@example.org
docker://r.example/app@sha256:0f1e2d
docker://r.example:5000/app:1.2@sha512:0f1e2d
docker://«ann:p/w»@r.example/app@sha256:0f1e2d
docker://app@sha256:0f1e2d
https://«ann:pw»@v1.example
unix:///run/kms@1.sock unix://@abstract
https://192.0.2.1:10250/logs/getty@tty1.service
https://api.example:6443/apis/rbac.authorization.k8s.io/v1/clusterroles/ann@example.org
https://«ann:pw»@
`) {
		text := strings.NewReplacer("«", "", "»", "").Replace(line)
		got, done := "", 0
		for start, end := range All([]byte(text)) {
			got, done = got+text[done:start]+"«"+text[start:end]+"»", end
		}
		if got += text[done:]; got != line {
			t.Errorf("got %swant %s", got, line)
		}
	}
}

// The final scan reads a stream in pieces, and a false match would cost the bundle.
func TestCutDigestIsNoHost(t *testing.T) {
	const image = "r.example/app@sha256:0f"
	for n := range len(image) {
		if Len([]byte(image[:n])) != 0 {
			t.Errorf("%s has credentials", image[:n])
		}
	}
}

func TestStripAndSplit(t *testing.T) {
	const list = "https://ann:1,2@a:2379,,https://b:2379,https://bob:p/w@c"
	if got := Strip(list); got != "https://a:2379,,https://b:2379,https://c" {
		t.Errorf("Strip: %s", got)
	}
	if got := Split(list); !slices.Equal(got, []string{"https://ann:1,2@a:2379", "", "https://b:2379", "https://bob:p/w@c"}) {
		t.Errorf("Split: %q", got)
	}
}

func TestParse(t *testing.T) {
	for _, text := range []string{"https://h/otter@h", "https://ann:otter/1@h", "https://ann:1234/otter@h", "https://ann:otter%zz@h", "https://ann@example.org:12#otter@h"} {
		if u, err := Parse(text); !errors.Is(err, ErrUnescaped) {
			t.Errorf("%s: %v, %v", text, u, err)
		}
	}
	if _, err := Parse("https://ann:otter@h:port"); err == nil || strings.Contains(err.Error(), "otter") {
		t.Errorf("a wrong port: %v", err)
	}
	if u, err := Parse("https://ann@example.org:p%2Fw@h:1/a"); err != nil || u.Host != "h:1" || u.User.Username() != "ann@example.org" {
		t.Errorf("%v, %v", u, err)
	}
}
