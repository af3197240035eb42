package redact

import (
	"bytes"
	"strings"
)

// hookAddress is what the address of a chat's hook begins with; the rest lets
// anybody write there.
const hookAddress = `(?i)(://(?:hooks?\.[\w.-]+/|[\w-]+(?:\.[\w-]+)+/(?:api/)?(?:web)?hooks?\w*/|[\w.-]+\.webhook\.[\w.-]+/|api\.telegram\.org/bot))`

// prefixes are what the tokens of some services begin with, and the hashes of passwords. Too short or too
// usual to go by alone, they need a word's beginning and what no name has. Most are also known to gitleaks 8.30.
var prefixes = strings.Fields(`SG. sk- sk_ rk_ hf_ gsk_ whsec_ shpat_ shpca_ shppa_ shpss_ nvapi- xapp- xox sntrys_ sntryu_ pplx- sha256~ hvb. hvr. tskey- ghr_
	glrt- glcbt- gldt- glffct- glft- glimt- glagent- gloas- glptt- glsoat- GR1348941 glc_ glsa_ doo_v1_ dor_v1_ dapi dp.pt. dp.st. dt0c01. pul- pscale_ PMAK- sgp_
	LTAI ntn_ fio-u- pat. sat. v1.0- glpat- AKCp ABIA ACCA A3- API- p8e- rubygems_ rdme_ xkeysib- shippo_ lin_api_ api_org_ duffel_ FLWSECK CLOJARS_ s-s4t2 sm_aat_ sm_pat_ sm_sat_ NRAK- SWMTKN- SWMKEY- GOCSPX-
	$1$ $2a$ $2b$ $2y$ $5$ $6$ $y$ $apr1$ $argon2 {SSHA} {SHA} SCRAM-SHA-256$ grub.pbkdf2. pbkdf2_sha256$`)

func prefixed(b []byte, at int, yield func(start, end int, name string)) {
	if at > 0 && wordByte(b[at-1]) && (at < 2 || b[at-2] != '\\') {
		return
	}
	end := valueEnd(b[:lineEnd(b, at)], at)
	if b[at] == '$' { // its parameters have commas
		end = urlEnd(b[:lineEnd(b, at)], at)
	}
	if v := b[at:end]; len(v) >= 12 && (gradeOf(v) == unusual || len(v) >= 32 && bytes.IndexByte(v, '/') < 0 || bytes.HasPrefix(v, []byte("sk_")) && digits(v) > 0 || bytes.HasPrefix(v, []byte("sk-")) && digits(v) > 0) {
		yield(at, end, "vendor-token")
	}
}
