package apply

import (
	"cmp"
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/record"
)

// copyParts evaluates a part of another store's log and writes it.
func (a *Applier) copyParts(micros int64, item *command.Copy) (command.Result, error) {
	if err := a.needVersion3("a copy"); err != nil {
		return command.Result{}, err
	}
	if err := checkActor(item.Actor); err != nil {
		return command.Result{}, err
	}
	if n := len(item.Parts); n == 0 || n > firn.AppendEventsMax {
		return command.Result{}, firn.Errorf(firn.ErrInvalid, "the copy has %d parts; it must have 1 to %d", n, firn.AppendEventsMax)
	}
	a.writes = a.writes[:0]
	for i := range item.Parts {
		if err := a.checkPart(&item.Parts[i]); err != nil {
			return command.Result{}, err
		}
		s, err := a.state(item.Parts[i].Stream)
		if err != nil {
			return command.Result{}, err
		}
		a.writes = append(a.writes, s)
	}
	last := len(item.Parts) - 1
	if d, err := record.ParseDraft(item.Parts[last].Record); err == nil {
		if h, err := a.storedWithID(a.writes[last], uint64(item.Parts[last].Revision), d.ID); h != nil || err != nil {
			return h.repetition(), err
		}
	}
	if err := a.evaluateParts(item.Parts); err != nil {
		return command.Result{}, err
	}
	for i := range item.Parts {
		p := &item.Parts[i]
		at := max(min(cmp.Or(p.Micros, micros), micros), a.progress.Time, 1)
		if err := a.writePart(a.writes[i], at, item.Actor, p); err != nil {
			return command.Result{}, err
		}
	}
	return a.headResult(), nil
}

// copiedRevisionMax leaves a stream room to grow within a signed 64-bit number.
const copiedRevisionMax = 1 << 62

func (a *Applier) checkPart(p *command.Part) error {
	stream := string(p.Stream)
	switch {
	case len(p.Steps) > 0 && len(p.Record) > 0:
		return firn.Errorf(firn.ErrInvalid, "a part for the stream %.64q has both an event and changes", stream)
	case len(p.Steps) > 0:
		return a.checkSteps(stream, p.Steps)
	case p.Revision > copiedRevisionMax:
		return firn.Errorf(firn.ErrInvalid, "revision %d of the stream %.64q is too high; the limit is 2^62", p.Revision, stream)
	}
	if err := firn.CheckWritable(stream); err != nil && stream != command.OriginStream {
		return err
	}
	if len(p.Record) == 0 {
		return nil
	}
	d, err := record.ParseDraft(p.Record)
	if err != nil {
		return firn.Errorf(firn.ErrInvalid, "invalid event for stream %.64q: %v", stream, err)
	}
	if err := d.CheckAnyType(); err != nil {
		return err
	}
	return d.Tags.Check()
}

// evaluateParts evaluates each part on the state that those before it would leave.
func (a *Applier) evaluateParts(parts []command.Part) error {
	after := map[*streamState]streamState{}
	for i := range parts {
		p := &parts[i]
		s, seen := after[a.writes[i]]
		if !seen {
			s = *a.writes[i]
		}
		if err := a.checkProtectedPart(&s, p); err != nil {
			return err
		}
		switch revision := uint64(p.Revision); {
		case s.tombstoned():
			return s.evaluate(&command.Write{})
		case len(p.Steps) > 0:
			if _, ends := p.Steps[len(p.Steps)-1].Life.(firn.Tombstone); ends {
				s.life = &keys.Life{Tombstoned: a.progress.Head + 1}
			}
		case revision < s.next, revision > s.next && firn.IsSystem(s.name):
			return (&firn.ConflictError{Stream: s.name, Expected: lookup.EndingBefore(revision), Actual: lookup.EndingBefore(s.next)}).Err()
		case len(p.Record) > 0:
			s.next = revision + 1
		default:
			s.next = revision
		}
		after[a.writes[i]] = s
	}
	return nil
}

func (a *Applier) writePart(s *streamState, micros int64, actor []byte, p *command.Part) error {
	if err := a.sealIfFull(); err != nil {
		return err
	}
	if len(p.Steps) > 0 {
		return a.writeSteps(s, micros, actor, p.Steps...)
	}
	if uint64(p.Revision) > s.next {
		if err := a.skipTo(s, micros, actor, uint64(p.Revision)); err != nil {
			return err
		}
	}
	if len(p.Record) == 0 {
		return nil
	}
	return a.encodedEvent(s, &record.Node{Time: micros, Count: 1, Actor: actor}, p.Record)
}

const (
	typePlaceholder = "$gap"
	placeholdersMax = 256
)

// skipTo truncates a stream before a revision past its end, and makes that its next
// one. A hidden placeholder takes the revision before it. So a stream's last revision
// is always that of an event, and every missing revision has a position to resolve to.
//
// Within a layer, revisions are dense. If the open layer has the stream, a short gap
// is filled with placeholders, and a long one seals the layer.
func (a *Applier) skipTo(s *streamState, micros int64, actor []byte, next uint64) error {
	truncation := command.Step{ID: a.nextID(), Life: firn.Truncate{Before: firn.Revision(next)}, Metadata: []byte(command.GapNote)}
	if err := a.writeSteps(s, micros, actor, truncation); err != nil {
		return err
	}
	if _, open := a.tail.Stream(s.name); !open || next-s.next > placeholdersMax {
		a.sealNow = open
		if err := a.sealIfFull(); err != nil {
			return err
		}
		if s.next == 0 && next > 1 { // event counts a stream at its revision 0
			a.progress.Totals.Streams++
		}
		s.next = next - 1
	}
	for s.next < next {
		if err := a.systemEvent(s, micros, actor, firn.Draft{ID: a.nextID(), Type: typePlaceholder}); err != nil {
			return err
		}
	}
	return nil
}

// nextID returns an id for the next event that follows from its position.
func (a *Applier) nextID() firn.ID {
	id := firn.ID(a.identity.History)
	binary.BigEndian.PutUint64(id[8:], uint64(a.progress.Head)+1)
	return firn.DeriveID(id, 0)
}
