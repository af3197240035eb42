package rescuecampaign

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// readWritten reads a file up to the zeros that etcd preallocates, which are most of it.
func readWritten(path string) ([]byte, error) {
	const chunk = 512 << 10 // more than any damage zeroes in the middle of a file
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	var content []byte
	for {
		at := len(content)
		content = slices.Grow(content, chunk)
		n, err := f.ReadAt(content[at:at+chunk], int64(at))
		if err != nil && !errors.Is(err, io.EOF) {
			return nil, err
		}
		if content = content[:at+n]; n < chunk || len(trimZeros(content[at:])) == 0 {
			return content, nil
		}
	}
}

// copySparse is copyFile, but does not read the unused end of a log.
func copySparse(from, to string) error {
	if filepath.Base(filepath.Dir(from)) != filepath.Base(logPath) {
		return copyFile(from, to)
	}
	info, err := os.Stat(from)
	if err != nil {
		return err
	}
	content, err := readWritten(from)
	if err != nil {
		return err
	}
	return errors.Join(writeFile(to, content), os.Truncate(to, info.Size()))
}

// listing changes when a file below root is added, removed or written to. It reads none.
func listing(root string) (string, error) {
	var list strings.Builder
	err := eachFile(root, func(path string) error {
		info, err := os.Stat(path)
		if err == nil {
			fmt.Fprintln(&list, path, info.Size(), info.Mode(), info.ModTime().UnixNano())
		}
		return err
	})
	return list.String(), err
}
