package writer

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/server/internal/views/schema"
)

const (
	// resumeBytes keeps a build from pausing and continuing with each small change of the disk.
	resumeBytes = 4 << 20

	// A slice's last pages are written only by its commit. So near its margin a build gets short slices.
	nearMarginBytes = 128 << 20

	overflowRetry = time.Minute
)

// overflow is a slice that was undone, because the disk had no room for it.
type overflow struct {
	room int64 // when it began
	at   time.Time
}

// margin returns the room below which a build pauses. It grows with the build, by up to a second
// reserve. So the view that fills the disk pauses first, and leaves room for appends and small views.
func (w *Writer) margin(b *build) int64 {
	margin := int64(schema.BuildMarginBytes)
	if b.Serving {
		margin = schema.ServeMarginBytes
	}
	return margin + min(w.sizes.bytes[b.ID]+b.sortedBytes(), int64(w.disk.Reserve))
}

// roomNeeded returns the room that a build needs for its next slice.
func (w *Writer) roomNeeded(b *build) int64 {
	needed := w.margin(b)
	if o, found := w.overflows[b.ID]; found {
		return max(needed, o.room) + resumeBytes
	}
	if w.isPaused(b) {
		return needed + resumeBytes
	}
	return needed
}

func (w *Writer) isPaused(b *build) bool { return w.paused[b.ID] != "" }

// pauseBuilds decides which builds have work but no room in this round.
func (w *Writer) pauseBuilds(s engine.Sight) error {
	maps.DeleteFunc(w.overflows, func(_ string, o overflow) bool { return time.Since(o.at) > overflowRetry })
	w.room = w.disk.Room()
	lacksRoom := func(b *build) bool { return (b.hasWork(s) || !b.Serving) && w.room < w.roomNeeded(b) }
	pausesNow := slices.ContainsFunc(w.builds, func(b *build) bool { return lacksRoom(b) && !w.isPaused(b) })
	walIsInTheWay := len(w.paused) > 0 && w.disk.WALBytes() > resumeBytes
	if pausesNow || walIsInTheWay {
		if err := w.truncateWAL(); err != nil {
			return err
		}
		w.room = w.disk.Room()
	}
	for _, b := range w.builds {
		if lacksRoom(b) {
			w.abandonPassesFor(b)
		}
	}
	paused := map[string]string{}
	for _, b := range w.builds {
		if lacksRoom(b) {
			b.rest()
			paused[b.ID] = w.pauseReason(b)
		}
	}
	if !maps.Equal(paused, w.paused) {
		w.paused = paused
		w.publish()
	}
	return nil
}

// mayExpire reports whether a paused build should remove expired versions, which may end its pause.
func (w *Writer) mayExpire(b *build, s engine.Sight) bool {
	hasRoom := w.room > schema.WriteMarginBytes+resumeBytes && time.Since(w.expiryRefused) > overflowRetry
	hasAllVersions := b.pass == nil && !b.isLost()
	return hasRoom && hasAllVersions && w.isPaused(b) && b.expiryIsDue(s)
}

// expirePaused does a step of that for each such build.
func (w *Writer) expirePaused(s engine.Sight) error {
	for _, b := range w.builds {
		if !w.mayExpire(b, s) {
			continue
		}
		err := w.transact(s, func() error {
			_, err := w.charge(b.ID, func() error { return b.expire(s) })
			return err
		})
		if schema.IsFull(err) {
			w.expiryRefused = time.Now()
			return w.undoSlice(s, b)
		} else if err != nil {
			return err
		}
	}
	return nil
}

func (w *Writer) pauseReason(b *build) string {
	verb := "build"
	if b.Serving {
		verb = "update"
	}
	free := int64(w.disk.Reserve) + max(w.margin(b), w.overflows[b.ID].room) + 2*resumeBytes // once for the WAL
	return fmt.Sprintf("the disk is too full to %s it; it resumes automatically when %d MiB are free. Free disk space, or delete a large view", verb, free>>20+1)
}

// undoSlice returns to the last commit after a write was refused, and pauses the build that wrote
// most. The file stays open, so that queries can still use what it has.
func (w *Writer) undoSlice(s engine.Sight, largest *build) error {
	if !w.db.GetAutocommit() { // SQLite may have rolled back by itself
		if err := w.db.Exec("ROLLBACK"); err != nil {
			return err
		}
	}
	if largest.pass != nil {
		w.abandonPass(largest)
	}
	for _, b := range w.builds {
		b.close()
	}
	w.db.CloseStatements()
	w.builds = nil
	w.opened++ // the builds count their changes from zero
	if err := w.loadBuilds(); err != nil {
		return err
	}
	if err := w.loadSizes(); err != nil {
		return err
	}
	if err := w.truncateWAL(); err != nil {
		return err
	}
	if w.overflows == nil {
		w.overflows = map[string]overflow{}
	}
	w.overflows[largest.ID] = overflow{room: w.room, at: time.Now()}
	return w.pauseBuilds(s)
}
