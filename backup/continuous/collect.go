package continuous

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/internal/testing/planted"
)

// An archived object is deleted in two steps.
//
// A retired object is forgotten once no kept base and no member needs it. A base needs those that it
// lists, and all that are retired after it, because a restore may stop anywhere in the log.
//
// A sweep deletes the history's objects that the store does not name, unless they may still be
// accepted or the history is held. So it also finds the uploads that were never accepted. Each
// object first gets a notice, and stays for a delay; see notices.go.

const (
	collectEvery    = time.Minute
	forgottenAtOnce = 1000
	dropWait        = 15 * time.Second // for members to settle, and for an upload to end
)

// collector deletes archived objects. It runs between the leader's bases, never beside one.
type collector struct {
	*env
	lead                 *lead
	collectedAt, sweptAt time.Time
	sweptIndex           uint64    // that was applied by then
	deleteAt             time.Time // when the next delay ends; zero: no object waits
	oldest               Base      // when it last collected

	listedBy map[string]Base // for some retired objects, the newest base that lists them
	waitsFor string          // the member that has not settled
	holds    []firn.ID
	held     bool // there are objects that only the holds keep
}

// step collects if anything may have changed. It returns the failure of the last collection, which
// is the archive's and not the backup's.
func (c *collector) step(ctx context.Context) error {
	bases, now := c.lead.knownBases(), c.Now()
	if len(bases) == 0 {
		return c.lastFailure()
	}
	applied, _ := c.Engine.Applied()
	hasTrouble := c.lastFailure() != nil
	isDue := !c.deleteAt.IsZero() && !now.Before(c.deleteAt)
	isWanted := isDue || c.lead.collectWanted.Load() || c.lead.sweepWanted.Load()
	hasChanged := isWanted || bases[0] != c.oldest || c.waitsFor != "" && c.unsettledAsAsked() == ""
	pause := collectEvery
	if hasTrouble {
		pause = retryMax
	}
	if now.Sub(c.collectedAt) < pause && (hasTrouble || !hasChanged) {
		return c.lastFailure()
	}
	c.collectedAt, c.oldest = now, bases[0]
	isActive := applied != c.sweptIndex || c.Engine.Archive().Layers > 0
	sweep := isDue || hasTrouble || c.sweptAt.IsZero() || isActive && now.Sub(c.sweptAt) >= listEvery
	if err := c.collectAndReport(ctx, sweep, c.deleteDelay()); err != nil {
		return err
	}
	return c.lead.failure(lacking)
}

func (c *collector) lastFailure() error {
	if err := c.lead.failure(collecting); err != nil {
		return err
	}
	return c.lead.failure(lacking)
}

func (c *collector) collectAndReport(ctx context.Context, sweep bool, delay time.Duration) error {
	err := c.collect(ctx, sweep, delay)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	c.lead.setFailure(collecting, err)
	return err
}

func (c *collector) unsettledAsAsked() string {
	return c.lead.unsettled(c.lead.backer.requests().Settle)
}

func (c *collector) collect(ctx context.Context, sweep bool, delay time.Duration) error {
	c.lead.collectWanted.Store(false)
	sweep = c.lead.sweepWanted.Swap(false) || sweep
	if len(c.holds) > 0 {
		if err := c.listHolds(ctx); err != nil {
			return err
		}
		sweep = sweep || len(c.holds) == 0
	}
	forgot, err := c.forget(ctx, false)
	if err != nil || !forgot && !sweep {
		return err
	}
	applied, _ := c.Engine.Applied()
	if err := c.sweep(ctx, delay); err != nil {
		return err
	}
	c.sweptAt, c.sweptIndex = c.Now(), applied
	return c.liftHolds(ctx)
}

func (c *collector) listHolds(ctx context.Context) error {
	holds, err := c.lead.store.Holds(ctx)
	if err == nil {
		c.holds = holds
		c.lead.publish(func(r *report) { r.Archive.Holds = holds })
	}
	return err
}

