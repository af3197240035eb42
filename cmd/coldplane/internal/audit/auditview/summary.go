package auditview

import (
	"fmt"
	"time"

	"coldplane/cmd/coldplane/internal/plaintext"
	"coldplane/internal/model/audittrail"
)

// A Summary says what a view has read, and what it lacks.
type Summary struct {
	Matched   int       `json:"matched"`
	Requests  int       `json:"requests"`
	First     time.Time `json:"first,omitzero"`
	Last      time.Time `json:"last,omitzero"`
	Skipped   int       `json:"skippedLines"`
	Truncated bool      `json:"truncated,omitempty"` // by the collector
	Unread    []string  `json:"unread,omitempty"`    // files, with the reason

	By         string `json:"by,omitempty"`
	MoreRows   int    `json:"moreRows,omitempty"`
	Undercount int    `json:"undercount,omitempty"` // the most that a count can be too low
}

func (s *Summary) cover(c audittrail.Coverage) {
	s.Requests, s.First, s.Last, s.Skipped, s.Truncated = c.Requests, c.First, c.Last, c.Skipped, c.Truncated
	for _, m := range c.Unread {
		s.Unread = append(s.Unread, m.Ref.Path+": "+m.Detail)
	}
}

// Scope says how many requests matched, and which time the log covers.
func (s Summary) Scope() string {
	if s.Requests == 0 {
		return "the audit log has no requests"
	}
	text := fmt.Sprintf("%d of %s matched. The log covers %s to %s UTC", s.Matched, plaintext.Count(s.Requests, "request"), s.First.Format(time.DateTime), s.Last.Format(time.DateTime))
	if s.MoreRows > 0 {
		text += fmt.Sprintf(". Use --rows 0 to see %s", plaintext.Count(s.MoreRows, "more row"))
	}
	return text
}

// Warnings say why the view may be incomplete. They are not escaped.
func (s Summary) Warnings() (warnings []string) {
	if s.Skipped > 0 {
		warnings = append(warnings, "skipped "+plaintext.Count(s.Skipped, "cut or damaged line"))
	}
	if s.Truncated {
		warnings = append(warnings, "the bundle has only a part of the audit log. Collect again with a larger --audit-bytes, or read the log on the node")
	}
	for _, u := range s.Unread {
		warnings = append(warnings, "could not read all of "+u)
	}
	if s.Undercount > 0 {
		warnings = append(warnings, fmt.Sprintf("too many different values to count exactly. A count can be up to %d too low", s.Undercount))
	}
	return warnings
}
