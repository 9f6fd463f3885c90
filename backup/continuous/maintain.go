package continuous

import (
	"context"
	"errors"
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

	// Listings cost money. So the leader remembers what is in the bucket, and looks again only this
	// often, and only if it has uploaded something since: at the bases, and at all of the log.
	checkEvery = time.Hour
	listEvery  = 24 * time.Hour
)

// maintainer takes bases, removes what has expired, and calls the collector. These are one task,
// because a base that is being taken may need an archived object that no manifest lists yet.
type maintainer struct {
	*env
	lead                *lead
	objects             collector
	listedAt, checkedAt time.Time
	checkedIndex        uint64     // that was uploaded by then
	expiredAt           time.Time  // when it last removed something
	oldest              string     // the base before which all is removed
	failedSteps         int        // in a row, not counting those of the collector
	dropResult          chan error // not nil: the next step drops all backups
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
	uploaded := m.lead.uploaded()
	now, active := m.Now(), uploaded != m.checkedIndex
	if m.checkedAt.IsZero() || active && now.Sub(m.checkedAt) >= checkEvery {
		if err := m.check(ctx, m.listedAt.IsZero() || now.Sub(m.listedAt) >= listEvery); err != nil {
			return err
		}
		m.checkedAt, m.checkedIndex = now, uploaded
	}
	if reason := m.baseDue(); reason != "" {
		if _, err := m.takeBase(ctx, reason); err != nil {
			return err
		}
	}
	return m.expire(ctx)
}

// check looks whether the bucket still has what it is believed to have, and is still this cluster's alone.
func (m *maintainer) check(ctx context.Context, withLog bool) error {
	if _, err := Create(ctx, m.Bucket, m.lead.store.Cluster, m.lead.store.ID); err != nil {
		return err
	}
	if err := m.lead.checkAlone(ctx); err != nil {
		return err
	}
	if withLog {
		if err := m.list(ctx); err != nil {
			return err
		}
	}
	bases, err := m.lead.store.Bases(ctx)
	if err != nil {
		return err
	}
	wanted := false
	if len(bases) > 0 {
		newest, err := m.lead.store.wholeManifest(ctx, bases[len(bases)-1])
		if err != nil && !errors.Is(err, firn.ErrDamaged) {
			return err
		}
		wanted = err != nil || newest.Release != m.Release
	}
	return m.setBases(ctx, bases, func() {
		m.lead.listed, m.lead.baseWanted = true, m.lead.baseWanted || wanted
		m.lead.recheck.Store(true)
	})
}

// list replaces what is known about the log. It may take minutes, in which more is uploaded.
func (m *maintainer) list(ctx context.Context) error {
	meanwhile := &inventory{}
	m.lead.change(func() { m.lead.meanwhile = meanwhile })
	in, err := m.lead.store.inventory(ctx)
	m.lead.change(func() {
		if m.lead.meanwhile = nil; err == nil {
			for _, r := range meanwhile.log {
				in.log = in.log.with(r)
			}
			m.lead.known.log, m.lead.known.bytes, m.lead.known.upload = in.log, in.bytes, later(in.upload, meanwhile.upload)
			m.listedAt = m.Now()
		}
	})
	return err
}

// setBases changes which bases are known, and learns where those begin that a span may start with.
func (m *maintainer) setBases(ctx context.Context, bases []Base, also func()) error {
	in, points := inventory{bases: bases}, map[string]Point{}
	m.lead.change(func() { in.log = slices.Clone(m.lead.known.log) })
	_, err := in.survey(func(b Base) (Point, error) {
		p, err := m.lead.store.pointOf(ctx, b)
		if err == nil {
			points[b.Name] = p
		}
		return p, err
	})
	if err == nil {
		m.lead.change(func() { m.lead.known.bases, m.lead.points = bases, points; also() })
	}
	return err
}

// baseDue returns why a base is to be taken now; "": it is not.
func (m *maintainer) baseDue() string {
	m.lead.mu.Lock()
	defer m.lead.mu.Unlock()
	in, uploaded := &m.lead.known, m.lead.uploaded()
	if len(in.bases) == 0 {
		return "there is none"
	}
	newest := in.newest()
	connected := uploaded <= newest.Index || slices.ContainsFunc(in.log, func(r run) bool { return r.reaches(newest) && r.last >= uploaded })
	switch {
	case !connected:
		return "the log has a gap"
	case m.lead.baseWanted:
		return "of a purge, another release or damage"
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
	var wanted bool
	var logBytes int64
	m.lead.change(func() {
		m.lead.abandon, wanted, m.lead.baseWanted, logBytes = abandon, m.lead.baseWanted, false, m.lead.known.bytes
	})
	manifest, copied, err := m.uploadBase(ctx)
	if err == nil {
		b, _ = parseBase(manifest.Name)
		err = m.addBase(ctx, b, logBytes)
	}
	if err != nil {
		m.lead.change(func() { m.lead.baseWanted = m.lead.baseWanted || wanted })
		if ctx.Err() != nil && parent.Err() == nil {
			return b, errAbandoned
		}
		return b, err
	}
	m.Logger.Info("the bucket has a new base", "name", b.Name, "because", reason, "position", manifest.Position, "bytes", manifest.Bytes(), "uploaded", copied)
	return b, nil
}

var errAbandoned = firn.Errorf(firn.ErrUnavailable, "a purge has interrupted a base; it is taken again")

func (m *maintainer) uploadBase(ctx context.Context) (_ *backup.Manifest, copied int64, err error) {
	target := &baseTarget{Store: m.lead.store, tempDir: m.TempDir}
	taking, err := target.begin(ctx, m.Node)
	if err != nil {
		return nil, 0, err
	}
	defer taking.Close()
	from := backup.Source{Node: m.Node, Release: m.Release, Taken: m.Now()}
	if err := m.replica.ReadIndex(ctx); err != nil {
		return nil, 0, err
	}
	image, err := m.replica.Image(ctx, taking.Held())
	if err != nil {
		return nil, 0, err
	}
	defer image.Close()
	manifest, err := taking.Receive(ctx, image, from, func(int64) {})
	return manifest, taking.Copied, err
}

func (m *maintainer) addBase(ctx context.Context, b Base, logBytes int64) error {
	bases := append(m.lead.knownBases(), b)
	slices.SortFunc(bases, compareBases)
	m.lead.store.heads.Delete(b.Name) // it may replace one of the same second
	return m.setBases(ctx, slices.Compact(bases), func() { m.lead.known.bytes -= logBytes })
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
