//go:build linux

package rehearse

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"strings"
	"time"

	"coldplane/cmd/coldplane/internal/rehearse/sandbox"
	"coldplane/internal/text/lazyregexp"
)

// start starts a program that runs until its subject is done.
func (r *rehearsal) start(c sandbox.Command) (*sandbox.Process, error) {
	p, err := r.Stage.Start(r.ctx, c)
	if err == nil {
		r.running = append(r.running, p)
	}
	return p, err
}

// complete runs a program to its end.
func (r *rehearsal) complete(c sandbox.Command) (*sandbox.Process, error) {
	p, err := r.start(c)
	if err == nil {
		<-p.Done
	}
	return p, cmp.Or(r.ctx.Err(), err)
}

var (
	errExited = errors.New("it exited")
	errFinal  = errors.New("the same error keeps coming")
)

// await repeats a check until it succeeds. Otherwise it returns errExited, or the check's last error.
func (r *rehearsal) await(p *sandbox.Process, patience time.Duration, check func() error) error {
	for end := time.Now().Add(patience); ; {
		err := check()
		if err == nil || errors.Is(err, errFinal) || time.Now().After(end) {
			return err
		}
		select {
		case <-p.Done:
			return cmp.Or(r.ctx.Err(), errExited)
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// A client makes requests inside the stage's network, where every server is one of the rehearsal.
type client struct {
	ctx  context.Context
	base string
	http *http.Client
}

func (r *rehearsal) newClient(base string, identity []tls.Certificate, timeout time.Duration) client {
	transport := &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true, Certificates: identity}, DisableCompression: true}
	return client{r.ctx, base, &http.Client{Transport: transport, Timeout: timeout}}
}

// A statusError is an answer that is no success.
type statusError struct {
	code    int
	Message string
}

func (e *statusError) Error() string {
	return fmt.Sprintf("HTTP %d: %s", e.code, withoutObject(e.Message))
}

func statusOf(err error) int {
	if status, ok := errors.AsType[*statusError](err); ok {
		return status.code
	}
	return 0
}

var failedCheck = lazyregexp.New(`(?m)^\[-\]\S+ failed`)

func (c client) do(method, path string, header http.Header, body []byte) ([]byte, error) {
	request, err := http.NewRequestWithContext(c.ctx, method, c.base+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	maps.Copy(request.Header, header)
	response, err := c.http.Do(request)
	if err != nil {
		return nil, errors.Unwrap(err)
	}
	defer response.Body.Close()
	if body, err = io.ReadAll(io.LimitReader(response.Body, 1<<30)); err != nil || response.StatusCode < http.StatusBadRequest {
		return body, err
	}
	status := &statusError{code: response.StatusCode}
	if json.Unmarshal(body, status) != nil {
		status.Message = cmp.Or(failedCheck.FindString(string(body)), strings.TrimSpace(string(body)))
	}
	return nil, status
}

// check returns a check that a path answers.
func (c client) check(path string) func() error {
	return func() error {
		_, err := c.do(http.MethodGet, path, nil, nil)
		return err
	}
}

func (c client) create(path string, object any) error {
	body, err := json.Marshal(object)
	if err == nil {
		_, err = c.do(http.MethodPost, path, http.Header{"Content-Type": {"application/json"}}, body)
	}
	return err
}
