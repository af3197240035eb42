package process

import (
	"reflect"
	"testing"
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
