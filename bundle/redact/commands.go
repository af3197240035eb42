package redact

import (
	"bytes"
	"slices"
	"strings"

	"coldplane/internal/text/lazyregexp"
)

// An idiom is a command or a message that has a secret in a fixed place, without naming it.
type idiom struct {
	triggers []string
	re       *lazyregexp.Regexp // the secret begins where it ends, or is its last group; a group before that is its user
	needs    grade
}

// newIdiom takes triggers with | between them. In the expression, " … " stands for any arguments of one command.
func newIdiom(triggers string, needs grade, expression string) idiom {
	return idiom{strings.Split(triggers, "|"), lazyregexp.New(strings.ReplaceAll(expression, " … ", `[ \t](?:[^|;\n]*?[ \t])??`)), needs}
}

const (
	userAnd = `["']?[^\s:"'/=]+:`
	echoed  = `\b(?:echo|printf)(?: -\w+| ["']?%s\s?["']?)* +("[^"]+"|'[^']+'|\S+) *`
)

var idioms = []idiom{
	newIdiom("-u |curl |-user |user add |-user=|-username|_user=", word, `(?:(?:^|[\s"'=(\[])(?:-u\s*|-U\s+|-[fkLsSv]+u\s+|user\s+add\s+|--?[\w-]*user(?:name)?(?:\s+|=))|_USER=)["']?[^\s:"'/=]*[^\s\d:"'/=]\d*:`),
	newIdiom("-auth=|-auth ", word, `--?[\w-]*auth(?:\s+|=)`+userAnd),
	newIdiom("mysql|mariadb|7z |7za |rar ", word, `\b(?:(?:mysql|mariadb)[\w-]*|7za?|(?:un)?rar) … -p`),
	newIdiom("sshpass", word, `\bsshpass\s+-p\s*`),
	newIdiom("login |mongo|useradd|usermod|cqlsh|rabbitmqadmin|racadm|fence_|pcs ", word, `\b(?:login|mongo\w*|useradd|usermod|cqlsh|rabbitmqadmin|racadm|fence_\w+|pcs) … -p[\s=]*`),
	newIdiom("ldap|ipa-", word, `\b(?:ldap\w+|ipa-[\w-]+) … -w\s*`),
	newIdiom("redis-cli|valkey-cli", word, `-cli … -a\s*`),
	newIdiom("sqlcmd|ipmitool|zip |mosquitto_|ssh-keygen", word, `\b(?:(?:sqlcmd|ipmitool|(?:un)?zip|mosquitto_\w+) … -P|ssh-keygen … -[NP])\s*`),
	newIdiom(" -t ", word, `\b(?:k3s|rke2|sh -s -) … -t\s+`),
	newIdiom("openssl ", word, `\bopenssl (?:passwd(?: -salt \S+| -\w+)*|\S+ … -[kK])\s+`),
	newIdiom("snmp", word, `\bsnmp\w+ … -[cA]\s*`),
	newIdiom("snmp", word, `\bsnmp\w+ … -X\s*`),
	newIdiom("iscsiadm", word, `\biscsiadm … \S*password\S*\s+(?:-v\s+|--value[= ])`),
	newIdiom("-encrypt", word, `\b(?:consul|nomad|serf) … -encrypt[= ]`),
	newIdiom("smbclient|rpcclient|net ads|cifs |cifs\t|smb3", word, `(?:-U\s*|\buser(?:name)?=)[^\s,%]+%([^\s,"]+)`),
	newIdiom("--from-literal", word, `--from-literal[= ]["']?[\w.-]+=`),
	newIdiom("htpasswd", word, `\bhtpasswd(?: +-\w+(?: \d+)?)+ +(?:\S*[/.]\S* +|auth +)?\S+ +`),
	newIdiom("vault login|vault operator|vault unseal", named, `\bvault (?:login|(?:operator )?unseal)(?: +-\S+)* +`),
	newIdiom("mc alias|mc config|mc admin", word, `\bmc (?:(?:alias set|config host add) +\S+|admin user add) +\S+ +\S+ +`),
	newIdiom("rabbitmqctl|wpa_passphrase", word, `\b(?:add_user|change_password|authenticate_user|wpa_passphrase) +\S+ +`),
	newIdiom("-stdin|passwd|sudo -s|cryptsetup|kinit|-with-token", word, echoed+`\|[^|\n]*(?:-stdin|passwd|sudo -S|cryptsetup|kinit|-with-token)`),
	newIdiom("echo |printf ", word, echoed+`(?:>>?|\| *(?:sudo )?tee) *\S*(?:passw|token|secret)`),
	newIdiom(`<<<|\u003c\`, word, `(?:-stdin|passwd|sudo -S|cryptsetup|kinit)[^|\n]*<<< *`),
	newIdiom(`AUTH |AUTH"|AUTH\`, named, `\bAUTH"? (?:"?[a-z]+"? )?`), // of Redis, with or without a user
	newIdiom("acl setuser", word, `(?i)\bacl setuser … >`),
	newIdiom("identified by|identified with", word, `(?:(?i:\b(?:user|role|to) \S+ identified (?:with \S+ )?by )|IDENTIFIED (?:WITH \S+ )?BY )`),
	newIdiom("stats auth ", word, `\bstats auth `+userAnd),
	newIdiom("sqlplus|jdbc:oracle|expdp|impdp", word, `(?:\b(?:sqlplus|expdp|impdp)(?: +-\w+)* +|jdbc:oracle:\w+:)\w+/(\S+)@`),
	newIdiom(":5432:", named, `:5432:[\w*-]+:[\w*-]+:`), // a line of .pgpass
	newIdiom("--cert |-E ", word, `\bcurl … (?:--cert|-E) +["']?[^\s:]+:`),
	newIdiom("lftp", word, `\blftp … -u +["']?[^\s,]+,`),
	newIdiom("microk8s join|k0s worker|k0s controller|pro attach|ua attach|SecureString |net user ", unusual, `\b(?:microk8s join \S+?/|(?:k0s \w+|(?:pro|ua) attach|SecureString|net user \S+) +)`),
	newIdiom("/v3/import/|?setup=|bearer.authorization.k8s.io.", word, `(?:/v3/import/|\?setup=|bearer\.authorization\.k8s\.io\.)`),
	newIdiom("bgppeers|bgp_peers", word, `\.\d+:\d+:([^\s:,]+):(?:true|false)`), // of kube-vip
	newIdiom("basic ", unusual, `\b[Bb]asic ([A-Za-z0-9+/]{12,}=*)`),

	// Go's parsers quote a part of an address whose password has a sign that ends it.
	newIdiom("invalid port ", word, `://([\w%-]*|[A-Za-z][^\s"/:]*):([^\n@]*?)"?: invalid port `),
	newIdiom("invalid port ", word, `://([\w%-]*|[A-Za-z][^\s"/:]*):[^\n]*?: invalid port ":([^\n]*?)" after host`),
	newIdiom("invalid port |invalid url escape |invalid character |invalid userinfo", word, `\bparse "\w+://[^\s"]*@([^\s"@.\[]+)": (?:net/url: )?invalid `), // it is cut at a #
	newIdiom("invalid url escape ", word, `\bparse "\w+://([^\s"/]*:\d+)[/?]([^\s"@]*)": invalid URL escape `),
	newIdiom("invalid url escape ", word, `://[^\s"/]*:[^\n]*: invalid URL escape "(%[^\n]*?)"`),
	newIdiom("invalid port ", named, `invalid port ":([^\n]*?)" after host`),
	newIdiom("for network '|unknown network ", word, `(?:network '?|\bdial )[\w.-]+:([^\s']+)`),
}

func idiomTriggers() (all []string) {
	for _, d := range idioms {
		for _, t := range d.triggers {
			all = append(all, strings.ToLower(t))
		}
	}
	return all
}

// triggerAt reports whether a trigger stands at a place. One in capitals must stand so.
func triggerAt(b []byte, at int, trigger string) bool {
	return bytes.HasPrefix(b[at:], []byte(trigger)) || hasLower(b[at:], trigger)
}

// inIdiom finds the secrets of the idioms that have their trigger at a place.
func inIdiom(b []byte, at int, yield func(start, end int, name string)) {
	const reach = 1000
	var p *passage
	for _, d := range idioms {
		if !slices.ContainsFunc(d.triggers, func(t string) bool { return triggerAt(b, at, t) }) {
			continue
		}
		if p == nil {
			p = passageAt(b[:lineEnd(b, at)], at, reach)
			defer p.release()
		}
		for _, m := range d.re.FindAllSubmatchIndex(p.text, -1) {
			v := p.valueAt(m[1])
			if last := m[len(m)-2:]; len(m) > 2 {
				v = value{text: p.text[last[0]:last[1]], from: int(p.places[last[0]]), to: int(p.places[last[1]])}
			}
			if gradeOf(v.text) < d.needs || mistypedPort.Match(v.text) {
				continue
			}
			if hasUser := len(m) > 4 && m[3] > m[2]; hasUser {
				yield(int(p.places[m[2]]), int(p.places[m[3]]), "option")
			}
			yield(v.from, v.to, "option")
		}
	}
}

// mistypedPort matches what an error quotes of an address without a password: "2379x", "2379,https:".
var mistypedPort = lazyregexp.New(`^\d{2,5}[A-Za-z]?(?:[ ;:/].*|,(?: .*|(?:https?|[\w.-]+:\d{2,5})\b.*|[\d.]*))?$`)
