package pseudonym

import (
	"encoding/hex"
	"fmt"
	"net"
	"strconv"
	"strings"
)

// Lengths of IDs that are hashes of names and addresses.
const (
	memberLength = 16 // etcd's members and clusters, and findings; etcd drops leading zeros
	podLength    = 32 // a static pod's UID
	leaseLength  = 26 // an API server's identity, in base 32
	uuidLength   = 36
)

// isDefaultID tells the member and the cluster of an etcd without flags, which show a wrong restore.
var isDefaultID = set(`8e9e05c52164694d cdf818194e3a8c32`)

// idAt finds an ID that begins with the word text[i:end].
func (t *Table) idAt(v *view, i, end int) match {
	s := v.text[i:end]
	if len(s) == 8 && at(v.text, end) == '-' {
		if e := t.ids[head(v.text[i:], uuidLength)]; e != nil {
			return match{i + len(e.original), e, e.pseudonym}
		}
	}
	switch n := len(s); {
	case n < 12:
	case t.ids[s] != nil:
		return match{end, t.ids[s], t.ids[s].pseudonym}
	case n == leaseLength && strings.HasSuffix(v.text[:i], "apiserver-"):
		return t.id(s, end)
	case all(s, isDigit):
		return t.decimalID(v, i, end)
	case n == 15 && strings.HasPrefix(s, "enx") && all(s[3:], isHex): // an interface that is named after its address
		b, _ := hex.DecodeString(s[3:])
		m := t.mac(net.HardwareAddr(b).String(), end, "")
		m.with = "enx" + m.with
		return m
	case strings.HasPrefix(s, "0x"):
		if e := t.ids[padded(s[2:])]; e != nil {
			return match{end, e, "0x" + e.pseudonym}
		}
	case !all(s, isHex):
	case t.ids[padded(s)] != nil, n == podLength:
		return t.id(s, end)
	case strings.HasPrefix(s, "0000"), strings.HasPrefix(s, "ffff"), at(v.text, i-1) == '.': // an index, a pointer, or the time in an Event's name
	case n >= memberLength-2 && n <= memberLength:
		return t.id(s, end)
	}
	return match{}
}

func padded(s string) string { return strings.Repeat("0", max(0, memberLength-len(s))) + s }

// decimalID also finds the IDs of etcd's requests and leases, which hold a part of the member's.
func (t *Table) decimalID(v *view, i, end int) match {
	x, err := strconv.ParseUint(v.text[i:end], 10, 64)
	s := strconv.FormatUint(x, 16)
	if err != nil || t.ids[padded(s)] == nil && (end-i < memberLength || !hasSuffix(strings.TrimRight(tail(v.text[:i], 200), `0123456789 ":=([,`), "id", "member", "leader", "lease", "voters", "learners")) {
		return match{}
	}
	m := t.id(s, end)
	if x, err := strconv.ParseUint(m.with, 16, 64); err == nil {
		m.with = strconv.FormatUint(x, 10)
	}
	return m
}

// id has its number in front, where a format that shortens it keeps it.
func (t *Table) id(s string, end int) match {
	if isDefaultID(s) {
		return match{}
	}
	m := t.count(id, padded(s), end, func(n int) string {
		digits := fmt.Sprintf("aa%06x", n) + strings.Repeat("0", max(len(s), memberLength))
		return strings.Map(func(r rune) rune {
			if isAlnum(byte(r)) {
				r, digits = rune(digits[0]), digits[1:]
			}
			return r
		}, padded(s))
	})
	if m.entry != nil && len(s) < len(m.entry.original) {
		m.entry.original = strings.Clone(s) // as etcdctl writes it
	}
	return m
}

// count numbers the originals of each length.
func (t *Table) count(k kind, s string, end int, spell func(n int) string) match {
	e := t.ids[s]
	if e == nil {
		if len(t.ids) >= maxEntries {
			return match{end: end, with: "[" + string(k) + "]"}
		}
		t.idCounts[len(s)]++
		e = t.add(k, s, spell(t.idCounts[len(s)]))
		t.ids[e.original] = e
	}
	return match{end, e, e.pseudonym}
}

// base64At masks encoded data, such as a certificate with its names in a kubeconfig.
func base64At(v *view, i int) match {
	const shortest = 40
	isDigit64 := func(c byte) bool { return isAlnum(c) || c == '+' || c == '/' }
	if isDigit64(at(v.text, i-1)) && isDigit64(at(v.text, i-2)) {
		return match{}
	}
	n := span(v.text[i:], isDigit64)
	if n < shortest {
		return match{}
	}
	raw, capitals := v.rawOf(i, i+n), 0
	for _, c := range []byte(raw) {
		if isUpper(c) {
			capitals++
		}
	}
	if capitals < n/4 || !hasDigit(raw) || raw == strings.ToUpper(raw) || strings.Count(v.text[i:i+n], "/") > n/12 {
		return match{}
	}
	return match{end: i + n, with: "[base64]"}
}
