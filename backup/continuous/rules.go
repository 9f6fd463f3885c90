package continuous

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/internal/testing/planted"
)

const (
	rulesEvery = time.Minute     // for how long the leader believes what the bucket has said about its rules
	rulesRetry = 5 * time.Second // after it has not answered
	rulesWait  = 3 * time.Second // of a purge for the answer
)

// rulesWatcher reports the settings of the bucket that harm backups. It only advises, and is a
// task of its own so that it delays no base.
type rulesWatcher struct {
	lead       *lead
	due        time.Time
	answeredAt time.Time
	logged     string
	hasProbed  bool
	deletions  string // the advice on them that was last reported
}

func (w *rulesWatcher) step(ctx context.Context) (task.Next, error) {
	l := w.lead
	if l.Now().Before(w.due) && l.deletionAdvice() == w.deletions {
		return task.After(l.tick()), nil
	}
	if !w.hasProbed || l.refusedProbe.Load() != nil {
		w.hasProbed = l.probeDeletion(ctx) == nil
	}
	w.deletions = l.deletionAdvice()
	rules, err := l.Bucket.Rules(ctx)
	if ctx.Err() != nil {
		return task.Next{}, ctx.Err()
	}
	if err != nil {
		w.due = l.Now().Add(rulesRetry)
		w.reportFailure(err)
	} else {
		w.due, w.answeredAt = l.Now().Add(rulesEvery), l.Now()
		l.rules.Store(&rules)
		w.report(rules)
	}
	return task.After(l.tick()), nil
}

// reportFailure adds to what was last known. It lets a short outage pass.
func (w *rulesWatcher) reportFailure(err error) {
	if w.lead.Now().Sub(w.answeredAt) < 2*rulesEvery {
		return
	}
	rules := *cmp.Or(w.lead.rules.Load(), &bucket.Rules{})
	rules.Refused = fmt.Sprintf("lifecycle rules (%v)", err)
	w.report(rules)
}

func (w *rulesWatcher) report(rules bucket.Rules) {
	keeps, isStated := w.lead.providerKeeps()
	if isStated {
		rules.Unknown, rules.Refused = false, ""
	}
	advice, notice := adviceOn(rules, w.deletions), ""
	if w.lead.refusedProbe.Load() != nil {
		notice = "the bucket refuses to delete new objects; the dates of erasures assume that this ends after " + durationText(keeps) + ", as --bucket-provider-keeps states"
	} else if rules.Unknown {
		notice = "the server has no lifecycle rules that Firn can read; make sure that nothing else deletes or freezes objects under this prefix"
	}
	w.lead.publish(func(r *report) { r.Advice, r.Notice = advice, notice })
	text := cmp.Or(advice, notice)
	if text != "" && text != w.logged {
		w.lead.Logger.Warn("check the settings of the bucket", "advice", text)
	}
	w.logged = text
}

func adviceOn(rules bucket.Rules, deletions string) string {
	var all []string
	if deletions != "" {
		all = append(all, deletions)
	}
	if rules.Expiry != "" {
		all = append(all, fmt.Sprintf("a lifecycle rule of the bucket removes or freezes objects (%s). New backups need old objects, so they may become impossible to restore: "+
			"remove the rule from this prefix. Firn itself removes what is older than --bucket-keep", rules.Expiry))
	}
	if rules.Unclear != "" {
		all = append(all, rules.Unclear+". It may delete or freeze objects that backups need: remove the rule from this prefix")
	}
	if rules.Refused != "" {
		all = append(all, "settings of the bucket cannot be read: "+rules.Refused+". So Firn cannot tell whether the provider deletes, freezes or keeps objects. "+
			"If the credentials cannot get that access, check the settings yourself, and state them with --bucket-provider-keeps")
	}
	if rules.Versioned {
		all = append(all, "the bucket keeps the versions of removed objects, so expired and purged data stays in it: add a lifecycle rule that expires noncurrent versions, and delete markers (ExpiredObjectDeleteMarker)")
	}
	return strings.Join(all, "; also, ")
}

// checkExpiry keeps a layer's only copy from a rule that may destroy it. Rules that the provider
// does not show are only reported, since some never show them.
func (a *archiver) checkExpiry(ctx context.Context) error {
	if a.rulesAt.IsZero() || a.Now().Sub(a.rulesAt) >= rulesEvery {
		rules, err := a.Bucket.Rules(ctx)
		if err != nil {
			return err
		}
		if rules.Unknown && a.rulesAt.IsZero() {
			a.Logger.Warn("cannot read the bucket's lifecycle rules; make sure that none deletes or freezes objects, because the archive has no other copy")
		}
		a.rules, a.rulesAt = rules, a.Now()
	}
	if danger := cmp.Or(a.rules.Expiry, a.rules.Unclear); danger != "" && !planted.Is(planted.ArchivedUnderExpiry) {
		return firn.Errorf(firn.ErrInvalid, "no layer is archived, because %s; remove the rule from this prefix", danger)
	}
	return nil
}

// keptUntil returns when the provider loses the data of today's objects, if Firn deletes them at
// some time. For both times, zero means that it has happened.
func (b *Backer) keptUntil(ctx context.Context, deleted time.Time) time.Time {
	rules, now := b.newestRules(ctx), b.Now()
	stated, isStated := b.providerKeeps()
	if rules == nil || rules.Versioned {
		return bucket.NoKnownEnd()
	}
	if rules.KeepsUnknown && !isStated {
		return bucket.NoKnownEnd()
	}
	// Providers round each period up to the next midnight.
	until := deleted
	if rules.VersionDays > 0 {
		until = later(deleted, now).AddDate(0, 0, rules.VersionDays+1)
	}
	if rules.LockDays > 0 {
		until = later(until, now.AddDate(0, 0, rules.LockDays+1))
	}
	if stated > 0 {
		until = later(until, now).Add(stated).AddDate(0, 0, 1)
	} else if rules.SoftDeleteDays > 0 && !isStated {
		until = later(until, now).AddDate(0, 0, rules.SoftDeleteDays+1)
	}
	if until.After(bucket.NoKnownEnd()) {
		return bucket.NoKnownEnd()
	}
	return until
}

// newestRules asks the bucket briefly. If that fails, it returns what the leader has seen, or nil.
func (b *Backer) newestRules(ctx context.Context) *bucket.Rules {
	ctx, cancel := context.WithTimeout(ctx, rulesWait)
	defer cancel()
	rules, err := b.Bucket.Rules(ctx)
	if err == nil {
		return &rules
	}
	if l := b.leading(); l != nil {
		return l.rules.Load()
	}
	return nil
}
