package e2e

import (
	"io"
	"regexp"
	"strings"
	"testing"
	"time"

	"coldplane/cmd/coldplane/internal/cli"
)

func TestLongReportEndsWithItsVerdict(t *testing.T) {
	for _, format := range []string{"text", "wide"} {
		var out strings.Builder
		terminal := cli.Console{Out: &out, Err: io.Discard, Now: time.Now, Getenv: func(string) string { return "" }, Width: 80, Height: 24}
		cli.Run(t.Context(), terminal, []string{"analyze", corpusDir + "/wrong-etcd-port", "-o", format})
		lines := strings.Split(out.String(), "\n")
		if end := strings.Join(lines[len(lines)-10:], "\n"); !strings.Contains(end, lines[0][:60]) || !strings.Contains(end, "\nFix: Set --etcd-servers") {
			t.Errorf("%s ends with:\n%s", format, end)
		}
	}
}

func TestWording(t *testing.T) {
	t.Chdir(corpusDir)
	for line, c := range map[string]struct{ has, lacks string }{
		"analyze apiserver-stopped-while-starting":                                 {`That lasted 2 min 25 s, .* ended when \d+ certificates were replaced.* coldplane timeline apiserver-stopped-while-starting --summary`, `more written|last change`},
		"analyze ../previous-minor.tar.zst --target 1.37":                          {`is blocked. The upgrade from 1.33.4 to 1.37.0 skips`, `Next: Update every`},
		"analyze apiserver-stopped-while-starting --lang ko --timezone Asia/Seoul": {`--summary --until 2026-12-27T09:02:06Z (. )?--lang (. )?ko (. )?--timezone=Asia/Seoul`, ` UTC`},
		"analyze corrupt-database":                                                 {`Not fully read: cp1`, `Not fully read.*Not fully read`},
		"analyze member-wiped-first":                                               {`Not fully read: cp1`, `Not fully read.*Not fully read`},
		"analyze member-corrupt":                                                   {`This also caused CRITICAL STA302 cp2: etcd exited`, `also caused.*STA302 cp2: kube-apiserver.*What to do`},
		"analyze member-corrupt -o digest":                                         {`HTTP 500 Internal.*NOD103, medium, certain. \S+cp1\S+ \S+cp2\S+ \S+cp3`, `500 500|NOD103.*NOD103`},
		"verify member-corrupt/cp2.tar.zst":                                        {`degraded.* failed etcd-status: .*connection refused`, `absent`},
		"analyze ../previous-minor.tar.zst --target 1.37 -o checklist":             {`BLOCKED. The upgrade from`, `BLOCKED. The upgrade to`},
		"analyze nospace":                                                          {`Contributing factors CRITICAL`, `Contributing factors MEDIUM`},
		"analyze certificates-expired --anonymize":                                 {`coldplane certs INPUT`, `certificates-expired`},
		"analyze untouched-one --target next -o html":                              {`>Warnings<.*id="states"`, `>Warnings<.*>Warnings<`},
		"analyze wrong-etcd-port --timezone Asia/Seoul":                            {`Since: 2026-12-26 20:09:37 KST`, `\d \d\d:\d\d:\d\dZ`},
		"timeline wrong-etcd-port --changes --lang ko":                             {`시각\(UTC\).*>>> STA201 시작: kube-apiserver의`, `booted|written|began`},
		"timeline wrong-etcd-port --lang ko --anonymize":                           {`컨테이너 etcd 시작됨`, `cp1|times in total`},
		"timeline wrong-etcd-port --lang ko -o csv":                                {`machine booted`, `\p{Hangul}`},
		"logs wrong-etcd-port --errors --lang ko":                                  {`새로 나타난 오류.*connection refused`, `New errors|\d times|similar`},
		"timeline ../recovered/runtime-and-api.tar.zst --summary -o markdown":      {`API . down . 23:41:3\d .*API . down . 23:42:12`, `The cause was not found`},
	} {
		_, out, errs := command(t, strings.Fields(line)...)
		text := strings.Join(strings.Fields(out), " ")
		if extra := regexp.MustCompile(c.lacks).FindString(text); extra != "" || !regexp.MustCompile(c.has).MatchString(text) {
			t.Errorf("%s lacks %s, or has %.80q:\n%.2000s%s", line, c.has, extra, out, errs)
		}
	}
}
