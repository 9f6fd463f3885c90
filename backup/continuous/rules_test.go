//go:build integration

package continuous_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/internal/testing/testenv"
)

func (c *cluster) awaitAdvice(words string) {
	testenv.Await(c.t, "the advice "+words, func() bool {
		return strings.Contains(must(c.db.Status(c.t.Context(), "")).Bucket.Advice, words)
	})
}

func TestUnreadRulesAreReportedAndDelayNoBase(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newWorld(t)
		w.bucket.SetFault(func(call, _ string) error {
			if call == "rules" {
				return errors.New("no rules today")
			}
			return nil
		})
		c := w.start(1)
		c.rounds(1)
		c.awaitAdvice("no rules today")
		if purged := must(c.db.PurgeAndDropBackups(t.Context(), firn.ID{}, nil)).Bucket; !purged.Until.Equal(bucket.NoKnownEnd()) {
			t.Errorf("the purge says %+v", purged)
		}
		w.bucket.SetRules(bucket.Rules{Unknown: true})
		w.bucket.SetFault(nil)
		c.pass(time.Minute)
		c.awaitAdvice("has no lifecycle rules")
		if warnings := c.warnings(); strings.Contains(warnings, "a setting") {
			t.Errorf("a server without the feature causes the warning %q", warnings)
		}
	})
}

func TestNoArchiveUnderAnUnclearRule(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		w := newArchivingWorld(t)
		w.bucket.SetRules(bucket.Rules{Unclear: "a rule has <Shred>"})
		c := w.start(1)
		c.appendLayers(1)
		c.awaitArchiveTrouble("<Shred>", c.objects)
		c.awaitAdvice("<Shred>")
		w.bucket.SetRules(bucket.Rules{Unknown: true, Refused: "access was denied"})
		c.pass(time.Minute)
		c.awaitArchived(1)
		c.awaitAdvice("access was denied")
	})
}

func TestPurgeCountsOldVersions(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		c.rounds(1)
		expires := must(c.db.Purge(t.Context(), firn.ID{}, nil)).Bucket.Until
		now, never := c.now(), bucket.NoKnownEnd()
		for _, want := range []struct {
			rules         bucket.Rules
			kept, dropped time.Time
		}{
			{bucket.Rules{Unknown: true}, expires, time.Time{}},
			{bucket.Rules{VersionDays: 365, LockDays: 9}, expires.AddDate(0, 0, 366), now.AddDate(0, 0, 366)},
			{bucket.Rules{VersionDays: 1, LockDays: 900}, now.AddDate(0, 0, 901), now.AddDate(0, 0, 901)},
			{bucket.Rules{VersionDays: 1 << 30}, never, never},
			{bucket.Rules{VersionDays: 1, KeepsUnknown: true}, never, never},
			{bucket.Rules{Versioned: true}, never, never},
		} {
			c.bucket.SetRules(want.rules)
			kept := must(c.db.Purge(t.Context(), firn.ID{}, nil)).Bucket.Until
			dropped := must(c.db.PurgeAndDropBackups(t.Context(), firn.ID{}, nil)).Bucket.Until
			if kept.Sub(want.kept).Abs() > time.Hour || dropped.Sub(want.dropped).Abs() > time.Hour {
				t.Errorf("%+v: until %v, and dropped until %v", want.rules, kept, dropped)
			}
		}
	})
}

// stateProvider restarts the node with another --bucket-provider-keeps.
func (c *cluster) stateProvider(keeps time.Duration) {
	c.stop(0)
	c.configs[0].Bucket.ProviderKeeps = keeps
	c.run(0)
	time.Sleep(5 * time.Second)
}

func (c *cluster) wantDroppedUntil(want time.Time) {
	c.t.Helper()
	if got := must(c.db.PurgeAndDropBackups(c.t.Context(), firn.ID{}, nil)).Bucket; got.Until.Sub(want).Abs() > time.Hour {
		c.t.Errorf("the purge says %+v, want %v", got, want)
	}
}

func TestPurgeCountsWhatIsStated(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		c.rounds(1)
		c.bucket.SetRules(bucket.Rules{SoftDeleteDays: 7})
		c.wantDroppedUntil(c.now().Add(8 * day))

		c.bucket.SetRules(bucket.Rules{Unknown: true, Refused: "access was denied", KeepsUnknown: true, SoftDeleteDays: 7})
		c.stateProvider(-1)
		c.wantDroppedUntil(time.Time{})
		if advice := c.observed().Advice + c.warnings(); advice != "" {
			t.Errorf("after the statement: %s", advice)
		}
		c.stateProvider(90 * day)
		c.stateProvider(0)
		c.awaitAdvice("has no --bucket-provider-keeps")
		c.wantDroppedUntil(c.now().Add(91 * day))

		c.bucket.SetRules(bucket.Rules{Versioned: true})
		c.wantDroppedUntil(bucket.NoKnownEnd())
	})
}

func (w *world) refuseDeletions(under string) {
	w.bucket.SetFault(func(call, name string) error {
		if call == "delete" && strings.Contains(name, under) {
			return firn.Errorf(firn.ErrUnavailable, "the object is locked")
		}
		return nil
	})
}

func TestRefusedDeletionsHaveNoKnownEnd(t *testing.T) {
	inVirtualTime(t, func(t *testing.T) {
		c := newWorld(t).start(1)
		c.rounds(1)
		until := func() time.Time { return must(c.db.Purge(t.Context(), firn.ID{}, nil)).Bucket.Until }
		expires := until()
		c.refuseDeletions("")
		if got := until(); !got.Equal(bucket.NoKnownEnd()) {
			t.Errorf("under a lock: %v", got)
		}
		c.awaitAdvice("the object is locked")

		c.stateProvider(day)
		c.wantDroppedUntil(expires.Add(2 * day))
		c.pass(2*day + time.Hour) // which disproves the statement
		c.awaitAdvice("indefinitely")
		c.wantDroppedUntil(bucket.NoKnownEnd())
		if probes := c.names("/probes/"); len(probes) != 1 {
			t.Errorf("the probes are %q", probes)
		}

		c.refuseDeletions("/bases/")
		c.wantDroppedUntil(bucket.NoKnownEnd())
		c.awaitAdvice("has not deleted old backups")
		c.bucket.SetFault(nil)
		c.wantDroppedUntil(c.now().Add(2 * day))
		testenv.Await(t, "the end of the advice", func() bool { return c.observed().Advice == "" })
	})
}
