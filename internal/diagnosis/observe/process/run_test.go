package process

import (
	"reflect"
	"testing"

	"coldplane/analyze/cri"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/internal/model/reason"
)

// A process that only its supervisor's journal shows has the zero Run.
func TestNothingIsKnownOfTheZeroRun(t *testing.T) {
	run := reflect.ValueOf(Run{})
	for i := range run.NumMethod() {
		if method := run.Method(i); method.Type().NumIn() == 0 {
			if got := method.Call(nil)[0]; !got.IsZero() && got.Interface() != -1 {
				t.Errorf("%s: got %v", run.Type().Method(i).Name, got)
			}
		}
	}
}

func TestExitCodeZeroAfterAFatalErrorIsAFailure(t *testing.T) {
	removed := &logs.LastWords{Reason: reason.MemberRemoved, Signature: &signature.Signature{Effect: signature.Fatal}}
	for words, want := range map[*logs.LastWords]bool{removed: true, {Orderly: true}: false, {Reason: reason.ConnectionRefused}: false} {
		run := Run{Container: &cri.Container{State: cri.Exited, ExitCode: new(0)}, Log: &logs.Run{Words: words}}
		if got := run.Failed(); got != want {
			t.Errorf("after %+v: Failed() = %v, want %v", words, got, want)
		}
	}
}
