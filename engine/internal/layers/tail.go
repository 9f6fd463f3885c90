package layers

import (
	"crypto/sha256"
	"hash"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/record"
)

// Tail is the open layer as the applier uses it: the view that readers get, and
// everything that is needed to seal the layer.
type Tail struct {
	View
	Digest    hash.Hash // SHA-256 of the records' digests
	Summary   keys.Summary
	types     map[string]struct{} // the names in Types
	FirstTime int64
	Continued int // number of streams that do not begin in this layer
	hashBuf   []byte
	sorting   *sortingIDs // nil: not begun
}

func NewTail(layer uint32, first firn.Position) *Tail {
	return &Tail{
		View:   View{Layer: layer, First: first, index: &streamIndex{numbers: make(map[string]uint32)}},
		types:  make(map[string]struct{}),
		Digest: sha256.New(),
	}
}

// Next returns the empty layer after t, with room for about as much as t has.
func (t *Tail) Next() *Tail {
	next := NewTail(t.Layer+1, t.End())
	next.Records = make([]Record, 0, len(t.Records)+len(t.Records)/32)
	next.Untagged = make([]uint64, 0, cap(next.Records))
	next.IDs = make([]keys.IDEntry, 0, len(t.IDs)+len(t.IDs)/32)
	next.index.numbers = make(map[string]uint32, len(t.Streams))
	return next
}

// Snapshot returns the current view for readers.
func (t *Tail) Snapshot() *View {
	v := t.View
	return &v
}

// Stream returns the place of a stream in the layer.
func (t *Tail) Stream(name string) (uint32, bool) {
	s, ok := t.index.numbers[name]
	return s, ok
}

// AddStream adds a stream to the layer.
func (t *Tail) AddStream(name string) uint32 {
	s := uint32(len(t.Streams))
	t.Streams = append(t.Streams, name)
	t.index.mu.Lock()
	t.index.numbers[name] = s
	t.index.places = append(t.index.places, nil)
	t.index.mu.Unlock()
	if category := firn.Category(name); category != "" && !t.Summary.Categories.Has(category) {
		t.Summary.Categories.Add(category)
	}
	return s
}

// Add appends a record to the layer, and returns its bytes there. n and d are node and
// draft, parsed.
func (t *Tail) Add(stream uint32, n *record.Node, d *record.Draft, h IDHashes, node, draft []byte) []byte {
	place := uint32(len(t.Records))
	if place == 0 {
		t.FirstTime = n.Time
	}
	if n.Revision > 0 && len(t.index.places[stream]) == 0 {
		t.Continued++
	}
	block, offset := t.storeParts(node, draft)
	t.Records = append(t.Records, Record{
		Revision: uint64(n.Revision), Time: n.Time, Place: place, Stream: stream,
		Block: block, Offset: offset, Size: uint32(len(node) + len(draft)),
	})
	t.index.mu.Lock()
	t.index.places[stream] = append(t.index.places[stream], place)
	t.index.mu.Unlock()
	t.hashBuf = append(t.hashBuf[:0], n.Digest[:]...) // passing n itself would move it to the heap
	t.Digest.Write(t.hashBuf)
	if t.Untagged = append(t.Untagged, 0); d.Tags == nil {
		t.Untagged[place] = keys.HashType(d.Type)
	}
	t.NewestID = max(t.NewestID, keys.IDTime(d.ID))
	if _, known := t.types[string(d.Type)]; !known {
		name := string(d.Type)
		t.Types = append(t.Types, name)
		t.Summary.Types.Add(name)
		t.types[name] = struct{}{}
	}
	t.addHashes(place, d, h)
	return t.BytesOf(&t.Records[place])
}

// TailOf converts the records of the open layer into a tail.
func TailOf(v *View) (*Tail, error) {
	t := NewTail(v.Layer, v.First)
	for i := range v.Records {
		r := &v.Records[i]
		name := v.Streams[r.Stream]
		n, draft, err := record.ParseNode(name, v.BytesOf(r))
		if err != nil {
			return nil, err
		}
		d, err := record.ParseDraft(draft)
		if err != nil {
			return nil, keys.DamagedRecord(&n, name, err)
		}
		stream, ok := t.Stream(name)
		if !ok {
			stream = t.AddStream(name)
		}
		t.Add(stream, &n, &d, t.Hashes(name, &d), v.BytesOf(r)[:int(r.Size)-len(draft)], draft)
	}
	return t, nil
}
