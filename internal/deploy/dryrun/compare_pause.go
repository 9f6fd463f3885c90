package dryrun

import (
	"context"
	"fmt"
	"time"

	"github.com/firndb/firn"
)

const (
	longStreamEvents = 100_000
	foldTimePerEvent = 5 * time.Microsecond // of a small rule
)

// longStreams counts those that take long to fold from their beginning.
type longStreams struct {
	count   uint64
	longest firn.StreamInfo
}

func (l *longStreams) add(info *firn.StreamInfo) {
	if info.Events < longStreamEvents {
		return
	}
	l.count++
	if info.Events > l.longest.Events {
		l.longest = *info
	}
}

// notePauses says which streams take no appends for a while, because the leader must fold them again.
func (c *comparison) notePauses(ctx context.Context) error {
	for _, f := range c.after.followers {
		foldsAgain := f.Class == firn.FoldDefinition && f.Fold.Constrained() && c.recomputes(f)
		if !foldsAgain || c.Head < longStreamEvents || !c.mayRead(prefixOf(f.Fold.Category())) {
			continue
		}
		var long longStreams
		sawAll, err := c.eachListed(ctx, prefixOf(f.Fold.Category()), func(info firn.StreamInfo, _ bool) { long.add(&info) })
		if err != nil {
			return err
		}
		if long.count == 0 {
			continue
		}
		count := Count(long.count, "stream")
		if !sawAll {
			count = "at least " + count
		}
		pause := (time.Duration(long.longest.Events) * foldTimePerEvent).Round(time.Second)
		longest := Count(long.longest.Events, "event")
		if !c.NoValues {
			longest = long.longest.Name + ", " + longest
		}
		c.Notes = append(c.Notes, fmt.Sprintf("%s: appends to %s of %d events or more will pause while the leader folds each again; "+
			"the longest (%s) takes about %v. To start that early, run firn state on them after the deployment", f, count, longStreamEvents, longest, pause))
	}
	return nil
}
