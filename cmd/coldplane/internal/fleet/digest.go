package fleet

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
)

// Digest writes the content of a file that a flag names or, for a directory of
// rules, the names and contents of the YAML files in it.
func Digest(w io.Writer, path string) error {
	fi, err := os.Stat(path)
	switch {
	case err != nil:
		return err
	case fi.Mode().IsRegular():
		f, err := os.Open(path)
		if err != nil {
			return err
		}
		defer f.Close()
		fmt.Fprintln(w, fi.Size())
		_, err = io.Copy(w, f)
		return err
	case !fi.IsDir():
		return fmt.Errorf("%s: not a regular file", path)
	}
	entries, err := os.ReadDir(path)
	for _, e := range entries {
		ext := strings.ToLower(filepath.Ext(e.Name()))
		if err == nil && !e.IsDir() && !strings.HasPrefix(e.Name(), ".") && (ext == ".yaml" || ext == ".yml") {
			fmt.Fprintf(w, "%q\n", e.Name())
			err = Digest(w, filepath.Join(path, e.Name()))
		}
	}
	return err
}
