package rewrite

import (
	"bytes"

	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// fetchedLayer is what a node needs of an object, besides its events, to make the layer local again.
type fetchedLayer struct {
	layer   *keys.Layer
	other   [][2][]byte // keys and values of the lists of positions, and of the remnants
	ids     *layers.Tail
	digests []record.Digest // by place
	bytes   uint64
}

func newFetchedLayer(layer *keys.Layer) *fetchedLayer {
	return &fetchedLayer{layer: layer, ids: layers.NewTail(layer.Number, layer.First), digests: make([]record.Digest, layer.Count())}
}

// fetch reads a layer's object. It writes the events to a table, except those that this node has swept.
func (rw *Rewriter) fetch(f *fetchedLayer, table pebbledb.TableWriter) error {
	kept, err := archive.SweptIn(rw.DB, f.layer.Number)
	if err != nil {
		return err
	}
	_, err = archive.Copy(rw.Archive.WholeLayer(f.layer.Number), f.layer, archive.Edits{Kept: kept}, func(key, value []byte) error {
		if key[0] != keys.PrefixEvent {
			return f.addOther(key, value)
		}
		if err := f.addEvent(key, value); err != nil {
			return err
		}
		return table.Set(key, value)
	})
	return err
}

func (f *fetchedLayer) addEvent(key, stored []byte) error {
	_, stream, _, _ := keys.ParseEventKey(key)
	n, client, err := record.ParseNode(stream, stored)
	if err != nil {
		return err
	}
	d, err := record.ParseDraft(client)
	if err != nil {
		return err
	}
	place := uint32(n.Position - f.layer.First)
	f.ids.AddIDs(string(stream), place, &d)
	f.digests[place] = n.Digest
	f.bytes += uint64(len(stored))
	return nil
}

func (f *fetchedLayer) addOther(key, value []byte) error {
	f.other = append(f.other, [2][]byte{bytes.Clone(key), bytes.Clone(value)})
	if key[0] != keys.PrefixRemoved {
		return nil
	}
	r, err := keys.ParseRemoved(key, value)
	if err != nil {
		return err
	}
	f.bytes += r.Bytes
	return nil
}

// restoreKeys is the edit that comes with the events. The layer still counts as dropped afterwards.
func (f *fetchedLayer) restoreKeys(c *change) error {
	if err := c.deleteAll(keys.PrefixRemoved); err != nil {
		return err
	}
	for _, pair := range f.other {
		if err := c.set(pair[0], pair[1]); err != nil {
			return err
		}
	}
	return nil
}

// makeLocal is the edit that restores the layer's ids and digest, and removes its outline. The object
// may be deleted once this node says that it has the layer, so a flush must follow at once.
func (f *fetchedLayer) makeLocal(c *change) error {
	c.move, c.idIndex = toDisk, keepIDIndex // restoreKeys has removed its file
	for part, entries := range keys.PartitionIDs(f.ids.IDs, f.layer.Parts) {
		if err := c.set(keys.AppendIDsKey(nil, f.layer.Number, uint16(part)), keys.AppendIDs(nil, entries)); err != nil {
			return err
		}
	}
	stored, _, _, err := readDigest(c.db, f.layer.Number)
	if err != nil {
		return err
	}
	if err := c.setDigest(digestOf(f.digests), int64(f.bytes-stored.Bytes)); err != nil {
		return err
	}
	return c.deleteAll(keys.PrefixOutline)
}
