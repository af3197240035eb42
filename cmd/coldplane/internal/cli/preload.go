package cli

import (
	"os"

	"coldplane/analyze/logs/signature"
)

// preloadSignatures parses the signatures of logs on another core while the inputs are opened. Databases alone do not need them.
func preloadSignatures(inputs []string) {
	for _, name := range inputs {
		if !mayBeDatabase(name) {
			go signature.Table()
			return
		}
	}
}

// mayBeDatabase reports a file that begins as those of bbolt do, with the page number 0.
func mayBeDatabase(name string) bool {
	if fi, err := os.Stat(name); err != nil || !fi.Mode().IsRegular() { // a pipe can be read only once
		return false
	}
	f, err := os.Open(name)
	if err != nil {
		return false
	}
	defer f.Close()
	var page [8]byte
	_, err = f.ReadAt(page[:], 0)
	return err == nil && page == [8]byte{}
}
