package report

import (
	"testing"
	"time"
)

func TestTheAPIReturnsBeforeTheRest(t *testing.T) {
	for back, want := range map[int64]bool{200: true, 290: false} {
		api := Impact{Subject: Subject{Function: FunctionAPI}, To: new(time.Unix(back, 0))}
		scheduler := Impact{Subject: Subject{Function: FunctionScheduler}, To: new(time.Unix(300, 0))}
		if got := (Outage{To: scheduler.To, Impact: []Impact{api, scheduler}}).APIReturned(); (got == api.To) != want {
			t.Errorf("back at %d: %v", back, got)
		}
	}
}
