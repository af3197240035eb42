//go:build !unix

package history

import "os"

// duplicate opens a file again: bbolt closes the file that it is given.
func duplicate(f *os.File) (*os.File, error) { return os.OpenFile(f.Name(), os.O_RDWR, 0) }
