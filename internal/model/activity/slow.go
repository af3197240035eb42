package activity

import (
	"strings"
	"time"

	"coldplane/bundle"
	"coldplane/internal/model/audittrail"
)

const (
	slowFrom = 100 * time.Millisecond
	keepSlow = 4096
)

// A Slow is a request that took long.
type Slow struct {
	Client
	Address, Verb, Resource string
	End                     time.Time
	Took                    time.Duration
	Ref                     bundle.Ref
}

// took returns how long the server worked on a request for objects. It is 0 for one that is meant to last, such as a watch or an exec.
func took(r *audittrail.Request) time.Duration {
	if r.Verb == "watch" || r.Resource == "" || r.Subresource != "" && r.Subresource != "status" {
		return 0
	}
	return r.StageTime.Sub(r.Time)
}

func (s *Summary) addSlow(r *audittrail.Request) {
	if took(r) < slowFrom || !r.Succeeded() {
		return
	}
	own := func(text string) string { return strings.Clone(clip(text)) }
	agent, _, _ := strings.Cut(r.UserAgent, " ")
	slow := Slow{Client: Client{User: own(r.User), Agent: own(agent)}, Verb: own(r.Verb), Resource: own(r.Resource), End: r.StageTime, Took: took(r), Ref: r.Ref()}
	if len(r.SourceIPs) > 0 {
		slow.Address = own(r.SourceIPs[0])
	}
	s.slow = append(s.slow[max(0, len(s.slow)+1-keepSlow):], slow)
}

// SlowRequests returns the latest requests that succeeded after 100 ms or more.
func (s *Summary) SlowRequests() []Slow { return s.slow }
