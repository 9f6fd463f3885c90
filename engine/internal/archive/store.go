package archive

import (
	"bytes"
	"context"
	"encoding/binary"
	"io"
	"sync"
	"sync/atomic"

	"github.com/cockroachdb/pebble/v2/vfs"
	"golang.org/x/sync/semaphore"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Store reads a node's keys, and from their objects the e, o and r keys of the layers that the
// node has dropped. An iterator sees these only if its bounds are within one layer.
//
// Layers move while they are read. A node has both forms of a layer at the moment when it calls
// [Store.SetDropped], so whatever was read without such a call in between is complete.
type Store struct {
	local  pebbledb.Reader
	places *places
	remote *remote // nil: reading an object is an error
	cache  *cache
	caller context.Context // see [Store.For]; a pebbledb.Reader has no other way to get it
}

type places struct {
	dropped atomic.Uint64 // the number of oldest layers that the node lacks; the high half counts changes
	objects atomic.Pointer[objectList]
}

type objectList struct {
	byLayer []command.Object
	layers  func() map[uint64]uint32 // by id
}

// Options configure a [Store].
type Options struct {
	Objects    Objects
	Patient    bool // requests have no time limit
	FS         vfs.FS
	CacheDir   string
	CacheBytes int64 // 0: no cache
}

// Open returns the store of a node. Its requests end with ctx.
func Open(ctx context.Context, db pebbledb.Reader, o Options) (*Store, error) {
	s, err := Local(db)
	if err != nil {
		return nil, err
	}
	s.remote = &remote{objects: o.Objects, patient: o.Patient, ctx: ctx, turns: semaphore.NewWeighted(requestsMax), streaks: map[pageID]int{}}
	s.cache = openCache(o.FS, o.CacheDir, o.CacheBytes, func(id uint64) bool {
		layer, listed := s.places.objects.Load().layers()[id]
		return listed && layer < Dropped(s)
	})
	return s, nil
}

// Local returns a store that never reads an object.
func Local(db pebbledb.Reader) (*Store, error) {
	s := &Store{local: db, places: new(places), caller: context.Background()}
	s.SetObjects(nil)
	return s, EachOutline(db, func(layer uint32, _ keys.Outline) error {
		s.SetDropped(layer + 1)
		return nil
	})
}

// Offline returns the same store, except that it never reads an object.
func (s *Store) Offline() *Store { return s.OfflineThrough(s.local) }

// OfflineThrough is Offline with another reader of the node's keys.
func (s *Store) OfflineThrough(local pebbledb.Reader) *Store {
	return &Store{local: local, places: s.places, caller: s.caller}
}

// SetObjects says which object each layer has. The slice must not change.
func (s *Store) SetObjects(byLayer []command.Object) {
	if old := s.places.objects.Load(); old != nil && len(old.byLayer) == len(byLayer) && (len(byLayer) == 0 || &old.byLayer[0] == &byLayer[0]) {
		return
	}
	s.places.objects.Store(&objectList{byLayer, sync.OnceValue(func() map[uint64]uint32 {
		layers := make(map[uint64]uint32, len(byLayer))
		for i := range byLayer {
			layers[byLayer[i].ID] = uint32(i)
		}
		return layers
	})})
}

// SetDropped says how many of the oldest layers are read from their objects.
func (s *Store) SetDropped(layers uint32) {
	s.places.dropped.Store((s.places.dropped.Load()>>32+1)<<32 | uint64(layers))
}

// Dropped returns how many of the oldest layers a reader takes from their objects.
func Dropped(db pebbledb.Reader) uint32 {
	if s, ok := db.(*Store); ok {
		return uint32(s.places.dropped.Load())
	}
	return 0
}

// NewLocalIter returns an iterator over all local keys. It has the outlines of the first layers,
// as many as dropped, and the events of all others.
func NewLocalIter(db pebbledb.Reader) (it pebbledb.Iterator, dropped uint32, err error) {
	s, ok := db.(*Store)
	if !ok {
		it, err = db.NewIter(nil)
		return it, 0, err
	}
	for {
		before := s.places.dropped.Load()
		if it, err = s.local.NewIter(nil); err != nil || s.places.dropped.Load() == before {
			return it, uint32(before), err
		}
		_ = it.Close()
	}
}

// layerOf returns the layer of an e, o or r key.
func layerOf(key []byte) (layer uint32, ok bool) {
	if len(key) < 5 || key[0] != keys.PrefixEvent && key[0] != keys.PrefixChunk && key[0] != keys.PrefixRemoved {
		return 0, false
	}
	return binary.BigEndian.Uint32(key[1:]), true
}

// table returns a reader of a layer's object, for one goroutine.
func (s *Store) table(layer uint32) (*table, error) {
	objects := s.places.objects.Load().byLayer
	if s.remote == nil || int(layer) >= len(objects) {
		return nil, firn.Errorf(firn.ErrInternal, "layer %d is archived, and must not be read here", layer)
	}
	return &table{object: objects[layer], remote: s.remote, cache: s.cache, caller: s.caller}, nil
}

// WholeLayer returns the reader with which to read all of a layer. It gets an object in one request.
func (s *Store) WholeLayer(layer uint32) pebbledb.Reader {
	if layer < Dropped(s) {
		if t, err := s.table(layer); err == nil {
			t.whole = true
			return t
		}
	}
	return s
}

// Get implements pebbledb.Reader.
func (s *Store) Get(key []byte) ([]byte, io.Closer, error) {
	layer, byLayer := layerOf(key)
	for {
		before := s.places.dropped.Load()
		if byLayer && layer < uint32(before) && !staysLocal(key) {
			t, err := s.table(layer)
			if err != nil {
				return nil, nil, err
			}
			return t.Get(key)
		}
		if value, closer, err := s.local.Get(key); err == nil || s.places.dropped.Load() == before {
			return value, closer, err
		}
	}
}

func staysLocal(key []byte) bool {
	_, stream, _, ok := keys.ParseEventKey(key)
	return ok && keys.StaysLocal(string(stream))
}

// NewIter implements pebbledb.Reader.
func (s *Store) NewIter(o *pebbledb.IterOptions) (pebbledb.Iterator, error) {
	if o == nil {
		return s.local.NewIter(nil)
	}
	layer, byLayer := layerOf(o.LowerBound)
	if !byLayer || o.UpperBound == nil || bytes.Compare(o.UpperBound, keys.AppendLayerKey(nil, o.LowerBound[0], layer+1)) > 0 {
		return s.local.NewIter(o)
	}
	for {
		before := s.places.dropped.Load()
		if layer < uint32(before) {
			t, err := s.table(layer)
			if err != nil {
				return nil, err
			}
			return t.NewIter(o)
		}
		it, err := s.local.NewIter(o)
		if err != nil || s.places.dropped.Load() == before {
			return it, err
		}
		_ = it.Close()
	}
}

// Close implements pebbledb.Reader. It leaves the local reader open.
func (*Store) Close() error { return nil }

// CleanCache removes the pages of objects that this node no longer reads.
func (s *Store) CleanCache() error { return s.cache.removeUnwanted() }

// Stats are figures about the reading of objects, since the store was opened.
type Stats struct {
	CachedBytes, CacheBytesMax       int64
	Requests, FetchedBytes, Failures uint64
	Losses                           uint64 // the failures that are due to a damaged or missing object
}

// Stats returns the figures.
func (s *Store) Stats() Stats {
	return Stats{
		CachedBytes: s.cache.size(), CacheBytesMax: int64(s.cache.pagesMax) * PageBytes,
		Requests: s.remote.requests.Load(), FetchedBytes: s.remote.bytes.Load(), Failures: s.remote.failures.Load(), Losses: s.remote.losses.Load(),
	}
}
