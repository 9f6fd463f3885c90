package upcaster_test

import (
	"errors"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/upcaster"
)

// TestASlowMachineIsNotHeldAgainstAnEvent neither reports a failure, nor passes the
// event on in its old shape.
func TestASlowMachineIsNotHeldAgainstAnEvent(t *testing.T) {
	before := jq.TimeMax
	jq.TimeMax = -1
	defer func() { jq.TimeMax = before }()
	r := registry(t, mustParse(t, "upcaster: u\nsteps: [{type: T, from: 1, to: 2, jq: '[range(100)] | length'}]"))
	e := firn.Event{Stream: "a-1", Type: "T", ContentType: firn.JSON, Data: []byte("1")}
	var failed *upcaster.Error
	if _, err := r.Upcast(t.Context(), &e); !errors.Is(err, firn.ErrUnavailable) || errors.As(err, &failed) {
		t.Errorf("the event is %+v, %v", e, err)
	}
	all := func(yield func(firn.Event, error) bool) { yield(e, nil) }
	if report, err := reportOn(t, r, all); !errors.Is(err, firn.ErrUnavailable) {
		t.Errorf("the check reports %+v, %v", report, err)
	}
}
