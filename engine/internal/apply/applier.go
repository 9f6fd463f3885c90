package apply

import (
	"sync/atomic"

	"github.com/cespare/xxhash/v2"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/archive"
	"github.com/firndb/firn/engine/internal/groups"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/layers"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/prepare"
	"github.com/firndb/firn/engine/internal/schedules"
	"github.com/firndb/firn/engine/internal/snapshots"
	"github.com/firndb/firn/engine/internal/store"
	"github.com/firndb/firn/engine/internal/tagindex"
	"github.com/firndb/firn/engine/internal/window"
)

// Applier holds everything that is needed to apply entries. It belongs to one
// goroutine. It publishes the part that readers may see after each
// batch.
type Applier struct {
	// Set by Open, then only read.
	store            *store.Local
	settings         keys.Settings
	onScheduleErased func(set, step firn.Position)

	accessIndex atomic.Uint64 // see AccessIndex

	broken error // why Apply has failed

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
	holdsBegan  command.Cutoff
	archive     archive.State
	bucket      keys.BucketRecord
	loosenings  uint64 // see [command.MatchEpoch]
	erased      lookup.PositionSet
	erasedAt    firn.Position // see [lookup.State]
	loosenedAt  firn.Position // likewise
	lives       *lookup.Lives
	facts       *lookup.Facts

	// State of the current Apply call.
	batch          pebbledb.Batch
	it             pebbledb.Iterator        // over what was committed before; created when first needed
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
	runs   []run // of each write, if a stream is in several; nil before command.VersionOrderedAppends

	conditions  []*firn.Condition // of the current append
	searchesAll bool              // for its first attempt; see repetition

	// What the current item knows of archived events; see findings.go.
	findings         map[command.Question]*command.Finding
	onlyMatchesFound bool            // a question without a finding has no match
	firing           bool            // the item is a Fire
	uncompared       []firn.Position // of the first attempt of the current append

	// What the current item need not search, or must not; see cleared.go.
	cleared    map[command.Question]firn.Position
	scavenging bool

	// The leader's verdicts on constraints; see checked.go.
	checking checking
	tickets  map[*streamState]uint64 // of the last checked append to each stream in the current entry

	// Buffers that are reused.
	key, node, value, hashBuf []byte
	sum                       *xxhash.Digest
	ids                       map[firn.ID]struct{}
	names                     map[string]struct{}
	lastChunk                 *keys.Chunk // the last one read while looking for a repeated append
}

// iterator returns the iterator of this Apply call.
func (a *Applier) iterator() (pebbledb.Iterator, error) {
	if a.it == nil {
		it, err := a.store.ApplyDB().NewIter(nil)
		if err != nil {
			return nil, err
		}
		a.it = it
	}
	return a.it, nil
}

// inMemory returns a layer if Pebble may not have its events yet, else nil.
func (a *Applier) inMemory(layer uint32) *layers.View {
	if layer == a.tail.Layer {
		return &a.tail.View
	}
	return layers.Among(layer, a.unsaved, a.pending)
}

func (a *Applier) release() {
	if a.it != nil {
		a.it.Close()
		a.it = nil
	}
	a.unsaved = nil
	a.states.passing = nil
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
func (a *Applier) set(key, value []byte) error {
	a.step()
	return a.batch.Set(key, value)
}

// step shows the watchdog that Apply works. Reads count by themselves; see [store.Local.ApplyDB].
func (a *Applier) step() { a.store.Steps.Add(1) }

// readerState returns the store as it is after the last applied item.
func (a *Applier) readerState() *lookup.State {
	return &lookup.State{
		Progress: a.progress, Identity: a.identity, Version: a.version, Settings: a.settings,
		Sealed: a.sealed[:len(a.sealed):len(a.sealed)], Tail: a.tail.Snapshot(), Unsaved: a.store.Writer.Unsaved,
		Definitions: a.definitions, Groups: a.groups.All, Scavenges: a.scavenges, HoldsBegan: a.holdsBegan, Archive: a.archive, Bucket: a.bucket,
		Erased: a.erased, ErasedAt: a.erasedAt, Lives: a.lives, Facts: a.facts, LoosenedAt: a.loosenedAt,
		StateHits: a.states.hits, StateMisses: a.states.miss, Loosenings: a.loosenings,
	}
}

// reader returns a reader of the store after the last applied item. It must be closed.
func (a *Applier) reader() *lookup.Reader {
	l := a.store.ApplyReader(a.readerState())
	l.Pending = a.pending
	return l
}

// publish shows readers what was committed.
func (a *Applier) publish() {
	for _, t := range a.pending {
		a.store.Cache.Add(t)
	}
	a.schedules.Publish()
	a.store.Publish(a.readerState(), a.pending)
	clear(a.pending)
	a.pending = a.pending[:0]
}

// Schedules returns the queue of pending schedules. Any goroutine may use it.
func (a *Applier) Schedules() *schedules.Queue { return a.schedules.Queue }

// UnpackedStates returns how many states of streams are cached as they are, at [recentStateBytes] each.
func (a *Applier) UnpackedStates() int { return len(a.states.recent) }

// ResetCaches empties the caches, and sets the size of that for the states of streams. No result of
// Apply depends on them.
func (a *Applier) ResetCaches(bytes int64) { a.states, a.lastChunk = newStates(bytes), nil }
