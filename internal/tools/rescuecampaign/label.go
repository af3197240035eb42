package rescuecampaign

import (
	"bytes"

	"github.com/cespare/xxhash/v2"
)

// A label is the value of an object's label "write", which names the write that made it.
type label struct {
	ID string
	At int // its offset in the bytes that were searched
}

// labels finds the labels of objects in protobuf and in JSON.
func labels(content []byte) (found []label) {
	const length = 16
	for _, marker := range []string{"write\x12\x10", `write":"`} {
		for at := 0; ; {
			i := bytes.Index(content[at:], []byte(marker))
			if at += i + len(marker); i < 0 || at+length > len(content) {
				break
			}
			found = append(found, label{string(content[at : at+length]), at})
		}
	}
	return found
}

func labelOf(value []byte) label {
	if found := labels(value); len(found) > 0 {
		return found[0]
	}
	return label{}
}

// wholeIn reports whether the event's value surrounds a label that was found in content.
func (e event) wholeIn(content []byte, found label) bool {
	start := found.At - e.Label.At
	end := start + e.Version.Length
	return start >= 0 && end <= len(content) && xxhash.Sum64(content[start:end]) == e.Version.Sum
}
