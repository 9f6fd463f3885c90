//go:build integration

package continuous

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket/buckettest"
	"github.com/firndb/firn/internal/testing/testenv"
)

func TestWindowsAddUpToAWholeListing(t *testing.T) {
	t.Parallel()
	const objects = 2*windowObjects + 100
	ctx, random := t.Context(), rand.New(rand.NewPCG(testenv.Seed(t), 0))
	s := &Store{History: History{ID: firn.NewID()}, bucket: buckettest.NewMemory(func() time.Time { return time.Time{} })}
	lost := []uint64{windowObjects, objects - 1, windowObjects + random.Uint64N(windowObjects)} // the first is at a window's edge
	var known, want runs
	for i := range uint64(objects) {
		o := logObject{first: 2*i + 1, last: 2*i + 2, marked: true, position: firn.Position(i)}
		known = known.with(runOf(o))
		if slices.Contains(lost, i) {
			continue
		}
		want = want.with(runOf(o))
		if err := put(ctx, s.bucket, s.logName(&o), nil); err != nil {
			t.Fatal(err)
		}
	}
	var at logCursor
	for window := range 3 {
		w, err := s.listWindow(ctx, at, 2*objects)
		if err != nil {
			t.Fatal(err)
		}
		known, at = known.replace(w.from, w.to, w.runs(func(*logObject) bool { return false })), w.next
		if _, hasGap := known.firstGap(1, 2*objects); hasGap != (window > 0) {
			t.Errorf("after window %d the runs are %v", window, known)
		}
	}
	if !slices.Equal(known, want) || at.index != 0 {
		t.Errorf("the runs are %v, want %v; the next window begins after %d", known, want, at.index)
	}
}
