package engine

import (
	"github.com/cespare/xxhash/v2"
	"github.com/cockroachdb/pebble/v2"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/groups"
	"github.com/firndb/firn/engine/internal/ingest"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/prepare"
	"github.com/firndb/firn/engine/internal/schedules"
	"github.com/firndb/firn/engine/internal/snapshots"
	"github.com/firndb/firn/engine/internal/tagindex"
	"github.com/firndb/firn/engine/internal/window"
)

// applier holds everything that is needed to apply entries. It belongs to one
// goroutine. The engine publishes the part that readers may see after each
// batch.
type applier struct {
	// Set by Open, then only read.
	db       *pebble.DB
	offline  *archive.Store // db, with the outlines of dropped layers
	writer   *ingest.Writer
	settings keys.Settings
	engine   *Engine // for its indexes

	schedules   *schedules.Applier
	proposed    int64  // the time of the current entry, by the leader's clock
	index, term uint64 // of the current entry
	revealed    bool   // by the current item; see reviewRevealed

	// The store after the last applied item.
	progress keys.Progress
	identity keys.Identity
	version  uint64
	stored   bool // the settings are written
	sealed   []keys.Layer
	tail     *layers.Tail
	sealNow  bool // seal the open layer after this item, even if it is not full
	window   *window.Window
	states   *states
	misses   tagindex.Misses

	definitions *lookup.Definitions
	groups      groups.Applier
	scavenges   []keys.Scavenge // replaced, never changed
	archive     archive.State
	erased      lookup.PositionSet
	erasedAt    firn.Position // see [Engine.ErasedAt]

	// State of the current Apply call.
	batch          *pebble.Batch
	it             *pebble.Iterator         // over what was committed before; created when first needed
	pending        []*layers.Tail           // layers that this batch has sealed, and whose keys are not readable yet; publish empties it
	unsaved        []*layers.View           // sealed layers that Pebble lacked when the batch began
	salted         bool                     // the current entry has a scavenge with a salt
	hashed         int                      // bytes of the batch that the hash chain has passed
	ended          map[string]uint64        // d prefixes of the definitions that this batch has deleted → their last versions
	categoryLimits map[string]*keys.Life    // the limits of categories that this batch has changed
	replaced       map[firn.Position][]byte // the records of the events that this batch has erased
	snapshots      snapshots.Writer

	preparer prepare.Preparer // has the drafts of the current entry

	// State of the current item: all its drafts, and the hashes of their ids.
	drafts []*prepare.Draft
	hashes []uint64
	writes []*streamState

	conditions  []*firn.Condition // of the current append
	searchesAll bool              // for its first attempt; see repetition

	// What the current item knows of archived events; see archivefindings.go.
	findings         map[command.Question]*command.Finding
	onlyMatchesFound bool            // a question without a finding has no match
	firing           bool            // the item is a Fire
	uncompared       []firn.Position // of the first attempt of the current append

	// Buffers that are reused.
	key, node, value, hashBuf []byte
	sum                       *xxhash.Digest
	ids                       map[firn.ID]struct{}
	names                     map[string]struct{}
	lastChunk                 *keys.Chunk // the last one read while looking for a repeated append
}

// iterator returns the iterator of this Apply call.
func (a *applier) iterator() (*pebble.Iterator, error) {
	if a.it == nil {
		it, err := a.db.NewIter(nil)
		if err != nil {
			return nil, err
		}
		a.it = it
	}
	return a.it, nil
}

// inMemory returns a layer if Pebble may not have its events yet, else nil.
func (a *applier) inMemory(layer uint32) *layers.View {
	if layer == a.tail.Layer {
		return &a.tail.View
	}
	return layers.Among(layer, a.unsaved, a.pending)
}

func (a *applier) release() {
	if a.it != nil {
		a.it.Close()
		a.it = nil
	}
	a.unsaved = nil
	a.schedules.Release()
	a.snapshots = snapshots.Writer{}
	clear(a.categoryLimits)
	a.replaced = nil
	if a.batch != nil {
		a.batch.Close()
		a.batch = nil
	}
}

// set writes a small key. The batch copies both.
func (a *applier) set(key, value []byte) error { return a.batch.Set(key, value, nil) }
