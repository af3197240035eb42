package recorder

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"coldplane/bundle/archive"
	"coldplane/internal/text/inputname"
)

// DefaultDir is the folder of the timer that the packages ship.
const DefaultDir = "/var/lib/coldplane/incidents"

const indexFile = inputname.TimerIndex

// A Folder holds bundles, and an index of those that the recorder has written. No other file is ever deleted.
type Folder struct {
	dir string

	Healthy   []file      `json:"healthy,omitempty"`   // the latest daily bundle
	Incidents []*Incident `json:"incidents,omitempty"` // the oldest first
	Pending   file        `json:"pending,omitzero"`    // a collection that has not ended well
	Retried   bool        `json:"retried,omitempty"`   // and neither had the one before it
}

// An Incident is a failure with its relapses.
type Incident struct {
	Checks    []string  `json:"checks"`           // that failed when it last began
	Spread    bool      `json:"spread,omitempty"` // other checks fail than at its last bundle
	Began     time.Time `json:"began"`
	Recovered time.Time `json:"recovered,omitzero"`
	Unchecked time.Time `json:"unchecked,omitzero"` // since when no check fails, and one has no result
	Before    []file    `json:"before,omitempty"`   // the last daily bundle
	Bundles   []file    `json:"bundles"`
	Taken     int       `json:"taken"` // bundles after the first, including the deleted ones
}

// A State is that of the node when a bundle was collected.
type State string

// The states, which are part of the bundles' names.
const (
	Healthy   State = "healthy"
	Failing   State = "failing"
	Recovered State = "recovered"
)

type file struct {
	Name  string    `json:"name"`
	Time  time.Time `json:"time"`
	State State     `json:"state"`
}

// Open reads the index of a directory, which need not exist.
func Open(dir string) (*Folder, error) {
	f := &Folder{dir: dir}
	text, err := os.ReadFile(f.path(indexFile))
	if errors.Is(err, fs.ErrNotExist) {
		return f, nil
	} else if err != nil {
		return nil, err
	}
	if json.Unmarshal(text, f) != nil || !f.valid() {
		return nil, fmt.Errorf("%s is damaged. Remove it, and the present bundles stay until you delete them", f.path(indexFile))
	}
	return f, nil
}

func (f *Folder) valid() bool {
	foreign := func(x file) bool { return filepath.Base(x.Name) != x.Name || !strings.HasPrefix(x.Name, "coldplane-") }
	return !slices.ContainsFunc(f.Incidents, func(in *Incident) bool { return in == nil || len(in.Bundles) == 0 }) &&
		!slices.ContainsFunc(f.files(), foreign) && (f.Pending.Name == "" || !foreign(f.Pending))
}

func (f *Folder) path(name string) string { return filepath.Join(f.dir, name) }

func (f *Folder) files() []file {
	all := slices.Clone(f.Healthy)
	for _, in := range f.Incidents {
		all = slices.Concat(all, in.Before, in.Bundles)
	}
	return all
}

func (f *Folder) size(files []file) (bytes int64) {
	for _, x := range files {
		if info, err := os.Lstat(f.path(x.Name)); err == nil {
			bytes += info.Size()
		}
	}
	return bytes
}

// Kept returns the incidents of which a bundle is still there.
func (f *Folder) Kept() []*Incident {
	return slices.DeleteFunc(slices.Clone(f.Incidents), func(in *Incident) bool { return f.size(in.Bundles) == 0 })
}

// save replaces the index in one step, so that it outlasts a power cut.
func (f *Folder) save() error {
	draft := f.path(indexFile + archive.PartialSuffix)
	_ = os.Remove(draft) // of a run that was killed
	out, err := os.OpenFile(draft, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	if err := errors.Join(json.NewEncoder(out).Encode(f), out.Sync(), out.Close()); err != nil {
		return err
	}
	return os.Rename(draft, f.path(indexFile))
}

// remove also deletes what an unfinished collection has left.
func (f *Folder) remove(files ...file) (err error) {
	for _, x := range files {
		for _, suffix := range []string{"", archive.PartialSuffix, archive.InterruptedSuffix} {
			if e := os.Remove(f.path(x.Name + suffix)); !errors.Is(e, fs.ErrNotExist) {
				err = errors.Join(err, e)
			}
		}
	}
	return err
}

// prune deletes the oldest incidents that have ended, until the folder fits a budget.
func (f *Folder) prune(budget int64, now time.Time) error {
	for f.size(f.files()) > budget {
		i := slices.IndexFunc(f.Incidents, func(in *Incident) bool { return in.ended(now) })
		if i < 0 {
			return nil
		}
		if err := f.remove(slices.Concat(f.Incidents[i].Before, f.Incidents[i].Bundles)...); err != nil {
			return err
		}
		f.Incidents = slices.Delete(f.Incidents, i, i+1)
	}
	return nil
}
