package recovery

import (
	"slices"
	"strconv"
	"strings"
)

// maxLines is the longest file that is compared line by line.
const maxLines = 2000

// editTo is the edit that turns one text into another. ok is false if they are equal, or if it
// touches a line with a secret.
func editTo(before, after string) (e *edit, ok bool) {
	a, commented := uncommented(before)
	b, _ := uncommented(after)
	if slices.Equal(a, b) || len(a) > maxLines || len(b) > maxLines || strings.Contains(before, "\r") {
		return nil, false
	}
	// common[i][j] is the length of the longest common subsequence of a[i:] and b[j:].
	common := make([][]int, len(a)+1)
	for i := len(a); i >= 0; i-- {
		common[i] = make([]int, len(b)+1)
		for j := len(b) - 1; j >= 0 && i < len(a); j-- {
			if common[i][j] = max(common[i+1][j], common[i][j+1]); a[i] == b[j] {
				common[i][j] = common[i+1][j+1] + 1
			}
		}
	}
	e = &edit{lines: a, commented: commented, inserted: map[int][]string{}, deleted: map[int]bool{}}
	for i, j := 0, 0; i < len(a) || j < len(b); i, j = i+1, j+1 {
		from, added := i, []string(nil)
		for (i < len(a) || j < len(b)) && (i == len(a) || j == len(b) || a[i] != b[j]) {
			if j == len(b) || i < len(a) && common[i+1][j] >= common[i][j+1] {
				i++
			} else {
				added, j = append(added, b[j]), j+1
			}
		}
		if !e.hunk(from, i, added) {
			return nil, false
		}
	}
	return e, true
}

// hunk puts new lines in the place of lines[from:to]. sed leaves a line alone that has changed since it was collected.
func (e *edit) hunk(from, to int, added []string) bool {
	removed := e.lines[from:to]
	e.inserted[to] = added
	if slices.ContainsFunc(slices.Concat(removed, added), func(line string) bool { return !showable(line) }) {
		return false
	}
	if more := added[min(len(added), len(removed)):]; len(more) > 0 { // before the commands that may delete the line
		if to == 0 || strings.Contains(strings.Join(more, ""), `\`) {
			return false
		}
		e.anchor(to - 1)
		e.script = append(e.script, strconv.Itoa(to)+`a\`+strings.Join(more, `\n`))
	}
	for k, line := range removed {
		number, old := strconv.Itoa(from+k+1), strings.TrimLeft(line, " ")
		e.diff, e.deleted[from+k] = append(e.diff, "-"+line), true
		e.expect(from+k, true, line)
		if k >= len(added) && old == "" {
			e.script = append(e.script, number+"{/^ *$/d}")
		} else if k >= len(added) {
			e.script = append(e.script, number+`{\|`+pattern(old)+"|d}")
		} else if now, indented := strings.CutPrefix(added[k], line[:len(line)-len(old)]); indented && old != "" {
			e.script = append(e.script, number+"s|"+pattern(old)+"|"+replacement(now)+"|")
		} else if e.commented[from+k] {
			e.script = append(e.script, number+"s|^"+pattern(line)+"|"+replacement(added[k])+"|")
		} else {
			e.script = append(e.script, number+"s|^"+pattern(line)+"$|"+replacement(added[k])+"|")
		}
	}
	for _, line := range added {
		e.diff = append(e.diff, "+"+line)
	}
	return true
}

// withLine returns a text in which the result of change stands for the line of a number: no line
// for "", and several if it has line breaks.
func withLine(text string, number int, change func(line string) string) string {
	lines := strings.Split(text, "\n")
	if number < 1 || number > len(lines) {
		return text
	}
	if lines[number-1] = change(lines[number-1]); lines[number-1] == "" {
		lines = slices.Delete(lines, number-1, number)
	}
	return strings.Join(lines, "\n")
}

func dropLine(string) string { return "" }

// replacing is the change of a line that replaces a text in it.
func replacing(old, now string) func(string) string {
	return func(line string) string { return strings.Replace(line, old, now, 1) }
}
