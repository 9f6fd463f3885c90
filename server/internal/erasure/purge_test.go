//go:build integration

package erasure_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/erasure"
)

func TestDroppedBackupsEndOnlyTheDatesOfTheirBucket(t *testing.T) {
	s, buckets := newShop(t), []string{"", "s3://b/earlier", "s3://b/current"}
	s.orders(len(buckets))
	for i, url := range buckets {
		_, err := s.erase(firn.EraseRequest{Stream: fmt.Sprint("order-", i)})
		s.must(err)
		s.purge(erasure.Purged{Bucket: url, BackupsUntil: time.Now().Add(time.Hour)}, false)
	}
	s.purge(erasure.Purged{Bucket: "s3://b/current"}, true)
	all, err := s.All(t.Context(), nil)
	s.must(err)
	for i, url := range buckets {
		if until := all[i].BackupsUntil; until.IsZero() != (url == "s3://b/current") {
			t.Errorf("the backups in %q last until %v", url, until)
		}
	}
}
