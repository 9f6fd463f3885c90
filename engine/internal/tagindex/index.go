package tagindex

import (
	"maps"
	"sort"
	"sync"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/match"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// recentLayers is the number of sealed layers whose tables may wait in memory.
const recentLayers = 4

// Index is the index of one store. It is safe for concurrent use while the store is open.
type Index struct {
	db      pebbledb.DB
	cache   *layers.Cache
	submit  func(pebbledb.Batch) error
	current Current
	spans   spans

	writing sync.Mutex // held while t and u keys change

	mu      sync.Mutex
	indexed map[uint64]keys.Indexed // by set; never ahead of the keys. Changed under both locks
	tables  map[tableKey]*table     // of recent layers that are not indexed
}

type tableKey struct {
	set   uint64
	layer uint32
}

// Current returns the record of an event as it is after all erasures. held is any version of it.
// It reads through db, so it reaches the bucket only if the caller of the index may.
type Current func(db pebbledb.Reader, stream string, p firn.Position, held []byte) ([]byte, error)

// Open reads how far the store is indexed.
func Open(db pebbledb.DB, cache *layers.Cache, commit func(pebbledb.Batch) error, current Current) (*Index, error) {
	indexed, err := readIndexed(db)
	return &Index{db: db, cache: cache, submit: commit, current: current, indexed: indexed, tables: map[tableKey]*table{}}, err
}

// readIndexed returns the progress of the sets. An old set counts as empty, since its blocks cannot be read.
func readIndexed(db pebbledb.Reader) (map[uint64]keys.Indexed, error) {
	all := map[uint64]keys.Indexed{}
	return all, pebbledb.Each(db, []byte{keys.PrefixIndexed}, []byte{keys.PrefixIndexed + 1}, func(key, value []byte) error {
		set, indexed, err := keys.ParseIndexed(key, value)
		if !indexed.Short {
			indexed = keys.Indexed{}
		}
		all[set] = indexed
		return err
	})
}

// setsOf returns the sets that a store with these rules should have.
func setsOf(rules *match.Rules) []*match.Derivation {
	return append([]*match.Derivation{nil}, rules.Derivations...)
}

func setID(set *match.Derivation) uint64 {
	if set == nil {
		return 0
	}
	return set.ID
}

func (x *Index) progress(set *match.Derivation) (indexed keys.Indexed, begun bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	indexed, begun = x.indexed[setID(set)]
	return indexed, begun
}

// Through returns the position up to which types and stored tags are indexed.
func (x *Index) Through() firn.Position {
	indexed, _ := x.progress(nil)
	return indexed.Through
}

// FirstLayerFor returns a layer before which no event has the id. For a new UUIDv7 that
// is a recent one, which spares most appends the search for an earlier attempt.
func (x *Index) FirstLayerFor(id firn.ID, sealed []keys.Layer) uint32 {
	indexed, _ := x.progress(nil)
	if keys.IDTime(id) <= indexed.NewestID {
		return 0
	}
	return uint32(sort.Search(len(sealed), func(i int) bool { return sealed[i].Last > indexed.Through }))
}

// table returns the table of a layer, which may have to be extended. mu is held.
func (x *Index) table(s *lookup.State, set *match.Derivation, layer *keys.Layer) *table {
	key := tableKey{setID(set), layer.Number}
	t := x.tables[key]
	if t == nil {
		t = newTable(set, layer.First)
		x.tables[key] = t
		maps.DeleteFunc(x.tables, func(k tableKey, _ *table) bool { return k.layer+recentLayers < s.Progress.Layer })
	}
	return t
}

// layerAt returns the layer with a position, which may be the open one.
func layerAt(s *lookup.State, p firn.Position) keys.Layer {
	if sealed, ok := layers.Find(s.Sealed, p); ok {
		return *sealed
	}
	return keys.Layer{Number: s.Progress.Layer, First: s.Progress.First, Last: s.Progress.Head}
}

// loader returns a function that gets the events of a layer, and reads them at most once.
func (x *Index) loader(l *lookup.Reader, layer *keys.Layer) func() (*layers.View, error) {
	var v *layers.View
	return func() (_ *layers.View, err error) {
		if v == nil {
			v = x.inMemory(l, layer.Number)
		}
		if v == nil {
			v, err = layers.ReadSealed(l.DB, layer)
		}
		return v, err
	}
}

func (x *Index) inMemory(l *lookup.Reader, layer uint32) *layers.View {
	if v := l.InMemory(layer); v != nil {
		return v
	}
	return x.cache.Peek(layer)
}
