package upcaster_test

import (
	"fmt"
	"iter"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/upcaster"
)

// history yields events of three types; every 10th of type T fails.
func history(n int) iter.Seq2[firn.Event, error] {
	return func(yield func(firn.Event, error) bool) {
		for i := range n {
			e := firn.Event{Stream: fmt.Sprint("s-", i%7), Position: firn.Position(i + 1), Type: "T", Schema: uint32(i % 2), ContentType: firn.JSON, Data: []byte(`{"n":"1.50"}`)}
			switch {
			case i%3 == 1:
				e.Type = "Other"
			case i%3 == 2:
				e.Schema = 2
			case i%10 == 0:
				e.Data = []byte(`{"n":"x"}`)
			}
			if !yield(e, nil) {
				return
			}
		}
	}
}

func reportOn(t *testing.T, r *upcaster.Registry, events iter.Seq2[firn.Event, error]) (*upcaster.Report, error) {
	report := &upcaster.Report{FailuresMax: 5, SamplesMax: 2}
	for e, err := range events {
		if err == nil {
			err = report.Add(t.Context(), r, &e)
		}
		if err != nil {
			return nil, err
		}
	}
	return report, nil
}

func TestReport(t *testing.T) {
	const n = 30_000
	report, err := reportOn(t, registry(t, steps(t, "{type: T, from: 1, to: 2, convert: {/n: number}}")), history(n))
	if err != nil {
		t.Fatal(err)
	}
	if report.Events != n || report.Changed != 9000 || report.Failed != 1000 || report.Uncounted != 0 {
		t.Errorf("%d events, %d changed, %d failed", report.Events, report.Changed, report.Failed)
	}
	text := ""
	for _, c := range report.Counts {
		text += fmt.Sprintf("%s %d: %d %d %d\n", c.Type, c.Schema, c.Events, c.Changed, c.Failed)
	}
	for _, f := range report.Failures {
		text += fmt.Sprintf("@%d %s %s: %s\n", f.Event.Position, f.Event.Stream, f.Event.Data, f.Err.Reason)
	}
	for _, s := range report.Samples {
		text += fmt.Sprintf("@%d %d %s -> %d %s\n", s.Before.Position, s.Before.Schema, s.Before.Data, s.After.Schema, s.After.Data)
	}
	const want = `Other 1: 10000 0 0
T 1: 10000 9000 1000
T 2: 10000 0 0
@1 s-0 {"n":"x"}: number: "x" is not a valid JSON number
@31 s-2 {"n":"x"}: number: "x" is not a valid JSON number
@61 s-4 {"n":"x"}: number: "x" is not a valid JSON number
@91 s-6 {"n":"x"}: number: "x" is not a valid JSON number
@121 s-1 {"n":"x"}: number: "x" is not a valid JSON number
@4 1 {"n":"1.50"} -> 2 {"n":1.50}
@7 0 {"n":"1.50"} -> 2 {"n":1.50}
`
	if text != want {
		t.Errorf("%s\nwant\n%s", text, want)
	}
}

// What is kept is bounded, however large the events are and however many types
// there are.
func TestReportIsBounded(t *testing.T) {
	r := registry(t, steps(t, "{type: T, from: 1, to: 2, convert: {/n: number}}"))
	big := []byte(`{"n":"x","text":"` + strings.Repeat("x", upcaster.KeptDataBytes) + `"}`)
	report, err := reportOn(t, r, func(yield func(firn.Event, error) bool) {
		for i := range upcaster.CountsMax + 3 {
			if !yield(firn.Event{Stream: "s", Position: 1, Type: fmt.Sprint("X", i)}, nil) {
				return
			}
		}
		if !yield(firn.Event{Stream: "s", Position: 2, Type: "T", ContentType: firn.JSON, Data: big}, nil) {
			return
		}
		yield(firn.Event{Stream: "s", Position: 3, Type: "T", ContentType: firn.JSON, Data: []byte(strings.Replace(string(big), `"n":"x"`, `"n":"1"`, 1))}, nil)
	})
	if err != nil || len(report.Counts) != upcaster.CountsMax || report.Uncounted < 3 || len(report.Samples) != 0 {
		t.Fatalf("%d counts, %d uncounted, %d samples, %v", len(report.Counts), report.Uncounted, len(report.Samples), err)
	}
	if len(report.Failures) != 1 || report.Failures[0].Event.Data != nil || report.Failures[0].Event.Position != 2 {
		t.Errorf("failures: %.500v", report.Failures)
	}
}
