//go:build integration

package continuous_test

import (
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn/backup/continuous"
)

func TestACopiedBucketKeepsItsOrderAndTimes(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t)
		first := w.start(1)
		first.rounds(1)
		abandoned, stopped := first.store(), w.now()
		first.stopAll()
		w.pass(time.Hour)
		dir, _, err := restoreAt(t, w.bucket, "", end, "")
		check(err)
		second := w.start(1, dir)
		second.rounds(1)
		second.stopAll()

		w.pass(day)
		for _, name := range w.names(abandoned.ID.String()) {
			w.overwrite(name, w.content(name))
		}
		wantOrder := func(by string) {
			if all := must(continuous.Histories(t.Context(), w.bucket)); all[0].ID != abandoned.ID {
				t.Errorf("by %s, the abandoned history is the newest: %v", by, all)
			}
		}
		wantOrder("the record")
		for _, name := range w.names("histories/") {
			if strings.Count(name, ".") == 2 { // which earlier releases did not write
				check(w.bucket.Delete(t.Context(), name))
			}
		}
		wantOrder("the bases")
		survey := must(abandoned.Survey(t.Context()))
		if last := must(abandoned.LastWrite(t.Context(), &survey)); last.Sub(stopped).Abs() > time.Minute {
			t.Errorf("its last write is at %v, and it stopped at %v", last, stopped)
		}
	})
}
