package image

import (
	"bytes"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// Inspect returns the info of a checkpoint and the time of its last event. It
// does not change the files. It opens the store in the directory, so a result
// without an error shows that the store can be opened.
func Inspect(fs vfs.FS, dir string) (info Info, last time.Time, err error) {
	db, err := pebbledb.OpenCopy(fs, dir)
	if err != nil {
		return info, last, pebbledb.WrapDamage(err)
	}
	defer func() {
		if closing := db.Close(); err == nil {
			err = closing
		}
		err = pebbledb.WrapDamage(err)
	}()
	value, err := pebbledb.Get(db, keys.Meta(keys.MetaApplied))
	if err != nil || value == nil {
		return info, last, err
	}
	p, err := keys.ParseProgress(value)
	if err != nil {
		return info, last, err
	}
	if p.Head > 0 {
		last = record.Time(p.Time)
	}
	info = Info{Index: p.Index, Term: p.Term, Head: p.Head, Chain: p.Chain}
	if value, err = pebbledb.Get(db, keys.Meta(keys.MetaIdentity)); err != nil || value == nil {
		return info, last, err
	}
	id, err := keys.ParseIdentity(value)
	info.Cluster, info.History = id.Cluster, id.History
	return info, last, err
}

// checkInfo compares an image's info with its files, because a store with a
// damaged manifest may look like an older store.
func checkInfo(fs vfs.FS, dir string, info *Info) error {
	actual, _, err := Inspect(fs, dir)
	if err != nil {
		return firn.Errorf(firn.ErrDamaged, "the files of a full copy are not a valid store: %v; send it again", err)
	}
	actual.Extra = info.Extra
	if !bytes.Equal(actual.append(nil), info.append(nil)) {
		return firn.Errorf(firn.ErrDamaged, "a full copy says that it goes up to index %d (head %d, chain %016x), its files go up to %d (head %d, chain %016x); send it again",
			info.Index, info.Head, info.Chain, actual.Index, actual.Head, actual.Chain)
	}
	return nil
}
