package redact

import (
	"bytes"
	"slices"
	"strings"
)

// nameTriggers are parts of what people and programs call a secret.
var nameTriggers = slices.Concat(foreignWords, []string{"pass", "pwd", "pw=", "pw:", "pw ", `pw"`, "pw'", "pw(", "pw는", `pw\`, "otp", "secret", "token", "cred", "psk",
	"key", "auth", "cookie", "session", "community", "salt", "_pat", "_pin", "-pin", "pin=", "pin:", "pin ", "pin-value", "?code=", "&code=", "license", "hmac",
	"jwt", "bearer", "login", "logging in", "sas=", " code", "_code", "signature", "mnemonic"})

// foreignWords are a password in other languages.
var foreignWords = []string{"kennwort", "contraseña", "senha", "wachtwoord", "lösenord", "hasło", "heslo", "пароль", "Пароль",
	"密码", "密碼", "口令", "パスワード", "비밀번호", "비번", "패스워드", "암호"}

// passwordName reports whether a name, in lower case, is one of a password.
func passwordName(name []byte) bool {
	name = bytes.TrimRight(name, "0123456789_-.는은가이はが是为為")
	for _, s := range []string{"password", "passwords", "passwd", "passphrase", "passcode", "passwort", "kennwort", "pwd", "pw", "otp"} {
		if bytes.HasSuffix(name, []byte(s)) {
			return true
		}
	}
	if bytes.HasSuffix(name, []byte("pass")) {
		return !bytes.HasSuffix(name, []byte("bypass")) && !bytes.HasSuffix(name, []byte("compass"))
	}
	return slices.ContainsFunc(foreignWords, func(w string) bool { return bytes.HasSuffix(name, []byte(w)) })
}

// A class is what a name says of its value.
type class int

const (
	noSecret class = iota
	maybe          // APP_KEY, auth
	token          // it is also a word of messages, and of objects' names
	password
)

// These are in lower case and without separators.
var (
	tokenParts = strings.Fields(`secret token credential apikey accesskey accountkey sharedkey privatekey certificatekey encryptionkey clientkeydata`)
	valueEnds  = []string{"", "s", "value", "string", "str", "data", "text", "base", "b", "id", "old", "new"} // may follow those
	tokenEnds  = strings.Fields(`psk jwt bearer mnemonic registrationcode activationcode recoverycode verificationcode authorizationcode accesscode regcode creds authtok masterauth cliauth registryauth basicauth erlangcookie jsessionid sessid rocommunity rwcommunity snmpcommunity keypin userpin pinvalue`)
	maybeEnds  = strings.Fields(`key keys auth cookie session sessionid community salt license hmac login logging code signature sas`)
	// secretKeys come before "key".
	secretKeys = strings.Fields(`api access account shared private priv certificate encryption encrypt decryption enc secret license licence master auth signing sign hmac fixed
		unseal recovery subscription activation session aes gossip join heartbeat routing integration jwt pass luks`)
	// harmlessEnds are those of names whose value is a name, a path or a number.
	harmlessEnds = strings.Fields(`name names namespace ref refs file files dir path ttl type count version controller kind expiration seconds idprefix keyid tokenid uid
		resource resources mount lookup audience audiences issuer usage usages authenticator review reviews request requests cache source provider manager cleaner signer
		expired enabled tokenauth renewtime failurethreshold revision hash stdin url endpoint length size timeout policy authentication
		publickey pubkey hostkey topologykey cachekey podkey objectkey labelkey initialclustertoken secretsencryption configsecret accesskeyid exitcode statuscode errorcode`)
)

// classOf judges the word of b from start to end. The word before it may belong to the name: "API key".
func classOf(b []byte, start, end int) class {
	var buffer [160]byte
	name := buffer[:0]
	own := bytes.TrimRight(b[start:end], "0123456789_-.")
	if slices.ContainsFunc([]string{"key", "keys", "code", "auth"}, func(s string) bool { return bytes.EqualFold(own, []byte(s)) }) && start > 0 && b[start-1] == ' ' {
		start, _ = wordAround(b, start-1)
	}
	for _, c := range b[start:end] {
		if letter(c) {
			name = append(name, c|0x20)
		} else if c >= 0x80 {
			name = append(name, c)
		}
	}
	ends := func(list []string, tail string) bool {
		stem, ok := bytes.CutSuffix(name, []byte(tail))
		return ok && slices.ContainsFunc(list, func(s string) bool { return bytes.HasSuffix(stem, []byte(s)) })
	}
	has := func(part string) bool { return bytes.Contains(name, []byte(part)) }
	last := string(bytes.ToLower(own[bytes.LastIndexAny(own, "_-.")+1:]))
	switch {
	case has("passw") && has("hash"), has("unsealkey"):
		return password
	case ends(harmlessEnds, ""), last == "go", bytes.HasSuffix(own, []byte(".key")) && start > 0 && b[start-1] == '/':
		return noSecret
	case string(own) == "pass" && !hasLower(b[end:], " phrase") && !hasLower(b[end:], " is "): // more often a verb
		if end < len(b) && b[end] == ' ' && !bytes.HasPrefix(b[end:], []byte(" =")) {
			return maybe
		}
		return token
	case passwordName(name), has("password"), has("passwd"), has("passphrase"), hasLower(own, "pwd_"):
		return password
	case slices.ContainsFunc(tokenParts, has) && (bytes.IndexByte(own, '_') > 0 || slices.ContainsFunc(valueEnds, func(tail string) bool { return ends(tokenParts, tail) })),
		ends(tokenEnds, ""), ends(secretKeys, "key"), ends(secretKeys, "keys"), string(own) == "--key", string(own) == "AUTH",
		last == "pat" && len(name) > len(last), last == "pin",
		(last == "key" || last == "code") && start > 0 && (b[start-1] == '?' || b[start-1] == '&'):
		return token
	case ends(maybeEnds, ""), slices.ContainsFunc(tokenParts, has):
		return maybe
	}
	return noSecret
}

// wordAround is the name that a trigger lies in.
func wordAround(b []byte, at int) (start, end int) {
	for start = at; start > 0 && at-start < 64 && (wordByte(b[start-1]) || b[start-1] >= 0x80); start-- {
	}
	for end = at; end < len(b) && end-at < 64 && (wordByte(b[end]) || b[end] >= 0x80); end++ {
	}
	return start, end
}
