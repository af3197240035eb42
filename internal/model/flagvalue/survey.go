package flagvalue

import (
	"cmp"
	"embed"
	"maps"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"

	utilnet "k8s.io/apimachinery/pkg/util/net"

	"coldplane/analyze/releases"
	"coldplane/analyze/staticpod"
	"coldplane/internal/text/msg"
)

// data has what the real programs of some minor versions accept; see the survey in lab/README.md.
//
//go:embed data/*.txt
var data embed.FS

// A spec is what one flag accepts.
type spec struct {
	typ    string            // as pflag names it
	limits map[string]string // min, max, zero, words, anycase, form
}

// surveyed has the specs by "PROGRAM FLAG" and minor version.
var surveyed = sync.OnceValue(func() map[string]map[int]*spec {
	all := map[string]map[int]*spec{}
	files, _ := data.ReadDir("data") // it is embedded
	for _, file := range files {
		minor, _ := strconv.Atoi(strings.Split(file.Name(), ".")[1])
		text, _ := data.ReadFile("data/" + file.Name())
		for line := range strings.Lines(string(text)) {
			row := strings.Fields(line)
			if row[0] == "#" {
				continue
			}
			s, key := &spec{row[2], map[string]string{}}, row[0]+" "+row[1]
			for _, limit := range row[3:] {
				if name, value, _ := strings.Cut(limit, "="); !relative.MatchString(row[1] + " " + name) {
					s.limits[name] = cmp.Or(value, name)
				}
			}
			if all[key] == nil {
				all[key] = map[int]*spec{}
			}
			all[key][minor] = s
		}
	}
	return all
})

// specOf returns the spec of the nearest minor version that has the flag, or nil, and whether that is the one asked for.
func specOf(component, name string, minor int) (s *spec, exact bool) {
	byMinor := surveyed()[component+" "+name]
	if byMinor == nil {
		return nil, false
	}
	nearest := slices.MinFunc(slices.Sorted(maps.Keys(byMinor)), func(a, b int) int { return max(a-minor, minor-a) - max(b-minor, minor-b) })
	return byMinor[nearest], nearest == minor
}

// typedSpec is specOf with the type that the release's source gives the flag. The survey has only
// some releases, lacks the kubelet and hidden flags, and cannot tell the size of etcd's numbers.
func typedSpec(component, name string, minor int) (s *spec, exact bool) {
	s, exact = specOf(component, name, minor)
	typ := releases.NumberType(component, name, minor)
	switch {
	case typ == "":
		return s, exact
	case s == nil:
		return &spec{typ: typ}, false
	}
	return &spec{typ, s.limits}, exact
}

// refuses says why a value is refused, or returns "".
func (s *spec) refuses(value string) msg.Text {
	n, why := s.parse(value)
	least, _ := s.parse(s.limits["min"])
	most, _ := s.parse(s.limits["max"])
	switch {
	case why != "":
		return why
	case s.limits["min"] != "" && n < least && (n != 0 || s.limits["zero"] == ""):
		return msg.Sprintf("It must be at least %s.", s.limits["min"])
	case s.limits["max"] != "" && n > most:
		return msg.Sprintf("It must be at most %s.", s.limits["max"])
	}
	for _, item := range (staticpod.Flag{Value: value}).List() {
		why = cmp.Or(why, s.refusesItem(item))
	}
	return why
}

// parse reads a value as its flag does. The number is 0 for other types.
func (s *spec) parse(value string) (n float64, why msg.Text) {
	unless := func(err error, why msg.Text) msg.Text {
		if err == nil {
			return ""
		}
		return why
	}
	switch kind := strings.TrimRight(s.typ, "0123456789"); kind {
	case "duration":
		return parseDuration(value)
	case "int", "uint", "float":
		return parseNumber(value, kind, s.typ)
	case "Level":
		if strings.HasPrefix(value, "-") {
			return 0, msg.Sprintf("It must be at least %s.", "0")
		}
		return parseNumber(value, "int", "int32")
	case "bool":
		_, err := strconv.ParseBool(value)
		return 0, unless(err, msg.Text("It must be true or false."))
	case "ip":
		_, err := netip.ParseAddr(cmp.Or(strings.TrimSpace(value), "::"))
		return 0, unless(err, msg.Text("It must be an IP address without a port."))
	case "portRange":
		_, err := utilnet.ParsePortRange(value)
		return 0, unless(err, msg.Text("It must be a range of ports, such as 30000-32767."))
	}
	return 0, ""
}

func (s *spec) refusesItem(item string) msg.Text {
	switch words := strings.Split(s.limits["words"], ","); {
	case s.limits["form"] == "cidr":
		if _, _, err := net.ParseCIDR(item); err != nil {
			return msg.Text("It must be a network, such as 10.96.0.0/12.")
		}
	case s.limits["form"] == "url":
		if u, err := url.Parse(item); err != nil || !strings.HasPrefix(u.Scheme, "unix") && (!strings.HasPrefix(u.Scheme, "http") || u.Port() == "" || u.Path != "") {
			return msg.Text("It must be a URL with a scheme and a port, and without a path.")
		}
	case words[0] == "", slices.ContainsFunc(words, func(w string) bool { return w == item || s.limits["anycase"] != "" && strings.EqualFold(w, item) }):
	case len(words) > 8:
		return msg.Sprintf("%s is not one of the values that it takes.", item)
	default:
		return msg.Sprintf("It must be one of %s.", strings.Join(words, ", "))
	}
	return ""
}
