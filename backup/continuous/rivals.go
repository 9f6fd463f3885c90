package continuous

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/ancestry"
)

// rival is another history in the bucket that clients may be using in place of this one: a successor,
// or any other that has taken appends since this one began. Nodes only warn of it, because a
// drill looks the same as a restore that replaces production, until that claims the bucket.
type rival struct {
	History  firn.ID       `json:"history"`
	Position firn.Position `json:"position,omitempty"` // the last one of such another; 0: it is a successor

	at time.Time // when the successor began, or the other's last event was appended
}

// findRivals returns those of this store's history, among all in the bucket.
func (e *env) findRivals(ctx context.Context, all []History) (found []rival, _ error) {
	cluster, own := e.Engine.Identity()
	ownAt := slices.IndexFunc(all, func(h History) bool { return h.ID == own })
	for _, h := range all {
		switch {
		case h.Cluster != cluster || h.ID == own:
		case ancestry.Descends(h.ID, own):
			found = append(found, rival{History: h.ID, at: h.Begun})
		case ownAt >= 0: // an ancestor, or a second restore of one
			end, err := (&Store{History: h, bucket: e.Bucket}).newestEnd(ctx)
			if err != nil {
				return nil, err
			}
			// Either time alone misleads: a store's clock may have been ahead, and a bucket may be a copy.
			if at, begun := record.Time(end.micros), all[ownAt].Begun; at.After(begun) && end.modified.After(begun) {
				found = append(found, rival{History: h.ID, Position: end.position, at: at})
			}
		}
	}
	return found, nil
}

// warning names no URL, because everybody may see it.
func (v rival) warning() string {
	if v.Position == 0 {
		return fmt.Sprintf("this cluster may have been replaced: the history %v was restored or recovered from it, and has used its bucket since %s. "+
			"If that is production, run firn bucket claim there, which makes these nodes refuse changes. If it was a drill, run firn bucket confirm here", v.History, timeText(v.at))
	}
	return fmt.Sprintf("the history %v of this cluster has taken appends since this one began, up to %v. "+
		"If this one is production, run firn bucket claim here, and save those events with firn restore --copy --history %[1]v. Then, or if this is a drill, run firn bucket confirm here",
		v.History, Point{v.Position, v.at})
}

func (v rival) dismissal() string {
	if v.Position == 0 {
		return fmt.Sprintf("the history %v does not replace this cluster, and is not reported again", v.History)
	}
	return fmt.Sprintf("the events of the history %v up to position %d are not reported again", v.History, v.Position)
}

// undismissed returns those of some rivals of which no operator knows. One that has replaced this
// cluster is the reason of a refusal instead.
func (r *bucketRecord) undismissed(all []rival) []rival {
	return slices.DeleteFunc(slices.Clone(all), func(v rival) bool {
		if r.Replaced.ends(r) && r.Replaced.By == v.History {
			return true
		}
		return slices.ContainsFunc(r.Dismissed, func(d rival) bool { return d.History == v.History && d.Position >= v.Position })
	})
}

// dismiss replaces what the record has about the rivals' histories.
func (r *bucketRecord) dismiss(some []rival) {
	const kept = 64 // of a cluster that has many drills
	for _, v := range some {
		r.Dismissed = append(slices.DeleteFunc(r.Dismissed, func(d rival) bool { return d.History == v.History }), v)
	}
	r.Dismissed = r.Dismissed[max(0, len(r.Dismissed)-max(kept, len(some))):]
}
