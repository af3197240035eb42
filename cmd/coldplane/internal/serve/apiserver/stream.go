package apiserver

import (
	"bufio"
	"encoding/json"
	"net/http"
)

// streamBuffer is how much of a response is held back, so that warnings and errors that
// come up meanwhile still reach the client.
const streamBuffer = 256 << 10

// A stream is a response of any length.
type stream struct {
	*bufio.Writer
	encoder *json.Encoder
	sent    *sentWriter
}

type sentWriter struct {
	http.ResponseWriter
	begun bool
}

func (w *sentWriter) Write(p []byte) (int, error) {
	w.begun = true
	return w.ResponseWriter.Write(p)
}

func newStream(w http.ResponseWriter) *stream {
	sent := &sentWriter{ResponseWriter: w}
	buffer := bufio.NewWriterSize(sent, streamBuffer)
	return &stream{buffer, json.NewEncoder(buffer), sent}
}

func (s *stream) json(v any) error { return s.encoder.Encode(v) }

// end sends the rest. After an error it returns that error if nothing was sent yet, and
// otherwise breaks the connection, so that a part is never taken for the whole.
func (s *stream) end(err error) error {
	if err == nil {
		err = s.Flush()
	}
	if err != nil && s.sent.begun {
		panic(http.ErrAbortHandler)
	}
	return err
}
