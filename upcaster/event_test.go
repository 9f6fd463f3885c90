package upcaster_test

import (
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/upcaster"
)

func TestAStepSeesTheStoredEvent(t *testing.T) {
	t.Parallel()
	d := steps(t,
		`{type: T, from: 1, to: 2, rename: {/a: /b}}`,
		`{type: T, from: 2, to: 3, jq: 'if $event.stream == "s-1" and $event.revision == 4 then .was = $event.data end'}`)
	steps(t, `{type: T, from: 1, to: 2, jq: '. as $event | $event'}`) // a step may bind the name itself
	r := registry(t, d)
	for revision, want := range map[firn.Revision]string{3: `{"b":1}`, 4: `{"b":1,"was":{"a":1}}`} {
		e := firn.Event{Stream: "s-1", Revision: revision}
		e.Type, e.ContentType, e.Data = "T", firn.JSON, []byte(`{"a":1}`)
		if _, err := r.Upcast(t.Context(), &e); err != nil || e.Fault != nil || string(e.Data) != want {
			t.Errorf("revision %d has %s (%v, %v), want %s", revision, e.Data, err, e.Fault, want)
		}
	}
	_, err := upcaster.Parse([]byte(`{upcaster: u, steps: [{type: T, from: 1, to: 2, jq: .t = $event.tags}]}`), firn.BinaryNumbers)
	if err == nil || !strings.Contains(err.Error(), "cannot read $event.tags") {
		t.Errorf("a step with $event.tags: %v", err)
	}
}
