package rewrite

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// scavenges takes the list of scavenges back to the position. It also checks
// that only events were removed that are gone by the remaining scavenges.
func (c *cutter) scavenges() error {
	if len(c.before.Scavenges) == 0 {
		return nil
	}
	l := c.rw.LocalReader(c.before) // its own, because its iterator would still show what the cut removes
	defer l.Close()
	all, err := c.scavengesAsOf(l)
	if err != nil {
		return err
	}
	atCut := c.readerAtCut(all)
	defer atCut.Close()
	if err := c.checkArchivedGone(l, atCut); err != nil {
		return err
	}
	if err := c.checkRemoved(atCut); err != nil {
		return err
	}
	if len(all) == 0 {
		if err := c.batch.Delete(keys.Meta(keys.MetaSwept)); err != nil {
			return err
		}
		return c.batch.Delete(keys.Meta(keys.MetaScavenged))
	}
	if err := c.set(keys.Meta(keys.MetaScavenged), keys.AppendScavenges(nil, all)); err != nil {
		return err
	}
	return c.swept(all[len(all)-1].Position)
}

// scavengesAsOf returns the list as it was at the position. It builds the list
// from the events that record the scavenges, because later scavenges may have
// replaced earlier ones in the list.
func (c *cutter) scavengesAsOf(l *lookup.Reader) (all []keys.Scavenge, err error) {
	count, err := l.NextAt(firn.ScavengesStream, c.to)
	if err != nil {
		return nil, err
	}
	for revision := range count {
		p, err := l.PositionOf(firn.ScavengesStream, revision)
		if err != nil {
			return nil, err
		}
		event, err := l.StreamEventAt(firn.ScavengesStream, p)
		if err != nil {
			return nil, err
		}
		scavenge, err := scavengeOf(&event)
		if err != nil {
			return nil, err
		}
		if scavenge.Shared, err = l.NextAt(firn.CategoriesStream, p); err != nil {
			return nil, err
		}
		all = keys.WithScavenge(all, scavenge)
	}
	return all, nil
}

// swept records the newest remaining scavenge as the one whose events are
// removed, if that was recorded for a later one.
func (c *cutter) swept(newest firn.Position) error {
	key := keys.Meta(keys.MetaSwept)
	value, err := pebbledb.Get(c.db, key)
	if err != nil || value == nil {
		return err
	}
	p, err := keys.ParseNumber(key, value)
	if err != nil || firn.Position(p) <= newest {
		return err
	}
	return c.batch.Set(key, keys.AppendNumber(nil, uint64(newest)))
}

func (c *cutter) removedSince(stream string, r *keys.Removed) error {
	return firn.Errorf(firn.ErrInvalid, "as of position %d, the stream %.64q had visible events that were later scavenged and are not in this copy (the first is at position %d); use a backup from before the scavenge, or a later position",
		c.to, stream, r.Events[0].Position)
}

// scavengeOf returns the scavenge that an event records, but for Shared.
func scavengeOf(event *lookup.Event) (keys.Scavenge, error) {
	s := keys.Scavenge{Position: event.Node.Position}
	draft, err := record.ParseDraft(event.Client)
	if err == nil {
		s.Time, s.Kept, err = keys.ParseScavengedData(event.Node.Time, draft.Data)
	}
	if err != nil {
		return s, keys.DamagedRecord(&event.Node, event.Stream, err)
	}
	return s, nil
}

// holds lets them begin no later than the cut, whose positions are used again.
func (c *cutter) holds() error {
	if c.before.HoldsBegan.Position <= c.to {
		return nil
	}
	return c.set(keys.Meta(keys.MetaHolds), keys.AppendHoldsBegan(nil, command.Cutoff{Position: c.to, Micros: c.progress.Time}))
}
