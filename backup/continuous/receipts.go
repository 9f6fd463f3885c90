package continuous

import (
	"context"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
)

// receipt says that an erasure was uploaded to a history. A restore to an earlier point has no other
// way to notice that the erasure's object is lost.
type receipt struct{ erasure, origin firn.ID }

func (r receipt) name(history firn.ID) string {
	return history.String() + receiptsDir + r.erasure.String() + "." + r.origin.String()
}

func (s *Store) receipts(ctx context.Context, history firn.ID) (all []receipt, _ error) {
	prefix := history.String() + receiptsDir
	for o, err := range s.bucket.List(ctx, prefix, "") {
		if err != nil {
			return nil, err
		}
		var r receipt
		erasure, origin, _ := strings.Cut(strings.TrimPrefix(o.Name, prefix), ".")
		if r.erasure.UnmarshalText([]byte(erasure)) == nil && r.origin.UnmarshalText([]byte(origin)) == nil {
			all = append(all, r)
		}
	}
	return all, nil
}

// putReceipt must follow the upload of the erasure.
func (s *Store) putReceipt(ctx context.Context, history firn.ID, r receipt) error {
	return put(ctx, s.bucket, r.name(history), []byte("{}\n"))
}

// addReceipts writes the missing receipts of the history's own, uploaded erasures.
func (s *Store) addReceipts(ctx context.Context, erasures []firn.Erasure) error {
	listed, err := s.receipts(ctx, s.ID)
	if err != nil {
		return err
	}
	there := setOf(listed)
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(erasuresAtOnce)
	for i := range erasures {
		if r := (receipt{erasures[i].ID, s.ID}); !there[r] {
			g.Go(func() error { return s.putReceipt(ctx, s.ID, r) })
		}
	}
	return g.Wait()
}

// lostErasures returns the erasures that have a receipt, but are not in a later listing.
func (s *Store) lostErasures(history firn.ID, receipts []receipt, listed []firn.ID) (lost []backup.KeptErasure) {
	isListed, hasReceipt := setOf(listed), setOf(receipts)
	for _, r := range receipts {
		isAlsoOwn := r.origin != history && hasReceipt[receipt{r.erasure, history}]
		if isListed[r.erasure] || isAlsoOwn {
			continue
		}
		err := firn.Errorf(firn.ErrDamaged, "the erasure %s is missing; if its cluster still runs, the next backup uploads it again. To accept the loss, delete %s",
			s.url(erasureName(history, r.erasure)), r.name(history))
		lost = append(lost, backup.KeptErasure{Erasure: firn.Erasure{ID: r.erasure}, Origin: r.origin, Lost: true, Err: err})
	}
	return lost
}
