package bundle

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"coldplane/bundle/decode/unpack"
	"coldplane/bundle/decode/yamldoc"
	"coldplane/bundle/internal/objectlist"
)

// An Export is the index of the Kubernetes objects in a set's ObjectFiles. It holds where
// each object is, and decodes none. Types are named as in etcd keys: "pods", "minions",
// "example.com/widgets".
//
// An export has only some types and namespaces. An object that is not in it is absent from
// the cluster only where Lists says so.
type Export struct {
	objects  map[string][]Object // by type; sorted by namespace and name
	listed   map[scope]bool
	damaged  map[scope]bool
	mirrors  mirrorIndex
	unpacked int // bytes of compressed files that are held in memory
}

type scope struct{ typ, namespace string }

// An Object is one exported object.
type Object struct {
	Namespace, Name string

	from              *objectSource
	offset            int64
	size, line, index int32
}

// An objectSource is what the objects of one kind in one document have in common.
type objectSource struct {
	objectlist.Kind
	file        *File
	text        []byte // of a compressed file
	pointer     string // of the list in the document, with a final slash; "" for a single object
	yaml, nulls bool
	filter      Filter // may be nil
}

// Export returns the exported objects, or nil when there are none.
func (s *Set) Export() *Export {
	s.indexed.Do(func() {
		e := &Export{objects: map[string][]Object{}, listed: map[scope]bool{}, damaged: map[scope]bool{}}
		for _, f := range s.ObjectFiles() {
			e.add(f, s.filter)
		}
		for typ, list := range e.objects {
			slices.SortStableFunc(list, compareObjects)
			e.objects[typ] = slices.CompactFunc(list, func(a, b Object) bool { return compareObjects(a, b) == 0 })
		}
		// A tool that is limited to some namespaces lists only those.
		if !e.has("namespaces", "default") || !e.has("namespaces", "kube-system") {
			delete(e.listed, scope{"namespaces", ""})
		}
		if len(e.objects) > 0 {
			s.export = e
		}
	})
	return s.export
}

func compareObjects(a, b Object) int {
	return cmp.Or(strings.Compare(a.Namespace, b.Namespace), strings.Compare(a.Name, b.Name))
}

func (e *Export) has(typ, name string) bool {
	_, ok := slices.BinarySearchFunc(e.objects[typ], Object{Name: name}, compareObjects)
	return ok
}

// add indexes one file.
func (e *Export) add(f *File, filter Filter) {
	place := objectlist.PlaceOf(f.Path)
	c, err := f.OpenPart()
	if err == nil {
		defer c.Close()
		in, text := Reader(c), []byte(nil)
		if unpack.Encoded(c) {
			text = unpack.Head(c, c.Size(), MaxFile.Get()-e.unpacked)
			in, e.unpacked = bytes.NewReader(text), e.unpacked+len(text)
		}
		left := ""
		err = objectlist.Scan(in, yamldoc.MaxBytes.Get(), func(d objectlist.Doc) {
			left = cmp.Or(e.addDoc(d, place, objectSource{file: f, text: text, nulls: place.Nulls, filter: filter}), left)
		})
		if left != "" {
			f.Input.skipLate(f.Path, Unsupported, left)
		}
	}
	if err != nil || f.Cut != "" {
		e.damaged[placeScope(place)] = true
	}
}

func placeScope(p objectlist.Place) scope {
	return scope{objectlist.TypeOf(p.APIVersion, p.Kind.Kind), p.Namespace}
}

// addDoc indexes one document, and says why if it left objects out.
func (e *Export) addDoc(d objectlist.Doc, place objectlist.Place, src objectSource) (left string) {
	// kubectl prints a plain List, which a selector may have filtered. Other tools save
	// the API server's own answer, such as a PodList.
	implied := place.Kind
	kind, typed := strings.CutSuffix(d.Kind, "List")
	if typed = typed && d.List && kind != ""; typed {
		implied = objectlist.Kind{APIVersion: d.APIVersion, Kind: kind}
	}
	whole := (d.List && (typed || place.Listed) || place.Each) && !d.Paged
	note := func(sc scope) {
		if d.Cut {
			e.damaged[sc] = true
		} else if whole {
			e.listed[sc] = true
		}
	}
	if len(d.Items) == 0 && place.Kind.Kind != "" && (place.Namespace != "" || place.ClusterScoped()) {
		note(placeScope(place))
	}
	if d.Array {
		src.pointer = "/"
	} else if d.List {
		src.pointer = "/items/"
	}
	var from *objectSource
	var sc scope
	for i, it := range d.Items {
		k := implied
		if it.Kind != "" {
			k = objectlist.Kind{APIVersion: it.APIVersion, Kind: it.Kind}
		}
		switch {
		case it.Name == "":
			continue
		case k.Kind == "":
			left = "its objects have no kind; name the file after their type, as in pods.yaml"
			continue
		case !it.Served && !d.List:
			left = "objects without a uid, resourceVersion or status are treated as manifests, not as cluster state"
			continue
		}
		if from == nil || from.Kind != k {
			from = new(src)
			from.Kind, from.yaml, sc.typ = k, it.YAML, objectlist.TypeOf(k.APIVersion, k.Kind)
		}
		if it.Namespace != sc.namespace { // else they share the string
			sc.namespace = it.Namespace
		}
		note(sc)
		e.objects[sc.typ] = append(e.objects[sc.typ], Object{sc.namespace, it.Name, from, it.Offset, int32(min(it.Size, 1<<30)), int32(it.Line), int32(i)})
	}
	return left
}

