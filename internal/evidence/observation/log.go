package observation

import (
	"slices"
	"strings"

	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/transcript"
)

// A Logged is a log or a list of Events. The scanner of logs reads its lines, unless it is past.
type Logged struct {
	Fatal bool // its program exited
	alien bool
}

// unknownError stands for an error in an output that nothing else reads.
var unknownError = Logged{alien: true}

// A Report is how Kubernetes or systemd tell of the failure of something else.
type Report struct {
	Text       string
	OfWorkload bool
}

// An Excerpt is the last line about the control plane in a short text. Somebody picked those lines,
// and may have cut or wrapped them so that they are no log any more.
type Excerpt struct {
	Unsigned bool // it is an error in the format of klog, and names no program
}

// LongestExcerpt is the most lines that such a text has.
const LongestExcerpt = 40

const ourUnits = `(?:kubelet|containerd|crio|etcd|kube-[a-z-]+|(?:k3s|rke2|k0s)[a-z-]*)`

var (
	programName    = lazyregexp.New(`kube-(?:apiserver|controller-manager|scheduler|vip)|\b(?:etcd|kubelet|containerd|crio|k3s|rke2|k0s)\b`)
	signer         = lazyregexp.New(` (` + ourUnits + `)(?:\[\d+\]|\.service)?: |^\{.*"level":"| \| (etcd)(?:main|server)`)
	exited         = lazyregexp.New(`Main process exited|"command failed"|\bF\d{4} \d\d:|"level":"(?:fatal|panic)"|level=fatal|^panic: | C \| |^Error: `)
	notStarted     = lazyregexp.New(`(?:systemd|\([\w-]+\))\[\d+\]: (` + ourUnits + `\.service: Failed (?:at step|to (?:locate|execute|load|run|spawn)) .+)`)
	started        = lazyregexp.New(`systemd\[1\]: Started (?:` + ourUnits + `|Lightweight|Rancher)| ` + ourUnits + `\[\d+\]: `)
	ofControlPlane = lazyregexp.New(`\b` + ourUnits + `(?:\[\d+\])?: |\| (?:etcdmain|etcdserver|rafthttp|embed): |:(?:6443|2379|2380|10250|9345)\b`)
	klogError      = lazyregexp.New(`^E\d{4} \d\d:\d\d:\d\d`)
	// logLine matches the lines of a log that transcript.Logged does not: other headers, and Go's stack traces.
	logLine = lazyregexp.New(`^.{0,80}\d\d:\d\d:\d\d\S* +\S+ +\S|^\s*(?:\[ *\+?\d+\.\d{6}\] |[A-Z]{4}\[\d{4}\] |level=\w+ |\w+\.go:\d+\] |panic: |fatal error: |goroutine \d+ \[|created by |\[signal |\S+\.(?:go|s):\d+|[\w./-]+\.\S+\((?:[{0.].*)?\)$)`)
)

// readLog notes that a block is a log. A word alone on a line is never part of one, because that is how secrets are printed.
func readLog(r *reader) {
	const lastLines = 8
	asked := r.ShowsLog && r.Program != "" && !r.PrintsFile() && !r.ran("run") || r.PrintsFile() && logFile.MatchString(r.Typed)
	if slices.Contains([]string{"kubeadm", "kubelet", "etcd", "containerd", "minikube", "k3s", "rke2", "k0s"}, r.Program) && r.Tool == "" {
		asked = !r.ran("token", "kubeconfig", "config", "ctr", "check-expiration")
	}
	var last line
	value, program, goesOn := Logged{}, programName.FindString(r.Command.Text+" "+r.Container), false
	for i, l := range r.Lines {
		logged := transcript.Logged(l.Text) || !r.taken[l] && logLine.MatchString(l.Text)
		goesOn = logged || goesOn && l.Text != "" && (r.Typed == "" && r.Tool == "" || l.Text[0] == '\t')
		if !logged && r.Tool == "systemctl" && commandLine.MatchString(l.Text) && !programName.MatchString(commandLine.FindString(l.Text)) { // another program's arguments may be secret
			continue
		}
		if !logged && (r.taken[l] || !asked && !goesOn || !strings.ContainsAny(strings.TrimSpace(l.Text), " \t")) {
			continue
		}
		if last = l; !transcript.Logged(l.Text) {
			r.take(l)
		}
		if len(r.Lines)-i <= 200 {
			value.Fatal = value.Fatal || exited.MatchString(l.Text)
			if program == "" && signer.MatchString(l.Text) {
				program = programName.FindString(signer.FindString(l.Text) + " etcd")
			}
		}
	}
	operation, _ := r.Operation()
	switch i := slices.IndexFunc(r.rows, func(l line) bool { return !r.taken[l] && IsError(l.Text) }); {
	case operation != "", r.IsClient() && len(r.Observations) > 0, r.Tool == "kubeadm": // its outcome says whether it is past
	case last.Number > 0:
		r.see(last, r.own(Log, ""), Unknown, value).Program = program
	case i >= 0:
		r.see(line{Number: r.rows[i].Number}, r.own(Log, ""), Unknown, unknownError)
	}
	readFailedStart(r)
	for _, l := range r.Lines {
		if n := r.Block.Text.Length(); n >= LongestExcerpt {
			break
		} else if l.Number > n+1-lastLines && !strings.HasPrefix(l.Text, "#") && ofControlPlane.MatchString(l.Text) {
			taken := r.taken[l]
			r.see(l, r.own(Detail, r.File.Path), Unknown, Excerpt{})
			r.taken[l] = taken || r.Typed+r.Tool == ""
		} else if l.Number > n+1-lastLines && r.Block.Text.Bare && klogError.MatchString(l.Text) { // a command would show whose log it is
			r.see(l, r.own(Detail, r.File.Path+" unsigned"), Unknown, Excerpt{Unsigned: true})
		}
	}
}

var commandLine = lazyregexp.New(`^\s*(?:\S{1,3} ?\d+ |Process: \d+ )\S+`)

var logFile = lazyregexp.New(`/log/|\.log\b|\b(?:syslog|messages)\b`)

// readFailedStart finds the last unit that systemd could not start.
func readFailedStart(r *reader) {
	for i, l := range slices.Backward(r.Lines) {
		if !strings.Contains(l.Text, ".service: Failed") || !notStarted.MatchString(l.Text) {
			continue
		}
		if !slices.ContainsFunc(r.Lines[i:], func(l line) bool { return started.MatchString(l.Text) }) {
			text := notStarted.FindStringSubmatch(l.Text)[1]
			r.seeUnit(l, text[:strings.IndexByte(text, ':')], Fails, Report{Text: text})
		}
		return
	}
}
