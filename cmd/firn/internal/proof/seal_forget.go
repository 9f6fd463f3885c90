package proof

import (
	"context"
	"encoding/binary"
	"errors"
	"os"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/scratch"
)

// removals says which events the store will never show again: of each stream, those below a revision.
type removals struct {
	below   scratch.Map
	filter  streamFilter
	streams int

	manyStreams bool // they reach back to the first entries, so looking for the last of them does not pay
}

func (r *removals) add(stream string, below firn.Revision) error {
	if below == 0 {
		return nil
	}
	known, err := r.of(stream)
	if err != nil || below <= known {
		return err
	}
	if known == 0 {
		r.streams++
	}
	r.filter.add(stream)
	return r.below.Set([]byte(stream), binary.BigEndian.AppendUint64(nil, uint64(below)))
}

// of returns the revision below which a stream's events are removed.
func (r *removals) of(stream string) (firn.Revision, error) {
	if !r.filter.mayHave(stream) {
		return 0, nil
	}
	value, err := r.below.Get([]byte(stream))
	if value == nil {
		return 0, err
	}
	return firn.Revision(binary.BigEndian.Uint64(value)), nil
}

func (r *removals) finish(stream string) error {
	r.streams--
	return r.below.Delete([]byte(stream))
}

func (r *removals) clear() { r.below.Clear() }

// forget destroys the salts of removed events. No later erasure will name them, because the store
// no longer has them.
//
// There is no index of streams, so it searches the entries from the newest back. A stream is finished at
// its first revision, or at a salt that is destroyed already, since all earlier ones are too. That does
// not hold after an interrupted search, which a file gives away.
func (w *writer) forget(ctx context.Context, removed *removals) error {
	if removed.streams == 0 {
		return nil
	}
	_, err := w.dir.FS.Stat(w.dir.file(forgettingFile))
	wasInterrupted := err == nil
	if errors.Is(err, os.ErrNotExist) {
		err = w.dir.replaceFile(forgettingFile, nil)
	}
	if err != nil {
		return err
	}
	for n := w.committed.tree.bundles() - 1; n >= 0 && removed.streams > 0; n-- {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := w.forgetInBundle(n, removed, wasInterrupted || removed.manyStreams); err != nil {
			return err
		}
	}
	if err := w.salts().sync(); err != nil {
		return err
	}
	return w.dir.FS.Remove(w.dir.file(forgettingFile))
}

func (w *writer) forgetInBundle(n int64, removed *removals, pastDestroyed bool) error {
	entries, err := w.committed.tree.entries(n)
	if err != nil {
		return err
	}
	all, err := w.salts().read(n*tileWidth, len(entries))
	if err != nil {
		return err
	}
	changed := false
	for i := len(entries) - 1; i >= 0; i-- {
		e, s := &entries[i], all.at(i)
		if !e.hasEvent() || s.isEmpty() && pastDestroyed {
			continue
		}
		below, err := removed.of(e.event.stream)
		if err != nil {
			return err
		}
		if e.event.revision >= below {
			continue
		}
		if e.kind == kindEvent && (e.event.revision == 0 || s.isEmpty()) {
			if err := removed.finish(e.event.stream); err != nil {
				return err
			}
		}
		changed = changed || !s.isEmpty()
		clear(s)
	}
	if !changed {
		return nil
	}
	return w.salts().overwrite(n*tileWidth, all)
}
