package e2e

import (
	"archive/zip"
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// answerFor is the verdict, the plan, and the outcome of every check.
func answerFor(t *testing.T, inputs ...string) []any {
	t.Helper()
	_, out, _ := command(t, append([]string{"analyze", "-o", "json"}, inputs...)...)
	r := parseReport(t, []byte(out))
	return []any{r.Verdict, r.Recoveries(), r.Results}
}

func saveAs(t *testing.T, file string, content []byte) string {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, content, 0o600)); err != nil {
		t.Fatal(err)
	}
	return file
}

func zipFolder(t *testing.T, dir string) string {
	t.Helper()
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	if err := errors.Join(z.AddFS(os.DirFS(dir)), z.Close()); err != nil {
		t.Fatal(err)
	}
	return saveAs(t, filepath.Join(t.TempDir(), "ticket.zip"), b.Bytes())
}

func unpackedCase(t *testing.T, name string) string {
	t.Helper()
	dir := t.TempDir()
	unpack(t, filepath.Join(corpusDir, name, "cp1.tar.zst"), dir)
	return dir
}

func TestSlowCorpusInEveryForm(t *testing.T) {
	cases := map[string][]string{}
	for _, file := range corpusArgs(t, "*/*.tar.zst") {
		cases[filepath.Dir(file)] = append(cases[filepath.Dir(file)], file)
	}
	for dir, bundles := range cases {
		t.Run(filepath.Base(dir), func(t *testing.T) {
			t.Parallel()
			unpacked, loose, again := t.TempDir(), t.TempDir(), t.TempDir()
			for _, b := range bundles {
				root := filepath.Join(unpacked, strings.TrimSuffix(filepath.Base(b), ".tar.zst"))
				unpack(t, b, root)
				saveAs(t, filepath.Join(again, filepath.Base(b)), readFile(t, b))
				if err := filepath.WalkDir(root, func(file string, e fs.DirEntry, err error) error { // a loose copy of every file
					if err == nil && !e.IsDir() {
						saveAs(t, filepath.Join(loose, e.Name()), readFile(t, file))
					}
					return err
				}); err != nil {
					t.Fatal(err)
				}
			}
			want := answerFor(t, bundles...)
			for form, inputs := range map[string][]string{"unpacked": {unpacked}, "zipped": {zipFolder(t, unpacked)}, "twice": {dir, again}, "with its own files": {dir, loose}} {
				if diff := cmp.Diff(want, answerFor(t, inputs...)); diff != "" {
					t.Errorf("%s:\n%s", form, diff)
				}
			}
		})
	}
}

func flatOutput(t *testing.T, args ...string) string {
	t.Helper()
	_, out, errs := command(t, args...)
	return strings.Join(strings.Fields(out+errs), " ")
}

func TestOutageBesideALaterBundle(t *testing.T) {
	t.Parallel()
	both := corpusArgs(t, "untouched-one/ corrupt-database/")
	expectText(t, flatOutput(t, append([]string{"analyze"}, both...)...), `^OK The control plane has recovered.*Cause.*database.*older bundle of cp1`, `Stop etcd|~2`)
	expectText(t, flatOutput(t, append([]string{"timeline", "--summary"}, both...)...), `Cause:.*database`, "ONGOING")
	expectText(t, flatOutput(t, append([]string{"logs", "--grep", "invalid database"}, both...)...), "11:0[23].*invalid database", "~2")

	filesOnly := unpackedCase(t, "untouched-one")
	for _, dir := range strings.Fields("host probe crictl etcd etcdctl journal var/log") {
		if err := os.RemoveAll(filepath.Join(filesOnly, dir)); err != nil {
			t.Fatal(err)
		}
	}
	expectText(t, flatOutput(t, "analyze", both[1], filesOnly), `^HIGH cp1: No later bundle shows that this has ended.*DIR105.*Collect all nodes again`, `Stop etcd|Fix:|root cause not found`)

	cutOff, whole := filepath.Join(t.TempDir(), "cp1.tar.zst"), readFile(t, filepath.Join(corpusDir, "untouched-one/cp1.tar.zst"))
	saveAs(t, cutOff, whole[:len(whole)*9/10])
	expectText(t, flatOutput(t, "analyze", both[1], cutOff), `^HIGH cp1: No later bundle shows that this has ended`, "")
}

// collectedAt is a case with another time of day in its header.
func collectedAt(t *testing.T, bundle, from, to string) string {
	t.Helper()
	dir := t.TempDir()
	unpack(t, filepath.Join(corpusDir, bundle), dir)
	header := filepath.Join(dir, "coldplane/HEADER.json")
	saveAs(t, header, bytes.ReplaceAll(readFile(t, header), []byte(from), []byte(to)))
	return dir
}

