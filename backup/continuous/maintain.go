package continuous

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/internal/sleep"
	"github.com/firndb/firn/internal/task"
)

const (
	// A base is taken this often, or after so much log, which bounds the time of a restore.
	baseEvery    = 24 * time.Hour
	baseLogBytes = 4 << 30

	checkEvery = time.Hour      // for backups that have expired
	listEvery  = 24 * time.Hour // the archive, for objects that the store does not name
)

// maintainer takes bases, removes what has expired, and calls the collector. These are one task,
// because a base that is being taken may need an archived object that no manifest lists yet.
type maintainer struct {
	*env
	lead        *lead
	objects     collector
	replacedAt  time.Time  // when it last took a base because the newest was unfit
	expiredAt   time.Time  // when it last removed something
	oldest      string     // the base before which all is removed
	failedSteps int        // in a row, not counting those of the collector
	dropResult  chan error // not nil: the next step drops all backups

	reading baseReading
}

func newMaintainer(l *lead) *maintainer {
	return &maintainer{env: l.env, lead: l, objects: collector{env: l.env, lead: l, listedBy: map[string]Base{}}}
}

// step has its own backoff, so that a failure of the collector delays no base.
func (m *maintainer) step(ctx context.Context) (task.Next, error) {
	if m.dropResult != nil {
		m.dropResult <- m.drop(ctx)
		m.dropResult = nil
	}
	err := m.maintain(ctx)
	if ctx.Err() != nil {
		return task.Next{}, ctx.Err()
	}
	m.lead.setFailure(maintaining, err)
	if err != nil {
		m.failedSteps++
		retry := sleep.Backoff{Min: 2 * m.tick(), Max: time.Minute}
		return m.onDropOr(nil).OrAfter(retry.Pause(m.failedSteps)), err
	}
	m.failedSteps = 0
	return m.onDropOr(m.lead.woken).OrAfter(m.tick()), m.objects.step(ctx)
}

func (m *maintainer) onDropOr(woken <-chan struct{}) task.Next {
	return task.When(func(ctx context.Context) error {
		select {
		case m.dropResult = <-m.lead.drops:
		case <-woken:
		case <-ctx.Done():
		}
		return nil
	})
}

func (m *maintainer) maintain(ctx context.Context) error {
	if reason := m.baseDue(); reason != "" {
		if _, err := m.takeBase(ctx, reason); err != nil {
			return err
		}
	}
	return m.expire(ctx)
}

// changeBases records that the leader has added or removed bases, which makes a check due.
func (l *lead) changeBases(edit func(known *inventory)) {
	l.change(func() {
		edit(&l.known)
		l.basesSerial.Add(1)
	})
}

// isConnected reports whether the bucket has all of the uploaded log after a base. It needs l.mu.
func (l *lead) isConnected(b Base, uploaded uint64) bool {
	return uploaded <= b.Index || slices.ContainsFunc(l.known.log, func(r run) bool { return r.reaches(b) && r.last >= uploaded })
}

// isRestorable reports whether the newest base is intact and connected. It needs l.mu.
func (l *lead) isRestorable(uploaded uint64) bool {
	if len(l.known.bases) == 0 {
		return false
	}
	_, isIntact := l.points[l.known.newest().Name]
	return isIntact && l.isConnected(l.known.newest(), uploaded)
}

// wantBase asks for a new base, unless the reason is "".
func (l *lead) wantBase(because string) {
	l.change(func() { l.baseWanted = cmp.Or(l.baseWanted, because) })
}

