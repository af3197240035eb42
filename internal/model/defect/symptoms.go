package defect

import (
	"coldplane/internal/model/syserr"
	"coldplane/report"
)

// Failures whose cause is known only by its kind, or not at all.
type (
	// Exit is the end of a process.
	Exit struct {
		Of        report.ComponentName
		Reason    report.Reason
		Silent    bool // it logged no error
		Forbidden bool // its error is "permission denied"
		OnHost    bool // it is in no container
		// Obstacle is what keeps etcd from using its data directory; zero if its error names none.
		Obstacle syserr.Obstacle
	}
	// Over is a grave failure that has ended.
	Over           struct{ Rule string }
	StoppedService struct{ Of report.ComponentName }
	// LowSpace is a Full that no failed write bears out.
	LowSpace Full
	// BalancerDown is the service of haproxy or keepalived.
	BalancerDown struct{ Unit string }
	// Unscheduled are pods that no scheduler has judged, seen without the scheduler's lease.
	Unscheduled struct{}
	// PodNotReady is a static pod that only kubectl's output shows.
	PodNotReady struct{ Of report.ComponentName }
	// FunctionFails is one of the report.Function constants.
	FunctionFails struct {
		Name       string
		Partial    bool   // for some clients
		Behind     string // the address of a provider that is not in the input
		FromWorker bool   // only a worker saw it fail
	}
	// NoEndpoints is an admission webhook without a backend.
	NoEndpoints struct{ Kind, Configuration string }
	// StuckNamespace stays Terminating.
	StuckNamespace struct{ Name string }
	// UnmarkedNode is a control plane Node without its label, or without its Taint.
	UnmarkedNode struct {
		Name  string
		Taint bool
	}
)
