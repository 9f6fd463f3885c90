package spelling

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"testing"

	"github.com/firndb/firn"
)

type countingStore struct {
	firn.Store
	listings int
}

func (s *countingStore) Streams(ctx context.Context, q firn.StreamQuery) iter.Seq2[firn.StreamInfo, error] {
	s.listings++
	return s.Store.Streams(ctx, q)
}

func (*countingStore) SQL(context.Context, firn.SQLQuery) (firn.SQLResult, error) {
	return firn.SQLResult{}, firn.ErrUnsupported
}

func TestManyStreams(t *testing.T) {
	db := &countingStore{Store: firn.Memory()}
	for i := range 600 {
		for _, format := range []string{"order-%d", "c%d-1"} {
			if _, err := db.Append(t.Context(), firn.To(fmt.Sprintf(format, i+1), firn.Any, firn.Draft{Type: "T"})); err != nil {
				t.Fatal(err)
			}
		}
	}
	if near := (Suggester{Store: db}).Category(t.Context(), "cart"); near != "" || db.listings > 10 {
		t.Errorf("%q after %d listings", near, db.listings)
	}
	for _, typed := range []string{"ord", "order-"} {
		if !slices.Contains(StreamsToComplete(t.Context(), db, typed), "order-") {
			t.Errorf("a shell would complete %q to order-1", typed)
		}
	}
}
