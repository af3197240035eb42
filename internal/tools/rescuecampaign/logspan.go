package rescuecampaign

import (
	"encoding/binary"

	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// A logSpan describes the last run of consecutive entries in an undamaged log.
type logSpan struct {
	after, last uint64            // the index before the first entry, and that of the last
	snapshot    uint64            // the index of the last raft snapshot
	labels      map[string]uint64 // the index of an entry with each label
}

func readLogSpan(dataDir string) (logSpan, error) {
	span := logSpan{labels: map[string]uint64{}}
	for _, path := range segments(dataDir) {
		content, err := readWritten(path)
		if err != nil {
			return span, err
		}
		for len(content) >= 8 {
			frame := binary.LittleEndian.Uint64(content)
			length, padding := frame&(1<<56-1), frame>>56&7
			if length == 0 || 8+length+padding > uint64(len(content)) || span.add(content[8:8+length]) != nil {
				break // a kill can tear the last record
			}
			content = content[8+length+padding:]
		}
	}
	return span, nil
}

func (s *logSpan) add(record []byte) error {
	const entryType, snapshotType = 2, 5
	var r walpb.Record
	if err := proto.Unmarshal(record, &r); err != nil {
		return err
	}
	switch r.GetType() {
	case entryType:
		var e raftpb.Entry
		if err := proto.Unmarshal(r.Data, &e); err != nil {
			return err
		}
		s.skipTo(e.GetIndex() - 1)
		s.last = e.GetIndex()
		for _, l := range labels(e.Data) {
			s.labels[l.ID] = s.last
		}
	case snapshotType:
		var snap walpb.Snapshot
		if err := proto.Unmarshal(r.Data, &snap); err != nil {
			return err
		}
		s.snapshot = snap.GetIndex()
		s.skipTo(s.snapshot)
	}
	return nil
}

// skipTo begins another run if the entries up to an index are missing.
func (s *logSpan) skipTo(index uint64) {
	if index > s.last {
		s.after, s.last = index, index
		clear(s.labels)
	}
}

func (s logSpan) continues(index uint64) bool { return s.after <= index && index <= s.last }
