package continuous

import (
	"context"

	"golang.org/x/sync/errgroup"

	"github.com/firndb/firn"
)

// Receipt says that an erasure was uploaded to a history. A restore to an earlier point has no other
// way to notice that the erasure's object is lost.
type Receipt struct{ History, Erasure firn.ID }

func (r Receipt) name() string { return r.History.String() + receiptsDir + r.Erasure.String() }

// Receipts lists the receipts of all the cluster's histories, beginning with this one. An erasure is
// lost if a later call of [Store.KeptErasures] lacks it.
func (s *Store) Receipts(ctx context.Context) (all []Receipt, _ error) {
	for _, h := range append([]History{s.History}, s.relatives()...) {
		ids, err := s.listIDs(ctx, h.ID, receiptsDir)
		if err != nil {
			return nil, err
		}
		for _, id := range ids {
			all = append(all, Receipt{h.ID, id})
		}
	}
	return all, nil
}

// putReceipts must follow the upload of the erasures.
func (s *Store) putReceipts(ctx context.Context, erasures []firn.Erasure) error {
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(erasuresAtOnce)
	for i := range erasures {
		g.Go(func() error { return put(ctx, s.bucket, Receipt{s.ID, erasures[i].ID}.name(), []byte("{}\n")) })
	}
	return g.Wait()
}
