package reporttest

import (
	"encoding/csv"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Harm says what in a report of the given format could act on whoever shows it: a
// terminal, a CI system, a spreadsheet, a parser. Nil when nothing could.
func Harm(format, out string) error {
	if !utf8.ValidString(out) {
		return errors.New("invalid UTF-8")
	}
	for i, r := range out {
		if r >= ' ' && r < 0x7f || r >= '가' && r <= '힣' || r == '\n' || r == '\r' && strings.HasPrefix(format, "csv") && strings.HasPrefix(out[i:], "\r\n") {
			continue
		}
		if unicode.In(r, unicode.Cc, unicode.Cf, unicode.Co, unicode.Zl, unicode.Zp) {
			return fmt.Errorf("raw %U in %q", r, out[max(0, i-40):min(len(out), i+40)])
		}
	}
	for l := range strings.Lines(out) {
		trimmed := strings.TrimSpace(l)
		if strings.HasPrefix(trimmed, "::") && strings.Contains(trimmed[2:], "::") || strings.Contains(l, "##vso[") || strings.Contains(l, "##[") {
			return fmt.Errorf("a CI system would obey %q", l)
		}
	}
	switch {
	case format == "json" || format == "sarif":
		if !json.Valid([]byte(out)) {
			return errors.New("no valid JSON")
		}
	case format == "junit":
		for dec := xml.NewDecoder(strings.NewReader(out)); ; {
			if _, err := dec.Token(); errors.Is(err, io.EOF) {
				return nil
			} else if err != nil {
				return err
			}
		}
	case strings.HasPrefix(format, "csv"):
		rows, err := csv.NewReader(strings.NewReader(out)).ReadAll()
		if err != nil {
			return err
		}
		for _, row := range rows {
			for _, c := range row {
				if text := strings.TrimLeft(c, " "); text != "" && strings.ContainsRune("=+-@\t\r%|＝＋－＠", []rune(text)[0]) && !isNumber(c) {
					return fmt.Errorf("a spreadsheet would compute %q", c)
				}
			}
		}
	}
	return nil
}

func isNumber(s string) bool {
	return strings.Trim(s, "-0123456789") == "" && strings.LastIndexByte(s, '-') <= 0
}
