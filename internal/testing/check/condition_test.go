//go:build integration

package check_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/check"
)

// TestConditionChecks gives wrong answers about a log of two events with the tag x.
func TestConditionChecks(t *testing.T) {
	x := firn.Match{{Tags: []string{"x"}}}
	// do records an append with a condition, but lets the store judge another one.
	do := func(p *past, asked, judged firn.Position, answer func(error) error) {
		d := draft()
		d.Tags = []string{"x"}
		w := firn.To("a-1", firn.Any, d)
		op := p.h.Append(1, []firn.Write{w, firn.UnlessSince(x, firn.Mark{At: asked})})
		told, err := p.db.Append(t.Context(), w, firn.UnlessSince(x, firn.Mark{At: judged}))
		op.Appended(told, answer(err))
	}
	truly := func(err error) error { return err }
	show := func(p *past, events int, mark firn.Position) {
		p.h.Read(2, firn.Query{Match: x, Mark: &firn.Mark{At: mark}}).Showed(p.log()[:events], nil)
	}
	for name, c := range map[string]struct {
		lie  func(*past)
		want []string
	}{
		"nothing is wrong":                 {func(p *past) { do(p, 1, 1, truly); show(p, 2, 2) }, nil},
		"a match is overlooked":            {func(p *past) { do(p, 1, 2, truly) }, []string{check.Condition}},
		"the same, and the answer is lost": {func(p *past) { do(p, 1, 2, func(error) error { return firn.ErrUnknown }) }, []string{check.Condition}},
		"a refusal without a match":        {func(p *past) { do(p, 2, 1, truly) }, []string{check.Culprit}},
		"a refusal names the second match": {func(p *past) { do(p, 0, 1, truly) }, []string{check.Culprit}},
		"a mark is ahead of its read":      {func(p *past) { show(p, 1, 2) }, []string{check.Prefix}},
		"a read is stale":                  {func(p *past) { show(p, 1, 1) }, []string{check.Behind}},
		"a refusal is stale": {func(p *past) {
			do(p, 0, 0, func(err error) error {
				failed, _ := errors.AsType[*firn.ConditionError](err)
				failed.Head--
				return err
			})
		}, []string{check.RealTime}},
		"a room is booked twice": {func(p *past) {
			d := check.Decider{Random: dice(1, 1)}
			room := d.Room()
			for range 2 {
				unguarded := d.Decide(room, nil)[:1]
				p.h.Append(1, unguarded).Appended(p.db.Append(t.Context(), unguarded...))
			}
		}, []string{check.Exclusive}},
	} {
		p := newPast(t)
		do(p, 0, 0, truly)
		do(p, 1, 1, truly)
		c.lie(p)
		if err := p.h.Check(p.log()); !slices.Equal(check.Broken(err), c.want) {
			t.Errorf("%s: found %v, want %q", name, err, c.want)
		}
	}
}
