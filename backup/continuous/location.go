package continuous

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/semaphore"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/testing/planted"
)

// A URL does not always lead to the same objects: a share is not mounted, a bucket is created again,
// or an older copy is put back. So a cluster remembers how far its backups at a URL have got, and the
// leader compares that with what it finds there. If something is gone, it records a setback, which
// all nodes report until firn bucket confirm.
//
// Backups continue meanwhile, because a backup in the wrong place is better than none. But the nodes
// entrust no layer to that place, delete none from it, and promise nothing about erased data.

// extent is a lower bound of what a cluster has uploaded to a location.
type extent struct {
	// Since identifies the entry in the record. A setback or a takeover begins a new one, and so
	// outdates what nodes remember.
	Since uint64 `json:"since,omitempty"`

	HasBase  bool          `json:"has_base,omitempty"`
	Index    uint64        `json:"index,omitempty"` // of a base, or the last one of a marked object of the log
	Position firn.Position `json:"position,omitempty"`
}

func (e extent) with(more extent) extent {
	return extent{e.Since, e.HasBase || more.HasBase, max(e.Index, more.Index), max(e.Position, more.Position)}
}

// setback says that a location has lacked what the cluster had uploaded to it.
type setback struct {
	Found    time.Time     `json:"found"`
	Empty    bool          `json:"empty,omitempty"`    // it had no base at all
	Position firn.Position `json:"position,omitempty"` // the last that is known to have been uploaded
}

// finding names no URL, because everybody may see it.
func (s *setback) finding() string {
	text := fmt.Sprintf("the backup location was found in an older state at %s: it lacked some of what the cluster had uploaded to it", timeText(s.Found))
	if s.Empty {
		text = fmt.Sprintf("the backup location was found empty at %s, although the cluster had backed up to it", timeText(s.Found))
	}
	if s.Position > 0 {
		text += fmt.Sprint(" up to position ", s.Position)
	}
	return text
}

func (s *setback) warning() string {
	return s.finding() + ". Backups continue, but may go to the wrong place, and earlier ones may be missing. " +
		"Check that the right share is mounted on every node, or that this is the right bucket; then run firn bucket confirm"
}

// checkLocationConfirmed returns an error while nobody has confirmed that the location is the right one.
func (e *env) checkLocationConfirmed() error {
	if e.usesEarlierFlags() {
		return firn.Errorf(firn.ErrConflict, "the leader's flags for the bucket have changed, so nothing is archived or dropped; restart it with the cluster's flags, or run firn bucket confirm")
	}
	r, err := readRecord(e.Engine)
	if err == nil && r.Setback != nil && !planted.Is(planted.AnyBucketTrusted) {
		return firn.Errorf(firn.ErrConflict, "%s, so nothing is archived or dropped; check the location, and run firn bucket confirm", r.Setback.finding())
	}
	return err
}

// extentAt returns what is known of a URL, by the record and by a node's report. ok is false if
// the history has not begun there.
func (r *bucketRecord) extentAt(url string, reported extent) (_ extent, ok bool) {
	known, ok := r.Locations[url]
	if ok && known.Since == reported.Since {
		known = known.with(reported)
	}
	return known, ok
}

// setExtent forgets all other URLs but that of the settings, to which the cluster may return.
func (r *bucketRecord) setExtent(url string, e extent) {
	if r.Locations == nil {
		r.Locations = map[string]extent{}
	}
	maps.DeleteFunc(r.Locations, func(other string, _ extent) bool { return other != r.Settings.URL })
	r.Locations[url], r.Inherited = e, ""
}

func (r *bucketRecord) resetExtent(url string) { r.setExtent(url, extent{Since: r.index + 1}) }

// location is a leader's part in this.
type location struct {
	*env
	lead *lead

	comparing  *semaphore.Weighted // guards the next field
	isCompared bool

	mu       sync.Mutex
	expected []uint64 // the indexes of the uploads since the last comparison, and of the newest before it

	savesRefillAt time.Time // only the shipper uses it
}

func newLocation(l *lead) *location {
	return &location{env: l.env, lead: l, comparing: semaphore.NewWeighted(1)}
}

