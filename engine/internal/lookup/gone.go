package lookup

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
)

// Gone returns the revision below which all events of a stream are gone. newest
// is the newest state of the stream's life.
func (l *Reader) Gone(stream string, newest *keys.Life) (gone uint64, err error) {
	all := l.State.Scavenges
	if len(all) == 0 || !keys.Removable(stream) {
		return 0, nil
	}
	limited, err := l.limitedByCategory(stream)
	if err != nil || newest == nil && !limited {
		return 0, err
	}
	if newest != nil {
		gone = newest.Gone
	}
	if !limited {
		all = all[len(all)-1:]
	}
	for _, s := range all {
		st, err := l.statusAsOf(stream, Bound{Position: s.Position, Time: s.Time})
		if err != nil {
			return 0, err
		}
		if st.Life != nil {
			st.First = max(st.First, st.Life.Truncated)
			if st.Life.Tombstoned > 0 {
				st.First = st.Next
			}
		}
		gone = max(gone, min(st.First, st.Next))
	}
	return gone, nil
}

// FirstKept is Gone for a caller that has not looked up the stream's life.
func (l *Reader) FirstKept(stream string) (uint64, error) {
	if len(l.State.Scavenges) == 0 {
		return 0, nil
	}
	_, newest, err := l.Life(stream, l.State.Progress.Head)
	if err != nil {
		return 0, err
	}
	return l.Gone(stream, newest)
}

// limitedByCategory reports whether the stream's category has or had limits.
func (l *Reader) limitedByCategory(stream string) (bool, error) {
	category := firn.Category(stream)
	if l.State.Progress.Totals.Shared == 0 || category == "" {
		return false, nil
	}
	it, err := l.Iterator()
	if err != nil {
		return false, err
	}
	l.Buf = keys.AppendLifePrefix(l.Buf[:0], keys.CategoryLimit+category)
	found := it.SeekPrefixGE(l.Buf)
	return found, it.Error()
}
