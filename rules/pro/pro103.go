package pro

import (
	"cmp"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/scan"
	"coldplane/analyze/logs/signature"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/syserr"
	"coldplane/internal/text/gist"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
	"coldplane/internal/text/transcript"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "PRO103", Name: "playbook-failed", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.High},
	Component:  component.Kubeadm, Reason: reason.TaskFailed, Symptom: true,
	Doc: analyze.Doc{
		Title: "A task of kubespray or of another installer's playbook failed",
		Why: "Ansible stops on a host at the first task that fails. The installation or upgrade is then unfinished there, even while the old control plane is up. " +
			"A task that was ignored, rescued or repeated with success does not count. A failed minikube start is reported too.",
		Fix:   "Fix what the task's error names, and run the same playbook again.",
		Links: []string{"https://docs.ansible.com/ansible/latest/playbook_guide/playbooks_error_handling.html"},
		Since: "v0.4",
	},
	Wants: []analyze.Need{logs.OnNode},
	Run:   failedTasks,
})

// ofCluster matches the roles and commands that set up a cluster.
var ofCluster = lazyregexp.New(`(?i)kube|k8s|etcd|k3s|rke2|k0s|container|cri-?o|network_plugin|calico|^download : (?:download|prep|extract)_|^upgrade/|^remove-node/`)

func failedTasks(p *analyze.Pass) (err error) {
	read, failed := false, false
	for _, n := range p.All() {
		var l *logs.Node
		if l, err = logs.OnNode.Try(p, n); err != nil {
			continue
		}
		read, failed = true, failed || len(l.FailedTasks) > 0
		for _, t := range l.FailedTasks {
			if t.Host == "" && t.Command.Program == transcript.Minikube {
				p.Report(minikubeFailure(t))
			} else if ofCluster.MatchString(t.Name+" "+t.Command.Text) && !toldByKubeadm(l, t) {
				p.Report(taskFailure(t))
			}
		}
	}
	if !read {
		p.UnknownErr(bundle.KindLogs, nil, err)
	} else if !failed {
		return p.NotApplicable("the input has no playbook that failed")
	}
	return nil
}

func taskFailure(t logs.FailedTask) analyze.Finding {
	role, task, _ := strings.Cut(t.Name, " : ")
	name, host := scan.Redact(cmp.Or(task, role, t.Command.Program)), t.Host
	f := analyze.Finding{Subject: "task on " + host, Severity: report.High, Confidence: report.Probable, Defect: defect.TaskFailed{Host: host},
		Text: msg.Sprintf(`The Ansible task "%s" failed on %s.`, name, host), Evidence: []analyze.Evidence{analyze.See(t.Ref(t.Result), "failed")}}
	if words := scan.Redact(t.Error.Text); words != "" {
		f.Text = msg.Sprintf(`The Ansible task "%s" failed on %s with "%s".`, name, host, syserr.Gist(words))
		f.Evidence, f.Reason, f.Args.Address = []analyze.Evidence{analyze.See(t.Ref(t.Error), gist.Of(words))}, syserr.Classify(words).Reason, logs.Dialed(words)
	}
	return f
}

func minikubeFailure(t logs.FailedTask) analyze.Finding {
	words := scan.Redact(t.Error.Text)
	return analyze.Finding{Subject: "minikube start in " + t.File.Path, Severity: report.High, Confidence: report.Probable, Defect: defect.MinikubeFailed{},
		Text: msg.Sprintf(`minikube start failed with "%s".`, gist.Elide(words, 240)), Evidence: []analyze.Evidence{analyze.See(t.Ref(t.Error), words)}}
}

// toldByKubeadm reports that the task's output has an error of kubeadm which other rules know.
func toldByKubeadm(l *logs.Node, t logs.FailedTask) bool {
	return slices.ContainsFunc(l.Streams, func(s *logs.Stream) bool {
		return s.Program == signature.Kubeadm && s.File.Path == t.File.Path && s.Result != nil && slices.ContainsFunc(s.Result.Stats, func(st *scan.Stat) bool {
			return len(st.Sig.Rules) > 0 && slices.ContainsFunc(st.Hits, func(h scan.Hit) bool { return s.Ref(h.Line, h.Offset).Line >= t.Result.Number })
		})
	})
}
