package pseudonym

import (
	"encoding/hex"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
)

// A match is a part of a view, up to end, and what takes its place. The zero match is none.
type match struct {
	end   int
	entry *entry // nil for a mask
	with  string
}

// maxEntries bounds the memory for addresses and for IDs. Those beyond it are masked.
const maxEntries = 200_000

// addressAt finds an IP or MAC address that begins at i.
func (t *Table) addressAt(v *view, i int) match {
	s := v.text[i:]
	n := span(head(s, 5), isHex)
	if c := at(s, n); n == 0 || n > 4 || c != '.' && c != ':' && c != '-' && c != '_' {
		return match{}
	}
	for _, find := range [...]func(*view, int) match{t.reverse6At, t.macAt, t.ipv6At, t.ipv4At} {
		if m := find(v, i); m.end > 0 {
			return m
		}
	}
	return match{}
}

// address replaces an address that ends at end. spell writes its pseudonym as the original was written.
func (t *Table) address(v *view, end int, a netip.Addr, spell func(netip.Addr) string) match {
	if sameEverywhere(a) {
		return match{}
	}
	e := t.addresses[a]
	if e == nil {
		if len(t.addresses) == maxEntries {
			return match{end: end, with: "[address]"}
		}
		e = t.add(address, a.String(), t.subnets.translate(a).String())
		t.addresses[a] = e
	}
	to := netip.MustParseAddr(e.pseudonym)
	if rest, ok := strings.CutPrefix(v.text[end:], "/"); ok { // a network still ends in zeros
		bits, _ := strconv.Atoi(rest[:span(rest, isDigit)])
		if p, err := a.Prefix(bits); err == nil && p.Addr() == a && bits >= min(a.BitLen()/4, 16) {
			if q := netip.PrefixFrom(to, bits).Masked(); q.Addr() != to {
				if t.ids[p.String()] == nil {
					t.ids[p.String()] = t.add(address, p.String(), q.String())
				}
				e, to = t.ids[p.String()], q.Addr()
			}
		}
	}
	return match{end, e, spell(to)}
}

// ipv4At finds 10.0.1.5, 10-0-1-5, 10_0_1_5 and 5.1.0.10.in-addr.arpa.
func (t *Table) ipv4At(v *view, i int) match {
	s, end := v.text, i-1
	first := i + span(s[i:], isDigit)
	sep := at(s, first)
	var b [4]byte
	for k := range b {
		if k > 0 && (at(s, end) != sep || sep != '.' && sep != '-' && sep != '_') {
			return match{}
		}
		digits := s[end+1:][:span(s[end+1:], isDigit)]
		if digits == "" || len(digits) > 3 || len(digits) > 1 && digits[0] == '0' || len(digits) == 3 && digits > "255" {
			return match{}
		}
		x, _ := strconv.Atoi(digits)
		b[k], end = byte(x), end+1+len(digits)
	}
	before, after := s[:i], s[end:]
	reversed := strings.HasPrefix(after, ".in-addr")
	if reversed {
		slices.Reverse(b[:])
	}
	a := netip.AddrFrom4(b)
	switch {
	case reversed, t.addresses[a] != nil:
	case sep == '.' && isVersion(before, b[0], after):
		return match{}
	case sep != '.' && !isDashedAddress(before, a, after):
		return match{}
	}
	return t.address(v, end, a, func(to netip.Addr) string {
		parts := strings.Split(to.String(), ".")
		if reversed {
			slices.Reverse(parts)
		}
		return strings.Join(parts, v.rawOf(first, first+1))
	})
}

// isVersion tells versions and OIDs with four numbers from addresses.
func isVersion(before string, major byte, after string) bool {
	c, cc := at(before, len(before)-1), at(before, len(before)-2)
	switch {
	case at(after, 0) == ':' && isDigit(at(after, 1)):
		return false
	case hasSuffix(keyBefore(before), "version", "firmware", "bios", "chrome/", "edg/"):
		return true
	case major >= 10:
		return false
	}
	return c == '.' && isDigit(cc) || (c == '/' || c == '-' || c == ':') && isLetter(cc) && !hasSuffix(keyBefore(before), "ip", "addr", "address", "host", "leases/") ||
		strings.IndexByte(".-+~", at(after, 0)) >= 0 && isAlnum(at(after, 1)) || hasSuffix(keyBefore(before), "kernel", "linux", "release")
}

