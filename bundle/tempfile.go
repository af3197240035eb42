package bundle

import "os"

// SpoolDir is the directory for temporary files; "" stands for the system's.
func (s *Set) SpoolDir() string { return s.spoolDir }

// TempFile creates a file for data derived from the evidence. It has no name where the
// system allows that, and is gone when the set is closed.
func (s *Set) TempFile() (*os.File, error) {
	f, err := os.CreateTemp(s.spoolDir, "coldplane-spool-*")
	if err != nil {
		return nil, err
	}
	_ = os.Remove(f.Name()) // else tempFile.Close does it
	s.closing.Lock()
	defer s.closing.Unlock()
	s.closers = append(s.closers, tempFile{f})
	return f, nil
}

type tempFile struct{ *os.File }

func (f tempFile) Close() error {
	defer os.Remove(f.Name())
	return f.File.Close()
}
