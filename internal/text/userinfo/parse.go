package userinfo

import (
	"errors"
	"net/url"
	"strings"
)

// Strip returns a text without the credentials of its URLs and their @.
func Strip(text string) string {
	if !strings.Contains(text, "@") {
		return text
	}
	var out strings.Builder
	done := 0
	for start, end := range All([]byte(text)) {
		out.WriteString(text[done:start])
		done = end + len("@")
	}
	return out.String() + text[done:]
}

// Split splits a list at the commas that are not inside credentials.
func Split(list string) []string {
	plain := []byte(list)
	for start, end := range All(plain) {
		clear(plain[start:end])
	}
	var items []string
	for item := range strings.SplitSeq(string(plain), ",") {
		items, list = append(items, list[:len(item)]), list[min(len(item)+1, len(list)):]
	}
	return items
}

// ErrUnescaped is the error for credentials that a parser would refuse, or take for the host.
var ErrUnescaped = errors.New("the user name or password of a URL has a character that must be percent-encoded")

// Parse is url.Parse, except that neither the host nor the error is ever a part of the credentials.
func Parse(text string) (*url.URL, error) {
	public := Strip(text)
	if public == text {
		return url.Parse(text)
	}
	want, err := url.Parse(public)
	if err != nil {
		return nil, err
	}
	u, err := url.Parse(text)
	if err != nil || u.User == nil || u.Host != want.Host {
		return nil, ErrUnescaped
	}
	return u, nil
}