// forget takes the objects that this history no longer needs off the list of retired ones.
func (c *collector) forget(ctx context.Context, dropsBackups bool) (forgot bool, _ error) {
	retired, err := c.Engine.RetiredObjects()
	if err != nil {
		return false, err
	}
	left := len(retired)
	defer c.lead.publish(func(r *report) { r.Archive.Retired = left })
	c.waitsFor = ""
	retired = c.notInBackups(retired, c.lead.knownBases())
	if !dropsBackups {
		retired, err = c.lead.retiredHere(ctx, retired)
	}
	if err != nil || len(retired) == 0 {
		return false, err
	}
	newest := uint64(0)
	for _, o := range retired {
		newest = max(newest, o.Index)
	}
	if c.waitsFor = c.lead.unsettled(newest); c.waitsFor != "" {
		return false, nil
	}
	if retired, err = c.confirmNotInBackups(ctx, retired); err != nil {
		return false, err
	}
	for some := range slices.Chunk(retired, forgottenAtOnce) {
		item := &command.ForgetObjects{}
		for _, o := range some {
			item.Names = append(item.Names, o.Name)
		}
		if err := c.replica.Propose(ctx, item); err != nil {
			return false, err
		}
		left -= len(some)
	}
	return len(retired) > 0, nil
}

// notInBackups returns the retired objects that some bases are not known to need.
func (c *collector) notInBackups(retired []engine.RetiredObject, bases []Base) []engine.RetiredObject {
	maps.DeleteFunc(c.listedBy, func(_ string, b Base) bool { return !slices.Contains(bases, b) })
	return slices.DeleteFunc(retired, func(o engine.RetiredObject) bool {
		_, isListed := c.listedBy[o.Name]
		isInLog := len(bases) == 0 || bases[0].Index < o.Index
		return isListed || isInLog && !planted.Is(planted.DeletedForLog)
	})
}

// confirmNotInBackups asks the bucket, which may have bases of firn backup or of a deposed leader.
func (c *collector) confirmNotInBackups(ctx context.Context, retired []engine.RetiredObject) ([]engine.RetiredObject, error) {
	asked := make(map[string]bool, len(retired))
	for _, o := range retired {
		asked[o.Name] = true
	}
	bases, err := c.lead.store.eachArchived(ctx, func(b Base, name string) {
		if asked[name] && !planted.Is(planted.DeletedForBase) {
			c.listedBy[name] = b
		}
	})
	if err != nil {
		return nil, err
	}
	for _, b := range c.listedBy {
		if len(bases) > 0 && b == bases[len(bases)-1] { // which never expires
			c.lead.wantBase("the last one needs objects that the archive has replaced")
			break
		}
	}
	if retired = c.notInBackups(retired, bases); len(retired) == 0 {
		return nil, nil
	}
	return retired, c.lead.checkMayDelete(ctx)
}

// eachArchived visits the archived objects that each base lists, and returns the bases.
func (s *Store) eachArchived(ctx context.Context, visit func(b Base, name string)) ([]Base, error) {
	bases, err := s.Bases(ctx)
	for _, b := range bases {
		m, err := s.Manifest(ctx, b)
		if err != nil {
			return nil, err // it may list any object
		}
		for _, name := range m.ObjectsInBucket() {
			visit(b, name)
		}
	}
	return bases, err
}

func (l *lead) checkMayDelete(ctx context.Context) error {
	if err := l.owner.proveUncontested(ctx); err != nil {
		return err
	}
	if err := l.checkPlace(ctx); err != nil {
		return err
	}
	return l.checkLocationConfirmed()
}

