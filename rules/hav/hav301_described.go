package hav

import (
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/internal/model/defect"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var (
	// podRow is a pod in the output of kubectl get pods, with its name, status and age.
	podRow         = lazyregexp.New(`^\s*(?:\S+\s+)?(?:pod/)?(\S+)\s+\d+/\d+\s+(\w+)\s+\d+(?: \(.*\))?\s+(\d\w*)`)
	staticPod      = lazyregexp.New(`^(?:etcd|kube-(?:apiserver|controller-manager|scheduler|vip))-`)
	agePart        = lazyregexp.New(`(\d+)([ydhms])`)
	namedScheduler = lazyregexp.New(`\bschedulerName"?: *"?([\w.-]+)`)
)

type listedPod struct {
	status string
	age    time.Duration
}

// ageOf reads an age as kubectl prints it, such as 2d3h.
func ageOf(text string) (age time.Duration) {
	const day = 24 * time.Hour
	for _, m := range agePart.FindAllStringSubmatch(text, -1) {
		n, _ := strconv.Atoi(m[1]) // digits
		age += time.Duration(n) * map[string]time.Duration{"y": 365 * day, "d": day, "h": time.Hour, "m": time.Minute, "s": time.Second}[m[2]]
	}
	return age
}

// listedPods returns the rows of saved tables of pods, and whether a text names another scheduler.
func listedPods(p *analyze.Pass) (rows map[string]listedPod, otherScheduler bool) {
	rows = map[string]listedPod{}
	for _, n := range p.All() {
		for f, lines := range n.Saved() {
			for _, line := range lines {
				if m := podRow.FindStringSubmatch(line); m != nil {
					rows[m[1]] = listedPod{m[2], ageOf(m[3])}
					f.Use()
				} else if m := namedScheduler.FindStringSubmatch(line); m != nil && m[1] != corev1.DefaultSchedulerName {
					otherScheduler = true
				}
			}
		}
	}
	return rows, otherScheduler
}

// overtaken reports whether a younger pod has been scheduled.
func (pod listedPod) overtaken(rows map[string]listedPod) bool {
	for name, other := range rows {
		if other.status == "Running" && other.age < pod.age && !staticPod.MatchString(name) {
			return true
		}
	}
	return false
}

// A description is what kubectl describe prints of one object: the first line of each label.
type description map[string]describedLine

type describedLine struct {
	value  string
	file   *bundle.File
	number int
}

func (d description) cite(label string) analyze.Evidence {
	return analyze.Context(d[label].file.Line(d[label].number), label+" "+d[label].value)
}

// unscheduled reports whether no scheduler has judged the pod. Events expire, but the condition stays.
func (d description) unscheduled() bool {
	_, judged := d["PodScheduled"]
	return !judged && d["Status:"].value == "Pending" && d["Node:"].value == "<none>" && d["Events:"].value == "<none>"
}

func descriptionsIn(f *bundle.File, lines []string) (all []description) {
	indent := 0 // of the paste; a volume's Name is further in
	for i, line := range lines {
		text := strings.TrimSpace(line)
		label, value, _ := strings.Cut(strings.Replace(text, "\t", " ", 1), " ")
		if at := strings.Index(line, label); label == "Name:" && (all == nil || at <= indent) {
			all, indent = append(all, description{}), at
		}
		if all != nil && all[len(all)-1][label].file == nil {
			all[len(all)-1][label] = describedLine{strings.TrimSpace(value), f, i + 1}
		}
	}
	return all
}

// describedPending looks for pods that no scheduler has judged in saved output of kubectl.
func describedPending(p *analyze.Pass) error {
	var pods []description
	for _, n := range p.All() {
		for f, lines := range n.Saved() {
			pods = append(pods, descriptionsIn(f, lines)...)
		}
	}
	if pods = slices.DeleteFunc(pods, func(d description) bool { return !d.unscheduled() }); len(pods) == 0 {
		return nil
	}
	rows, otherScheduler := listedPods(p)
	for _, d := range pods {
		name := d["Name:"].value
		row, listed := rows[name]
		if otherScheduler || listed && (row.status != "Pending" || row.age.Seconds() < p.Param("stale") || row.overtaken(rows)) {
			continue
		}
		f := analyze.Finding{Subject: "kube-scheduler", Severity: report.High, Confidence: report.Possible,
			Text:     msg.Sentences(msg.Text("kube-scheduler is not processing new pods."), msg.Sprintf("Pod %s is Pending with no node and no events.", name)),
			Evidence: []analyze.Evidence{d.cite("Status:"), d.cite("Node:"), d.cite("Events:")},
			Defect:   defect.Unscheduled{}}
		if f.Evidence[0].Role = report.RoleSubject; listed {
			f.Confidence, f.Text = report.Probable, msg.Sentences(f.Text, msg.Sprintf("Its age is %s.", msg.Duration(row.age)))
		}
		p.Report(f)
		break
	}
	return nil
}
