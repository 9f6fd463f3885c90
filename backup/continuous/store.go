package continuous

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/backup/bucket"
)

const (
	historiesDir = "histories/"
	logDir       = "/log/"
	basesDir     = "/bases/"
	filesDir     = "/files/"
	erasuresDir  = "/erasures/"
	receiptsDir  = "/receipts/"
	layersDir    = "/layers/"
	holdsDir     = "/holds/"

	format = 1
)

// Store is the backups of one history. Its methods are safe for concurrent use.
type Store struct {
	History
	Others []History // that were in the bucket when it was opened

	bucket bucket.Bucket
	heads  sync.Map // of bases by name: manifests without their files
}

func newStore(b bucket.Bucket, all []History, i int) *Store {
	return &Store{History: all[i], Others: slices.Delete(slices.Clone(all), i, i+1), bucket: b}
}

// Open opens the history whose id begins with some text; for "", the only one.
//
// Errors: ErrNotFound; ErrInvalid if there are several, and those of the bucket. With an error about
// the key it still returns the store, whose objects can be listed.
func Open(ctx context.Context, b bucket.Bucket, id string) (*Store, error) {
	all, err := Histories(ctx, b)
	if err != nil {
		return nil, err
	}
	if len(all) == 0 {
		return nil, errNoBackups(b)
	}
	var names []string
	var found []int
	for i, h := range all {
		if names = append(names, fmt.Sprintf("%v (since %s)", h.ID, timeText(h.Begun))); strings.HasPrefix(h.ID.String(), strings.ToLower(id)) {
			found = append(found, i)
		}
	}
	switch len(found) {
	case 0:
		return nil, firn.Errorf(firn.ErrNotFound, "%s holds no history %.64q; it holds %s", b, id, strings.Join(names, ", "))
	case 1:
		s := newStore(b, all, found[0])
		return s, s.checkMarker(ctx)
	}
	return nil, firn.Errorf(firn.ErrInvalid, "%s holds several histories, because a restore begins a new one; choose one with --history: %s", b, strings.Join(names, ", "))
}

// Create opens a history for writing, and writes its marker if that is missing or corrupt. The error
// is an ErrInvalid if another cluster was there first, or the keys are not those of the prefix.
// Nothing is written then.
func Create(ctx context.Context, b bucket.Bucket, cluster, history firn.ID) (*Store, error) {
	if cluster.IsZero() || history.IsZero() {
		return nil, firn.Errorf(firn.ErrUnavailable, "the node has just started, and does not know its cluster yet; try again")
	}
	own := History{Cluster: cluster, ID: history}
	s, err := openToWrite(ctx, b, own)
	if !errors.Is(err, firn.ErrDamaged) {
		return s, err
	}
	if err := keepBegun(ctx, b, history); err != nil {
		return nil, err
	}
	if err := put(ctx, b, own.marker(), fmt.Appendf(nil, "{\"format\":%d}\n", format)); err != nil {
		return nil, err
	}
	s, err = openToWrite(ctx, b, own)
	if errors.Is(err, firn.ErrDamaged) {
		return nil, firn.Errorf(firn.ErrUnavailable, "%s does not list the object %s that was just written; backups need a bucket whose listings are consistent", b, own.marker())
	}
	if err != nil {
		return nil, err
	}
	return s, s.recordOrder(ctx)
}

// openToWrite is the part of Create that only reads. An ErrDamaged says that the marker is missing or
// corrupt, and may be written.
func openToWrite(ctx context.Context, b bucket.Bucket, own History) (*Store, error) {
	all, err := Histories(ctx, b)
	if err != nil {
		return nil, err
	}
	owner, err := clusterOf(ctx, b, all)
	if err != nil {
		return nil, err
	}
	if !owner.IsZero() && owner != own.Cluster {
		return nil, firn.Errorf(firn.ErrInvalid, "%s holds the backups of cluster %v, and this is cluster %v; use a separate prefix for each cluster", b, owner, own.Cluster)
	}
	fault := (&Store{bucket: b}).errMissing(own.marker())
	if i := slices.IndexFunc(all, func(h History) bool { return h.marker() == own.marker() }); i >= 0 {
		s := newStore(b, all, i)
		switch fault = s.checkMarker(ctx); {
		case fault == nil:
			return s, checkNotPlainAmongEncrypted(ctx, b, own, all[:i])
		case bucket.IsKeyError(fault):
			return nil, errNotWritten(fault)
		case !errors.Is(fault, firn.ErrDamaged):
			return nil, fault
		}
	}
	if err := checkPrefixKey(ctx, b, own, all); err != nil {
		return nil, err
	}
	return nil, fault
}

