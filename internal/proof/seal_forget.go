package proof

import (
	"context"
	"encoding/binary"
	"errors"
	"os"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/scratch"
)

// goneEvents says which events the store will never show again: of each stream, those below a revision.
type goneEvents struct {
	below   scratch.Map
	filter  streamFilter
	streams int

	readAll bool // the search does not end at a salt that is destroyed already
}

func (r *goneEvents) add(stream string, below firn.Revision) error {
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

// of returns the revision below which a stream's events are gone.
func (r *goneEvents) of(stream string) (firn.Revision, error) {
	if !r.filter.mayHave(stream) {
		return 0, nil
	}
	value, err := r.below.Get([]byte(stream))
	if value == nil {
		return 0, err
	}
	return firn.Revision(binary.BigEndian.Uint64(value)), nil
}

func (r *goneEvents) finish(stream string) error {
	r.streams--
	return r.below.Delete([]byte(stream))
}

func (r *goneEvents) clear() { r.below.Clear() }

// forget destroys the salts of removed events. No later erasure will name them, because the store
// no longer has them.
//
// There is no index of streams, so it searches the entries from the newest back. A stream is finished at
// its first revision, or at a salt that is destroyed already, since all earlier ones are too. That does
// not hold after an interrupted search, so a file marks a search until it is durable.
func (w *writer) forget(ctx context.Context, gone *goneEvents) error {
	if gone.streams == 0 {
		return nil
	}
	_, err := w.dir.FS.Stat(w.dir.file(forgettingFile))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	gone.readAll = gone.readAll || err == nil
	// Also if the file exists: the sealer that wrote it may have died before it was durable.
	if err := w.dir.replaceFile(forgettingFile, nil); err != nil {
		return err
	}
	for n := w.committed.tree.bundles() - 1; n >= 0 && gone.streams > 0; n-- {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := w.forgetInBundle(n, gone); err != nil {
			return err
		}
	}
	if err := w.salts().sync(); err != nil {
		return err
	}
	return w.dir.FS.Remove(w.dir.file(forgettingFile))
}

func (w *writer) forgetInBundle(n int64, gone *goneEvents) error {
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
		if !e.hasEvent() || s.isEmpty() && gone.readAll {
			continue
		}
		below, err := gone.of(e.event.stream)
		if err != nil {
			return err
		}
		if e.event.revision >= below {
			continue
		}
		if e.kind == kindEvent && (e.event.revision == 0 || s.isEmpty()) {
			if err := gone.finish(e.event.stream); err != nil {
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

// forgetReplacements destroys the salts of an event's later entries, when the pointer to them is corrupt.
func (w *writer) forgetReplacements(of *sealedEvent) error {
	for index := of.index + 1; index < w.committed.tree.size; index++ {
		e, err := w.committed.tree.entry(index)
		if err == nil && e.kind == kindReplacement && e.event == of.event {
			err = w.salts().destroy(index, index+1)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
