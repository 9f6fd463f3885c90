package dryrun

import (
	"context"
	"errors"
	"iter"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/wire"
)

// HidingStore is what [CompareHiding] reads.
type HidingStore interface {
	Events
	Status(ctx context.Context, address string) (wire.ClusterStatus, error)
	Groups(ctx context.Context) ([]firn.Group, error)
	Load(ctx context.Context, q firn.LoadQuery) (firn.Loaded, error)
	Snapshots(ctx context.Context, stream string) iter.Seq2[wire.SnapshotInfo, error]
	GroupInfo(ctx context.Context, name string) (firn.GroupInfo, error)
	Parked(ctx context.Context, name string) iter.Seq2[firn.ParkedEvent, error]
}

// Hiding is a change that hides the first events of some streams of one category.
type Hiding struct {
	Life    firn.Life // a delete, a tombstone, a truncation or limits
	Streams []HiddenEvents
	Sampled bool // more streams lose events
	Quick   bool // each view replays only a few events
}

// HiddenEvents are those of a stream before a revision.
type HiddenEvents struct {
	Stream  string
	Before  firn.Revision
	Visible uint64 // the stream's events before the change
}

func (h *Hiding) deletes() bool { return h.Life == firn.Delete{} || h.Life == firn.Tombstone{} }

// hidingComparison is one call of [CompareHiding].
type hidingComparison struct {
	*comparison
	hiding *Hiding
	db     HidingStore
}

// CompareHiding computes what hiding events does to states, groups and views. What cannot be computed,
// also because the context ends, becomes an [Unchecked] finding.
func CompareHiding(ctx context.Context, store HidingStore, h *Hiding, inForce []firn.Definition, o Options) (*Effects, error) {
	same, err := newComparison(&Change{InForce: inForce}, o)
	if err != nil {
		return nil, err
	}
	c := &hidingComparison{same, h, store}
	c.Notes = append(c.Notes, c.before.notes...)
	if len(h.Streams) > 0 {
		c.try("states", c.compareStates(ctx))
		c.try("groups", c.findUnhandled(ctx))
		c.compareViews(ctx)
	}
	return &c.Effects, nil
}

func (c *hidingComparison) try(subject string, err error) {
	if err != nil {
		c.Findings = append(c.Findings, Unknown(subject, err))
	}
}

// Unknown returns the finding for an effect that could not be computed.
func Unknown(subject string, err error) Finding {
	return Finding{Kind: Unchecked, Subject: subject, Harmful: true, Text: "could not count the effect: " + reasonOf(err)}
}

func reasonOf(err error) string {
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, firn.ErrTimeout) {
		return "it timed out; increase --timeout"
	}
	return err.Error()
}

// eachHidden calls do for the wanted streams, and reports whether they are only a sample. It stops early
// rather than use up the time of the other findings.
func (c *hidingComparison) eachHidden(wanted func(stream string) bool, do func(HiddenEvents) error) (sampled bool, _ error) {
	const streamsMin = 10
	begun, done := time.Now(), 0
	for _, h := range c.hiding.Streams {
		if !wanted(h.Stream) {
			continue
		}
		if done++; done > streamsMin && time.Since(begun) > sampleLasts/2 {
			return true, nil
		}
		if err := do(h); err != nil {
			return false, err
		}
	}
	return c.hiding.Sampled, nil
}

func (c *hidingComparison) touches(wanted func(stream string) bool) bool {
	return slices.ContainsFunc(c.hiding.Streams, func(h HiddenEvents) bool { return wanted(h.Stream) })
}
