// Package recovery makes the plans of a report, from the reason of each root cause and the
// state of the whole cluster.
//
// A plan is a list of typed actions (action.go) that each distribution renders as steps
// (kubeadm*.go, rancher.go). Where the evidence does not allow a safe plan, or a distribution
// cannot render an action, there is none, and the finding's own steps say what to look at.
//
// Package runbook makes the forms in which the steps are shown. fit*.go check each plan against the rest of the report
// and against the nodes as it would leave them (forecast.go), and join it with the repairs that it needs (join.go).
// Every plan for kubeadm begins with preconditions (preflight.go) and ends with a check of the result (outcome.go).
// Each is run by a scenario in lab/scenarios.
package recovery

import (
	"cmp"
	"slices"

	"coldplane/analyze"
	"coldplane/internal/advice/caution"
	"coldplane/internal/advice/look"
	"coldplane/internal/advice/manager"
	"coldplane/internal/advice/runbook"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// A plan is what a planner decides on.
type plan struct {
	name    string // "" for that of its planner
	title   msg.Text
	loses   msg.Text
	note    msg.Text // is shown before the steps
	blanks  []runbook.Blank
	actions []action
	fixes   []*report.Finding // besides the root cause
	missing *missing          // set in the place of all else

	keeps        *report.DataDir
	alternatives []*plan // that keep other data
	undecided    bool    // the evidence does not favor it over them

	// These come from fitting it to the report.
	etcdFlags map[*node][]report.Change // without which an etcd that it stops would not start again
	stalledBy string                    // what keeps the API down after it
	alsoOn    []string                  // further nodes on which it repairs the same fault
	alsoDoes  []msg.Text                // the titles of the plans that it has joined
	warnings  msg.Text                  // about risks that it brings
	refusal   msg.Text                  // why there is no plan, if that is no other finding
	withheld  bool                      // another finding makes it unsafe, or it has too many alternatives
}

// refused is the answer of a planner whose plan would do harm.
func refused(why msg.Text) *plan { return &plan{withheld: true, refusal: why} }

// A planner makes the plan of a name for a root cause, or returns nil.
type planner struct {
	name    string
	reasons []report.Reason // nil: any
	make    func(*cluster, *report.Finding) *plan
}

var (
	// lostData are the reasons for which a member cannot go on with the data that it has.
	lostData = []report.Reason{reason.DataCorrupt, reason.DataDirEmpty, reason.RaftLogBehind, reason.DataDiverged, reason.CorruptAlarm,
		reason.RestoredWithDefaultIdentity, reason.ClusterSplit, reason.MemberRemoved}
	deadMember = []report.Reason{reason.StaleMember, reason.MemberNotStarted, reason.MemberMismatch}
	expiry     = []report.Reason{reason.CertificateExpired, reason.CertificateExpiresSoon}
	badFlag    = []report.Reason{reason.UnknownFlag, reason.InvalidFlagValue, reason.WrongEndpoint}
	badFile    = []report.Reason{reason.KeyMismatch, reason.CertificateNameMismatch, reason.CertificateUntrusted, reason.CertificateWrongUsage,
		reason.KubeconfigInvalid, reason.FileUnreadable}
)

// planners are tried in this order, the least destructive first.
var planners = []planner{
	{"finish-new-cluster", []report.Reason{reason.ForceNewCluster, reason.ClusterSplit}, finishNewCluster}, // removing the flag alone would split the cluster
	{"fix-address", []report.Reason{reason.AddressChanged}, undoAddressEdit},
	{"fix-flag", nil, fixFlag},
	{"fix-flag", badFlag, fixPastedFlag},
	{"fix-file", nil, fixFile},
	{"fix-mount", nil, anyOf(forDefect(mountFiles), forDefect(correctHostPath), forDefect(mountForWriting))},
	{"move-address", []report.Reason{reason.AddressChanged}, moveAddress},
	{"fix-probe", nil, anyOf(forDefect(fixProbes), forDefect(fixProbePort))},
	{"fix-address", nil, forDefect(correctAddress)},
	{"bypass-proxy", nil, forDefect(bypassProxy)},
	{"resume-process", nil, forDefect(resumePaused)},
	{"lift-limit", nil, forDefect(liftLimit)},
	{"use-local-image", nil, anyOf(forDefect(useLocalImage), forDefect(useLocalSandboxImage))},
	{"fix-runtime", nil, anyOf(forDefect(enableCRI), forDefect(undoRuntimeSetting))},
	{"align-cgroup-driver", nil, forDefect(alignCgroupDriver)},
	{"configure-runtime", nil, configureRuntime},
	{"finish-boot", nil, forDefect(finishBoot)},
	{"swap-off", []report.Reason{reason.SwapEnabled}, turnSwapOff},
	{"copy-kubeconfig", []report.Reason{reason.StaleKubeconfig}, copyKubeconfig},
	{"start-balancer", []report.Reason{reason.EndpointUnusable}, startBalancer},
	{"restore-access", nil, forDefect(restoreAccess)},
	{"restore-file", nil, anyOf(forDefect(restoreFile), forDefect(restoreCA))},
	{"align-key", nil, forDefect(alignKey)},
	{"restore-binding", nil, anyOf(forObject(recreateBindings), forObject(recreateDefaults))},
	{"admit-requests", nil, anyOf(forObject(auditPolicy), forObject(liftQuota), forObject(demoteFlowSchema))},
	{"admit-system-pods", nil, forObject(admitSystemPods)},
	{"reload-pod-network", nil, forDefect(watchNetworkAgain)},
	{"restore-host-name", nil, forDefect(restoreHostname)},
	{"finish-ca-replacement", nil, forDefect(finishCAReplacement)},
	{"renew-tokens", nil, forObject(renewTokens)},
	{"update-proxy-endpoint", nil, forObject(updateProxyEndpoint)},
	{"register-node", nil, forDefect(registerAgain)},
	{"read-unencrypted", []report.Reason{reason.EncryptionKeyMissing}, readPlainText},
	{"share-encryption", []report.Reason{reason.EncryptionKeyMissing}, shareEncryption},
	{"restore-encryption", []report.Reason{reason.EncryptionKeyMissing}, forDefect(restoreEncryption)},
	{"uncordon", nil, forObject(uncordon)},
	{"finish-removal", nil, finishRemoval},
	{useDataPlan, nil, seeingParked(chooseData)},
	{"return-manifests", nil, returnManifests},
	{"fix-static-pod-path", nil, forDefect(correctStaticPodPath)},
	{"remove-api-service", nil, forObject(removeAPIService)},
	{"approve-csrs", nil, forObject(approveRequests)},
	{"remove-duplicate", []report.Reason{reason.DuplicateManifest}, removeDuplicate},
	{"write-manifest", []report.Reason{reason.ManifestInvalid}, writeManifests},
	{"kubelet-config", []report.Reason{reason.KubeletDown, reason.FileUnreadable}, kubeletConfiguration},
	{"start-service", []report.Reason{reason.KubeletDown, reason.RuntimeDown, reason.Stopped}, startStopped},
	{"restart", []report.Reason{reason.StartFailed}, releaseKubelet},
	{"restart", []report.Reason{reason.StaleCredential}, restartStale},
	{"restart", []report.Reason{reason.StaleAfterRestore, reason.RevisionWentBack}, afterRestore},
	{"renew-certificates", expiry, renewCertificates},
	{"kubelet-credentials", append(expiry, reason.KubeletCredentialBroken, reason.CertificateUntrusted, reason.KubeconfigInvalid), kubeletCredentials},
	{"reissue", badFile, reissueFiles},
	{"disable-webhook", []report.Reason{reason.WebhookUnavailable}, disableWebhook},
	{"finish-upgrade", []report.Reason{reason.UpgradeUnfinished}, finishUpgrade},
	{"free-space", []report.Reason{reason.NoSpaceAlarm, reason.QuotaExceeded}, freeSpace},
	{"align-kubeadm-config", []report.Reason{reason.DataDirMismatch}, afterRestore},
	{"mount-data-disk", []report.Reason{reason.DataDirEmpty}, mountDataDisk},
	{"update-peer-url", []report.Reason{reason.RestoredWithDefaultIdentity}, afterRestore},
	{"join-member", joining, joinMember},
	{"promote-learner", []report.Reason{reason.MemberNotStarted}, promoteLearner},
	{"remove-member", deadMember, removeDeadMember},
	{"replace-member", replaceable, replaceMembers},
	{"force-new-cluster", slices.Concat(lostData, deadMember, []report.Reason{reason.MembersDown}), forceNewCluster},
	{"restore-database", append(lostData, reason.DataOutsideHostPath), restoreDatabase},
	{"rescue", lostData, rescueData},
	{"restore-snapshot", lostData, seeingParked(restoreSnapshot)},
}

// Plan gives a report whose verdict names a root cause its recovery plan, if there is one, and
// further plans for the other causes. The findings that a plan covers then point to it, so that no advice contradicts it.
// rules are the built-in ones, which judge the nodes as a plan would leave them.
func Plan(e *analyze.Engine, platform shell.Platform, r *report.Report, others []*report.Finding, rules []*analyze.Rule) {
	root := r.HeadlineFinding()
	if root == nil || root.EndedAt != nil || !root.Severity.AtLeast(report.Medium) {
		return
	}
	c := gather(e, platform, r, rules)
	c.causes = others
	p := c.advise(root)
	c.checkMachinesFirst(root, p)
	c.planOthers(p, others)
}

// choose returns the first plan that fits, or nil. A more destructive plan is no substitute for one that cannot be rendered.
func (c *cluster) choose() *plan {
	root := c.root()
	if root.Reason == reason.RecoveryUnfinished {
		return c.goOn()
	}
	if _, inSQLite := root.Defect.(defect.SQLiteLost); inSQLite || c.leftOthers(root) {
		return nil
	}
	if p := c.chooseAmong(planners); p != nil {
		return p
	}
	return c.needsFiles(root)
}

func (c *cluster) chooseAmong(planners []planner) *plan {
	root := c.root()
	empty, _ := root.Defect.(defect.DataDirEmpty)
	for _, planner := range planners {
		if empty.Nested && planner.name != "replace-member" { // a backup may be older than that data
			continue
		}
		if empty.Disk != nil && planner.name != "mount-data-disk" { // any other would give up data that is still there
			continue
		}
		if planner.reasons != nil && (root.Confidence == report.Possible || !slices.Contains(planner.reasons, root.Reason)) {
			continue
		}
		if p := planner.make(c, root); p != nil {
			p.name = cmp.Or(p.name, planner.name)
			return p
		}
	}
	return nil
}

// advise applies the first plan and returns it, or nil.
func (c *cluster) advise(root *report.Finding) *plan {
	defer func() { c.cause = root }()
	r := c.report
	p := c.unlessOutdated(root, c.withDisplacedData(root, c.lead(root)))
	switch {
	case p == nil:
		return nil
	case p.missing != nil:
		c.askFor(p.missing, root)
		return p
	case p.refusal != "":
		c.refuse(p.refusal, root)
		return p
	case p.withheld, r.Verdict.Claim == report.ClaimNotFound && slices.ContainsFunc(p.actions, changesEtcd):
		return p
	}
	var options []report.Recovery
	for _, option := range append([]*plan{p}, p.alternatives...) {
		steps, obstacle := c.fit(option)
		if obstacle != nil && option == p {
			p.withheld = true
			c.waitFor(obstacle, root)
		}
		if len(steps) > 0 {
			if c.root() != root && c.repairOf(root) != nil && slices.Contains(option.fixes, root) {
				option.title = msg.Sprintf("%s. The plan repairs %s on its way", option.title, root.Rule)
			}
			c.stateAssumption(root, &steps[0])
			option.name = cmp.Or(option.name, p.name)
			options = append(options, c.recovery(option, root, steps))
		} else if option == p || p.undecided { // half a choice would read as advice
			return p
		}
	}
	if len(options) > 1 {
		r.Choices = options
	}
	if p.undecided {
		root.Fix = []report.Step{{Text: "Choose which data to keep. The input does not show what was intended, so read what each option loses, and follow only one."}}
	} else {
		r.Recovery, root.Fix = new(options[0]), options[0].Steps
	}
	c.adopt(root, p)
	return p
}

// recovery is a plan as a report has it.
func (c *cluster) recovery(p *plan, fixes *report.Finding, steps []report.Step) report.Recovery {
	before, after := manager.Of(c.engine).Around()
	say := c.engine.Render
	return report.Recovery{Plan: p.name, Finding: fixes.ID, Title: say(p.title), Loses: say(p.loses), Before: say(before), After: say(after), Steps: steps, Keeps: p.keeps}
}

// waitFor puts the steps of a finding that makes the plan unsafe in the place of the root cause's.
func (c *cluster) waitFor(obstacle, root *report.Finding) {
	if c.report.Find(obstacle.ID) != obstacle { // only the forecast has it
		c.refuse(msg.Sprintf("The usual repair would cause another fault (%s): %s", obstacle.Rule, msg.Plain(obstacle.Message)), root)
		return
	}
	why := msg.Sprintf("Fix %s first, because a restart is not safe until then.", obstacle.Rule)
	if obstacle.Node != "" && len(c.nodes) > 1 {
		why = msg.Sprintf("Fix %s on %s first, because a restart is not safe until then.", obstacle.Rule, obstacle.Node)
	}
	root.Fix = slices.Concat(obstacle.Fix, []report.Step{{Text: "Collect and analyze again to get the plan for the root cause."}})
	if obstacle.Reason != reason.DataOutsideHostPath && obstacle != root { // its first step says so
		root.Fix = slices.Insert(root.Fix, 0, report.Step{Text: c.engine.Render(why)})
	}
	c.report.Verdict.Do, c.report.Verdict.DoNot = root.Fix, nil
}

// refuse says before the root cause's own steps why there is no plan.
func (c *cluster) refuse(why msg.Text, root *report.Finding) {
	step := look.Do(msg.Sentences(msg.Text("Repair this by hand, because no plan is safe."), why))
	step.Text = c.engine.Render(step.Message)
	root.Fix = slices.Concat([]report.Step{step}, root.Fix)
	c.report.Verdict.Do = root.Fix
}

// adopt makes a plan the advice of the report.
func (c *cluster) adopt(root *report.Finding, p *plan) {
	r := c.report
	r.Verdict.Do, r.Verdict.DoNot = root.Fix, nil
	changesEtcd := slices.ContainsFunc(p.actions, changesEtcd)
	for i := range r.Findings {
		f := &r.Findings[i]
		switch {
		case f == root:
		case c.covers(p, f):
			f.Fix = []report.Step{caution.FixedByPlan}
		case c.follows(f, root), changesEtcd && f.Severity.AtLeast(report.Medium) && (f.Component == component.Etcd || f.Component == component.EtcdCluster),
			f.Reason == reason.ManifestDrift && slices.ContainsFunc(p.actions, func(a action) bool {
				e, isFlag := unwrapped(a).(editFile)
				w, isField := unwrapped(a).(rewrite)
				return isFlag && e.node.name == f.Node && e.component == f.Component || isField && w.node.name == f.Node && w.component == f.Component
			}):
			f.Fix = []report.Step{caution.AfterPlan}
		}
	}
	if q, ok := report.Fact[report.Quorum](r, report.FactQuorum); ok && root.Reason != reason.MembersDown { // there it says which machine to try first
		q.Recovery = nil
		r.Facts[report.FactQuorum] = q
	}
}
