package pseudonym

import (
	"encoding/binary"
	"net/netip"
	"slices"
)

// subnets maps addresses so that two of them share as long a prefix as before, from /8 on for
// IPv4 and from /16 on for IPv6. At each bit, the value that came first becomes 0. The last byte stays.
type subnets struct {
	networks map[netip.Prefix]*network
	v4, v6   int // networks so far
}

type network struct {
	prefix []byte
	bits   branch
}

type branch struct {
	first byte
	next  [2]*branch
}

func (s *subnets) translate(a netip.Addr) netip.Addr {
	n, b := s.networkOf(a), a.AsSlice()
	here := &n.bits
	for i := 8 * copy(b, n.prefix); i < 8*(len(b)-1); i++ {
		bit := b[i/8] >> (7 - i%8) & 1
		if here.next == [2]*branch{} {
			here.first = bit
		}
		if here.next[bit] == nil {
			here.next[bit] = &branch{}
		}
		b[i/8] ^= here.first << (7 - i%8)
		here = here.next[bit]
	}
	out, _ := netip.AddrFromSlice(b)
	return out
}

func (s *subnets) networkOf(a netip.Addr) *network {
	p := netip.PrefixFrom(a, min(a.BitLen()/4, 16)).Masked()
	if n := s.networks[p]; n != nil {
		return n
	}
	n := &network{}
	switch {
	case a.Is4():
		n.prefix = []byte{firstOctets()[s.v4]}
		s.v4++
	case a.IsLinkLocalUnicast():
		n.prefix = a.AsSlice()[:2]
	default:
		n.prefix = binary.BigEndian.AppendUint16(nil, uint16(0x3fff+s.v6)) // for documentation, and then unassigned
		s.v6++
	}
	if s.networks == nil {
		s.networks = map[netip.Prefix]*network{}
	}
	s.networks[p] = n
	return n
}

// fixedOctets begin what says nothing about a site: any address, loopback, multicast groups and netmasks.
var fixedOctets = []byte{0, 127, 224, 255}

// firstOctets lists all others, beginning with those that no host has.
func firstOctets() (octets []byte) {
	for o := byte(240); o < 255; o++ {
		octets = append(octets, o)
	}
	for o := byte(239); o > 0; o-- {
		if !slices.Contains(fixedOctets, o) {
			octets = append(octets, o)
		}
	}
	return octets
}

// sameEverywhere reports whether an address stays as it is.
func sameEverywhere(a netip.Addr) bool {
	if a.Is4() {
		return slices.Contains(fixedOctets, a.As4()[0]) || a.As4() == [4]byte{169, 254, 169, 254}
	}
	return a.As16()[0] == 0 && a.As16()[1] == 0 || a.IsLinkLocalMulticast()
}
