package continuous

import (
	"context"
	"fmt"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/planted"
)

// rulesEvery is for how long the archiver believes what the bucket has said about its rules.
const rulesEvery = time.Minute

// checkRules only advises, so its failure delays no base.
func (l *lead) checkRules(ctx context.Context) {
	rules, err := l.Bucket.Rules(ctx)
	advice := ""
	switch {
	case err != nil:
		advice = fmt.Sprintf("the bucket's lifecycle rules cannot be read: %v", err)
	case rules.Expiry != "":
		advice = fmt.Sprintf("a lifecycle rule of the bucket removes or freezes objects (%s). New backups need old objects, so they may become impossible to restore: "+
			"take the rule off this prefix. Firn itself removes what is older than --bucket-keep", rules.Expiry)
	case rules.Versioned:
		advice = "the bucket keeps the versions of removed objects, so expired and purged data stays in it: add a lifecycle rule that expires noncurrent versions"
	}
	l.publish(func(r *report) { r.Advice = advice })
}

func (a *archiver) checkExpiry(ctx context.Context) error {
	if a.rulesAt.IsZero() || a.Now().Sub(a.rulesAt) >= rulesEvery {
		rules, err := a.Bucket.Rules(ctx)
		if err != nil {
			return err
		}
		if rules.Unknown && a.rulesAt.IsZero() {
			a.Logger.Warn("the bucket does not tell its lifecycle rules; make sure that none deletes or freezes objects, because the archive has no other copy")
		}
		a.rules, a.rulesAt = rules, a.Now()
	}
	if a.rules.Expiry != "" && !planted.Is(planted.ArchivedUnderExpiry) {
		return firn.Errorf(firn.ErrInvalid, "no layer is archived, because %s; take the rule off this prefix", a.rules.Expiry)
	}
	return nil
}
