package jsonapi

import (
	"encoding/json"
	"testing"
)

func TestUncountedWaitingEventsAreEstimated(t *testing.T) {
	for _, test := range []struct {
		text      string
		events    uint64
		estimated bool
	}{
		{`{"waiting_streams": 1}`, 0, true},
		{`{"waiting_streams": 0}`, 0, false},
		{`{"waiting_streams": 1, "waiting_events": 0}`, 0, false},
		{`{"waiting_streams": 1, "waiting_events": 7, "waiting_estimated": true}`, 7, true},
	} {
		var info GroupInfo
		err := json.Unmarshal([]byte(test.text), &info)
		if err != nil || info.WaitingEvents != test.events || info.WaitingEstimated != test.estimated {
			t.Errorf("%s: got %d, estimated %t, error %v", test.text, info.WaitingEvents, info.WaitingEstimated, err)
		}
	}
}