func (p *location) url() string { return p.Bucket.String() }

// known returns the record, and all that is known of the location.
func (p *location) known() (r bucketRecord, e extent, ok bool, err error) {
	r, err = readRecord(p.Engine)
	e, ok = r.extentAt(p.url(), p.lead.backer.newestReport().Extent)
	return r, e, ok, err
}

// update brings a record up to date that is about to be saved. The history's marker must be written.
func (p *location) update(r *bucketRecord) {
	if e, ok := r.extentAt(p.url(), p.lead.backer.newestReport().Extent); ok {
		r.setExtent(p.url(), e)
	} else {
		r.resetExtent(p.url())
	}
}

// noteUpload must follow the upload.
func (p *location) noteUpload(e extent) {
	p.lead.publish(func(r *report) { r.Extent = r.Extent.with(e) })
	p.mu.Lock()
	defer p.mu.Unlock()
	p.expected = append(p.expected, e.Index)
}

// checkMarker precedes the opening of the history, which would write a lost marker again.
func (p *location) checkMarker(ctx context.Context) error {
	r, had, hasBegun, err := p.known()
	if err != nil || !hasBegun && r.Inherited != p.url() {
		return err
	}
	_, history := p.Engine.Identity()
	all, err := Histories(ctx, p.Bucket)
	if err != nil || slices.ContainsFunc(all, func(h History) bool { return h.ID == history || !hasBegun }) {
		return err
	}
	bases, err := (&Store{History: History{ID: history}, bucket: p.Bucket}).Bases(ctx)
	if err != nil || len(bases) > 0 {
		return err
	}
	return p.recordSetback(ctx, &setback{Found: p.Now(), Empty: true, Position: had.Position})
}

var errSetback = firn.Errorf(firn.ErrUnavailable, "the backup location has changed; see firn bucket status")

// compare looks for a setback in a history that is proved to be the cluster's own. If it finds one
// during a lead, it ends that, so that the next begins with what the location has.
func (p *location) compare(ctx context.Context, s *Store, t *tail) error {
	if err := p.comparing.Acquire(ctx, 1); err != nil {
		return err
	}
	defer p.comparing.Release(1)
	found, err := p.findSetback(ctx, s, t)
	if err != nil {
		return err
	}
	if found != nil {
		if err := p.recordSetback(ctx, found); err != nil {
			return err
		}
	}
	switch {
	case !p.isCompared:
		err = p.begin(ctx, t)
		p.isCompared = err == nil
	case found != nil:
		p.lead.stop()
		err = errSetback
	}
	return err
}

// begin adds what the location is seen to have to what is known of it.
func (p *location) begin(ctx context.Context, t *tail) error {
	r, e, ok, err := p.known()
	if err != nil {
		return err
	}
	if !ok {
		r.resetExtent(p.url())
		if err := r.save(ctx, p.Engine, p.replica, p.lead.term); err != nil {
			return err
		}
		e = r.Locations[p.url()]
	}
	e.HasBase = len(t.bases) > 0
	for _, o := range t.log {
		if o.marked {
			e = e.with(extent{Index: o.last, Position: o.position})
		}
	}
	p.lead.publish(func(r *report) { r.Extent = e })
	p.mu.Lock()
	defer p.mu.Unlock()
	p.expected = []uint64{e.Index}
	return nil
}

