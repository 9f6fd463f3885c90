//go:build integration

package layers

import (
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/record"
)

// storedLayer stores one event for each position, in streams of 26 events. The order of
// the keys is that of the list.
func storedLayer(t testing.TB, positions []firn.Position) pebbledb.DB {
	report := func(err error) { t.Error(err) }
	failure := pebbledb.NewFailure(slog.New(slog.DiscardHandler), report, report, t.Context().Done())
	db, err := pebbledb.Open(vfs.NewMem(), "db", 8<<20, false, failure, pebbledb.Hooks{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.Close() })
	for i, p := range positions {
		stream, n := fmt.Sprintf("order-%06d", i/26), record.Node{Position: p, Revision: firn.Revision(i % 26)}
		stored := append(record.AppendNode(nil, stream, &n), make([]byte, 300)...)
		if err := db.Set(keys.AppendEventKey(nil, 0, stream, uint64(n.Revision)), stored); err != nil {
			t.Fatal(err)
		}
	}
	return db
}

// shuffled returns the positions from 1 to count.
func shuffled(count int) (positions []firn.Position) {
	for _, i := range rand.New(rand.NewPCG(1, 1)).Perm(count) {
		positions = append(positions, firn.Position(i+1))
	}
	return positions
}

func TestSealedLayerIsReadInOrderOfPosition(t *testing.T) {
	for _, count := range []int{1, PrefetchRecords, 2*PrefetchRecords + 1} {
		positions := shuffled(count)
		v, err := ReadSealed(storedLayer(t, positions), &keys.Layer{First: 1, Last: firn.Position(count)})
		if err != nil || len(v.Records) != count {
			t.Fatalf("%d events: %v", count, err)
		}
		for i := range v.Records {
			r := &v.Records[i]
			if n, _, err := record.ParseNode(v.Streams[r.Stream], v.BytesOf(r)); err != nil || int(n.Position) != i+1 {
				t.Errorf("%d events: place %d has position %d, %v", count, i, n.Position, err)
			}
		}
	}
}

func TestPositionThatIsStoredTwiceIsDamage(t *testing.T) {
	const count = 2*PrefetchRecords + 1
	for _, second := range []int{1, PrefetchRecords, count - 1} {
		positions := shuffled(count)
		positions[second] = positions[0]
		_, err := ReadSealed(storedLayer(t, positions), &keys.Layer{First: 1, Last: count})
		if want := fmt.Sprintf("position %d twice", positions[0]); !errors.Is(err, firn.ErrDamaged) || !strings.Contains(err.Error(), want) {
			t.Errorf("key %d repeats the first position: got %v, want %q", second, err, want)
		}
	}
}

func BenchmarkReadSealed(b *testing.B) {
	const count = 1 << 18
	db := storedLayer(b, shuffled(count))
	if err := db.Compact(b.Context(), []byte{0}, []byte{0xff}); err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		if _, err := ReadSealed(db, &keys.Layer{First: 1, Last: count}); err != nil {
			b.Fatal(err)
		}
	}
}