// sweep deletes the objects that the store does not name, and reports those that the bucket lacks.
func (c *collector) sweep(ctx context.Context, delay time.Duration) error {
	listing, needed := c.lead.store.listLayers(), namesOf(c.Engine.ArchivedObjects())
	missing, err := listing.missing(ctx, needed...)
	if err != nil {
		return err
	}
	if len(missing) > 0 {
		err = c.lead.store.errMissingLayers(missing)
	}
	c.lead.setFailure(lacking, err) // the rest of the work continues
	listed, err := listing.of(ctx, c.lead.store.ID)
	if c.held, c.deleteAt = false, (time.Time{}); err != nil || len(listed) == 0 {
		return err
	}
	notices, err := c.lead.store.notices(ctx)
	if err != nil {
		return err
	}
	garbage, err := c.unnamed(listed, notices)
	if err == nil && len(garbage) > 0 {
		err = c.lead.checkMayDelete(ctx)
	}
	if err == nil {
		err = c.listHolds(ctx)
	}
	if err != nil {
		return err
	}
	// A hold also keeps what was never accepted here: a recovered node applies uncommitted entries.
	if c.held = len(garbage) > 0 && len(c.holds) > 0; c.held {
		return nil
	}
	return c.deleteAfterDelay(ctx, garbage, notices, delay)
}

// unnamed returns those of some listed objects that the store does not name and never will. An
// object is an upload, then current, and then retired, so the three are read in this order.
func (c *collector) unnamed(listed map[string]bool, notices []notice) (garbage []string, _ error) {
	for _, name := range c.lead.uploads.names() {
		if !planted.Is(planted.UploadSwept) {
			delete(listed, name)
		}
	}
	for _, o := range c.Engine.ArchivedObjects() {
		delete(listed, o.Name)
	}
	retired, err := c.Engine.RetiredObjects()
	if err != nil {
		return nil, err
	}
	for _, o := range retired {
		delete(listed, o.Name)
	}
	isNoticed := map[string]bool{}
	for _, n := range notices {
		isNoticed[n.object] = true
	}
	for _, name := range slices.Sorted(maps.Keys(listed)) {
		// This node has applied all that earlier terms have committed, but may be deposed.
		if term, ok := c.lead.store.termOf(name); ok && (term <= c.lead.term || isNoticed[name] || planted.Is(planted.LaterTermSwept)) {
			garbage = append(garbage, name)
		}
	}
	return garbage, nil
}

func namesOf(objects []command.Object) []string {
	names := make([]string, len(objects))
	for i, o := range objects {
		names[i] = o.Name
	}
	return names
}

// drop deletes the objects from before a base that is the only one, or says what keeps them.
func (c *collector) drop(ctx context.Context, only Base) error {
	uploads := c.lead.uploads.names()
	for end := time.Now().Add(dropWait); ; {
		running := c.lead.uploads.names()
		uploads = slices.DeleteFunc(uploads, func(name string) bool { return !slices.Contains(running, name) })
		if _, err := c.forget(ctx, true); err != nil {
			return err
		}
		isDown := slices.ContainsFunc(c.replica.Members(), func(m Member) bool { return m.ID == c.waitsFor && !m.Up })
		if isDone := c.waitsFor == "" && len(uploads) == 0; isDone || isDown || time.Now().After(end) {
			break
		}
		if err := sleep.For(ctx, hurriedPause); err != nil {
			return err
		}
	}
	if err := c.collectAndReport(ctx, true, 0); err != nil {
		return err
	}
	retired, err := c.Engine.RetiredObjects()
	const stay = "all are deleted, except for their replaced archive objects"
	switch {
	case err != nil:
		return err
	case c.held:
		return firn.Errorf(firn.ErrConflict, "%s: %v", stay, c.lead.store.errHeld(c.holds[0]))
	case c.waitsFor != "":
		return firn.Errorf(firn.ErrUnavailable, "%s, because the member %s may still need them; purge again when it has caught up", stay, c.waitsFor)
	case len(uploads) > 0 || slices.ContainsFunc(retired, func(o engine.RetiredObject) bool { return o.Index <= only.Index }):
		return firn.Errorf(firn.ErrUnavailable, "%s, because layers are moving; purge again later", stay)
	}
	return nil
}
