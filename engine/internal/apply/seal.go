package apply

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/internal/testing/planted"
)

// writeChunk writes the o value for the places of the open layer that start
// with from.
func (a *Applier) writeChunk(from int) error {
	to := min(from+keys.ChunkEvents, len(a.tail.Records))
	a.value = a.tail.Chunk(from, to).Append(a.value[:0])
	a.key = keys.AppendChunkKey(a.key[:0], a.tail.Layer, a.tail.First+firn.Position(from))
	return a.set(a.key, a.value)
}

// continuedMin is the number of long-lived streams from which seeks matter. With fewer, each
// seek finds over a hundred events.
const continuedMin = 1024

// layerSize returns the size at which the open layer is full. A load takes a seek in each
// layer of its stream, so a layer of long-lived streams gets twice the size. That saves
// nothing if their events are so rare that they would still be in different layers.
func (a *Applier) layerSize() (events, bytes int) {
	t, events, bytes := a.tail, a.settings.LayerEvents, a.settings.LayerBytes
	longLived := t.Continued >= continuedMin && 2*t.Continued >= len(t.Streams)
	if a.version >= command.Version3 && longLived && len(t.Records) >= 2*len(t.Streams) {
		events, bytes = min(2*events, keys.LayerEventsMax), min(2*bytes, keys.LayerBytesMax)
	}
	return events, bytes
}

// sealIfFull seals the open layer if it is full, or if a scavenge wants it
// sealed. It is called between two items, so that no append is divided between
// layers. Its decision depends only on what was applied, so it is the same on
// every replica.
func (a *Applier) sealIfFull() error {
	t := a.tail
	events, bytes := a.layerSize()
	if len(t.Records) < events && t.Bytes < bytes && !a.sealNow {
		if len(t.Records) >= events-events/8 || t.Bytes >= bytes-bytes/8 {
			t.SortAhead()
		}
		return nil
	}
	a.sealNow = false
	if rest := len(t.Records) % keys.ChunkEvents; rest > 0 {
		if err := a.writeChunk(len(t.Records) - rest); err != nil {
			return err
		}
	}
	s := keys.Layer{
		Number: t.Layer, First: t.First, Last: a.progress.Head,
		FirstTime: t.FirstTime, LastTime: a.progress.Time,
		Bytes: uint64(t.Bytes), Parts: keys.IDParts(len(t.IDs)),
	}
	if planted.Is(planted.LayerSealedShort) { // with one event too few
		s.Last--
	}
	if err := a.writeIDs(&s); err != nil {
		return err
	}
	a.key = keys.AppendLayerKey(a.key[:0], keys.PrefixLayer, s.Number)
	a.value = s.Append(a.value[:0], [32]byte(t.Digest.Sum(nil)), &t.Summary)
	if err := a.set(a.key, a.value); err != nil {
		return err
	}
	a.sealed = append(a.sealed, s)
	a.pending = append(a.pending, t)
	a.progress.Layer++
	a.progress.First = a.progress.Head + 1
	a.tail = t.Next()
	if uint64(a.progress.Head) > a.settings.Window {
		a.window.Drop(a.progress.Head - firn.Position(a.settings.Window))
	}
	return nil
}

// writeIDs writes the layer's table of ids, part by part.
func (a *Applier) writeIDs(s *keys.Layer) error {
	for part, entries := range a.tail.IDTable(s.Parts) {
		a.key = keys.AppendIDsKey(a.key[:0], s.Number, part)
		a.value = keys.AppendIDs(a.value[:0], entries)
		if err := a.set(a.key, a.value); err != nil {
			return err
		}
	}
	return nil
}
