package schedules

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/internal/fixedtext/reasons"
	"github.com/firndb/firn/internal/testing/planted"
)

// Fingerprint identifies the definitions that can decide whether a schedule fires.
func Fingerprint(all *lookup.Definitions) (sum uint64) {
	for i := range all.List {
		if d := &all.List[i]; d.Class != command.ClassGroup && d.Class != command.ClassFold {
			sum = (sum + uint64(d.Position)) * 1099511628211
		}
	}
	return sum
}

func (a *Applier) fireAll(item *command.Fire) (ended []firn.ScheduleResult, err error) {
	if a.w.totals.Paused || item.Defined != a.log.Defined() {
		return nil, nil
	}
	for i, f := range item.Firings {
		s, err := a.w.Latest(f.Key)
		if err != nil {
			return nil, err
		}
		pending := s.pending() || s != nil && planted.Is(planted.CancelledFires)
		if !pending || s.Moved != f.Position || !s.accepts(&f, a.log.Clock()) {
			continue
		}
		a.log.BeginFiring(i)
		if s, err = a.fire(s, f.Refusal, f.Advance, item.Dated); command.IsStale(err) && !item.Dated {
			continue // as before command.VersionPeriods
		} else if command.IsStale(err) || command.IsUnchecked(err) {
			break // the leader searches or checks again; later ones may conflict with it, and must not overtake it
		} else if err != nil {
			return nil, err
		}
		ended = append(ended, s.result(givenKey(s.Key), a.log.Clock()))
	}
	return ended, nil
}

// fire appends the events of a schedule, or records why not. refusal, to and dated are the leader's.
func (a *Applier) fire(before *Schedule, refusal *firn.Error, to *command.Advance, dated bool) (_ *Schedule, err error) {
	s := *before
	s.State = firn.ScheduleFired
	var why *reason
	if refusal != nil {
		why = &reason{refusal.Kind, refusal.Message} // it is in the entry, so all nodes store the same
	} else if why, err = a.appendScheduled(before, to, dated); err != nil {
		return nil, err
	}
	if why != nil {
		own := firn.Draft{ID: firn.DeriveID(s.ID, s.Events), Type: firn.TypeScheduleFailed, CausationID: s.ID.String()}
		s.State, s.Reason = firn.ScheduleFailed, why.kind
		if why.kind == firn.ErrConflict {
			s.State, own.Type = firn.ScheduleSkipped, firn.TypeScheduleSkipped
		}
		a.w.put(reasonKey(s.Set), encodeText(why.text))
		if err := a.record([]byte(s.Actor), &s, own); err != nil {
			return nil, err
		}
	}
	s.Ended = a.log.Head()
	if why == nil && to != nil {
		a.advance(&s, to)
	}
	a.w.replace(before, &s)
	return &s, nil
}

// appendScheduled appends the events of a schedule, or returns the reason why not.
func (a *Applier) appendScheduled(s *Schedule, to *command.Advance, dated bool) (*reason, error) {
	for _, stream := range s.Streams { // first, because this node may have erased the writes then
		if err := a.log.CheckOpen(stream); err != nil {
			return a.reasonFor(err, nil)
		}
	}
	if s.Erased {
		return &reason{firn.ErrDeleted, reasons.EventsScavenged}, nil
	}
	writes, err := a.w.writes(s)
	if err != nil {
		return nil, err
	}
	if writes == nil {
		return nil, missing(s.Key, writesKey(s.Set))
	}
	if err := s.stamp(writes, to, dated); err != nil {
		return nil, err
	}
	done, err := a.log.Append(&command.Append{Actor: []byte(s.Actor), Writes: writes}, func() error { return a.whyStopped(s, writes) })
	if done.Repeated {
		return &reason{firn.ErrIDReused, reasons.AllStored(uint64(done.Position))}, nil
	}
	return a.reasonFor(err, writes)
}
