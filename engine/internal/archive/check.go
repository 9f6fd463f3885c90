package archive

import (
	"bytes"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// Check reads all of an object from the bucket. It checks each event against its digest, and
// against the node's outline if there is one. The result reads the object from memory.
func (s *Store) Check(o command.Object, layer *keys.Layer) (pebbledb.Reader, error) {
	object := &table{object: o, remote: s.remote, caller: s.caller, whole: true}
	found, err := OutlineOf(object, layer, func(key, stored []byte, _ string, n *record.Node, client []byte) error {
		if record.DigestOf(client) != n.Digest {
			return keys.DamagedValue(key, stored)
		}
		return nil
	})
	if err == nil {
		err = found.checkChunks(object)
	}
	if err == nil && found.Removed != o.Removed {
		err = firn.Errorf(firn.ErrDamaged, "it lacks %d events instead of %d", found.Removed, o.Removed)
	}
	if err != nil && !IsOwn(err) {
		return nil, damaged("the object %s does not match layer %d: %v", o.Name, layer.Number, err)
	}
	if err != nil {
		return nil, err
	}
	return object, found.compare(s.local)
}

// checkChunks checks that a layer's o keys name each event.
func (o *Outline) checkChunks(db pebbledb.Reader) error {
	for p := o.Layer.First; p <= o.Layer.Last; p += keys.ChunkEvents {
		chunk, err := layers.ReadChunk(db, o.Layer, p)
		if err != nil {
			return err
		}
		for at := p; at <= min(p+keys.ChunkEvents-1, o.Layer.Last); at++ {
			if !chunk.Covers(at) || !o.has(chunk, at) {
				return firn.Errorf(firn.ErrDamaged, "its list of events is wrong at position %d", at)
			}
		}
	}
	return nil
}

func (o *Outline) has(chunk *keys.Chunk, p firn.Position) bool {
	stream, revision := chunk.At(p)
	run := o.Runs[stream]
	return run != nil && revision >= run.First && revision < run.End() && run.Places[revision-run.First] == uint32(p-o.Layer.First)
}

// compare compares positions and times with a node's outline, if it has one.
func (o *Outline) compare(db pebbledb.Reader) error {
	return eachOfLayer(db, keys.PrefixOutline, o.Layer.Number, func(key, value []byte) error {
		same := true
		switch _, of, rest, _ := keys.ParseOutlineKey(key); of {
		case keys.OutlineOfTimes:
			from := 0
			for from < len(o.Times) && !bytes.Equal(key, keys.TimesKey(o.Layer.Number, o.Layer.First+firn.Position(from))) {
				from += keys.ChunkEvents
			}
			same = from < len(o.Times) && bytes.Equal(value, keys.AppendTimes(nil, o.Times[from:min(from+keys.ChunkEvents, len(o.Times))]))
		case keys.OutlineOfStream:
			stated, err := keys.ParseOutlinedRun(key, value)
			run := o.Runs[string(rest)]
			same = err == nil && run != nil && run.First == stated.First && slices.Equal(run.Places, stated.Places)
		}
		if !same {
			return keys.DamagedValue(key, value)
		}
		return nil
	})
}
