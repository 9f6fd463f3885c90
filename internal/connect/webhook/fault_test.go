package webhook

import (
	"strings"
	"testing"

	"github.com/firndb/firn"
)

// TestReceiversLearnOfAFault delivers an event that could not be upcast.
func TestReceiversLearnOfAFault(t *testing.T) {
	d := delivery()
	env := func() string { return strings.Join(environment("g", &d), "\n") }
	h := newHook(t)
	send := func() string {
		if err := h.post().Handle(t.Context(), d); err != nil {
			t.Fatal(err)
		}
		return h.got.Header.Get("Firn-Fault")
	}
	if got := send(); got != "" || !strings.Contains(env(), "FIRN_FAULT=\n") {
		t.Errorf("without a fault: %q, %s", got, env())
	}
	d.Event.Fault = firn.Errorf(firn.ErrProgram, "no price:\nü")
	const want = `no price:\n\u00fc`
	if got := send(); got != want || !strings.Contains(env(), "FIRN_FAULT="+want+"\n") {
		t.Errorf("with a fault: %q, %s", got, env())
	}
}
