package etcdstore

import (
	"fmt"

	"coldplane/internal/text/msg"
)

// PagesCounted reports whether the pages in use and free are known: pages
// below a damaged one are in neither number, and without a meta page nothing says
// which tree is the newest.
func (s *Store) PagesCounted() bool { return !s.Lossy && s.Pages.Truncated == 0 && s.Chosen >= 0 }

// Room says what the bytes of a database are good for.
type Room struct {
	Live           int64 // records of what is there now
	Compaction     int64 // records that a compaction at the newest revision frees inside the file
	Defragmented   int64 // free pages, which only a defragmentation gives back
	PagesAreCounts bool  // Defragmented is known
}

// Room counts it.
func (s *Store) Room() Room {
	return Room{s.LiveRec, s.RecBytes - s.LiveRec, s.Pages.DBSize - s.Pages.InUse, s.PagesCounted()}
}

// String has the exact numbers, for evidence.
func (r Room) String() string {
	return r.Text(func(n int64) string { return fmt.Sprintf("%d bytes", n) })
}

// Text is the room in words, with sizes written by format.
func (r Room) Text(format func(int64) string) string { return r.Message(format).String() }

// Message is Text as a translatable message.
func (r Room) Message(format func(int64) string) msg.Text {
	if !r.PagesAreCounts {
		return msg.Sprintf("%s live, %s reclaimable by compaction, free pages unknown", format(r.Live), format(r.Compaction))
	}
	return msg.Sprintf("%s live, %s reclaimable by compaction, %s by defragmentation alone", format(r.Live), format(r.Compaction), format(r.Defragmented))
}
