package snapshots

import (
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Cut removes snapshots of revisions that no longer exist. A partial
// snapshot leaves out events that were hidden when it was made. After the cut,
// other events may be hidden, so a partial snapshot is also removed if it may
// have been made after the position.
func (w *Writer) Cut(l *lookup.Reader, to firn.Position) error {
	it, err := pebbledb.PrefixIter(w.DB, keys.PrefixSnapshots)
	if err != nil {
		return err
	}
	defer it.Close()
	for it.First(); it.Valid(); it.Next() {
		value, err := it.ValueAndErr()
		if err != nil {
			return err
		}
		list, err := ParseList(it.Key(), value)
		if err != nil {
			return err
		}
		if err := w.cutStream(l, to, string(it.Key()[1:len(it.Key())-1]), list); err != nil {
			return err
		}
	}
	return it.Error()
}

func (w *Writer) cutStream(l *lookup.Reader, to firn.Position, stream string, list *List) error {
	next, err := l.NextAt(stream, to)
	if err != nil {
		return err
	}
	folds := list.Folds[:0]
	for _, f := range list.Folds {
		var gone []Kept
		for _, k := range f.Kept {
			stays := k.Revision < next
			if stays && f.Saved > to {
				key := AppendKey(nil, stream, f.Version, k.Revision)
				value, err := pebbledb.Get(w.DB, key)
				if err != nil {
					return err
				}
				_, marks, err := ParseValue(key, value)
				stays = err == nil && !marks.Has(command.MarkPartial)
			}
			if !stays {
				gone = append(gone, k)
			}
		}
		if err := w.drop(stream, f.Version, gone); err != nil {
			return err
		}
		f.Kept = slices.DeleteFunc(f.Kept, func(k Kept) bool { return slices.Contains(gone, k) })
		f.Saved = min(f.Saved, to)
		if len(f.Kept) > 0 {
			folds = append(folds, f)
		}
	}
	list.Folds = folds
	return w.putList(stream, list)
}
