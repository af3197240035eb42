package opinion

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strconv"
	"time"
)

// Command is the hidden subcommand that a parent starts.
const Command = "__second-opinion"

// maxAnswer bounds what a child may say, timeout how long it may take.
const (
	maxAnswer = 64 << 10
	timeout   = 2 * time.Minute
)

// An Opinion is what bbolt and etcd say about a file.
type Opinion struct {
	Bolt    string `json:"bolt"` // Opens, or why not
	Etcd    string `json:"etcd"` // Starts, or why not; "" when bbolt did not open it
	Version string `json:"version,omitempty"`
	Rev     int64  `json:"rev,omitempty"`   // current revision after etcd's start
	First   int64  `json:"first,omitempty"` // first revision that can be read
	Hash    uint32 `json:"hash,omitempty"`  // HashKV at Rev
	HashRev int64  `json:"hashRev,omitempty"`
	Compact int64  `json:"compact,omitempty"`
	Dropped int    `json:"dropped,omitempty"` // writes etcd wanted to make at start
}

// What an Opinion says of a file that is fine.
const (
	Opens  = "opens"
	Starts = "starts"
)

// Refused says why etcd would not start on the file, "" when it would.
func (o Opinion) Refused() string {
	switch {
	case o == Opinion{}: // not asked
		return ""
	case o.Bolt != Opens:
		return o.Bolt
	case o.Etcd != Starts:
		return o.Etcd
	}
	return ""
}

// String is the opinion in a sentence.
func (o Opinion) String() string {
	if o.Etcd == "" {
		return "bbolt: " + o.Bolt
	}
	t := fmt.Sprintf("bbolt %s it, etcd %s on it", o.Bolt, o.Etcd)
	if o.Hash != 0 {
		t += fmt.Sprintf(", KV hash %d at revision %d", o.Hash, o.HashRev)
	}
	return t
}

// ErrNoTime says that the child reached its limit of time: nothing was learned.
var ErrNoTime = errors.New("bbolt and etcd did not finish reading it in time")

// Ask copies the first size bytes of a database into a private file in dir (the
// temp directory when empty) and has a child process, started as exe, judge it. A
// child that dies is an Opinion too. Errors are failures of ours: no room, no
// child, no time.
func Ask(ctx context.Context, exe, dir string, r io.ReaderAt, size, rev int64) (Opinion, error) {
	f, err := os.CreateTemp(dir, "coldplane-opinion-*.db")
	if err != nil {
		return Opinion{}, err
	}
	defer os.Remove(f.Name())
	_, err = io.Copy(f, io.NewSectionReader(r, 0, size))
	if err = errors.Join(err, f.Close()); err != nil {
		return Opinion{}, fmt.Errorf("private copy: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, exe, Command, f.Name(), strconv.FormatInt(rev, 10))
	cmd.Env = []string{"GOTRACEBACK=none", "GOMEMLIMIT=1GiB"}
	var out, msg limited
	out.left, msg.left = maxAnswer, 4<<10
	cmd.Stdout, cmd.Stderr = &out, &msg
	cmd.WaitDelay = time.Second
	err = cmd.Run()
	if errors.Is(context.Cause(ctx), context.Canceled) { // by the user, not by our clock
		return Opinion{}, ctx.Err()
	}
	var o Opinion
	if jerr := json.Unmarshal(out.buf.Bytes(), &o); jerr == nil && err == nil {
		return o, nil
	}
	if ctx.Err() != nil || overTime(cmd.ProcessState) {
		return Opinion{}, ErrNoTime
	}
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		return Opinion{}, fmt.Errorf("second opinion: %w", err)
	}
	first, _, _ := bytes.Cut(msg.buf.Bytes(), []byte{'\n'})
	o = Opinion{Bolt: fmt.Sprintf("the process that ran bbolt and etcd crashed: %v: %s", err, first)}
	return o, nil
}

// CPU is the processor time a child may take.
const CPU = time.Minute

// overTime tells a child that its limit of processor time ended.
func overTime(s *os.ProcessState) bool {
	return s != nil && s.UserTime()+s.SystemTime() >= CPU-time.Second
}

// limited keeps the beginning of what is written and swallows the rest.
type limited struct {
	buf  bytes.Buffer
	left int
}

func (l *limited) Write(p []byte) (int, error) {
	n := min(len(p), l.left)
	l.buf.Write(p[:n])
	l.left -= n
	return len(p), nil
}