func TestOlderBundlesProveNoMemberAlive(t *testing.T) {
	t.Parallel()
	args := corpusArgs(t, "analyze quorum-lost/")
	for _, node := range []string{"cp1", "cp2", "cp3"} {
		args = append(args, collectedAt(t, "untouched-three/"+node+".tar.zst", "T11:09", "T10:09"))
	}
	expectText(t, flatOutput(t, args...), `^CRITICAL.*1 of 3 members up.*and cp3 was not`, "")
}

func TestNoPlanChangesDataIfTheOrderIsInDoubt(t *testing.T) {
	t.Parallel()
	setBack := collectedAt(t, "untouched-one/cp1.tar.zst", "T11:08", "T09:08")
	expectText(t, flatOutput(t, "analyze", setBack, corpusDir+"/corrupt-database"), `^CRITICAL.*Next: Collect cp1.*is in doubt`, "Fix:")
}

func TestEditedBundleIsReadAndNotVerified(t *testing.T) {
	t.Parallel()
	dir := unpackedCase(t, "untouched-one")
	if code, out, _ := command(t, "verify", zipFolder(t, dir)); code == exitOK {
		t.Errorf("verify accepts a bundle that was packed again: %s", out)
	}
	manifest := filepath.Join(dir, "etc/kubernetes/manifests/kube-scheduler.yaml")
	saveAs(t, manifest, bytes.Replace(readFile(t, manifest), []byte("    image:"), []byte("    env: [{name: DB_PASSWORD, value: MadeUpHeron9012}]\n    image:"), 1))
	out := flatOutput(t, "analyze", "-o", "wide", dir)
	expectText(t, out, "DB_PASSWORD", "MadeUpHeron")
	expectText(t, out, "Changed since the collection: etc/kubernetes/manifests/kube-scheduler.yaml", "")
}

func TestLooseFilesAsPeopleSaveThem(t *testing.T) {
	t.Parallel()
	dir := unpackedCase(t, "scheduler-flag-typo")
	for pattern, want := range map[string]string{"etc/kubernetes/manifests/kube-scheduler.yaml": "STA203", "etc/kubernetes/pki/apiserver.crt": "PKI101", "var/log/pods/*/kube-scheduler/1.log": "unknown flag"} {
		files, _ := filepath.Glob(filepath.Join(dir, pattern)) // the pattern is valid
		name, text := filepath.Base(pattern), readFile(t, files[0])
		analyze := func(name, end string) string {
			file := saveAs(t, filepath.Join(t.TempDir(), name), bytes.ReplaceAll(text, []byte("\n"), []byte(end)))
			return strings.ToLower(flatOutput(t, "analyze", "--as-of", "2027-12-27T00:00:00Z", file))
		}
		upper := strings.TrimSuffix(name, filepath.Ext(name)) + strings.ToUpper(filepath.Ext(name))
		got := []string{analyze(name, "\n"), analyze(name, "\r"), analyze(upper, "\r\n")}
		if got = slices.Compact(got); len(got) > 1 || !strings.Contains(got[0], strings.ToLower(want)) {
			t.Errorf("%s:\n%s", name, strings.Join(got, "\n"))
		}
	}
}

func TestLeftoversOfAnOutageAreNotThePresent(t *testing.T) {
	t.Parallel()
	healthy := corpusDir + "/untouched-one"
	alarms := saveAs(t, filepath.Join(t.TempDir(), "alarms.txt"), []byte("$ etcdctl alarm list\nmemberID:1234567 alarm:NOSPACE\n"))
	expectText(t, flatOutput(t, "analyze", healthy, alarms), `^UNKNOWN.*Control plane: up.*alarms.txt .*before or after the bundle`, "")

	const db = "var/lib/etcd/member/snap/db"
	over := unpackedCase(t, "untouched-one")
	old := saveAs(t, filepath.Join(over, db), readFile(t, filepath.Join(unpackedCase(t, "wal-lost"), db)))
	if err := os.Chtimes(old, time.Time{}, time.Unix(0, 0)); err != nil {
		t.Fatal(err)
	}
	expectText(t, flatOutput(t, "analyze", over), `^OK.*left over from another bundle`, "")
	expectText(t, flatOutput(t, corpusArgs(t, "analyze member-corrupt/cp2* untouched-three/cp[13]*")...), `Next: Collect cp2.*out of date`, "Fix:")
}

func TestFolderWithAnArchiveOfBundles(t *testing.T) {
	t.Parallel()
	if code, out, errs := command(t, "analyze", filepath.Dir(zipFolder(t, corpusDir+"/untouched-one"))); code != exitOK || !strings.HasPrefix(out, "OK") {
		t.Errorf("exit %d: %s%s", code, out, errs)
	}
}

func TestWorkerThatWasCollectedMinutesLater(t *testing.T) {
	t.Parallel()
	worker := collectedAt(t, "lived-in-healthy/w1.tar.zst", "T11:47", "T11:51")
	expectText(t, flatOutput(t, append(corpusArgs(t, "analyze lived-in-healthy/cp*"), worker)...), `^OK.*As of: \S+ 11:51`, "HAV201")
}
