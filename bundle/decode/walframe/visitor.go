package walframe

// A Visitor gets the records of a log whose checksums fit, in the order in which they were written.
type Visitor interface {
	Entry(Entry)
	State(HardState)
	Snapshot(SnapshotMark)
	// Break says that records may be missing before the next one.
	Break()
}

// An Entry is a raft entry. A later one with the same or a lower index replaces it.
type Entry struct {
	Index, Term    uint64
	Kind           Kind
	Segment        string
	Offset, Length int64 // of its data in the segment
	// Data is valid until the visitor returns. Of an entry of several MiB it is only the beginning.
	Data []byte
}

// verified returns the visitor if it is to get the current record, and tells it of a break before that.
func (wk *walker) verified() Visitor {
	if wk.visitor == nil || wk.fresh {
		return nil
	}
	if wk.told != wk.log.Breaks {
		wk.told = wk.log.Breaks
		wk.visitor.Break()
	}
	return wk.visitor
}
