// Package zonename reads the abbreviations of time zones.
package zonename

import "time"

// zoneMinutes are the abbreviations with one common meaning. CST and IST have several.
var zoneMinutes = map[string]time.Duration{
	"UTC": 0, "GMT": 0, "WET": 0, "WEST": 60, "BST": 60, "CET": 60, "WAT": 60, "CEST": 120, "EET": 120, "SAST": 120, "CAT": 120, "EEST": 180, "MSK": 180, "EAT": 180, "IDT": 180,
	"PKT": 300, "WIB": 420, "HKT": 480, "AWST": 480, "JST": 540, "KST": 540, "ACST": 570, "AEST": 600, "ACDT": 630, "AEDT": 660, "NZST": 720, "NZDT": 780,
	"ADT": -180, "AST": -240, "EDT": -240, "EST": -300, "CDT": -300, "MDT": -360, "MST": -420, "PDT": -420, "PST": -480, "AKDT": -480, "AKST": -540, "HST": -600,
}

// Offset returns the offset from UTC of an abbreviation such as "CET".
func Offset(name string) (time.Duration, bool) {
	minutes, ok := zoneMinutes[name]
	return minutes * time.Minute, ok
}
