package erasure

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/jq"
	"github.com/firndb/firn/snapshot"
	"github.com/firndb/firn/upcaster"
)

// balances refuses a subject's erasure that would change what a fold's constraints protect. No
// constraint checks an erasure, so it would make or destroy money for good. Names may change.
type balances struct {
	folds     map[string]*snapshot.Declared // by category
	reads     map[string]jq.Reads           // likewise
	upcasters *upcaster.Registry            // nil: they cannot be run
	toReplay  map[string]*replay            // by stream
}

// newBalances leaves out folds that cannot be read. Their streams take no appends.
func (t *target) newBalances() *balances {
	b := &balances{folds: map[string]*snapshot.Declared{}, reads: map[string]jq.Reads{}, toReplay: map[string]*replay{}}
	protections, _ := t.engine.Protections()
	for category, p := range protections {
		var body struct{ Source string }
		if d, found := t.engine.Definition(command.ClassFold, p.Constrained); !found || json.Unmarshal(d.Body, &body) != nil {
			continue
		}
		if fold, err := snapshot.Parse([]byte(body.Source), firn.DecimalNumbers); err == nil {
			b.folds[category], b.reads[category] = fold, fold.ReadsWithoutUnique()
		}
	}
	if len(b.folds) > 0 {
		b.upcasters = t.registry()
	}
	return b
}

// note keeps the change of a stored or scheduled event for checkBalances, unless the fold cannot see it.
func (b *balances) note(ctx context.Context, c *change, scheduled bool) {
	fold := b.folds[firn.Category(c.Stream)]
	if fold == nil || scheduled && fold.HasOnlyUnique() {
		return
	}
	pair := b.pairOf(ctx, c)
	if !scheduled && !seesChange(fold, &pair) {
		return
	}
	r := b.toReplay[c.Stream]
	if r == nil {
		r = &replay{stream: c.Stream, fold: fold, reads: b.reads[firn.Category(c.Stream)], changed: map[firn.Revision]bool{}, cause: pair.cause}
		b.toReplay[c.Stream] = r
	}
	if scheduled {
		r.scheduled = append(r.scheduled, pair)
	} else {
		r.changed[c.Revision] = true
	}
}

func (t *target) checkBalances(ctx context.Context, now time.Time) error {
	for _, stream := range slices.Sorted(maps.Keys(t.balances.toReplay)) {
		r := *t.balances.toReplay[stream] // a copy, so that its states are not kept
		err := r.run(ctx, t, t.engine.Sight(now))
		if ctx.Err() != nil { // upcast has taken that for the event's fault
			return ctx.Err()
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (b *balances) pairOf(ctx context.Context, c *change) eventPair {
	cause := fmt.Sprintf("%.200s of an event of the type %q", strings.Join(c.fields, ", "), c.Type)
	return eventPair{b.upcast(ctx, *c.original), b.upcast(ctx, c.Event), cause}
}

// upcast returns the event as it is stored, with a Fault, if a step fails.
func (b *balances) upcast(ctx context.Context, e firn.Event) firn.Event {
	if b.upcasters == nil {
		return e
	}
	if _, err := b.upcasters.Upcast(ctx, &e); err != nil && !errors.As(err, &e.Fault) {
		e.Fault = firn.Errorf(firn.ErrProgram, "%v", err)
	}
	return e
}

// seesChange reports whether a fold's rule may tell two events apart.
func seesChange(fold *snapshot.Declared, e *eventPair) bool {
	if e.stored.Fault != nil || e.erased.Fault != nil {
		return true
	}
	rule := fold.Program(&e.stored)
	if rule == nil {
		return fold.HasRule(&e.stored)
	}
	was, errStored := snapshot.EventFor(rule, &e.stored)
	is, errErased := snapshot.EventFor(rule, &e.erased)
	return errStored != nil || errErased != nil || !reflect.DeepEqual(was, is)
}
