package snapshots

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/lookup"
	"github.com/firndb/firn/engine/internal/pebbledb"
)

// Verifier is the check of the whole store. An error from any method ends the check.
type Verifier interface {
	// Each visits the keys of a range.
	Each(lower, upper []byte, visit func(key, value []byte) error) error

	// Fault reports a violation. stream and p are zero where they do not apply.
	Fault(key []byte, stream string, p firn.Position, text string, args ...any) error

	// Unreadable reports an error of Pebble.
	Unreadable(key []byte, err error) error

	// HasFaults reports whether any violation was found so far.
	HasFaults() bool
}

type checker struct {
	Verifier
	db     pebbledb.Reader
	listed uint64
}

// Verify checks that each listed snapshot exists, is undamaged and belongs to an existing
// revision, and that there are no others. It returns how many are listed.
func Verify(report Verifier, l *lookup.Reader) (listed uint64, err error) {
	v := &checker{Verifier: report, db: l.DB}
	err = v.all(l)
	return v.listed, err
}

func (v *checker) all(l *lookup.Reader) error {
	err := v.Each([]byte{keys.PrefixSnapshots}, []byte{keys.PrefixSnapshots + 1}, func(key, value []byte) error {
		stream := string(key[1:max(1, len(key)-1)])
		list, err := ParseList(key, value)
		if err != nil || firn.CheckStreamName(stream) != nil || key[len(key)-1] != keys.NameEnd {
			return v.Fault(key, stream, 0, "invalid snapshot list: %v", err)
		}
		next, err := l.NextAt(stream, l.State.Progress.Head)
		if err != nil {
			return v.Unreadable(key, err)
		}
		for i := range list.Folds {
			if err := v.fold(key, stream, &list.Folds[i], next); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	found := uint64(0)
	err = v.Each([]byte{keys.PrefixSnapshot}, []byte{keys.PrefixSnapshot + 1}, func(_, _ []byte) error {
		found++
		return nil
	})
	if err == nil && found != v.listed && !v.HasFaults() {
		return v.Fault([]byte{keys.PrefixSnapshot}, "", 0, "%d snapshots are listed, and there are %d", v.listed, found)
	}
	return err
}

// fold checks the snapshots of one version of a fold.
func (v *checker) fold(key []byte, stream string, f *Fold, next uint64) error {
	const most = keptMax + 1 // see thinPartialFirst
	if len(f.Kept) > most {
		return v.Fault(key, stream, 0, "%d snapshots of the fold %q are kept; at most %d may be", len(f.Kept), f.Name, most)
	}
	for _, k := range f.Kept {
		v.listed++
		key := AppendKey(nil, stream, f.Version, k.Revision)
		value, err := pebbledb.Get(v.db, key)
		if err != nil {
			return v.Unreadable(key, err)
		}
		state, _, err := ParseValue(key, value)
		switch {
		case value == nil:
			err = v.Fault(key, stream, 0, "the snapshot of the fold %q at revision %d is listed, and not there", f.Name, k.Revision)
		case err != nil || uint64(len(state)) != k.Bytes:
			err = v.Fault(key, stream, 0, "the snapshot of the fold %q at revision %d is corrupt; listed are %d bytes, and there are %d", f.Name, k.Revision, k.Bytes, len(state))
		case k.Revision >= next:
			err = v.Fault(key, stream, 0, "there is a snapshot at revision %d, and the stream's next revision is %d", k.Revision, next)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
