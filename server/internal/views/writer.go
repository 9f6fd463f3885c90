package views

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/task"
	"github.com/firndb/firn/server/internal/cores"
)

// The pace of the writer.
const (
	roundPause    = 20 * time.Millisecond  // collects appends into one round, unless a query waits
	roundPauseMax = 100 * time.Millisecond // see pauseAfter
	idlePause     = time.Second            // until it looks at definitions, limits and the disk again

	sliceMin = 5 * time.Millisecond // of work for a build in one round
	sliceMax = 250 * time.Millisecond
)

// writer is the one goroutine that changes the file.
type writer struct {
	*Views
	db     *conn // nil: the file is not open
	path   string
	opened int
	builds []*build

	known      bool
	definedAt  firn.Position
	numbers    firn.Numbers // see DefaultNumbers
	wanted     []listed     // what the definitions ask for, without builds
	reconciled bool         // the builds are those

	unreported error // of a round or a job, until a step has returned it

	sizes     sizes
	room      int64               // on the disk, when the round began
	paused    map[string]string   // the builds that lack room, by id, and what users are told
	overflows map[string]overflow // by the build's id
	shrunk    bool                // the file will get shorter with the next checkpoint

	expiryRefused time.Time // when the disk had no room for expirePaused

	trouble   string
	distance  firn.Position // of the unfinished builds from the head, after their last slice
	restUntil time.Time     // of the unfinished builds
	walLooked time.Time
}

func (w *writer) step(ctx context.Context) (task.Next, error) {
	select {
	case <-w.nudged:
	default:
	}
	s := w.Engine.Sight(w.Now())
	var pause time.Duration
	begun := time.Now()
	err := guarded(func() (err error) { pause, err = w.round(ctx, s); return err })
	collect := pauseAfter(time.Since(begun))
	if err != nil && ctx.Err() == nil {
		w.failed(err)
		pause = idlePause
	}
	err, w.unreported = w.unreported, nil
	if err == nil {
		err = w.stuckView()
	}
	return task.When(func(ctx context.Context) error {
		w.wait(ctx, s, pause, collect)
		return nil
	}), err
}

// stuckView returns why a view makes no progress although the round has succeeded, or nil.
func (w *writer) stuckView() error {
	for _, l := range w.catalog.Load().views {
		if l.trouble != "" {
			return fmt.Errorf("view %s: %s", l.name, l.trouble)
		}
	}
	return nil
}

// pauseAfter returns how long appends are collected after a round. Each commit writes the last page
// of every table and level, so a busy writer leaves more time to appends if it commits less often.
func pauseAfter(round time.Duration) time.Duration {
	return min(max(9*round, roundPause), roundPauseMax)
}

// wait returns when the next round is to begin. A store without views is not watched, so that
// its appends wake nobody.
func (w *writer) wait(ctx context.Context, s engine.Sight, pause, collect time.Duration) {
	woken := func(after time.Duration, moved <-chan struct{}) bool {
		timer := time.NewTimer(after)
		defer timer.Stop()
		select {
		case job := <-w.jobs:
			job(w)
		case <-w.nudged:
			w.doJob()
		case <-ctx.Done():
		case <-moved:
		case <-timer.C:
			return false
		}
		return true
	}
	switch {
	case pause == 0:
		w.doJob()
	case pause < idlePause || w.db == nil:
		woken(pause, nil)
	case !woken(collect, nil):
		woken(pause, w.Engine.Moved(s.Head()))
	}
}

// doJob does a job if one is waiting.
func (w *writer) doJob() {
	select {
	case job := <-w.jobs:
		job(w)
	default:
	}
}