// isDashedAddress tells addresses in host names from dates and serial numbers.
func isDashedAddress(before string, a netip.Addr, after string) bool {
	if hasSuffix(before, "ip-", "ec2-") {
		return true
	}
	inNumbers := hasSuffix(before, "-", "_", ".") && isDigit(at(before, len(before)-2)) || isAlnum(at(after, 0))
	return !inNumbers && (a.IsPrivate() || at(after, 0) == '.' && strings.Count(after[:span(after, isHostByte)], ".") > 1)
}

func (t *Table) ipv6At(v *view, i int) match {
	s := head(v.text[i:], 46)
	first := span(s, isHex)
	sep := at(s, first)
	if sep != ':' && sep != '-' || first != 4 && !strings.HasPrefix(s, "64:ff9b:") {
		return match{}
	}
	s = s[:span(s, func(c byte) bool { return isHex(c) || c == sep })]
	if s = strings.ReplaceAll(s, "-", ":"); !strings.Contains(s, "::") && strings.Count(s, ":") < 7 {
		return match{}
	}
	for n := len(s); n > first; n-- { // a port or a colon may follow
		if isAlnum(at(v.text, i+n)) {
			continue
		}
		a, err := netip.ParseAddr(s[:n])
		if err != nil || sep == '-' && t.addresses[a] == nil && at(v.text, i+n) != '.' {
			continue
		}
		return t.address(v, i+n, a, func(to netip.Addr) string {
			return strings.ReplaceAll(to.String(), ":", v.rawOf(i+first, i+first+1))
		})
	}
	return match{}
}

// reverse6At finds the 32 digits before .ip6.arpa.
func (t *Table) reverse6At(v *view, i int) match {
	end := i + 63
	if end > len(v.text) || !strings.HasPrefix(v.text[end:], ".ip6.") {
		return match{}
	}
	digits := strings.Split(v.text[i:end], ".")
	slices.Reverse(digits)
	b, err := hex.DecodeString(strings.Join(digits, ""))
	if err != nil || len(b) != 16 {
		return match{}
	}
	return t.address(v, end, netip.AddrFrom16([16]byte(b)), func(to netip.Addr) string {
		digits := strings.Split(hex.EncodeToString(to.AsSlice()), "")
		slices.Reverse(digits)
		return strings.Join(digits, ".")
	})
}

// macAt finds six pairs of digits. Of a longer row, as the packet filter logs, it takes the first six.
func (t *Table) macAt(v *view, i int) match {
	const length = len("00:00:00:00:00:00")
	s, sep := head(v.text[i:], length), at(v.text, i+2)
	if len(s) < length || sep != ':' && sep != '-' || isAlnum(at(v.text, i+length)) {
		return match{}
	}
	for k := range length {
		if k%3 == 2 && s[k] != sep || k%3 != 2 && !isHex(s[k]) {
			return match{}
		}
	}
	s = strings.ReplaceAll(s, "-", ":")
	if sep == '-' && t.ids[s] == nil && !strings.ContainsAny(s, "abcdef") { // a date and time
		return match{}
	}
	return t.mac(s, i+length, v.rawOf(i+2, i+3))
}

func (t *Table) mac(s string, end int, sep string) match {
	if strings.Trim(s, s[:1]+":") == "" { // none, broadcast, or Calico's
		return match{end: end, with: strings.ReplaceAll(s, ":", sep)}
	}
	m := t.count(mac, s, end, func(n int) string {
		return fmt.Sprintf("02:00:00:%02x:%02x:%02x", byte(n>>16), byte(n>>8), byte(n))
	})
	m.with = strings.ReplaceAll(m.with, ":", sep)
	return m
}
