//go:build integration

package continuous_test

import (
	"strings"
	"testing"

	"github.com/firndb/firn"
)

func (c *cluster) startSuccessor() *cluster {
	dir, _, err := restoreAt(c.t, c.bucket, c.history().String(), end, "")
	check(err)
	return c.start(1, dir)
}

func TestOldNodesWarnOfTheirSuccessor(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		old := newWorld(t).start(3)
		old.rounds(1)
		drill := old.startSuccessor()
		old.awaitEverywhere(drill.history().String())
		old.wantRestored(end, "", old.rounds(1)[0].Position)
		_, _, err := restoreAt(t, old.bucket, "", end, "")
		old.wantError(err, firn.ErrInvalid, "restored or recovered from "+old.history().String())

		old.confirm()
		old.stopAll()
		old.runAll()
		if warnings := old.settled(); warnings != "" {
			t.Errorf("after the confirmation: %s", warnings)
		}

		next := old.startSuccessor()
		old.awaitEverywhere(next.history().String())
		removed := next.store()
		next.stopAll()
		check(removeHistory(t.Context(), removed))
		if warnings := old.settled(); warnings != "" {
			t.Errorf("after the history is deleted: %s", warnings)
		}
	})
}

func TestARestoredClusterWarnsOfAppendsToItsParent(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		old := newWorld(t).start(1)
		old.rounds(1)
		restored := old.startSuccessor()
		for range 2 {
			if warnings := restored.settled(); warnings != "" {
				t.Errorf("while the parent takes no appends: %s", warnings)
			}
			old.rounds(1)
			if warnings := restored.settled(); !strings.Contains(warnings, "has taken appends") {
				t.Errorf("after appends to the parent: %q", warnings)
			}
			restored.confirm()
		}
	})
}

func TestTwoRestoresOfOneHistoryWarnOfEachOther(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		old := newWorld(t).start(1)
		old.rounds(1)
		parent := old.history().String()
		old.stopAll()
		restore := func() *cluster {
			dir, _, err := restoreAt(t, old.bucket, parent, end, "")
			check(err)
			return old.start(1, dir)
		}
		first := restore()
		first.rounds(1)
		first.settled()
		second := restore()
		if warnings := second.settled(); warnings != "" {
			t.Errorf("while the first takes no appends: %s", warnings)
		}
		first.rounds(1)
		second.rounds(1)
		first.awaitEverywhere(second.history().String())
		second.awaitEverywhere(first.history().String())
	})
}
