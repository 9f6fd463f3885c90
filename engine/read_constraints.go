package engine

import (
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/schedules"
	"github.com/firndb/firn/engine/record"
)

// Protections has the categories that are permanent or have constraints. It must not be changed.
type Protections = lookup.Protections

// Protections returns those in force, and the value of [command.Checked.Defined] for them. A call
// costs almost nothing.
func (e *Engine) Protections() (Protections, firn.Position) {
	d := e.store.State().Definitions
	return d.Protections(), d.StatesAt
}

// StreamEnd describes a stream to whoever makes a [command.Verdict] for it.
type StreamEnd struct {
	Base    command.Base
	Empty   bool // it was never written, or is deleted or tombstoned
	Limited bool // it has its own retention policy
}

// End returns the end of a stream.
func (s Sight) End(stream string) (end StreamEnd, err error) {
	err = s.withReader(func(l *lookup.Reader) error {
		st, err := l.Status(stream, lookup.Bound{Position: s.Head(), Time: record.Micros(s.now)})
		end = endOf(&st)
		return err
	})
	return end, err
}

func endOf(st *lookup.Status) StreamEnd {
	end := StreamEnd{Base: command.Base{Next: st.Next}, Empty: st.Next == 0 || st.State != firn.Live}
	if st.Life != nil {
		end.Base.Life, end.Limited = st.Life.Position, st.Life.MaxAge > 0 || st.Life.MaxCount > 0
	}
	return end
}

// Firings returns what each firing of a Fire would append; nothing if it is refused or its schedule has
// changed. erasures is the value of [command.Checked.Erasures] for verdicts on these writes.
func (e *Engine) Firings(fire *command.Fire) (due []DueSchedule, erasures uint64, _ error) {
	end, err := e.Sight(time.Time{}).End(firn.ErasuresStream)
	if err != nil {
		return nil, 0, err
	}
	due = make([]DueSchedule, len(fire.Firings))
	return due, end.Base.Next, e.store.ReadSchedules(func(r *schedules.Reader) (err error) {
		for i := 0; i < len(due) && err == nil; i++ {
			due[i], err = r.DueOf(fire.Firings[i], fire.Dated)
		}
		return err
	})
}
