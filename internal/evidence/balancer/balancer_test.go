package balancer

import (
	"bytes"
	"strings"
	"testing"
)

// Each line is the original, and after => what is kept of it, if that differs. hunter2 has the form of a name.
var samples = map[*Program]string{
	haproxy: `global # hunter2 => global
setenv A hunter2 =>
userlist hunter2 =>
user a insecure-password hunter2 =>
peers p =>
server hunter2 192.0.2.1:1 =>
listen KubeAPI
bind *:8443,:::8443 ssl crt /hunter2.pem => bind *:8443,:::8443 ssl
mode hunter2 => mode xxxx
stats auth a:hunter2 =>
option mysql-check user hunter2 =>
option httpchk GET /readyz?k=hunter2 HTTP/1.1\r\nA:\ hunter2 => option httpchk GET /readyz
http-check send meth GET uri /hunter2 hdr A "port 123456" => http-check send meth GET uri xxxx
http-check expect string hunter2 => http-check expect
use_backend b if { hdr(k) hunter2 } => use_backend b if
server k8s-master01 cp1.example.org:6443 cookie hunter2 check inter 2s => server k8s-master01 cp1.example.org:6443 check inter 2s
server q8Zr2LmX9a "${A-hunter2}:6443" => server xxxx-1 xxxx-2:6443
server b a:b,hunter2,c@192.0.2.1:1 => server b xxxx
server c [2001:db8::1]:6443 backup`,
	nginx: `stream { upstream api { least_conn; server 192.0.2.1:6443 max_fails=2; } }
http { # hunter2 => http {
map $a $b { server hunter2; include hunter2; } =>
server {
listen [::1]:6443 ssl;
return 200 "a\"; =>
server hunter2; }"; =>
set $a ${b}c#d; listen 80; => listen 80;
if ($a = hunter2) { proxy_pass hunter2; } =>
location /hunter2 { => location xxxx {
proxy_pass https://a:hunter2@api:6443/hunter2?hunter2; => proxy_pass https://api:6443;
proxy_pass https://hunter2/a@hunter2; => proxy_pass xxxx;
proxy_pass http://api$request_uri; => proxy_pass http://api;
} } }`,
	keepalived: `$A=hunter2 =>
vrrp_script c {
script "/usr/bin/curl -u 'a:hunter2!' https://localhost/readyz?hunter2" => script "/usr/bin/curl /readyz"
script "A=hunter2 check" => script "xxxx"
}
vrrp_instance VI_1 => vrrp_instance VI_1 {
{ =>
@cp1 priority 101 ! hunter2 => @cp1 priority 101
authentication { auth_pass hunter2 } =>
auth_pass 1111 =>
notify_master "/a hunter2" =>
virtual_ipaddress {
192.0.2.9/24 dev eth0 label hunter2 => 192.0.2.9/24 dev eth0
fe80::1%hunter2 => xxxx
}
track_script { c }
}`,
}

func TestOnlyListedSettingsAreKept(t *testing.T) {
	for p, sample := range samples {
		var in, want []string
		for line := range strings.SplitSeq(sample, "\n") {
			sides := strings.Split(line, " =>")
			in, want = append(in, sides[0]), append(want, strings.TrimSpace(sides[len(sides)-1]))
		}
		for _, lineEnd := range []string{"\n", "\r\n"} {
			got := strings.Split(string(p.Rewrite([]byte(strings.Join(in, lineEnd)), "", Aliases{}).Text), "\n")
			for i := range want {
				if strings.TrimSpace(got[i]) != want[i] {
					t.Errorf("%s: %q became %q, want %q", p.Name, in[i], got[i], want[i])
				}
			}
		}
	}
}

// A random secret is kept at no place of any file, and lines do not move.
func FuzzRewrite(f *testing.F) {
	for _, sample := range samples {
		f.Add(sample)
	}
	f.Fuzz(func(t *testing.T, text string) {
		const secret = "t7Kq2ZxV9pLw"
		for _, p := range Programs {
			for i := 0; i < len(text); i += 1 + len(text)/100 {
				got := p.Rewrite([]byte(text[:i]+secret+text[i:]), "", Aliases{}).Text
				if bytes.Contains(got, []byte(secret)) || bytes.Count(got, []byte("\n")) != strings.Count(text, "\n") {
					t.Fatalf("%s, at %d: %s", p.Name, i, got)
				}
			}
		}
	})
}
