package logs

import (
	"bufio"
	"bytes"
	"cmp"
	"io"
	"path"
	"slices"
	"strings"

	"coldplane/analyze/cri"
	"coldplane/analyze/logs/logline"
	"coldplane/analyze/logs/scan"
	"coldplane/analyze/logs/signature"
	"coldplane/bundle"
	"coldplane/bundle/decode/boltpage"
	"coldplane/bundle/decode/unpack"
	"coldplane/internal/evidence/auditlog"
	"coldplane/internal/text/lazyregexp"
)

// byName finds the program whose log a file is named after. The order matters:
// "docker-logs-etcd.txt" is etcd's.
var byName = []struct {
	part string
	by   signature.Emitter
}{
	{"etcd", signature.Etcd}, {"apiserver", signature.APIServer}, {"controller-manager", signature.ControllerManager}, {"scheduler", signature.Scheduler},
	{"kubelet", signature.Kubelet}, {"kubeadm", signature.Kubeadm}, {"kube-vip", signature.VIP}, {"containerd", signature.Containerd},
	{"calico", signature.Addon}, {"cilium", signature.Addon}, {"flannel", signature.Addon}, {"kube-proxy", signature.Addon}, {"coredns", signature.Addon}, {"metrics-server", signature.Addon},
	{"dmesg", signature.Kernel}, {"kern", signature.Kernel},
}

// Marks of programs in their first lines.
var (
	kubeadmLine = lazyregexp.New(`^\[(?:init|preflight|certs|kubeconfig|kubelet-start|kubelet-check|control-plane|etcd|check-etcd|join|upgrade|reset|discovery|config|mark-control-plane|wait-control-plane)[a-z/-]*\] |^error execution phase |^\[upgrade/|^(?:\S+: ){0,3}(?:\[\S+\]: )?\[talos\] |^NODE +SERVICE +STATE +HEALTH |^\s*\[(?:ERROR|WARNING) [A-Z][^\]]*\]: |\[preflight\] Some fatal errors` +
		`|^error unmarshaling configuration schema|^To see the stack trace of this error execute with --v`)
	kernelLine  = lazyregexp.New(`^\[(?: *\+?\d+\.\d{6}|[A-Z][a-z]{2} ?\d+ \d\d:\d\d|[A-Z][a-z]{2} [A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d \d{4})\] `)
	tableHead   = lazyregexp.New(`^(?:NAMESPACE +)?NAME +(?:(?:[A-Z].* )?AGE\b|STATUS +MESSAGE\b)`) // kubectl get
	eventLine   = lazyregexp.New(`^(?:\S+\s+)?(?:\d+[smhd]\S*\s+)?(?:Normal|Warning)\s+[A-Z][A-Za-z]+\s+\S`)
	healthLine  = lazyregexp.New(`^\s*\{"health":`)
	readyLine   = lazyregexp.New(`^\[[+-]\][a-zA-Z/-]+ (?:ok|failed)`)
	kubectlLine = lazyregexp.New(`^(?:Unable to connect to the server: |The connection to the server \S+ was refused|error: You must be logged in to the server|Error from server|The [A-Za-z]+ "[^"]+" is invalid)`)
	describeTop = lazyregexp.New(`^Name: +\S+$`) // kubectl describe
	logCommand  = lazyregexp.New(`^(?:[^#$]{0,80}[#$] ?)?(?:sudo )?(?:kubectl|docker|crictl|nerdctl|journalctl)\b.*(?: logs? | -\w*u ?)(.+)`)
	etcdFrame   = lazyregexp.New(`^(?:go\.etcd\.io/(?:etcd|bbolt)|github\.com/(?:coreos|etcd-io)/(?:etcd|bbolt))[/.]`) // of a Go stack
	bareError   = lazyregexp.New(`^(?:[Ee]rror: |[Ff]ailed to [a-z].*: |containerd: |panic: |fatal error: )|\brpc error: code = |^goroutine \d+ \[`)
)

