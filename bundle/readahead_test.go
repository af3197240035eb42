package bundle

import (
	"bytes"
	"crypto/rand"
	"errors"
	"io"
	"testing"
	"testing/iotest"
)

func TestReadAheadGivesAllBeforeAnError(t *testing.T) {
	want := make([]byte, 3*aheadChunks*aheadBytes+7)
	_, _ = rand.Read(want)
	a := newReadAhead(io.MultiReader(bytes.NewReader(want), iotest.ErrReader(io.ErrUnexpectedEOF)))
	defer a.stop()
	if got, err := io.ReadAll(a); !bytes.Equal(got, want) || !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("read %d of %d bytes, then %v", len(got), len(want), err)
	}
}
