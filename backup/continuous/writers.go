package continuous

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
)

const writersDir = "writers/"

// markerKind is what a cluster tells the others that have its history.
type markerKind string

const (
	claimMarker     markerKind = "claim"     // it writes to the history
	conflictMarker  markerKind = "conflict"  // another has written while it did, so all must stop
	objectionMarker markerKind = "objection" // it is refused, and may be production all the same
	replacedMarker  markerKind = "replaced"  // another history has claimed the bucket; see [replacement]
)

// writerMarker is an object whose name is all of its meaning, so that one listing reads them all.
type writerMarker struct {
	kind     markerKind
	epoch    uint64
	index    uint64        // of a claim: its cluster has written no entry up to here that others lack
	position firn.Position // of a conflict: up to here the backups have one writer's events
	lease    time.Duration // of a claim: within this time its leader sees any other marker, or stops
	id       firn.ID
}

func (m writerMarker) String() string {
	return fmt.Sprintf("%s.%d.%d.%d.%d.%v", m.kind, m.epoch, m.index, m.position, m.lease.Milliseconds(), m.id)
}

func parseWriterMarker(name string) (m writerMarker, ok bool) {
	var id string
	var millis int64
	if _, err := fmt.Sscan(strings.ReplaceAll(name, ".", " "), &m.kind, &m.epoch, &m.index, &m.position, &millis, &id); err != nil {
		return m, false
	}
	m.lease = time.Duration(millis) * time.Millisecond
	err := m.id.UnmarshalText([]byte(id))
	return m, err == nil && m.String() == name
}

// writers are the markers of one history.
type writers []writerMarker

func (h History) writersPrefix() string { return writersDir + h.ID.String() + "/" }

func (s *Store) writers(ctx context.Context) (all writers, _ error) {
	for o, err := range s.bucket.List(ctx, s.writersPrefix(), "") {
		if err != nil {
			return nil, err
		}
		if m, ok := parseWriterMarker(strings.TrimPrefix(o.Name, s.writersPrefix())); ok {
			all = append(all, m)
		}
	}
	return all, nil
}

func (s *Store) putWriter(ctx context.Context, m writerMarker) error {
	return put(ctx, s.bucket, s.writersPrefix()+m.String(), []byte("{}\n"))
}

func (s *Store) removeWriters(ctx context.Context, some writers) error {
	for _, m := range some {
		if err := s.bucket.Delete(ctx, s.writersPrefix()+m.String()); err != nil {
			return err
		}
	}
	return nil
}

func (w writers) epoch() (newest uint64) {
	for _, m := range w {
		newest = max(newest, m.epoch)
	}
	return newest
}

// of returns the markers of a kind. Those of earlier epochs are overruled.
func (w writers) of(kind markerKind) writers {
	epoch := w.epoch()
	return slices.DeleteFunc(slices.Clone(w), func(m writerMarker) bool { return m.kind != kind || m.epoch < epoch })
}

func (w writers) has(kind markerKind, id firn.ID) bool {
	return slices.ContainsFunc(w.of(kind), func(m writerMarker) bool { return m.id == id })
}

// lease returns how long the leaders with claims may take to see a new marker.
func (w writers) lease() (longest time.Duration) {
	for _, m := range w {
		longest = max(longest, m.lease)
	}
	return min(longest, leaseMax)
}

// foreignTo returns the claims that a cluster has not made.
func (w writers) foreignTo(r *bucketRecord) writers {
	return slices.DeleteFunc(w.of(claimMarker), func(m writerMarker) bool { return r.hasClaim(m.id) })
}

// checkOneWriter returns an ErrDamaged if two clusters may have written the backups up to a position.
func (s *Store) checkOneWriter(ctx context.Context, to firn.Position) error {
	all, err := s.writers(ctx)
	if err != nil {
		return err
	}
	common := to
	for _, m := range all.of(conflictMarker) {
		common = min(common, m.position)
	}
	if common == to {
		return nil
	}
	return firn.Errorf(firn.ErrDamaged, "two clusters from copies of one disk have written to the history %v, so its newest events may be those of either; "+
		"run firn bucket claim on the one that is production, which deletes the other's entries. Without that, %s; the other cluster's erasures are then reapplied too, unless you pass --skip-erasure", s.ID, lastGood(Point{Position: common}))
}

// Dispute says why the history's backups may be those of a copy; "" if nobody has said so.
func (s *Store) Dispute(ctx context.Context) (string, error) {
	all, err := s.writers(ctx)
	if len(all.of(conflictMarker))+len(all.of(objectionMarker)) == 0 {
		return "", err
	}
	return fmt.Sprintf("two clusters from copies of one disk have the history %v, so its newest events and erasures may be the copy's. %s", s.ID, claimAdvice), nil
}

// CheckClaim returns an ErrConflict if the history has a continuous backup, unless a claim is its
// owner's. Whoever adds a single backup asks first, with the claim in the status of the cluster.
func (s *Store) CheckClaim(ctx context.Context, claim firn.ID) error {
	all, err := s.writers(ctx)
	all = slices.DeleteFunc(all, func(m writerMarker) bool { return m.kind == replacedMarker })
	isOwner := all.has(claimMarker, claim) && len(all.of(conflictMarker)) == 0
	if err != nil || len(all) == 0 || isOwner {
		return err
	}
	return firn.Errorf(firn.ErrConflict, "%s has the continuous backup of history %v, and this cluster has not proved that it is its own; nothing was written. "+
		"See firn bucket status, or use a separate prefix for one-off backups", s.bucket, s.ID)
}
