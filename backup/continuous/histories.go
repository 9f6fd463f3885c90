package continuous

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
)

// History is a store between two restores, as far as it has backups in a bucket.
type History struct {
	Cluster, ID firn.ID
	Begun       time.Time // when its first backup began
}

func (h History) marker() string { return historiesDir + h.Cluster.String() + "." + h.ID.String() }

// begunName is the name of the object that keeps Begun if the marker is written again or copied.
func (h History) begunName() string { return fmt.Sprintf("%s.%d", h.marker(), h.Begun.UnixNano()) }

// parseHistory parses a marker's name, for which Begun is zero, or a begunName.
func parseHistory(name string) (h History, ok bool) {
	cluster, rest, _ := strings.Cut(strings.TrimPrefix(name, historiesDir), ".")
	id, begun, hasBegun := strings.Cut(rest, ".")
	if h.Cluster.UnmarshalText([]byte(cluster)) != nil || h.ID.UnmarshalText([]byte(id)) != nil {
		return h, false
	}
	if !hasBegun {
		return h, true
	}
	nanos, err := strconv.ParseInt(begun, 10, 64)
	h.Begun = time.Unix(0, nanos).UTC()
	return h, err == nil
}

// Histories lists the histories in a bucket, the oldest first.
func Histories(ctx context.Context, b bucket.Bucket) (all []History, _ error) {
	isRecorded := map[firn.ID]bool{}
	for o, err := range b.List(ctx, historiesDir, "") {
		if err != nil {
			return nil, err
		}
		switch h, ok := parseHistory(o.Name); {
		case !ok:
		case h.Begun.IsZero():
			h.Begun = o.Modified
			all = append(all, h)
		case len(all) > 0 && all[len(all)-1].ID == h.ID: // it sorts right after its marker
			all[len(all)-1].Begun, isRecorded[h.ID] = h.Begun, true
		}
	}
	for i := range all {
		if len(all) > 1 && !isRecorded[all[i].ID] {
			if err := all[i].dateByBases(ctx, b); err != nil {
				return nil, err
			}
		}
	}
	slices.SortStableFunc(all, func(a, b History) int { return a.Begun.Compare(b.Begun) })
	return all, nil
}

// dateByBases corrects Begun in a copied bucket, whose markers have the time of the copy.
func (h *History) dateByBases(ctx context.Context, b bucket.Bucket) error {
	bases, err := (&Store{History: *h, bucket: b}).Bases(ctx)
	for _, base := range bases {
		if latest := base.Taken.Add(time.Second); latest.Before(h.Begun) { // its name has whole seconds
			h.Begun = latest
		}
	}
	return err
}

// recordOrder makes the order of the histories independent of modification times.
func (s *Store) recordOrder(ctx context.Context) error {
	if len(s.Others) == 0 {
		return nil
	}
	exists := map[string]bool{} // a locked bucket refuses to overwrite
	for o, err := range s.bucket.List(ctx, historiesDir, "") {
		if err != nil {
			return err
		}
		exists[o.Name] = true
	}
	for _, h := range append([]History{s.History}, s.Others...) {
		if exists[h.begunName()] {
			continue
		}
		if err := put(ctx, s.bucket, h.begunName(), []byte("{}\n")); err != nil {
			return err
		}
	}
	return nil
}

// clusterOf returns the cluster that was first in a bucket with some histories; zero if none is known.
// If the markers are lost, a manifest tells. Manifests sort first in a history's folder.
func clusterOf(ctx context.Context, b bucket.Bucket, all []History) (firn.ID, error) {
	if len(all) > 0 {
		return all[0].Cluster, nil
	}
	names, err := sampleObjects(ctx, b, "")
	if err != nil {
		return firn.ID{}, err
	}
	for _, name := range names {
		s := &Store{History: History{ID: historyOf(name)}, bucket: b}
		base, ok := parseBase(path.Base(name))
		if !ok || name != s.baseName(base) {
			continue
		}
		m, err := s.Manifest(ctx, base)
		if err == nil {
			return m.Cluster, nil
		}
		if !isFault(err) {
			return firn.ID{}, err
		}
	}
	return firn.ID{}, nil
}

// keepBegun must precede the replacement of a marker, whose modification time orders the histories.
func keepBegun(ctx context.Context, b bucket.Bucket, history firn.ID) error {
	all, err := Histories(ctx, b)
	if i := slices.IndexFunc(all, func(h History) bool { return h.ID == history }); i >= 0 {
		return put(ctx, b, all[i].begunName(), []byte("{}\n"))
	}
	return err
}

func errNoBackups(b bucket.Bucket) error {
	return firn.Errorf(firn.ErrNotFound, "%s holds no backups; use the same prefix as in firn serve --bucket", b)
}
