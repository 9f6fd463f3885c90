package engine

import (
	"log/slog"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/internal/plainlog"
)

// Options configure the engine of one node. They do not influence the results
// of Apply. What does is in Settings.
type Options struct {
	FS         vfs.FS       // nil: vfs.Default
	CacheBytes int64        // for Pebble's blocks, decoded layers and stream states together; 0: 256 MiB. Unflushed data takes up to 96 MiB in addition
	Logger     *slog.Logger // nil: slog.Default
	OnFatal    func(error)  // called at most once, when the store has failed, for example after a disk write error; nil: only logged
	OnDamage   func(error)  // called when damage is found in the store's files; the reader gets the error too. It may be called often and while locks are held, and must return at once; nil: only logged
	ReadOnly   bool         // for verifying a store that nobody uses: its files do not change, and Apply is impossible
	Settings   Settings     // only used when the store is created
	Knows      uint64       // the highest cluster version that this node supports; 0: command.VersionNow; tests use later ones

	Archive           Objects // nil: reading a dropped layer is an ErrUnavailable
	ArchivePatient    bool    // requests to Archive have no time limit, because it retries and gives up by itself
	ArchiveCacheBytes int64   // for pages of objects, on the disk; 0: 1 GiB

	OpenFiles      int // tables that are kept open; 0, and the most: 1,513
	FollowerLayers int // layers that all followers together may hold beside the cache; 0: 8
}

// Settings are limits on which the results of Apply depend. They are part of
// the replicated state: written with the first entry, the same on every
// replica, and never changed by a node's configuration. Zero means the default.
type Settings struct {
	LayerEvents int    // a layer is sealed when it has this many events; 131,072
	LayerBytes  int    // or this many bytes of records; 48 MiB. Both are doubled for long-lived streams
	Window      uint64 // number of positions within which a repeated append is recognised by its ids; 4 Mi
}

const (
	cacheBytesDefault = 256 << 20
	cacheBytesMin     = 1 << 20

	archiveCacheBytesDefault = 1 << 30
)

// Defaults of Settings.
const (
	layerEventsDefault = 131_072
	layerBytesDefault  = 48 << 20
	windowDefault      = 4 << 20
)

// withDefaults returns the options with defaults filled in, or what is wrong
// with them.
func (o Options) withDefaults() (Options, error) {
	if o.FS == nil {
		o.FS = vfs.Default
	}
	if o.CacheBytes == 0 {
		o.CacheBytes = cacheBytesDefault
	}
	if o.CacheBytes < cacheBytesMin {
		return o, firn.Errorf(firn.ErrInvalid, "a cache of %d bytes is too small; use at least %d, or 0 for the default of %d", o.CacheBytes, cacheBytesMin, cacheBytesDefault)
	}
	if o.ArchiveCacheBytes <= 0 {
		o.ArchiveCacheBytes = archiveCacheBytesDefault
	}
	if o.Knows == 0 {
		o.Knows = command.VersionNow
	}
	if o.Logger == nil {
		o.Logger = slog.Default()
	}
	o.Logger = plainlog.Logger(o.Logger) // the logger of a node is plain already, but "firn verify --dir" opens an engine directly
	if o.OnFatal == nil {
		o.OnFatal = func(error) {}
	}
	if log := o.Logger; o.OnDamage == nil {
		o.OnDamage = func(err error) { log.Error("corruption found", "error", err) }
	}
	var err error
	o.Settings, err = o.Settings.withDefaults()
	return o, err
}

func (s Settings) withDefaults() (Settings, error) {
	if s.LayerEvents == 0 {
		s.LayerEvents = layerEventsDefault
	}
	if s.LayerBytes == 0 {
		s.LayerBytes = layerBytesDefault
	}
	if s.Window == 0 {
		s.Window = windowDefault
	}
	if s.LayerEvents < 1 || s.LayerEvents > keys.LayerEventsMax || s.LayerBytes < 1 || s.LayerBytes > keys.LayerBytesMax || s.Window > keys.WindowMax {
		return s, firn.Errorf(firn.ErrInvalid, "invalid settings: layers of %d events or %d bytes, and a window of %d positions; the limits are %d, %d and %d",
			s.LayerEvents, s.LayerBytes, s.Window, keys.LayerEventsMax, keys.LayerBytesMax, uint64(keys.WindowMax))
	}
	return s, nil
}

// How Options.CacheBytes is divided: half for Pebble's blocks, a quarter each
// for decoded layers and for the states of streams. Counts, and the facts that limits need, each
// take a sixteenth in addition, if used.
const (
	blocksShare = 2
	layersShare = 4
	statesShare = 4
	countsShare = 16
	factsShare  = 16
)

// PebbleBytes returns the memory that Pebble takes for blocks and unflushed data, with
// some Options.CacheBytes. In a build with cgo it is outside Go's heap.
func PebbleBytes(cacheBytes int64) int64 { return cacheBytes/blocksShare + pebbledb.UnflushedBytesMax }