// checkMarker also proves that the key is right, so that no history mixes objects that need different ones.
func (s *Store) checkMarker(ctx context.Context) error {
	text, err := s.get(ctx, s.marker(), 1<<10)
	if err != nil {
		return err
	}
	var is struct{ Format int }
	if err := json.Unmarshal(text, &is); err != nil {
		return s.errDamaged(s.marker(), "it is not JSON")
	}
	if is.Format != format {
		return firn.Errorf(firn.ErrUnsupported, "the backups in %s have format %d; this release supports format %d: use a later release", s.bucket, is.Format, format)
	}
	return nil
}

// Remove removes the history with its backups, its archive and its holds on others. It first hands on
// the erasures in h; see [Store.PlanHandover]. An interrupted removal can be repeated. The error is an
// ErrConflict if the history is held.
func (s *Store) Remove(ctx context.Context, h *Handover) error {
	if err := s.checkNotHeld(ctx); err != nil {
		return err
	}
	if err := s.handOn(ctx, h); err != nil {
		return err
	}
	for _, dir := range []string{basesDir, receiptsDir, "/"} {
		if err := s.checkNotHeld(ctx); err != nil { // again once the bases are gone; see holds.go
			return err
		}
		if err := s.removeAndConfirm(ctx, s.ID.String()+dir, everyObject); err != nil {
			return err
		}
	}
	parents, err := HeldBy(ctx, s.bucket, s.ID)
	if err == nil {
		err = LiftHolds(ctx, s.bucket, s.ID, parents)
	}
	if err != nil {
		return err
	}
	replaced := s.writersPrefix() + string(replacedMarker) // which stays, because the history's nodes may start again
	err = s.removeWhile(ctx, s.writersPrefix(), func(o bucket.Object) (remove, more bool) { return !strings.HasPrefix(o.Name, replaced), true })
	if err != nil {
		return err
	}
	return s.bucket.Delete(ctx, s.begunName(), s.marker())
}

func (s *Store) removeAll(ctx context.Context, prefix string) error {
	return s.removeWhile(ctx, prefix, everyObject)
}

func everyObject(bucket.Object) (remove, more bool) { return true, true }

// removeWhile goes through the objects with a prefix, and removes those that are chosen.
func (s *Store) removeWhile(ctx context.Context, prefix string, choose func(bucket.Object) (remove, more bool)) error {
	const atOnce = 1000
	var names []string
	for o, err := range s.bucket.List(ctx, prefix, "") {
		if err != nil {
			return err
		}
		remove, more := choose(o)
		if !more {
			break
		}
		if remove {
			names = append(names, o.Name)
		}
		if len(names) == atOnce {
			if err := s.bucket.Delete(ctx, names...); err != nil {
				return err
			}
			names = nil
		}
	}
	if len(names) == 0 {
		return nil
	}
	return s.bucket.Delete(ctx, names...)
}

func put(ctx context.Context, b bucket.Bucket, name string, body []byte) error {
	return b.Put(ctx, name, bytes.NewReader(body), int64(len(body)))
}

// open reads an object that should be there.
func (s *Store) open(ctx context.Context, name string) (io.ReadCloser, error) {
	r, err := s.bucket.Get(ctx, name)
	return r, s.missingAsDamage(name, err)
}

func (s *Store) missingAsDamage(name string, err error) error {
	if errors.Is(err, firn.ErrNotFound) {
		return s.errMissing(name)
	}
	return err
}

func (s *Store) get(ctx context.Context, name string, bytesMax int64) ([]byte, error) {
	r, err := s.open(ctx, name)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	body, err := io.ReadAll(io.LimitReader(r, bytesMax+1))
	if int64(len(body)) > bytesMax {
		return nil, s.errDamaged(name, "it has more than %d bytes", bytesMax)
	}
	return body, err
}

func (s *Store) url(name string) string {
	return strings.TrimSuffix(s.bucket.String(), "/") + "/" + name
}

func (s *Store) errMissing(name string) error {
	return firn.Errorf(firn.ErrDamaged, "the object %s is missing", s.url(name))
}

func (s *Store) errDamaged(name, format string, args ...any) error {
	return firn.Errorf(firn.ErrDamaged, "the object %s is corrupt: %s", s.url(name), fmt.Sprintf(format, args...))
}

// head returns a base's manifest without its files.
func (s *Store) head(ctx context.Context, b Base) (*backup.Manifest, error) {
	if m, known := s.heads.Load(b.Name); known {
		return m.(*backup.Manifest), nil
	}
	m, err := s.Manifest(ctx, b)
	if err == nil {
		m.Files, m.Archived = nil, nil
		s.heads.Store(b.Name, m)
	}
	return m, err
}

func timeText(t time.Time) string { return t.UTC().Format(time.RFC3339) }