// round does some work, and returns how long there is no more.
func (w *writer) round(ctx context.Context, s engine.Sight) (pause time.Duration, err error) {
	if numbers := DefaultNumbers(w.Engine); numbers != w.numbers || !w.known || w.definedAt != s.DefinedAt() {
		if w.wanted, err = w.readDefinitions(s.DefinedAt(), numbers); err != nil {
			return 0, err
		}
		w.known, w.definedAt, w.numbers, w.reconciled = true, s.DefinedAt(), numbers, false
	}
	if w.db == nil {
		switch err := w.temp.disk.borrow(func() error { return w.openFile(ctx, s) }); {
		case errors.Is(err, errAhead):
			w.publish()
			return roundPause, nil
		case isFull(err) && len(w.wanted) == 0:
			return 0, w.removeFile()
		case err != nil:
			return 0, err
		}
	}
	if w.db != nil && len(w.wanted) == 0 {
		err = w.removeFile()
	}
	if w.db == nil {
		w.trouble = ""
		w.publish()
		return idlePause, err
	}
	if !w.reconciled {
		deletes := slices.ContainsFunc(w.builds, func(b *build) bool { return (&catalog{views: w.wanted}).find(b.Name) == nil })
		err := w.temp.disk.borrow(func() error { return w.transact(s, func() error { return w.reconcile(s) }) })
		if deletes && isFull(err) {
			return 0, w.startOver(errNoRoomToDelete)
		} else if err != nil {
			return 0, err
		}
	}
	if err := w.pauseBuilds(s); err != nil {
		return 0, err
	}
	if err := w.expirePaused(s); err != nil {
		return 0, err
	}
	if err := w.advance(ctx, s, true); err != nil {
		return 0, err
	}
	if err := w.advanceUnfinished(ctx, s); err != nil {
		return 0, err
	}
	if err := w.limitWAL(); err != nil {
		return 0, err
	}
	if pause, err = w.reclaim(ctx, s); isFull(err) {
		return 0, w.startOver(errNoRoomToDelete)
	}
	return min(pause, w.pause(s)), err
}

func (w *writer) pause(s engine.Sight) time.Duration {
	pause := idlePause
	for _, b := range w.builds {
		if w.mayExpire(b, s) {
			return 0
		}
		if b.waitsForArchive() || w.isPaused(b) {
			continue
		}
		if b.serving && b.hasWork(s) {
			return 0
		} else if !b.serving && (b.hasWork(s) || !w.isHeld(b, s)) {
			pause = min(pause, max(0, time.Until(w.restUntil)))
		}
	}
	return pause
}

// readDefinitions returns the views as they are defined at a position.
func (w *writer) readDefinitions(at firn.Position, numbers firn.Numbers) (all []listed, err error) {
	sources, shapes, err := w.Definitions(at)
	for _, source := range sources {
		l := listed{name: source.Name}
		d, err := ParseWith(source.Text, numbers, source.Inherited)
		if err == nil {
			l.wanted, err = newPlan(d, shapes, source.Rebuild)
		}
		if err != nil {
			l.trouble = "this node cannot use its definition: " + err.Error()
		} else {
			l.wanted.version, l.wanted.definedAt = source.Version, at
		}
		all = append(all, l)
	}
	return all, err
}

// reconcile drops the builds that no definition needs, and begins the missing ones.
func (w *writer) reconcile(s engine.Sight) error {
	for _, b := range slices.Clone(w.builds) {
		l := (&catalog{views: w.wanted}).find(b.Name)
		keepFormerID(l, b)
		wanted := l != nil && l.wanted != nil && l.wanted.id == b.id
		switch {
		case wanted && !b.outdated:
			b.plan = l.wanted
		case l == nil || !b.serving || wanted: // an outdated build cannot stay beside one with its id
			if !b.serving {
				w.joinCohort(b, s.Head())
			}
			if err := w.drop(b); err != nil {
				return err
			}
		case !b.checksJoins && w.numbers == firn.DecimalNumbers: // the cluster version has changed
			b.outdated = true
		}
	}
	for _, l := range w.wanted {
		if l.wanted == nil || slices.ContainsFunc(w.builds, func(b *build) bool { return b.id == l.wanted.id }) {
			continue
		}
		if err := w.createTables(l.wanted); err != nil {
			return err
		}
		b := w.newBuild(l.wanted)
		b.began, b.cohort = s.Head(), s.Head()
		w.builds = append(w.builds, b)
	}
	w.reconciled, w.restUntil = true, time.Time{}
	return nil
}

func (w *writer) createTables(p *plan) error {
	if err := w.dropTables(p.id); err != nil { // of a view that was deleted and is defined again
		return err
	}
	w.sizes.bytes[p.id] = 0
	_, err := w.charge(p.id, func() error { return p.createTables(w.db) })
	return err
}

func (w *writer) newBuild(p *plan) *build {
	b := newBuild(p, w.db, &w.Options)
	b.cold.wake = w.nudge
	return b
}

func (w *writer) drop(b *build) error {
	b.close()
	w.builds = slices.DeleteFunc(w.builds, func(other *build) bool { return other == b })
	w.db.forget()
	if err := w.db.noteResidue(); err != nil {
		return err
	}
	if err := w.retireTables(b.id); err != nil {
		return err
	}
	return w.db.exec(statement{sql: "DELETE FROM _firn_builds WHERE id = ?"}, b.id)
}