// Types are the types of which there are objects, sorted.
func (e *Export) Types() []string { return slices.Sorted(maps.Keys(e.objects)) }

// Objects returns the objects of a type in a namespace, or in all for "", sorted by
// namespace and name. Of an object that was saved twice it has the first copy.
func (e *Export) Objects(typ, namespace string) []Object {
	list := e.objects[typ]
	if namespace == "" {
		return list
	}
	from, _ := slices.BinarySearchFunc(list, Object{Namespace: namespace}, compareObjects)
	to, _ := slices.BinarySearchFunc(list, Object{Namespace: namespace + "\x00"}, compareObjects)
	return list[from:to]
}

// Lists returns "" when the export has every object of a type in a namespace, or in all
// for "". Otherwise it returns why some may be missing.
func (e *Export) Lists(typ, namespace string) Reason {
	switch sc := (scope{typ, namespace}); {
	case e.damaged[sc]:
		return Damaged
	case e.listed[sc]:
		return ""
	case namespace != "" || !e.listed[scope{"namespaces", ""}]:
		return NotCollected
	}
	for _, ns := range e.objects["namespaces"] {
		if r := e.Lists(typ, ns.Name); r != "" {
			return r
		}
	}
	return ""
}

// File is the file that holds the object.
func (o Object) File() *File { return o.from.file }

// Size is the length of the object's text.
func (o Object) Size() int { return int(o.size) }

// Kind returns the apiVersion and kind of the object, which its own text may lack.
func (o Object) Kind() (apiVersion, kind string) { return o.from.APIVersion, o.from.Kind.Kind }

// Ref points at the object's first line.
func (o Object) Ref() Ref {
	pointer := o.from.pointer
	if pointer != "" {
		pointer += strconv.Itoa(int(o.index))
	}
	return o.from.file.Ref().At(int(o.line), pointer)
}

// ReadObjects calls f with the text of each object, a YAML or JSON document, until it
// returns false. The text is valid during the call.
func ReadObjects(list []Object, f func(o Object, text []byte, err error) bool) {
	var open *File
	var c Content
	var openErr error
	var buf []byte
	closeFile := func() {
		if open != nil && openErr == nil {
			c.Close()
		}
	}
	defer closeFile()
	for _, o := range list {
		if open != o.from.file {
			closeFile()
			open = o.from.file
			c, openErr = open.OpenPart()
		}
		var in io.ReaderAt = c
		if o.from.text != nil {
			in = bytes.NewReader(o.from.text)
		}
		var text []byte
		err := openErr
		if int(o.size) > yamldoc.MaxBytes.Get() {
			err = errors.New("larger than the limit " + yamldoc.MaxBytes.String())
		}
		if err == nil {
			buf = slices.Grow(buf[:0], int(o.size))[:o.size]
			if n, readErr := in.ReadAt(buf, o.offset); n < len(buf) {
				err = readErr
			} else {
				text = o.from.repaired(buf)
			}
		}
		if err == nil && o.from.filter != nil {
			text, err = o.filtered(text)
		}
		if !f(o, text, err) {
			return
		}
	}
}

func (src *objectSource) repaired(text []byte) []byte {
	if src.yaml {
		objectlist.Standalone(text)
	}
	if src.nulls {
		return bytes.ReplaceAll(text, []byte(` "null"`+"\n"), []byte(" null\n"))
	}
	return text
}

// errNotYAML does not quote the parser, which may quote a value of a Secret.
var errNotYAML = errors.New("invalid YAML")

// unread is the longest field of a kind, where no check reads it.
var unread = map[string]string{"CustomResourceDefinition": "openAPIV3Schema", "Node": "images"}

// JSON converts the object's text. Unless whole is set it may leave out managedFields and
// the unread fields, which are slow to convert, and the fields named in without.
func (o Object) JSON(text []byte, whole bool, without ...string) ([]byte, error) {
	if o.from.filter != nil { // ReadObjects has converted it
		return text, nil
	}
	return o.toJSON(text, whole, without...)
}

func (o Object) toJSON(text []byte, whole bool, without ...string) ([]byte, error) {
	if !o.from.yaml {
		return text, nil
	}
	if !whole {
		text = objectlist.Without(text, append([]string{"managedFields", unread[o.from.Kind.Kind]}, without...)...)
	}
	y, err := yamldoc.Parse(text)
	if err != nil || len(y.Docs) != 1 {
		return nil, errNotYAML
	}
	b, err := y.Docs[0].JSON()
	if err != nil {
		return nil, errNotYAML
	}
	return b, nil
}

// Obfuscated reports whether troubleshoot or must-gather-clean replaced a part of a text.
func Obfuscated(s string) bool {
	return strings.Contains(s, "***HIDDEN***") || strings.Contains(s, "x-ipv4-") || strings.Contains(s, "x-ipv6-")
}
