package redact

// Options of programs whose value is a password. Which one it is depends on the
// program; a name and a password together tell themselves.
const (
	accountOption  = `((?:^|[\s"'=(\[])(?:-u\s*|-U\s+|-[fkLsSv]+u\s+|user\s+add\s+|--?[\w-]*(?:user|creds|auth)(?:\s+|=))\\*["']?[^\s:"'/=]+:)`
	attachedOption = `(\b(?:mysql|mariadb)[\w-]*\s(?:[^|\n]*?\s)?-p)`
	spacedOption   = `(\b(?:sshpass\s+-p|(?:login|mongo\w*)\s(?:[^|\n]*?\s)?-p|ldap\w+\s(?:[^|\n]*?\s)?-w|redis-cli\s(?:[^|\n]*?\s)?-a|(?:sqlcmd|ipmitool)\s(?:[^|\n]*?\s)?-P)\s*)`
)

// hookAddress is what the address of a chat's hook begins with; the rest lets
// anybody write there.
const hookAddress = `(?i)(://(?:hooks?\.[\w.-]+/|[\w-]+(?:\.[\w-]+)+/(?:api/)?(?:web)?hooks?\w*/|[\w.-]+\.webhook\.[\w.-]+/|api\.telegram\.org/bot))`

// prefixes are what tokens of some services begin with, in lower case. Too short
// or too usual to go by alone, they need a word's beginning and a digit.
var prefixes = []string{"sg.", "sk-", "hf_", "gsk_", "whsec_", "shpat_", "nvapi-", "glrt-", "xapp-", "sntrys_", "pplx-"}

func prefixed(b []byte, at int, yield func(start, end int, name string)) {
	if at > 0 && wordByte(b[at-1]) || b[at] == 's' && b[at+1] == 'g' {
		return
	}
	line := b[:lineEnd(b, at)]
	if end := valueEnd(line, at); end-at >= 12 && digits(b[at:end]) > 0 {
		yield(at, end, "vendor-token")
	}
}

// numbers reports whether what looks like a name and a password are ids: of a user
// and a group.
func numbers(whole, secret []byte) bool { return digits(secret) == len(secret) && len(secret) < 7 }
