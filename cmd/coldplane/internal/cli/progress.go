package cli

import (
	"fmt"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/schollz/progressbar/v3"
)

// A progress is one live line on stderr. It shows nothing unless stderr is a
// terminal and -q is not given; it makes up no time that is left.
type progress struct {
	mu    sync.Mutex
	e     *env
	on    bool
	bar   *progressbar.ProgressBar
	total int
	n     int    // inputs begun
	file  string // the large file that is being read, and the last that was
	read  string

	percent int64 // that share has shown last
}

func newProgress(e *env, g *globals) *progress {
	return &progress{e: e, on: e.errTTY && !g.quiet && e.getenv("TERM") != "dumb"}
}

// start begins a line; total is -1 when it is not known.
func (p *progress) start(total int, what string) {
	p.total = total
	p.bar = p.line(int64(total), what)
}

// bytes begins a line that counts bytes.
func (p *progress) bytes(total int64, what string) *progressbar.ProgressBar {
	p.total = 0
	return p.line(total, what, progressbar.OptionShowBytes(true), progressbar.OptionShowTotalBytes(true))
}

func (p *progress) line(total int64, what string, more ...progressbar.Option) *progressbar.ProgressBar {
	if total > 0 {
		more = append(more, progressbar.OptionShowCount())
	}
	return progressbar.NewOptions64(total, append([]progressbar.Option{
		progressbar.OptionSetWriter(p.e.err), progressbar.OptionSetDescription(what), progressbar.OptionSetWidth(24),
		progressbar.OptionThrottle(100 * time.Millisecond), progressbar.OptionClearOnFinish(), progressbar.OptionSetPredictTime(false),
		progressbar.OptionSetElapsedTime(true), progressbar.OptionSetRenderBlankState(true),
		// No ticker of the library's own: it would write beside us.
		progressbar.OptionSpinnerType(14), progressbar.OptionSetSpinnerChangeInterval(0),
	}, more...)...)
}

// input is told of each input before it is read.
func (p *progress) input(path string) {
	if !p.on {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.bar == nil {
		p.start(-1, "reading "+short(path))
	}
	p.n++
	p.bar.Describe(fmt.Sprintf("reading input %d, %s", p.n, short(path)))
	_ = p.bar.Set(p.n)
}

// largeFile is the size from which the reading of one file is shown, in bytes.
const largeFile = 64 << 20

// reading is told how much of a large file has been read.
func (p *progress) reading(path string, done, total int64) {
	if !p.on || total < largeFile {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case path == p.read:
	case done >= total*99/100: // shares are rounded down
		p.clear()
		p.file, p.read = "", path
	case p.file != path:
		p.clear()
		p.file = path
		p.bar = p.bytes(total, "reading "+short(path))
	case done > int64(p.bar.State().CurrentNum):
		_ = p.bar.Set64(done)
	}
}

// question is told after each question.
func (p *progress) question(done, total int) { p.count("running checks", done, total) }

// count shows how many of a known number of things are done.
func (p *progress) count(what string, done, total int) {
	if !p.on {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.file != "" {
		return
	}
	if p.total != total {
		p.clear()
		p.start(total, what)
	}
	if int64(done) > int64(p.bar.State().CurrentNum) {
		_ = p.bar.Set(done)
	}
}

// share shows how much of a step is done, in percent.
func (p *progress) share(what string, done, total int64) {
	if !p.on || total <= 0 {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.bar == nil || p.file != what {
		p.clear()
		p.file = what
		p.start(100, what)
	}
	if percent := min(99, 100*done/total); percent != p.percent {
		p.percent = percent
		_ = p.bar.Set64(percent)
	}
}

// above prints a line that stays, and draws the live line again below it.
func (p *progress) above(print func()) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.bar != nil {
		_ = p.bar.Clear()
		defer fmt.Fprint(p.e.err, p.bar.String())
	}
	print()
}

// step shows work whose length is not known.
func (p *progress) step(what string) {
	if !p.on {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.file = ""
	p.clear()
	p.start(-1, what)
	_ = p.bar.RenderBlank()
}

func (p *progress) clear() {
	if p.bar != nil {
		_ = p.bar.Clear()
		p.bar = nil
	}
}

// done takes the line away; it may be called twice.
func (p *progress) done() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.clear()
	p.file = ""
}

// short is the end of a path, visible and at most 40 columns.
func short(path string) string {
	s := strings.TrimSpace(visible(filepath.Base(path)))
	if r := []rune(s); len(r) > 40 {
		s = string(r[:39]) + "…"
	}
	return s
}
