package pebbledb

import (
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// Open opens the store in dir, with cacheBytes for blocks. The caller runs it in
// [Failure.Guard].
func Open(fs vfs.FS, dir string, cacheBytes int64, readOnly bool, f *Failure, hooks Hooks) (DB, error) {
	o := options(fs, dir, cacheBytes, f)
	o.ReadOnly = readOnly
	layers := DirectLayers
	if hooks.OpenFiles > 0 {
		layers = min(layers, max(hooks.OpenFiles-openFilesMin, 0)/2)
		o.MaxOpenFiles = min(o.MaxOpenFiles, hooks.OpenFiles-layers-1)
	}
	direct := new(directTables)
	hooks.beforeRemove = direct.forgetFile
	o.FS.(*safeFS).hooks = hooks
	if hooks.ByPrefix != nil {
		o.Experimental.SpanPolicyFunc = splitByPrefix(o.Experimental.SpanPolicyFunc, hooks.ByPrefix)
	}
	o.Cache = pebble.NewCache(o.CacheSize)
	defer o.Cache.Unref()
	db, err := open(dir, o, f, hooks)
	if err != nil {
		return nil, err
	}
	direct.attach(db, dir, o, f, layers)
	return &database{DB: db, direct: direct}, nil
}

// OpenCopy opens a checkpoint that nobody else uses. It needs little memory and
// does not change the files.
func OpenCopy(fs vfs.FS, dir string) (DB, error) {
	f := silentFailure()
	o := options(fs, dir, 0, f)
	o.ReadOnly = true
	o.CacheSize, o.MaxOpenFiles = copyCacheBytes, openFilesMin
	var db *pebble.DB
	err := f.Guard(func() (err error) {
		db, err = open(dir, o, f, Hooks{})
		return err
	})
	if err != nil {
		return nil, err
	}
	f.opened.Store(true)
	return &database{DB: db}, nil
}

// copyCacheBytes is a small cache. A checkpoint is read once from beginning to
// end, so only indexes and filters are worth caching.
const copyCacheBytes = 8 << 20

// openFilesMin is the least that Pebble allows.
const openFilesMin = 74

// open opens Pebble, and returns an error where Pebble panics because of
// a damaged file.
func open(dir string, o *pebble.Options, f *Failure, hooks Hooks) (db *pebble.DB, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("%v", p)
		}
		if err != nil {
			err = openDamage(fmt.Errorf("opening %s: %w", dir, err))
		}
	}()
	if o.DisableWAL && !o.ReadOnly {
		if err := dropLogs(o.FS, dir); err != nil {
			return nil, err
		}
	}
	b := &backoff{failure: f}
	o.EventListener = b.listener(hooks)
	if err := checkManifest(dir, o); err != nil {
		return nil, err
	}
	o.Experimental.CompactionScheduler = newScheduler(b.compactionsPaused) // it serves one DB, so not that of checkManifest
	return pebble.Open(dir, o)
}

// dropLogs removes the empty log that Pebble created when the store was last
// opened. Pebble would replay it, flush, and start a compaction. If opening
// then failed, Pebble would close files that the compaction still reads, and
// the process would panic. Without a log, Pebble compacts only after it is
// open.
func dropLogs(fs vfs.FS, dir string) error {
	names, err := fs.List(dir)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	for _, name := range names {
		if err == nil && strings.HasSuffix(name, ".log") {
			err = fs.Remove(fs.PathJoin(dir, name))
		}
	}
	return err
}
