package groups

import (
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/dump"
)

// Dump describes a g key and its value.
func Dump(l *dump.Line, key, value []byte) error {
	name, rest, ok := parseKey(key)
	if !ok {
		return keys.DamagedKey(key)
	}
	l.Text("group", name)
	var a command.Aside
	switch rest[0] {
	case kindProgress:
		g, err := ParseProgress(key, value)
		if err != nil {
			return err
		}
		DumpProgress(l, g.Created, g.Step, g.Through, g.Open, &g.Counts, g.Hidden)
		l.Uint("reached", uint64(g.Reached))
		if g.Since > 0 {
			l.Uint("since", uint64(g.Since))
		}
	case kindAside:
		if !parseAsideKey(rest, &a) {
			return keys.DamagedKey(key)
		}
		v, err := ParseAside(key, value)
		if err != nil {
			return err
		}
		DumpAside(l, &v)
	case kindHolder:
		state, position, err := ParseHolder(key, value)
		if err != nil {
			return err
		}
		l.Kind = "group-held"
		l.Text("stream", string(rest[1:]))
		l.Uint("state", uint64(state))
		l.Uint("position", uint64(position))
	case kindDue:
		if !parseDueKey(rest, &a) {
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

// DumpProgress shows the progress of a group.
func DumpProgress(l *dump.Line, created firn.Position, step uint64, through firn.Position, open []firn.Position, c *command.Counts, hidden uint64) {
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

var stateNames = map[command.AsideState]string{
	command.AsideDue: "due", command.AsideParked: "parked", command.AsideQueued: "queued", command.AsideAhead: "ahead", command.AsideDropped: "dropped",
}

// DumpAside shows an aside.
func DumpAside(l *dump.Line, a *command.Aside) {
	l.Kind = "group-aside"
	l.Text("state", stateNames[a.State])
	l.Uint("position", uint64(a.Position))
	l.Text("stream", string(a.Stream))
	l.Uint("revision", a.Revision)
	l.Flag("holds", a.Holds)
	l.Flag("replay", a.Replay)
	l.Flag("queued", a.Queued)
	l.Flag("settled", a.Settled)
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
