package dumper

import (
	"errors"

	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/erased"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/dump"
)

func (d *printer) erased(l *dump.Line, key, value []byte) error {
	r, err := erased.Parse(key, value)
	if err != nil {
		return err
	}
	l.Uint("step", uint64(r.Step))
	d.replacement(l, r.Stream, r.Record)
	return nil
}

func (d *printer) erase(l *dump.Line, item *command.Erase) {
	l.Text("command", "erase")
	l.Text("actor", string(item.Actor))
	l.Text("id", item.ID.String())
	l.Text("type", string(item.Type))
	l.Payload("data", item.Data, d.max)
	if len(item.Tombstone) > 0 {
		l.Text("tombstone", string(item.Tombstone))
	}
	if len(item.Tombstones) > 0 {
		l.Uint("tombstones", uint64(len(item.Tombstones)))
	}
	if len(item.Reasons) > 0 {
		l.Uint("reasons", uint64(len(item.Reasons)))
	}
	if item.Accepted {
		l.Flag("accepted", true)
	}
}

// replacements prints the events of a step of an erasure, and those of its schedules.
func (d *printer) replacements(item *command.Erase, of func(kind string) *dump.Line, print func(*dump.Line) error) (err error) {
	for _, r := range item.Events {
		l := of("replacement")
		d.replacement(l, string(r.Stream), r.Record)
		err = errors.Join(err, print(l))
	}
	for _, s := range item.Schedules {
		err = errors.Join(err, d.writes(s.Writes, of, print))
	}
	return err
}

func (d *printer) replacement(l *dump.Line, stream string, stored []byte) {
	l.Text("stream", stream)
	n, client, err := record.ParseNode(stream, stored)
	if err != nil {
		l.Damage = err.Error()
		return
	}
	l.Uint("revision", uint64(n.Revision))
	l.Uint("position", uint64(n.Position))
	d.encodedDraft(l, client)
}
