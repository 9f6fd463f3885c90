// Package hold decides which hidden events a scavenge leaves, because something still needs them.
//
// A [Holder] only says which events it has yet to process. [Take] does the rest: it finds those that are
// hidden, ends the holds that have lasted too long, and computes the bound that the leader writes into the
// scavenge's command. Nothing else is stored, so a hold costs nothing between two surveys.
//
// The bound includes the cutoff as of which the survey has looked. So a scavenge never removes what is
// hidden while the survey runs, however long that takes.
//
// This package may change in any release.
package hold

import (
	"context"
	"maps"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/record"
)

// Holder is something that needs events even if they are hidden.
type Holder struct {
	Kind, Name string
	Created    firn.Position // what was hidden by then is not held
	Keep       time.Duration // for so long after an event was hidden,
	NeedsSince time.Time     // or after this, if that is later: it may have had no need of the event before

	// Find passes the events that the holder needs to the search, each once. It may leave out visible ones.
	Find func(context.Context, *Search) error
}

// Options describe a survey.
type Options struct {
	Ages time.Time // by which the scavenge judges ages, also those of holds

	// EndsNow returns why the disks need the space of a hold, or "".
	EndsNow func(*firn.Hold) string

	After firn.Position // holders may leave out the events up to here; 0 for a scavenge

	Counts bool // no scavenge follows, so the events of holds that have expired are still held

	IsLarge func() // is called once the survey has taken more than a few milliseconds of work; may be nil
}

// The work of a survey is counted in events that it looks at, which does not depend on the load.
const (
	workLarge     = 20_000
	workPerHolder = 100
	workPerBatch  = 10
)

// Survey is what a scavenge must know about holds.
type Survey struct {
	Kept   *command.Kept // nil below [command.VersionHolds]
	Holds  []firn.Hold
	Losses []Loss // the caller must stop these holders before it scavenges
}

// Loss names the events that a holder needs, and that the scavenge removes all the same.
type Loss struct{ Kind, Name, What string }

// Take surveys the holds as of the head. It calls holders after it has noted the head, so that none is
// missed that exists by then.
func Take(ctx context.Context, e *engine.Engine, o Options, holders func() ([]Holder, error)) (Survey, error) {
	if e.ClusterVersion() < command.VersionHolds {
		return Survey{}, nil
	}
	sight := e.Sight(o.Ages)
	b := &bound{Kept: command.Kept{
		Cutoff:     command.Cutoff{Position: sight.Head(), Micros: record.Micros(o.Ages)},
		Categories: map[string]command.Cutoff{}, Streams: map[string]uint64{},
	}}
	survey := Survey{Kept: &b.Kept}
	if !sight.MayHide() {
		return survey, nil
	}
	all, err := holders()
	if err != nil {
		return Survey{}, err
	}
	work := 0
	worked := func(events int) {
		if work += events; work > workLarge && o.IsLarge != nil {
			o.IsLarge()
		}
	}
	for _, h := range all {
		worked(workPerHolder)
		s, err := search(ctx, e, sight, &h, &o, b, worked)
		if err != nil {
			return Survey{}, err
		}
		if s.hold.Events > 0 {
			survey.Holds = append(survey.Holds, s.hold)
		}
		if s.lost.events > 0 {
			survey.Losses = append(survey.Losses, Loss{h.Kind, h.Name, s.lost.describe(s.why)})
		}
	}
	return survey, nil
}

// namesBytesMax limits the names of streams in a bound, and likewise those of categories. The event that
// records the scavenge keeps them for ever.
const (
	namesBytesMax = 64 << 10
	nameOverhead  = 8
)

// bound builds a [command.Kept].
type bound struct {
	command.Kept
	streamBytes, categoryBytes int
}

func (b *bound) clone() bound {
	c := *b
	c.Categories, c.Streams = maps.Clone(b.Categories), maps.Clone(b.Streams)
	return c
}

// keep adds an event that was not hidden at a cutoff. If too many streams are named, all events of its
// category stay that were hidden after that.
func (b *bound) keep(e engine.Place, after command.Cutoff) {
	if first, named := b.Streams[e.Stream]; named {
		b.Streams[e.Stream] = min(first, e.Revision)
		return
	}
	if b.streamBytes < namesBytesMax {
		b.streamBytes += len(e.Stream) + nameOverhead
		b.Streams[e.Stream] = e.Revision
		return
	}
	category := firn.Category(e.Stream)
	if _, named := b.Categories[category]; !named && b.categoryBytes < namesBytesMax {
		b.categoryBytes += len(category) + nameOverhead
	} else if !named {
		category = ""
	}
	if other, named := b.Categories[category]; named {
		after = after.Earliest(other)
	}
	b.Categories[category] = after
}