// findSetback returns nil if there is none. The tail may be older than the last uploads, so whatever
// it lacks is listed again.
func (p *location) findSetback(ctx context.Context, s *Store, t *tail) (*setback, error) {
	p.mu.Lock()
	expected := slices.Clone(p.expected)
	p.mu.Unlock()
	_, had, _, err := p.known()
	if err != nil {
		return nil, err
	}
	if had.HasBase && len(t.bases) == 0 {
		if bases, err := s.Bases(ctx); err != nil || len(bases) == 0 {
			return &setback{Found: p.Now(), Empty: true, Position: had.Position}, err
		}
	}
	for _, index := range append(expected, had.Index) {
		if index == 0 || t.has(index) {
			continue
		}
		if has, err := s.hasTraceOf(ctx, index); !has {
			return &setback{Found: p.Now(), Position: had.Position}, err
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.expected = append(p.expected[len(expected):], had.Index)
	return nil, nil
}

// has reports whether a base or an object of the log includes an entry.
func (t *tail) has(index uint64) bool {
	return slices.ContainsFunc(t.bases, func(b Base) bool { return b.Index >= index }) ||
		slices.ContainsFunc(t.log, func(o logObject) bool { return o.first <= index && index <= o.last })
}

// hasTraceOf reports whether the history shows an upload that has ended at an index. An end marker
// without its object shows that only the object is lost, which the check reports.
func (s *Store) hasTraceOf(ctx context.Context, index uint64) (_ bool, err error) {
	var t tail
	for o, err := range s.logAfter(ctx, index-1) {
		if err != nil {
			return false, err
		}
		if t.log = append(t.log, o); o.last > index {
			break
		}
	}
	if t.bases, err = s.Bases(ctx); err != nil { // after the log, which a new base may replace
		return false, err
	}
	if t.has(index) {
		return true, nil
	}
	for listed, err := range s.bucket.List(ctx, s.endsPrefix(), "") {
		if err != nil {
			return false, err
		}
		if o, ok := parseLogName(strings.TrimPrefix(listed.Name, s.endsPrefix())); ok && o.last == index {
			return true, nil
		}
	}
	return false, nil
}

// recordSetback also forgets what the location had, so that each change is found once.
func (p *location) recordSetback(ctx context.Context, s *setback) error {
	r, err := readRecord(p.Engine)
	if err != nil {
		return err
	}
	if r.Setback == nil || !r.Setback.Empty { // which is worse than what follows from mounting the share again
		r.Setback = s
	}
	if r.resetExtent(p.url()); s.Empty { // until it has a marker again
		delete(r.Locations, p.url())
	}
	if err := r.save(ctx, p.Engine, p.replica, p.lead.term); err != nil {
		return err
	}
	p.Logger.Warn("the bucket has lost objects", "url", p.url(), "reason", s.finding())
	p.lead.change(func() {
		p.lead.known, p.lead.listed = inventory{}, false
		p.lead.publish(func(r *report) {
			r.Loss, r.LossFound = s.finding(), s.Found
			r.Upload, r.Base, r.Spans, r.Intact = time.Time{}, time.Time{}, nil, time.Time{}
		})
	})
	return nil
}

// isUnsaved reports whether events were uploaded that the record does not know of. Saving it is an
// entry without events, so an idle store comes to rest.
func (p *location) isUnsaved() bool {
	r, e, _, err := p.known()
	return err == nil && e.Position > r.Locations[p.url()].Position
}

// save records the extent, for the case that all nodes restart. A failure only leaves a lower bound.
func (p *location) save(ctx context.Context) {
	r, err := readRecord(p.Engine)
	if err == nil {
		p.update(&r)
		err = r.save(ctx, p.Engine, p.replica, p.lead.term)
	}
	if err != nil {
		p.Logger.Info("the progress of the backup was not recorded", "reason", err)
	}
}

// saveIfDue saves once in tailEvery. A few pauses in the appends may borrow from later turns.
func (p *location) saveIfDue(ctx context.Context, isPause bool) {
	const borrowedMax = 4
	now := time.Now()
	wait := p.savesRefillAt.Sub(now)
	if isPause {
		wait -= borrowedMax * p.tailEvery()
	}
	if wait <= 0 && p.isUnsaved() {
		p.savesRefillAt = later(p.savesRefillAt, now).Add(p.tailEvery())
		p.save(ctx)
	}
}

// comparePause returns the time between two comparisons, of which the last took some time. Listing
// a directory costs no money, and a share can be mounted at any moment.
func (e *env) comparePause(took time.Duration) time.Duration {
	if !strings.HasPrefix(e.Bucket.String(), "file:") {
		return e.tailEvery()
	}
	return min(e.tailEvery(), max(time.Second, 20*took))
}
