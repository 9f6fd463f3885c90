package snapshot_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/snapshot"
)

var eventExpressions = []string{
	"$event", "$event.stream", "$event.revision", "$event.position", "$event.id", "$event.type", "$event.schema", "$event.time",
	"$event.occurred", "$event.actor", "$event.correlation_id", "$event.causation_id", "$event.tags", "$event.content_type",
	"$event.stored_type", "$event.fault.kind", "$event.invalid", "$event.data_base64", "$event.metadata_base64", "$event.nothing",
	"$event.data", "$event.data.a", "$event.data.a.b", "[$event.data.a.b, $event.data.a]", "$event.data[0]", "$event.time.a",
	"$event.metadata", "[$event.metadata.a, $event.data.c]", "$event.data.a = 1",
}

func compileAll(t testing.TB, expressions ...string) (programs []*jq.Program) {
	for _, text := range expressions {
		p, err := jq.Compile(text, "$event")
		if err != nil {
			t.Fatal(err)
		}
		programs = append(programs, p)
	}
	return programs
}

// compareWithText holds that programs cannot tell EventFor from the event's JSON text.
func compareWithText(t *testing.T, programs []*jq.Program, e *firn.Event) {
	all, wantErr := snapshot.EventValue(e)
	for _, p := range programs {
		part, err := snapshot.EventFor(p, e)
		if (err == nil) != (wantErr == nil) {
			t.Fatalf("%s of %+v: %v, want %v", p, e, err, wantErr)
		}
		if err != nil {
			continue
		}
		got, err := p.Run(t.Context(), nil, part)
		want, wantErr := p.Run(t.Context(), nil, all)
		if !reflect.DeepEqual(got, want) || fmt.Sprint(err) != fmt.Sprint(wantErr) {
			t.Fatalf("%s of %+v is %v, %v; want %v, %v", p, e, got, err, want, wantErr)
		}
		if got, err := snapshot.RunWithEvent(t.Context(), p, e); !reflect.DeepEqual(got, want) || fmt.Sprint(err) != fmt.Sprint(wantErr) {
			t.Fatalf("%s with %+v is %v, %v; want %v, %v", p, e, got, err, want, wantErr)
		}
	}
}

var payloads = []string{
	"", "null", `{"a":{"b":1.50,"c":2},"c":"ü\n"}`, ` { "a" : 1, "\u0061" : {"b": []} } `, `[{"a":1}]`, `"a"`, `{"a":1`, "{\"z\":\"\xff\"}",
	`{"z":` + strings.Repeat("1", jq.NumberBytes+1) + "}",
	strings.Repeat("[", jq.DepthMax) + strings.Repeat("]", jq.DepthMax),
	strings.Repeat("[", jq.DepthMax+1) + strings.Repeat("]", jq.DepthMax+1),
}

func TestEventForIsLikeTheText(t *testing.T) {
	programs := compileAll(t, eventExpressions...)
	r := rand.New(rand.NewPCG(1, 2))
	one := func(of ...string) string { return of[r.IntN(len(of))] }
	text := func() string { return one("", "a", "b", `ü"<`+"\u2028", "\xff\xfe") }
	times := []time.Time{{}, time.Unix(1e9, 123456789).In(time.FixedZone("", 3600)), time.Unix(0, 0), time.Unix(1e12, 0)}
	for range 400 {
		e := firn.Event{
			Stream: text(), Type: text(), Actor: text(), CorrelationID: text(), CausationID: text(), StoredType: text(),
			Revision: firn.Revision(r.Uint64()), Position: firn.Position(r.Uint64()), Schema: r.Uint32(), ID: firn.ID{3: byte(r.Uint32())},
			Time: times[r.IntN(len(times))], Occurred: times[r.IntN(len(times))], Tags: strings.Fields(text()),
			ContentType: one(firn.JSON, firn.JSON, "", "application/a+json", "text/plain"),
			Data:        []byte(one(payloads...)), Metadata: []byte(one("", payloads[2], one(payloads...))),
		}
		if r.IntN(10) == 0 {
			e.Fault = &firn.Error{Kind: firn.ErrProgram, Message: text()}
		}
		compareWithText(t, programs, &e)
	}
	tooManyParts := "[" + strings.Repeat("0,", jq.ValueParts) + "0]"
	compareWithText(t, compileAll(t, "$event.type"), &firn.Event{Data: []byte(tooManyParts)})
}

func TestEventForLeavesOutWhatIsNotUsed(t *testing.T) {
	e := firn.Event{Type: "T", Data: []byte(`{"id":1,"other":2}`)}
	p := compileAll(t, "(.items[] | select(.id == $event.data.id)).seen[$event.type] += 1")[0]
	got, err := snapshot.EventFor(p, &e)
	want := map[string]any{"type": "T", "data": map[string]any{"id": json.Number("1")}}
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("$event is %v, %v", got, err)
	}
}

func FuzzEventFor(f *testing.F) {
	programs := compileAll(f, eventExpressions...)
	for _, payload := range payloads {
		f.Add("a", []byte(payload), []byte(payloads[2]), int64(1e18))
	}
	f.Fuzz(func(t *testing.T, text string, data, metadata []byte, nanoseconds int64) {
		e := firn.Event{Stream: text, Actor: text, Data: data, Metadata: metadata, Time: time.Unix(0, nanoseconds)}
		compareWithText(t, programs, &e)
	})
}
