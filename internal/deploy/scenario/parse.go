// Package scenario runs the tests of firn test: given these events, expect these answers. Each test has
// an embedded node of its own, so the answers come from the code that gives them in production.
package scenario

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/encoding/appendline"
	"github.com/firndb/firn/internal/encoding/jsonvalue"
	"github.com/firndb/firn/internal/encoding/rawjson"
	"github.com/firndb/firn/internal/encoding/strictyaml"
	"github.com/firndb/firn/internal/encoding/times"
)

// Test is one test, with the definitions that it is about.
type Test struct {
	Name string

	place       string
	definitions []firn.Definition
	states      stateSchemas
	given       []given
	steps       []step
}

// given is an event that is stored before the definitions are made.
type given struct {
	place string
	time  time.Time
	write firn.Write
}

// step is an expectation, an append or an erasure.
type step struct {
	place   string
	kind    string // one of stepKinds
	subject string // the stream, view, statement or tag
	fold    string
	want    any
	failed  uint64 // rows that the view may lack

	writes    []firn.Write // of an append
	isRefused bool
	refusedBy string // the constraint; "": anything that makes the append invalid
}

// stepKinds has the keys of each kind of step, the one that names it first.
var stepKinds = [][]string{
	{"state", "fold", "equals"}, {"rows", "failed", "equals"}, {"sql", "equals"}, {"events", "equals"}, {"append", "refused"}, {"erase"},
}

// firstTime is that of a test's first event, unless it has its own. Each other one is a second later
// than the one before.
var firstTime = time.Date(2020, time.January, 1, 0, 0, 0, 0, time.UTC)

// Parse reads the tests of a set. The error is an ErrInvalid that names each fault with its file and line.
func Parse(set *deploy.Set) (all []*Test, _ error) {
	faults, definitions := []error{set.CheckAlone()}, set.Definitions()
	states := stateSchemasOf(set)
	for _, d := range set.Tests {
		t := &Test{place: d.Place(d.Root), definitions: definitions, states: states}
		t.Name, _ = d.Text(d.Get(deploy.TestKey), "the name of a test")
		if n := d.Get("given"); n != nil {
			for _, event := range d.Items(n, "given") {
				t.parseEvent(d, event)
			}
		}
		if n := d.Get("expect"); n != nil {
			for _, item := range d.Items(n, "expect") {
				t.steps = append(t.steps, parseStep(d, item))
			}
		}
		if d.Count() == 0 && !slices.ContainsFunc(t.steps, func(s step) bool { return s.kind != "erase" }) {
			d.Fault(d.Root, "the test expects nothing; under expect, list a state, rows, sql, events or append")
		}
		all, faults = append(all, t), append(faults, d.Faults())
	}
	if err := errors.Join(faults...); err != nil {
		return nil, firn.Errorf(firn.ErrInvalid, "%v", err)
	}
	return all, nil
}

// parseEvent takes what a line of firn append --stdin has, and the time at which the event is stored.
func (t *Test) parseEvent(d *deploy.Document, n *strictyaml.Node) {
	g, before := given{place: d.Place(n), time: firstTime}, time.Time{}
	if len(t.given) > 0 {
		before = t.given[len(t.given)-1].time
		g.time = before.Add(time.Second)
	}
	line := *n
	line.Content = nil
	for _, e := range d.Entries(n, "an event") {
		if e.Key != "time" {
			line.Content = append(line.Content, e.At, e.Value)
			continue
		}
		var err error
		if g.time, err = times.Parse("time", e.Value.Value); err != nil {
			d.Fault(e.Value, "%v", err)
		} else if g.time.Before(before) {
			d.Fault(e.Value, "the time is before that of the event above, %s; list events in the order in which they are stored", before.Format(time.RFC3339))
		}
	}
	var ok bool
	if g.write, ok = parseWrite(d, &line, "a given"); ok {
		t.given = append(t.given, g)
	}
}

// parseWrite takes what a line of firn append --stdin has. It reports false if that is no mapping.
func parseWrite(d *deploy.Document, n *strictyaml.Node, which string) (firn.Write, bool) {
	text, ok := d.JSON(n, rawjson.DepthMax)
	if !ok || n.Tag != "!!map" {
		return firn.Write{}, false
	}
	parsed, err := appendline.Parse(text, appendline.Line{Write: firn.Write{Expect: firn.Any}})
	if err == nil && parsed.Check {
		err = errors.New("this is not an event; an event has a stream, a type and data")
	}
	if err == nil && (parsed.ExpectGiven || parsed.UnlessHas != nil) {
		err = fmt.Errorf("%s event cannot have an expected revision or a condition; remove expect and unless_has", which)
	}
	if err != nil {
		d.Fault(n, "%v", err)
	}
	return firn.To(parsed.Write.Stream, firn.Any, parsed.Draft), true
}

func parseStep(d *deploy.Document, n *strictyaml.Node) (s step) {
	entries := d.Entries(n, "an expectation")
	has := func(key string) bool {
		return slices.ContainsFunc(entries, func(e strictyaml.Entry) bool { return e.Key == key })
	}
	i := slices.IndexFunc(stepKinds, func(keys []string) bool { return has(keys[0]) })
	if i < 0 {
		d.Fault(n, "an expectation needs one of the keys state, rows, sql, events, append and erase, as in {state: order-1, equals: {total: 5}}")
		return s
	}
	keys := stepKinds[i]
	s = step{place: d.Place(n), kind: keys[0]}
	if slices.Contains(keys, "equals") && !has("equals") {
		d.Fault(n, "equals is required; set it to the expected result of %s", s.kind)
	}
	for _, e := range entries {
		if slices.Contains(keys, e.Key) {
			s.parseKey(d, e)
		} else {
			d.Fault(e.At, "unknown key %q; this expectation has %s", strictyaml.Clip(e.Key), strings.Join(keys, ", "))
		}
	}
	return s
}

func (s *step) parseKey(d *deploy.Document, e strictyaml.Entry) {
	switch e.Key {
	case "fold":
		s.fold, _ = d.Text(e.Value, e.Key)
	case "failed":
		if _, err := fmt.Sscanf(e.Value.Value, "%d\n", &s.failed); err != nil {
			d.Fault(e.Value, "failed must be a number of rows, not %s", strictyaml.Words(e.Value))
		}
	case "append":
		s.parseAppend(d, e.Value)
	case "refused":
		s.parseRefused(d, e.Value)
	case "equals":
		s.parseWant(d, e.Value)
	default:
		s.subject, _ = d.Text(e.Value, e.Key)
	}
}

func (s *step) parseWant(d *deploy.Document, n *strictyaml.Node) {
	if s.kind != "state" {
		for _, item := range d.Items(n, "equals") {
			if item.Tag != "!!map" {
				d.Fault(item, "each item of equals must be a mapping (name: value), not %s", strictyaml.Words(item))
			} else if len(item.Content) == 0 {
				d.Fault(item, "an item of equals is empty, so it would match anything")
			}
		}
	}
	text, ok := d.JSON(n, rawjson.DepthMax)
	if !ok {
		return
	}
	var err error
	if s.want, err = jsonvalue.Decode(text); err != nil {
		d.Fault(n, "%v", err)
	}
}