// advance gives a slice of time to the builds that serve, or to the others, in one transaction.
// Those that keep up end at the same position, and a slow one holds up only its own queries.
func (w *writer) advance(ctx context.Context, s engine.Sight, serving bool) error {
	var busy []*build
	for _, b := range w.builds {
		waits := b.waitsForArchive() || w.isPaused(b)
		if b.serving == serving && (b.hasWork(s) || !serving) && !waits {
			busy = append(busy, b)
		}
	}
	if len(busy) == 0 {
		return nil
	}
	// Some of the engine's methods take no context, and so cannot announce a wait for the bucket.
	job := w.Cores.NewJob(ctx, cores.Options{ReleaseIfStalled: busy[0].mayBeCold()})
	defer job.End()
	if err := job.Yield(); err != nil {
		return err
	}
	largest, most := busy[0], int64(0)
	err := w.transact(s, func() error {
		for _, b := range busy {
			b.cacheBytesMax, b.successor = cacheBytes/len(w.builds), (&catalog{views: w.wanted}).find(b.Name).successor(b.plan)
			begun := time.Now()
			hasTime := func() bool {
				took := time.Since(begun)
				if took < sliceMin {
					return true
				}
				return took < sliceMax/time.Duration(len(busy)) && len(w.nudged) == 0 && w.temp.disk.room() > w.margin(b)+nearMarginBytes
			}
			grown, err := w.charge(b.id, func() error { return b.advanceOrWait(job.YieldingContext(), s, hasTime) })
			if grown > most || err != nil {
				largest, most = b, grown
			}
			if err != nil {
				return err
			}
		}
		if serving {
			return w.dropOvertaken(busy)
		}
		return w.promote(busy, s)
	})
	if isFull(err) {
		return w.undoSlice(s, largest)
	}
	return err
}

// advanceUnfinished works on the builds that do not serve yet. While appends arrive they rest as
// long as they have worked, as far as they still catch up.
func (w *writer) advanceUnfinished(ctx context.Context, s engine.Sight) error {
	unfinished := func(b *build) bool { return !b.serving }
	if !slices.ContainsFunc(w.builds, unfinished) || time.Now().Before(w.restUntil) {
		return nil
	}
	begun := time.Now()
	err := w.advance(ctx, s, false)
	head, _ := w.Engine.Head()
	before := w.distance
	w.distance = 0
	for _, b := range w.builds {
		if unfinished(b) {
			w.distance += head - min(head, b.position)
		}
	}
	if head > s.Head() && w.distance < before {
		w.restUntil = time.Now().Add(time.Since(begun))
	}
	return err
}

// transact commits a change together with the progress of all builds, and publishes it.
func (w *writer) transact(s engine.Sight, change func() error) error {
	if err := w.db.exec(statement{sql: "BEGIN IMMEDIATE"}); err != nil {
		return err
	}
	if err := change(); err != nil {
		return err // closing the file rolls it back
	}
	if err := w.saveProgress(s); err != nil {
		return err
	}
	if err := w.db.exec(statement{sql: "COMMIT"}); err != nil {
		return err
	}
	w.publish()
	return nil
}

// publish tells queries what is committed.
func (w *writer) publish() {
	c := &catalog{known: w.known, definedAt: w.definedAt, path: w.path, opened: w.opened, views: slices.Clone(w.wanted), replaced: make(chan struct{})}
	for _, b := range w.builds {
		l, now := c.find(b.Name), &status{b.plan, b.progress, b.changes, w.isPaused(b) || b.cold.status() != ""}
		if l != nil {
			l.trouble = cmp.Or(l.trouble, w.paused[b.id], b.cold.status())
		}
		if l != nil && b.serving {
			l.serving, l.paused = now, w.isPaused(b)
			if l.paused {
				l.trouble = w.paused[b.id]
			}
		} else if l != nil {
			l.next = now
		}
	}
	for i := range c.views {
		l := &c.views[i]
		l.trouble, l.bytes = cmp.Or(l.trouble, w.trouble), w.viewBytes(l)
	}
	close(w.catalog.Swap(c).replaced)
}

// failed closes the file after an error. The next round continues with what was committed, or
// begins a new file.
func (w *writer) failed(err error) {
	if needsNewFile(err) {
		if err = w.startOver(err); err == nil {
			return
		}
	}
	w.trouble, w.unreported = "writing its rows has failed: "+err.Error(), err
	w.readers.exclusively(w.closeFile)
}