// baseDue returns why a base is to be taken now; "": it is not.
func (m *maintainer) baseDue() string {
	m.lead.mu.Lock()
	defer m.lead.mu.Unlock()
	in, uploaded := &m.lead.known, m.lead.uploaded()
	if !m.lead.listed {
		return ""
	}
	if len(in.bases) == 0 {
		return "there is none"
	}
	newest := in.newest()
	switch {
	case !m.lead.isConnected(newest, uploaded):
		return "the log has a gap"
	case m.lead.baseWanted != "":
		return m.lead.baseWanted
	case m.lead.unfitBase != "" && m.Now().Sub(m.replacedAt) >= checkPause/2: // in case the bucket corrupts each one
		return m.lead.unfitBase
	case in.bytes >= baseLogBytes:
		return "the log has grown"
	case uploaded > newest.Index && m.Now().Sub(newest.Taken) >= min(baseEvery, m.keep()):
		return "the last one is old"
	}
	return ""
}

func (m *maintainer) takeBase(parent context.Context, reason string) (b Base, err error) {
	ctx, abandon := context.WithCancel(parent)
	defer abandon()
	var wanted string
	var logBytes int64
	m.lead.change(func() {
		m.lead.abandon, wanted, m.lead.baseWanted, logBytes = abandon, m.lead.baseWanted, "", m.lead.known.bytes
	})
	manifest, copied, err := m.uploadBase(ctx)
	if err != nil {
		m.lead.wantBase(wanted)
		if ctx.Err() != nil && parent.Err() == nil {
			return b, errAbandoned
		}
		return b, err
	}
	b = m.addBase(manifest, logBytes)
	m.Logger.Info("uploaded a new base backup", "name", b.Name, "because", reason, "position", manifest.Position, "bytes", manifest.Bytes(), "uploaded", copied)
	return b, nil
}

var errAbandoned = firn.Errorf(firn.ErrUnavailable, "a purge interrupted the base backup; it will be retried")

func (m *maintainer) uploadBase(ctx context.Context) (_ *backup.Manifest, copied int64, err error) {
	if err := m.lead.checkAlone(ctx); err != nil {
		return nil, 0, err
	}
	m.lead.mu.Lock()
	target := &baseTarget{Store: m.lead.store, tempDir: m.TempDir, faulty: m.lead.faulty}
	m.lead.mu.Unlock()
	taking, err := target.begin(ctx, m.Node)
	if err != nil {
		return nil, 0, err
	}
	defer taking.Close()
	manifest, err := taking.WithRepair(func() (*backup.Manifest, error) { return m.receiveImage(ctx, taking) })
	if err != nil {
		return nil, 0, err
	}
	if r, err := taking.Repairs(); err == nil && len(r.Files) > 0 { // the base is complete without this report
		m.Logger.Warn("repaired corrupt or missing files in the bucket", "repair", "bucket", "files", r.Files, "bases", r.Healed)
	}
	return manifest, taking.Copied, nil
}

func (m *maintainer) receiveImage(ctx context.Context, taking *backup.Taking) (*backup.Manifest, error) {
	from := backup.Source{Node: m.Node, Release: m.Release, Taken: m.Now()}
	if err := m.replica.ReadIndex(ctx); err != nil {
		return nil, err
	}
	image, err := m.replica.Image(ctx, taking.Held())
	if err != nil {
		return nil, err
	}
	defer image.Close()
	return taking.Receive(ctx, image, from, func(int64) {})
}

func (m *maintainer) addBase(manifest *backup.Manifest, logBytes int64) Base {
	l := m.lead
	b, _ := parseBase(manifest.Name)
	l.store.heads.Delete(b.Name) // it may replace one of the same second
	l.location.noteUpload(extent{HasBase: true, Index: b.Index, Position: manifest.Position})
	l.changeBases(func(known *inventory) {
		known.bases = append(known.bases, b)
		slices.SortFunc(known.bases, compareBases)
		known.bases, known.bytes = slices.Compact(known.bases), known.bytes-logBytes
		if l.listed {
			l.points[b.Name] = Point{manifest.Position, manifest.Time}
		}
		if l.unfitBase != "" {
			l.unfitBase, m.replacedAt = "", m.Now()
		}
	})
	return b
}

func (l *lead) knownBases() []Base {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.known.bases)
}

func (l *lead) abandonBase() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.abandon != nil {
		l.abandon()
	}
}
