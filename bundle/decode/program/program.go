// Package program reads the release out of a program of Kubernetes without running it.
//
// The release is a string that the linker wrote into the program (-X
// k8s.io/component-base/version.gitVersion=v1.37.2). Release builds carry neither
// symbols nor the linker's flags, but such a string, unlike those of the source,
// ends with a zero byte. The package imports nothing of ours.
package program

import (
	"bytes"
	"debug/elf"
	"errors"
	"fmt"
	"io"

	"coldplane/internal/text/lazyregexp"
)

var linked = lazyregexp.New(`v[0-9]{1,3}\.[0-9]{1,3}\.[0-9]{1,3}(?:[-+][0-9A-Za-z.+-]{1,60})?\x00`)

const (
	most    = 256 << 20 // bytes of constants that are searched; the kubelet has about 30 MiB
	longest = 80        // more than a match can have
	chunk   = 1 << 20
)

// Version is the release of a program, such as "v1.37.2". It is an error when
// the file is not a Linux executable, names none, or names several.
func Version(r io.ReaderAt) (string, error) {
	f, err := elf.NewFile(r)
	if err != nil {
		return "", fmt.Errorf("not a Linux executable: %w", err)
	}
	s := f.Section(".rodata")
	if s == nil || s.Flags&elf.SHF_COMPRESSED != 0 {
		return "", errors.New("the executable has no read-only data")
	}
	if s.FileSize > most {
		return "", errors.New("its read-only data is too large to search")
	}
	return search(s, int64(s.FileSize))
}

// search finds the one release in size bytes of constants.
func search(r io.ReaderAt, size int64) (string, error) {
	found := ""
	buf := make([]byte, chunk+longest) // what one part cuts the next one has whole
	for at := int64(0); at < size; at += chunk {
		n, err := r.ReadAt(buf, at)
		if err != nil && !errors.Is(err, io.EOF) {
			return "", err
		}
		for _, m := range linked.FindAll(buf[:n], -1) {
			v := string(bytes.TrimSuffix(m, []byte{0}))
			if found != "" && found != v {
				return "", fmt.Errorf("it contains more than one version: %s and %s", found, v)
			}
			found = v
		}
	}
	if found == "" {
		return "", errors.New("it contains no version")
	}
	return found, nil
}
