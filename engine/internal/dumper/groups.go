package dumper

import (
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/dump"
)

func (d *printer) group(l *dump.Line, key, value []byte) error {
	name, rest, ok := keys.ParseGroupKey(key)
	if !ok {
		return keys.DamagedKey(key)
	}
	l.Text("group", name)
	var a command.Aside
	switch rest[0] {
	case keys.GroupKindProgress:
		g, err := keys.ParseGroupProgress(key, value)
		if err != nil {
			return err
		}
		settlement(l, g.Created, g.Step, g.Through, g.Open, &g.Counts, g.Hidden)
		l.Uint("reached", uint64(g.Reached))
	case keys.GroupKindAside:
		if !keys.ParseAsideKey(rest, &a) {
			return keys.DamagedKey(key)
		}
		v, err := keys.ParseAside(key, value)
		if err != nil {
			return err
		}
		d.aside(l, &v)
	case keys.GroupKindHolder:
		state, position, err := keys.ParseHolder(key, value)
		if err != nil {
			return err
		}
		l.Kind = "group-held"
		l.Text("stream", string(rest[1:]))
		l.Uint("state", uint64(state))
		l.Uint("position", uint64(position))
	case keys.GroupKindDue:
		if !keys.ParseDueKey(rest, &a) {
			return keys.DamagedKey(key)
		}
		l.Kind = "group-due"
		l.Time("due", record.Time(int64(a.Due)))
		l.Uint("position", uint64(a.Position))
		l.Text("stream", string(a.Stream))
	default:
		return keys.DamagedKey(key)
	}
	return nil
}

// settlement shows the progress of a group.
func settlement(l *dump.Line, created firn.Position, step uint64, through firn.Position, open []firn.Position, c *command.Counts, hidden uint64) {
	l.Uint("created", uint64(created))
	l.Uint("step", step)
	l.Uint("through", uint64(through))
	list := make([]uint64, len(open))
	for i, p := range open {
		list[i] = uint64(p)
	}
	l.Uints("open", list)
	l.Uint("due", c.Due)
	l.Uint("retrying", c.Retrying)
	l.Uint("parked", c.Parked)
	l.Uint("waiting", c.Waiting)
	if hidden > 0 {
		l.Uint("hidden", hidden)
	}
}

func (d *printer) aside(l *dump.Line, a *command.Aside) {
	l.Kind = "group-aside"
	state := "due"
	if a.State == command.AsideParked {
		state = "parked"
	}
	l.Text("state", state)
	l.Uint("position", uint64(a.Position))
	l.Text("stream", string(a.Stream))
	l.Uint("revision", a.Revision)
	l.Flag("holds", a.Holds)
	l.Flag("replay", a.Replay)
	l.Uint("attempts", uint64(a.Attempts))
	l.Time("due", moment(a.Due))
	l.Time("parked", moment(a.Parked))
	l.Text("reason", string(a.Reason))
}

func moment(micros uint64) (t time.Time) {
	if micros > 0 {
		t = record.Time(int64(micros))
	}
	return t
}