const (
	tellBytes = 64 << 10
	tellLines = 200
	// maxPreamble is how much other text may come before the first line of a log.
	maxPreamble = 1 << 20
	// binaryLine is how much is looked at of a line with binary data. A program's mark is at the
	// start, and matching all of a megabyte takes half a second.
	binaryLine = 256
)

// beginning returns the first lines of a log, and whether there are more. Lines that a wrapper
// script printed before the first one with a time do not count.
func beginning(r io.Reader) (lines [][]byte, more bool) {
	text, done, err := unpack.Text(r)
	if err != nil {
		return nil, false
	}
	defer done()
	for size, wanted, began := 0, tellLines, false; size < maxPreamble; {
		line, err := text.ReadSlice('\n')
		size += len(line)
		if line = bytes.TrimSuffix(line, []byte("\n")); !began && hasTime(line) {
			began, wanted = true, len(lines)+tellLines
		}
		if len(line) > 0 && len(lines) < wanted {
			if bytes.IndexByte(bytes.Trim(line, "\x00"), 0) >= 0 {
				line = line[:min(len(line), binaryLine)]
			}
			lines = append(lines, slices.Clone(line))
		}
		if err != nil && err != bufio.ErrBufferFull {
			return lines, false
		}
		if began && len(lines) == wanted {
			break
		}
	}
	return lines, true
}

// isDatabase reports whether a file is one of bbolt, which begins with the page number 0.
func isDatabase(c bundle.Content, head []byte) bool {
	if len(head) == 0 || head[0] != 0 {
		return false
	}
	_, err := boltpage.Open(c, c.Size())
	return err == nil
}

// hasRecords reports whether a text is a journal with a line for each field: -o export or -o json-pretty.
func hasRecords(head []byte) bool {
	return scan.IsExport(head) || bytes.HasPrefix(head, []byte("{\n")) && bytes.Contains(head, []byte(`"__REALTIME_TIMESTAMP"`))
}

func hasTime(line []byte) bool {
	l := logline.Parse(line)
	return !l.When().IsZero()
}

// sectionOfNode matches the other headings of minikube logs under which a node's logs stand.
var sectionOfNode = lazyregexp.New(`(?i)^(?:docker|cri-o|describe nodes)$|\.(?:log|txt)$`)

// tell says whose log a file is by its name and its first lines; ok is false if
// it is none.
func tell(f *bundle.File) (s Stream, ok bool) {
	c, err := f.Peek()
	if err != nil {
		return s, false
	}
	defer c.Close()
	head := unpack.Head(c, c.Size(), tellBytes)
	if isDatabase(c, head) { // its objects may quote errors
		return s, false
	}
	if auditlog.Is(head) { // it quotes errors, and is no program's log
		return s, false
	}
	if scan.IsJournal(c) || hasRecords(head) { // each entry names its program
		return Stream{Attempt: -1, OnHost: true, several: true}, true
	}
	s = Stream{Attempt: -1, OnHost: true, Program: named(strings.ToLower(cmp.Or(f.Part.Heading, f.Name())))}
	if f.Part.Heading != "" && s.Program == 0 && !path.IsAbs(f.Part.Heading) && !sectionOfNode.MatchString(f.Part.Heading) {
		return s, false // the tool's own log, which was written on another machine, or a workload's
	}
	part, done := unpack.Part{Heading: f.Part.Heading}.Select(bundle.Reader(c))
	defer done()
	if lines, more := beginning(part); !s.vote(lines, more, false) {
		return s, false
	}
	if path.Dir(f.Origin) == "/var/log/containers" {
		containerStream(&s, f.Name())
	}
	return s, !cri.Tenant(s.Namespace, s.Component)
}

