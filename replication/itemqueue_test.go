//go:build integration

package replication

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/fair"
)

func pushAs(q *itemQueue, p fair.Party, data ...[]byte) (items []*item) {
	size := int64(0)
	for _, d := range data {
		items, size = append(items, &item{data: d, party: p}), size+int64(len(d))
	}
	q.push(items, size)
	return items
}

func appendOfEvents(n int) []byte {
	records := slices.Repeat([][]byte{bytes.Repeat([]byte{'x'}, 50)}, n)
	return command.AppendItem(nil, &command.Append{Writes: []command.Write{{Stream: []byte("s"), Records: records}}})
}

func TestSmallItemPassesAFloodAndShortensItsEntries(t *testing.T) {
	var q itemQueue
	large := appendOfEvents(200)
	for range 5000 {
		pushAs(&q, "acme", large)
	}
	alone, _ := q.take(itemBytesMax)
	small := pushAs(&q, "bolt", appendOfEvents(1))[0]
	if entry, _ := q.take(itemBytesMax); entry[0] != small {
		t.Error("the small item is not the first of the next entry")
	}
	for range shortEntries {
		if entry, _ := q.take(itemBytesMax); len(entry) > len(alone)/4 {
			t.Fatalf("an entry has %d items beside another user, and %d alone", len(entry), len(alone))
		}
	}
	if entry, _ := q.take(itemBytesMax); len(entry) != len(alone) {
		t.Errorf("an entry has %d items after the other user has gone, and %d before", len(entry), len(alone))
	}
}

func TestQueueKeepsEachPartysOrderAndItsCompanions(t *testing.T) {
	var q itemQueue
	random, noise := rand.New(rand.NewPCG(1, 0)), make([]byte, 1<<20)
	waiting := map[fair.Party][]*item{}
	for step := 0; step < 20_000 || q.length > 0; step++ {
		p := []fair.Party{"acme", "bolt", "cora"}[random.IntN(3)]
		switch size := 1 << random.IntN(18); {
		case step >= 20_000 || random.IntN(12) == 0:
			entry, _ := q.take(flightBytesMax)
			for i, it := range entry {
				if waiting[it.party][0] != it || i+it.companions >= len(entry) {
					t.Fatalf("step %d: an item is out of order, or lacks its companions", step)
				}
				waiting[it.party] = waiting[it.party][1:]
			}
		case p == "cora":
			waiting[p] = append(waiting[p], pushAs(&q, p, noise[:size], noise[:10], noise[:size])...)
		case random.IntN(20) == 0 && len(waiting[p]) > 0:
			i := random.IntN(len(waiting[p]))
			if !q.remove(waiting[p][i]) || q.remove(waiting[p][i]) {
				t.Fatalf("step %d: an item is not removed exactly once", step)
			}
			waiting[p] = slices.Delete(waiting[p], i, i+1)
		default:
			waiting[p] = append(waiting[p], pushAs(&q, p, noise[:size])...)
		}
	}
	for p, left := range waiting {
		if len(left) > 0 {
			t.Errorf("%d items of %s are lost", len(left), p)
		}
	}
}

func TestFullQueueTakesAnotherUsersItem(t *testing.T) {
	c := coalescer{limit: 16_000}
	enqueue := func(p fair.Party) error {
		_, _, err := c.enqueue(&item{data: make([]byte, 1000), party: p})
		return err
	}
	for enqueue("acme") == nil {
		continue
	}
	if first, second := enqueue("bolt"), enqueue("bolt"); first != nil || second == nil || c.held != 17_000 {
		t.Errorf("the other user gets %v and then %v, and %d bytes are queued", first, second, c.held)
	}
}

// A flood that waits elsewhere for its turns never has more than one entry's bytes in the queue.
func TestEntriesAreShortWithoutABacklog(t *testing.T) {
	var q itemQueue
	large := appendOfEvents(200)
	count := entryBytesMax/len(large) - 1
	for _, withSmall := range []bool{true, false} {
		for range count {
			pushAs(&q, "acme", large)
		}
		if withSmall {
			pushAs(&q, "bolt", appendOfEvents(1))
		}
		for q.length > 0 {
			if entry, _ := q.take(itemBytesMax); (len(entry)-1)*200*eventCost > shortEntryCost {
				t.Fatalf("an entry has %d of %d items", len(entry), count)
			}
		}
	}
}
