package bundle

import (
	"encoding/json"
	"path"
	"slices"
	"strconv"

	"coldplane/bundle/internal/objectlist"
)

// A Filter takes the secrets out of everything that is read from a set. It is called from several goroutines.
type Filter interface {
	// Open returns what may be read of a regular file. open gives the original. An error is a *MissingError.
	Open(f *File, open func() (Content, error)) (Content, error)
	// Object overwrites an exported object in place. key is the one that it would have in etcd.
	Object(key string, json []byte)
}

// Filtered returns the set as it is seen through a filter. It is closed with s.
func (s *Set) Filtered(filter Filter) *Set {
	copies := map[*Node]*Node{}
	var through func(nodes ...*Node) []*Node
	through = func(nodes ...*Node) (out []*Node) {
		for _, n := range nodes {
			if copies[n] == nil {
				copies[n] = new(*n)
				copies[n].filter, copies[n].Earlier = filter, through(n.Earlier...)
			}
			out = append(out, copies[n])
		}
		return out
	}
	out := &Set{Inputs: s.Inputs, Nodes: through(s.Nodes...), Shared: through(s.Shared)[0], Problems: s.Problems, Unreachable: s.Unreachable,
		objects: s.objects, spoolDir: s.spoolDir, filter: filter}
	for _, round := range s.History {
		out.History = append(out.History, through(round...))
	}
	s.closing.Lock()
	defer s.closing.Unlock()
	s.closers = append(s.closers, out)
	return out
}

// Filtered reports whether the node's files are read through a Filter.
func (n *Node) Filtered() bool { return n != nil && n.filter != nil }

// Filtered reports whether the file is read through a Filter.
func (f *File) Filtered() bool { return f.Node.Filtered() }

// Redacted reports that nothing can be read from the set that a bundle with the default options would not hold.
func (s *Set) Redacted() bool {
	raw := func(n *Node) bool {
		return slices.ContainsFunc(n.Inputs(), func(in *Input) bool { return !in.Redacted() })
	}
	return s.filter != nil || len(s.objects) == 0 && !slices.ContainsFunc(append(s.All(), slices.Concat(s.History...)...), raw)
}

// Redacted reports an unchanged bundle that holds no more than one with the default options.
func (in *Input) Redacted() bool {
	v := in.Verification
	return in.Collected() && v.Manifest != nil && v.Header != nil && v.Header.Policy.Etcd != "full" && v.Header.Policy.Redaction != "secrets"
}

// filtered returns the text of an object as JSON that has gone through the filter.
func (o Object) filtered(text []byte) ([]byte, error) {
	text, err := o.toJSON(text, true)
	if err != nil {
		return nil, err
	}
	var fields map[string]json.RawMessage
	if json.Unmarshal(text, &fields) != nil || fields == nil {
		return nil, errNotYAML
	}
	// The items of a typed list lack their kind, which decides what is kept.
	apiVersion, kind := o.Kind()
	fields["apiVersion"], fields["kind"] = strconv.AppendQuote(nil, apiVersion), strconv.AppendQuote(nil, kind)
	if text, err = json.Marshal(fields); err != nil {
		return nil, errNotYAML
	}
	o.from.filter.Object(path.Join("/registry", objectlist.TypeOf(apiVersion, kind), o.Namespace, o.Name), text)
	return text, nil
}
