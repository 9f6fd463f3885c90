//go:build integration

package replication_test

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/firndb/firn/replication"
)

// offeringImages is a machine whose images have the right size only after Omit.
type offeringImages struct {
	replication.Machine
	answer *atomic.Value
}

func (m offeringImages) Image(ctx context.Context) (*replication.Image, error) {
	image, err := m.Machine.Image(ctx)
	if err != nil {
		return nil, err
	}
	size := image.Size
	image.Size, image.Offer = 2*size, []byte("ab")
	image.Omit = func(answer []byte) (int64, error) {
		m.answer.Store(string(answer))
		return size, nil
	}
	return image, nil
}

func TestImageIsOfferedFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var got atomic.Value
		c := newCluster(t, "n1")
		c.seats["n1"].adjust = func(o *replication.Options) {
			small(o)
			o.Machine = offeringImages{o.Machine, &got}
		}
		c.start()
		var want []string
		c.fill(&want, 10, "n1")
		joins := c.add("n2")
		joins.adjust = func(o *replication.Options) {
			o.AnswerOffer = func(offer []byte, _ bool) ([]byte, error) { return offer[:1], nil }
		}
		joins.start(nil)
		leader, _ := c.seats["n1"].now()
		if err := leader.AddNonvoter(t.Context(), joins.id, joins.peer); err != nil {
			t.Fatal(err)
		}
		c.agree(want)
		if got.Load() != "a" {
			t.Errorf("the machine got the answer %q, want a", got.Load())
		}
	})
}
