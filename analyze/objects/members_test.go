package objects

import (
	"bytes"
	"encoding/json"
	"testing"
)

func TestMember(t *testing.T) {
	o := []byte(` {"a":"x\\","b\"":[1,{"c":"]}"}], "status" : {"n":-1.5e3,"t":true,"health":{"status":"He\"althy"},"sync":{}},"z":null}`)
	for _, c := range []struct {
		path []string
		want string
	}{
		{nil, string(o)}, {[]string{"a"}, `"x\\"`}, {[]string{"status", "health", "status"}, `"He\"althy"`}, {[]string{"status", "n"}, "-1.5e3"},
		{[]string{"status", "t"}, "true"}, {[]string{"status", "sync"}, "{}"}, {[]string{"z"}, "null"},
		{[]string{"c"}, ""}, {[]string{"a", "x"}, ""}, {[]string{"status", "sync", "status"}, ""},
	} {
		if got, ok := member(o, c.path...); string(got) != c.want || ok == (len(c.path) == 2 && c.path[0] == "a") {
			t.Errorf("%v: %q, %v", c.path, got, ok)
		}
	}
}

// FuzzMember: of every JSON object that spells a name once and without escapes, the
// value found is the one that encoding/json finds.
func FuzzMember(f *testing.F) {
	for _, s := range []string{`{"a":1}`, `{"b":{"a":[{}]},"a":"\\\""}`, `{"a" : [ ] , "b":2}`, `{`, `{"a"`, `{"a":`, `{"a":]}`} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		got, whole := member(b, "a")
		var all map[string]json.RawMessage
		if json.Unmarshal(b, &all) != nil || all == nil {
			return
		}
		if !whole || got != nil && !json.Valid(got) {
			t.Fatalf("%s gives %q, an object: %t", b, got, whole)
		}
		plain := bytes.Count(b, []byte(`"a"`)) <= 1 && !bytes.Contains(b, []byte(`\u0061`))
		if want := all["a"]; (plain || want == nil) && !bytes.Equal(bytes.TrimSpace(got), want) {
			t.Fatalf("%q instead of %q in %s", got, want, b)
		}
	})
}
