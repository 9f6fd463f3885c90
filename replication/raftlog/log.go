package raftlog

import (
	"context"
	"errors"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/diskfs"
)

// Log stores Raft's data. It is a raft.LogStore and a raft.StableStore. It is
// not a raft.MonotonicLogStore, because Raft removes all entries of such a
// store after an image was received. Here Adopt decides that.
//
// All methods are safe for concurrent use.
type Log struct {
	// Set by Open, then only read.
	dir    string
	opts   Options
	fs     vfs.FS // Options.FS
	lock   io.Closer
	ctx    context.Context // ends when the log is closed
	cancel context.CancelFunc

	// Set once.
	opened   atomic.Bool // Open has succeeded: a failure is reported to OnFatal
	running  atomic.Bool // NewRaft has returned
	failOnce sync.Once
	dead     chan struct{} // closed by fail
	failure  *firn.Error   // set before dead is closed

	// writing is full while a goroutine writes. It is a channel, because a write
	// may hang, and others must be able to stop waiting. It is taken before mu.
	writing chan struct{}

	// Changed only by the goroutine that writes. nil: all entries are synced.
	pending atomic.Pointer[pendingWrite]

	encoding     atomic.Bool   // set by the goroutine that writes, never during access to the disk
	encodingSeen atomic.Uint64 // see EncodingProgress

	// Used only by the goroutine that writes.
	frame     frame
	number    uint64 // of the last frame
	lastFrame int64  // offset of the last frame that Open has read
	tail      tail
	direct    direct

	nameChecked time.Time // see checkWritten

	// Guarded by mu, which is never held during access to the disk.
	mu       sync.Mutex
	closed   bool
	state    state  // only changed while writing is also held, so a writer can read it without mu
	held     []byte // LastVoteTerm that is not written yet; nil: none
	later    []laterValue
	segments []*segment
	recent   recent
	keeper   keeper
}

var (
	_ raft.LogStore    = (*Log)(nil)
	_ raft.StableStore = (*Log)(nil)
)

// Open opens the log in a directory and checks all of it. It creates the
// directory if necessary. Errors: [firn.ErrUnavailable] if another process uses
// the log, [firn.ErrDamaged] if it is damaged, [firn.ErrUnsupported] if a newer
// Firn wrote it.
func Open(dir string, opts Options) (*Log, error) {
	l, err := newLog(dir, opts)
	if err != nil {
		return nil, err
	}
	if err := l.start(); err != nil {
		l.shut()
		return nil, l.word(err)
	}
	l.opened.Store(true)
	return l, nil
}

// newLog locks the directory. It does not read the log.
func newLog(dir string, opts Options) (*Log, error) {
	if err := opts.setDefaults(); err != nil {
		return nil, err
	}
	l := &Log{dir: dir, opts: opts, fs: opts.FS, dead: make(chan struct{}), writing: make(chan struct{}, 1)}
	l.state.stable = map[string][]byte{}
	l.recent.limit = opts.CacheBytes
	l.ctx, l.cancel = context.WithCancel(context.Background())
	if opts.ReadOnly {
		if _, err := opts.FS.Stat(dir); err != nil {
			return nil, l.damaged("its directory cannot be opened: %v", err)
		}
	} else if err := diskfs.MakeDir(opts.FS, dir); err != nil {
		return nil, firn.Errorf(firn.ErrUnavailable, "cannot create the Raft log directory %s: %v", dir, err)
	}
	var err error
	if l.lock, err = opts.FS.Lock(opts.FS.PathJoin(dir, lockName)); err != nil {
		return nil, lockError(dir, err)
	}
	return l, nil
}

const lockName = "LOCK"

// lockError returns the error for a directory that is in use or cannot be
// locked.
func lockError(dir string, err error) *firn.Error {
	if diskfs.IsHeld(err) {
		return firn.Errorf(firn.ErrUnavailable, "the directory %s is in use by another process (or another node in this one); stop that first", dir)
	}
	return firn.Errorf(firn.ErrUnavailable, "the directory %s of the Raft log cannot be locked: %v", dir, err)
}

// Running must be called when raft.NewRaft has returned. See "When the disk
// fails" in the package comment.
func (l *Log) Running() { l.running.Store(true) }

// usable returns why the log cannot be used, or nil. The caller holds mu.
func (l *Log) usable() error {
	if l.closed {
		return l.closedError()
	}
	return l.alive()
}

func (l *Log) closedError() error {
	return firn.Errorf(firn.ErrUnavailable, "the Raft log in %s is closed", l.dir)
}

// Close closes the log. Raft must be shut down before. If the log has failed,
// Close returns the failure. It waits for a hanging disk no longer than
// Options.closeMax. Then the directory stays locked until the process ends.
func (l *Log) Close() error {
	l.mu.Lock()
	if l.closed {
		l.mu.Unlock()
		return nil
	}
	l.closed = true
	kept := l.keeper.done
	l.mu.Unlock()
	l.cancel()
	if !l.idle(kept) {
		return l.fail(firn.Errorf(firn.ErrUnavailable, "the Raft log in %s cannot be closed: a write has not ended for %v; check the disk", l.dir, l.opts.closeMax))
	}
	err := l.shut()
	if failure := l.alive(); failure != nil {
		return failure
	}
	return err
}

// shut closes all files that are not being read, and unlocks the directory.
func (l *Log) shut() error {
	err := errors.Join(l.tail.close(), l.direct.close())
	l.mu.Lock()
	l.closed = true
	var files []io.Closer
	for _, s := range append(l.segments, l.keeper.segments()...) {
		s.gone = true
		if s.readers == 0 && s.file != nil { // a failed shrink leaves none
			files = append(files, s.file)
		}
	}
	l.segments, l.keeper = nil, keeper{}
	l.mu.Unlock()
	for _, f := range files {
		err = errors.Join(err, f.Close())
	}
	return errors.Join(err, l.lock.Close())
}
