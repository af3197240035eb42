package cli

import (
	"os"

	"coldplane/analyze/logs/signature"
	"coldplane/bundle/decode/boltpage"
)

// preloadSignatures parses the signatures of logs on another core while the inputs are opened. Databases alone do not need them.
func preloadSignatures(inputs []string) {
	for _, name := range inputs {
		if !isBoltFile(name) {
			go signature.Table()
			return
		}
	}
}

func isBoltFile(name string) bool {
	fi, err := os.Stat(name)
	if err != nil || !fi.Mode().IsRegular() { // a pipe can be read only once
		return false
	}
	f, err := os.Open(name)
	if err != nil {
		return false
	}
	defer f.Close()
	_, err = boltpage.Open(f, fi.Size())
	return err == nil
}
