package sandbox

import (
	"encoding/binary"
	"net/netip"
	"os"
	"syscall"

	"golang.org/x/sys/unix"
)

const loopbackIndex = 1

func openLoopback() error {
	if err := route(unix.RTM_NEWLINK, 0, unix.IfInfomsg{Index: loopbackIndex, Flags: unix.IFF_UP, Change: unix.IFF_UP}); err != nil {
		return err
	}
	// The programs have no capabilities, and may be told to listen on 443. The setting is the namespace's own.
	return os.WriteFile("/proc/sys/net/ipv4/ip_unprivileged_port_start", []byte("0"), 0)
}

// AddAddress gives the loopback interface an address of the node that is played.
func (*Stage) AddAddress(a netip.Addr) error {
	return address(unix.RTM_NEWADDR, unix.NLM_F_CREATE|unix.NLM_F_REPLACE, a)
}

// RemoveAddress undoes AddAddress.
func (*Stage) RemoveAddress(a netip.Addr) error { return address(unix.RTM_DELADDR, 0, a) }

func address(operation, flags uint16, a netip.Addr) error {
	head := unix.IfAddrmsg{Family: unix.AF_INET6, Prefixlen: uint8(a.BitLen()), Flags: unix.IFA_F_NODAD, Index: loopbackIndex}
	if a.Is4() {
		head.Family = unix.AF_INET
	}
	return route(operation, flags, head, unix.RtAttr{Len: uint16(unix.SizeofRtAttr + a.BitLen()/8), Type: unix.IFA_LOCAL}, a.AsSlice())
}

// route makes one rtnetlink request.
func route(operation, flags uint16, parts ...any) error {
	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_RAW|unix.SOCK_CLOEXEC, unix.NETLINK_ROUTE)
	if err != nil {
		return err
	}
	defer unix.Close(fd)
	var request []byte
	for _, part := range append([]any{unix.NlMsghdr{Type: operation, Flags: flags | unix.NLM_F_REQUEST | unix.NLM_F_ACK}}, parts...) {
		if request, err = binary.Append(request, binary.NativeEndian, part); err != nil {
			return err
		}
	}
	binary.NativeEndian.PutUint32(request, uint32(len(request)))
	if _, err := unix.Write(fd, request); err != nil {
		return err
	}
	answer := make([]byte, 4096)
	if _, err := unix.Read(fd, answer); err != nil {
		return err
	}
	if code := int32(binary.NativeEndian.Uint32(answer[unix.SizeofNlMsghdr:])); code != 0 {
		return syscall.Errno(-code)
	}
	return nil
}
