package dumper

import (
	"encoding/binary"

	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/internal/dump"
)

func outline(l *dump.Line, key, value []byte) error {
	layer, of, rest, ok := keys.ParseOutlineKey(key)
	if !ok {
		return keys.DamagedKey(key)
	}
	l.Uint("layer", uint64(layer))
	switch of {
	case keys.OutlineOfLayer:
		o, err := keys.ParseOutline(key, value)
		l.Uint("removed", uint64(o.Removed))
		l.Flag("unpruned", o.Unpruned)
		return err
	case keys.OutlineOfTimes:
		times, err := keys.ParseTimes(key, value)
		l.Uint("first", binary.BigEndian.Uint64(rest))
		l.Uint("times", uint64(len(times)))
		return err
	}
	run, err := keys.ParseOutlinedRun(key, value)
	if err != nil {
		return err
	}
	l.Text("stream", string(rest))
	l.Uint("first_revision", run.First)
	l.Uint("events", uint64(len(run.Places)))
	l.Uint("removed", uint64(run.Removed))
	return nil
}

func objectKey(l *dump.Line, key, value []byte) error {
	if len(key) > 1 && key[1] == keys.ObjectOfLayer {
		layer, o, err := keys.ParseObject(key, value)
		object(l, layer, &o)
		return err
	}
	r, err := keys.ParseRetired(key, value)
	l.Uint("layer", uint64(r.Layer))
	l.Text("name", r.Name)
	l.Uint("retired_at_index", r.Index)
	return err
}

func object(l *dump.Line, layer uint32, o *command.Object) {
	l.Uint("layer", uint64(layer))
	l.Text("name", o.Name)
	l.Uint("bytes", uint64(o.Bytes))
	l.Uint("through", uint64(o.Through))
	l.Uint("removed", uint64(o.Removed))
}

func archiveState(l *dump.Line, key, value []byte) error {
	a, err := keys.ParseArchive(key, value)
	l.Uint("layers", uint64(a.Layers))
	l.Uint("boundary", uint64(a.Boundary))
	l.Uint("epoch", a.Epoch)
	l.Uint("purged", uint64(a.Purged))
	return err
}
