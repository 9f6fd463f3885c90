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
	types     map[string]struct{} // the names in Summary.Types
	FirstTime int64
	hashBuf   []byte
}

func NewTail(layer uint32, first firn.Position) *Tail {
	return &Tail{
		View:   View{Layer: layer, First: first, index: &streamIndex{numbers: make(map[string]uint32)}},
		types:  make(map[string]struct{}),
		Digest: sha256.New(),
	}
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

// Add appends a record to the layer. n and d are its parsed parts. It returns
// the hash that identifies the event.
func (t *Tail) Add(stream uint32, n *record.Node, d *record.Draft, bytes []byte) uint64 {
	place := uint32(len(t.Records))
	if place == 0 {
		t.FirstTime = n.Time
	}
	block, offset := t.Store(bytes)
	t.Records = append(t.Records, Record{
		Revision: uint64(n.Revision), Time: n.Time, Place: place, Stream: stream,
		Block: block, Offset: offset, Size: uint32(len(bytes)),
	})
	t.index.mu.Lock()
	t.index.places[stream] = append(t.index.places[stream], place)
	t.index.mu.Unlock()
	t.Digest.Write(n.Digest[:])
	if t.Untagged = append(t.Untagged, 0); d.Tags == nil {
		t.Untagged[place] = keys.HashType(d.Type)
	}
	t.NewestID = max(t.NewestID, keys.IDTime(d.ID))
	if _, known := t.types[string(d.Type)]; !known && !t.Summary.Types.More {
		name := string(d.Type)
		t.Summary.Types.Add(name)
		t.types[name] = struct{}{}
	}
	return t.AddIDs(t.Streams[stream], place, d)
}

// AddIDs adds the hashes of an event's ids to the table of ids. It returns
// the hash that identifies the event.
func (t *Tail) AddIDs(stream string, place uint32, d *record.Draft) uint64 {
	var hash uint64
	hash, t.hashBuf = keys.HashInStream(t.hashBuf, stream, d.ID)
	t.IDs = append(t.IDs, keys.NewIDEntry(keys.IDInStream, hash, place), keys.NewIDEntry(keys.IDAlone, keys.HashID(keys.IDAlone, d.ID[:]), place))
	if len(d.CorrelationID) > 0 {
		t.IDs = append(t.IDs, keys.NewIDEntry(keys.IDCorrelation, keys.HashID(keys.IDCorrelation, d.CorrelationID), place))
	}
	if len(d.CausationID) > 0 {
		t.IDs = append(t.IDs, keys.NewIDEntry(keys.IDCausation, keys.HashID(keys.IDCausation, d.CausationID), place))
	}
	return hash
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
		t.Add(stream, &n, &d, v.BytesOf(r))
	}
	return t, nil
}
