package auditlog

import (
	"bytes"
	"encoding/json"
	"strconv"
	"strings"
	"time"
)

// Limits of what an Event keeps. The API server itself cuts a user agent at 1024 bytes.
const (
	maxText     = 1024
	maxList     = 32      // groups or addresses
	maxListText = 2 << 10 // their JSON
	maxLists    = 1024    // decoded lists that are kept for the next lines
)

// A parser decodes lines. It makes one allocation for most.
type parser struct {
	cursor
	raws  [numTexts][]byte
	body  []byte
	text  []byte
	lists map[string][]string
}

// parse decodes a line into e and reports whether it is a whole audit event.
func (p *parser) parse(line []byte, e *Event) bool {
	p.cursor, p.raws, p.body, *e = cursor{b: line}, [numTexts][]byte{}, nil, Event{}
	for key, ok := p.object(); ok; key, ok = p.next() {
		p.field(key, e)
	}
	if p.peek(); p.bad || p.i < len(line) || e.Time.IsZero() || len(p.raws[fVerb]) == 0 {
		return false
	}
	if e.StageTime.IsZero() {
		e.StageTime = e.Time
	}
	var ends [numTexts]int
	p.text = p.text[:0]
	for i, raw := range p.raws {
		s := p.unescape(raw)
		if i == fURI {
			_, query, _ := bytes.Cut(s, []byte("?"))
			e.DryRun = e.DryRun || bytes.HasPrefix(query, []byte("dryRun=")) || bytes.Contains(query, []byte("&dryRun="))
		}
		p.text = append(p.text, s[:min(len(s), maxText)]...)
		ends[i] = len(p.text)
	}
	text, start := string(p.text), 0
	for i, field := range e.texts() {
		*field, start = text[start:ends[i]], ends[i]
	}
	e.DryRun = e.DryRun || e.Deletes() && bytes.Contains(bytes.ReplaceAll(p.body, []byte(" "), nil), []byte(`"dryRun":["All"]`))
	switch e.Stage {
	case RequestReceived, ResponseStarted, ResponseComplete, Panic:
		return !p.bad
	}
	return false
}

// field decodes the value of one of the event's own keys.
func (p *parser) field(key []byte, e *Event) {
	switch string(key) {
	case "auditID":
		p.raws[fID] = p.raw()
	case "stage":
		p.raws[fStage] = p.raw()
	case "verb":
		p.raws[fVerb] = p.raw()
	case "requestURI":
		p.raws[fURI] = p.raw()
	case "userAgent":
		p.raws[fUserAgent] = p.raw()
	case "sourceIPs":
		e.SourceIPs = p.list()
	case "requestReceivedTimestamp":
		e.Time = p.time()
	case "stageTimestamp":
		e.StageTime = p.time()
	case "user":
		p.raws[fUser], e.Groups = p.user()
	case "impersonatedUser":
		p.raws[fImpersonated], _ = p.user()
	case "objectRef":
		p.objectRef()
	case "responseStatus":
		e.Code = p.code()
	case "requestObject": // a delete has its options here, not in the query
		p.body = p.skip()
	case "annotations":
		p.annotations(e)
	default:
		p.skip()
	}
}

func (p *parser) user() (name []byte, groups []string) {
	for key, ok := p.object(); ok; key, ok = p.next() {
		switch string(key) {
		case "username":
			name = p.raw()
		case "groups":
			groups = p.list()
		default:
			p.skip()
		}
	}
	return name, groups
}

func (p *parser) objectRef() {
	for key, ok := p.object(); ok; key, ok = p.next() {
		switch value := p.raw(); string(key) {
		case "apiGroup":
			p.raws[fGroup] = value
		case "apiVersion":
			p.raws[fVersion] = value
		case "resource":
			p.raws[fResource] = value
		case "subresource":
			p.raws[fSubresource] = value
		case "namespace":
			p.raws[fNamespace] = value
		case "name":
			p.raws[fName] = value
		}
	}
}

func (p *parser) code() (code int) {
	for key, ok := p.object(); ok; key, ok = p.next() {
		if value := bytes.TrimSuffix(bytes.Trim(p.skip(), `"`), []byte(".0")); string(key) == "code" && len(value) == 3 {
			code, _ = strconv.Atoi(string(value))
		}
	}
	return max(code, 0)
}

func (p *parser) annotations(e *Event) {
	for key, ok := p.object(); ok; key, ok = p.next() {
		switch value := p.raw(); string(key) {
		case "authorization.k8s.io/decision":
			p.raws[fDecision] = value
		case "k8s.io/deprecated":
			e.Deprecated = string(value) == "true"
		case "k8s.io/removed-release":
			p.raws[fRemovedRelease] = value
		}
	}
}

func (p *parser) time() time.Time {
	var t time.Time
	if text := p.raw(); t.UnmarshalText(text) != nil {
		t = exportedTime(string(p.unescape(text)))
	}
	if t.Year() < 1970 || t.Year() > 9998 {
		return time.Time{}
	}
	return t.UTC()
}

// exportedTime reads a time as databases print it. Without a zone it is UTC, as the API server logged it.
func exportedTime(text string) time.Time {
	text = strings.ReplaceAll(strings.Replace(strings.TrimSuffix(text, " UTC"), " ", "T", 1), " ", "")
	for _, zone := range []string{"Z07:00", "Z0700", "Z07", ""} {
		if t, err := time.Parse("2006-01-02T15:04:05"+zone, text); err == nil {
			return t
		}
	}
	return time.Time{}
}

// list decodes an array of strings. A log repeats a few of them on every line.
func (p *parser) list() []string {
	text := p.skip()
	list, ok := p.lists[string(text)]
	if ok || len(text) > maxListText {
		return list
	}
	var all []string
	if json.Unmarshal(text, &all) == nil {
		for _, s := range all[:min(len(all), maxList)] {
			list = append(list, strings.Clone(s[:min(len(s), maxText)]))
		}
	}
	if p.lists == nil || len(p.lists) >= maxLists {
		p.lists = map[string][]string{}
	}
	p.lists[string(text)] = list
	return list
}