// vote corrects the stream's program by its first lines, and reports whether they are a log's.
// others says that more lines follow, which other programs may sign, and asked that a command asked for a log.
func (s *Stream) vote(lines [][]byte, others, asked bool) bool {
	var shown signature.Emitter  // whose log a command without a prompt, or in a very large file, asks for
	var signed signature.Emitter // who signs the lines of a journal
	var source signature.Emitter // who is made of the files that the lines name
	journal, tool, timed, bare := 0, 0, 0, 0
	votes := map[signature.Emitter]int{}
	for _, b := range lines {
		if m := logCommand.FindSubmatch(b); m != nil {
			shown |= named(string(m[1]))
			asked = true
		}
		l := logline.Parse(b)
		if l.Format != logline.Plain {
			source |= signature.Any.Source(l.Caller)
		}
		switch {
		case len(l.Ident) > 0:
			journal++
			by := scan.Signer(&l)
			signed |= by &^ signature.Systemd // which tells of the unit
			others = others || by == 0
		case l.Format == logline.Logrus:
			tool++
		case kubeadmLine.Match(b):
			votes[signature.Kubeadm]++
		case kernelLine.Match(b):
			votes[signature.Kernel]++
		case healthLine.Match(b):
			votes[signature.Events]++
		case readyLine.Match(b):
			votes[signature.APIServer]++
		case eventLine.Match(bytes.TrimSpace(b)), tableHead.Match(b), kubectlLine.Match(b), describeTop.Match(b):
			votes[signature.Events]++
		case etcdFrame.Match(b), scan.OfEtcd(&l):
			votes[signature.Etcd]++
		case speaker(&l) != 0:
			votes[speaker(&l)]++
		case !l.When().IsZero(), l.Format == logline.Logfmt, l.Format == logline.KlogText:
			timed++
		case bareError.Match(b):
			bare++
		case b[0] != ' ' && b[0] != '\t':
			s.unparsed++
		}
	}
	if s.Program == 0 && shown.Known() {
		s.Program = shown
	}
	kubectl := votes[signature.Events]
	delete(votes, signature.Events)
	if len(votes) == 0 && journal+tool+timed == 0 && !asked {
		votes[signature.Events] = kubectl
	} else {
		s.pasted = kubectl > 0 || asked && s.Program != signature.Kubeadm
	}
	best, most := signature.Emitter(0), 0
	for by, v := range votes {
		if v > most || v == most && by < best {
			best, most = by, v
		}
	}
	switch {
	case s.Program == Server && journal == 0: // in the foreground
	case journal > most && !others && signed.Known(): // one unit's
		s.Program = signed
	case journal > most: // each line names its program
		s.Program, s.several = 0, true
	case tool > most: // k3s, crictl: what they say of etcd is not etcd's own log
		s.Program, s.several = 0, true
	case most > 0 && (most >= timed || s.Program == 0 && best != signature.Kubeadm):
		s.Program = best
	case s.Program == 0 && source.Known() && !others && len(votes) == 0: // a few lines, which all are one program's
		s.Program = source
	case timed+bare > 0 || asked:
	default:
		return false
	}
	if s.Program.Known() {
		s.Component = s.Program.String()
		s.OnHost = s.Program&(signature.Kubelet|signature.Kubeadm|signature.Containerd|signature.Kernel) != 0
	}
	return true
}

// named is the program a name or command speaks of, 0 if none.
func named(s string) signature.Emitter {
	for _, x := range byName {
		if strings.Contains(s, x.part) {
			return x.by
		}
	}
	return 0
}

// containerStream reads POD_NAMESPACE_CONTAINER-ID.log, as the kubelet names its links.
func containerStream(s *Stream, name string) {
	parts := strings.Split(strings.TrimSuffix(name, ".log"), "_")
	if len(parts) != 3 {
		return
	}
	i := strings.LastIndexByte(parts[2], '-')
	if i < 0 {
		return
	}
	s.Pod, s.Namespace, s.Component, s.Container = parts[0], parts[1], parts[2][:i], parts[2][i+1:]
	s.Program, s.OnHost, s.several = signature.Named(s.Component), false, false
}
