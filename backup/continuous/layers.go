package continuous

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/testing/planted"
)

// newLayerName returns a name that no other upload has, so that a late PUT or DELETE harms nothing.
func (s *Store) newLayerName(layer uint32, term uint64) string {
	var random [8]byte
	rand.Read(random[:]) // never fails, see crypto/rand
	return fmt.Sprintf("%v%s%010d-%d-%x", s.ID, layersDir, layer, term, random)
}

// termOf returns the term of the leader that has uploaded an object of this history.
func (s *Store) termOf(name string) (term uint64, ok bool) {
	rest, own := strings.CutPrefix(name, s.ID.String()+layersDir)
	parts := strings.Split(rest, "-")
	if !own || len(parts) != 3 {
		return 0, false
	}
	term, err := strconv.ParseUint(parts[1], 10, 64)
	return term, err == nil
}

// historyOf returns the history in whose folder an object is; zero if there is none.
func historyOf(name string) (id firn.ID) {
	folder, _, _ := strings.Cut(name, "/")
	if id.UnmarshalText([]byte(folder)) != nil {
		return firn.ID{}
	}
	return id
}

// layerListing tells which objects of archived layers are in a bucket. It lists each history once.
type layerListing struct {
	store *Store
	names map[firn.ID]map[string]bool // false: it is frozen
}

func (s *Store) listLayers() *layerListing {
	return &layerListing{store: s, names: map[firn.ID]map[string]bool{}}
}

func (l *layerListing) of(ctx context.Context, history firn.ID) (map[string]bool, error) {
	if names, listed := l.names[history]; listed {
		return names, nil
	}
	names := map[string]bool{}
	for o, err := range l.store.bucket.List(ctx, history.String()+layersDir, "") {
		if err != nil {
			return nil, err
		}
		names[o.Name] = !o.Frozen
	}
	l.names[history] = names
	return names, nil
}

// missing returns those of some objects that the bucket does not have.
func (l *layerListing) missing(ctx context.Context, names ...string) (missing []string, _ error) {
	for _, name := range names {
		there, err := l.of(ctx, historyOf(name))
		if err != nil {
			return nil, err
		}
		if !there[name] {
			missing = append(missing, name)
		}
	}
	return missing, nil
}

// openLayers checks the size and the key of some archived objects, and returns the fault or nil of each.
func (s *Store) openLayers(ctx context.Context, objects []backup.Object) ([]error, error) {
	listing, isFrozen := s.listLayers(), make([]bool, len(objects))
	for i, o := range objects {
		names, err := listing.of(ctx, historyOf(o.Name))
		if err != nil {
			return nil, err
		}
		isReadable, isListed := names[o.Name]
		isFrozen[i] = isListed && !isReadable
	}
	return findFaults(ctx, len(objects), func(ctx context.Context, i int) error {
		err := s.checkEnd(ctx, objects[i].Name, objects[i].Bytes) // some providers list a thawed object as frozen
		if isFrozen[i] && errors.Is(err, firn.ErrUnavailable) {
			return s.errFrozen(objects[i].Name)
		}
		return err
	})
}

// CheckLayers implements [backup.Storage].
func (s *Store) CheckLayers(ctx context.Context, objects []backup.Object) error {
	faults, err := s.openLayers(ctx, objects)
	if err != nil {
		return err
	}
	return errUnreadableLayers(faults)
}

// errUnreadableLayers sums up the faults of archived objects; nil if all are nil.
func errUnreadableLayers(faults []error) error {
	faults = slices.DeleteFunc(faults, func(err error) bool { return err == nil })
	if len(faults) == 0 {
		return nil
	}
	return firn.Errorf(firn.ErrDamaged, "the archive cannot read %d of its objects, so their events are unavailable until you put the objects back or provide their key; first error: %v", len(faults), faults[0])
}

func (s *Store) errMissingLayers(names []string) error {
	return firn.Errorf(firn.ErrDamaged, "the archive lacks %d of its objects, the first of which is %s; their events cannot be read until you put them back", len(names), s.url(names[0]))
}

// checkPlace returns an error unless the keys open the newest current object of the archive. Otherwise
// the bucket may be another one, such as a mount point without its volume. New objects would be lost
// there, and its lack of backups and holds would say nothing about what is needed.
func (l *lead) checkPlace(ctx context.Context) error {
	objects := l.Engine.ArchivedObjects()
	if len(objects) == 0 || planted.Is(planted.AnyBucketTrusted) {
		return nil
	}
	name := objects[len(objects)-1].Name
	err := checkKey(ctx, l.Bucket, name)
	if errors.Is(err, firn.ErrNotFound) {
		return firn.Errorf(firn.ErrUnavailable, "%s lacks the archived object %s, so nothing is archived or deleted; mount its volume, correct --bucket, or copy the folders HISTORY/layers there", l.Bucket, name)
	}
	return err
}

// retiredHere leaves out the retired objects that this bucket does not have, for as long as backups in
// the cluster's previous bucket may need them. The cluster may return there.
func (l *lead) retiredHere(ctx context.Context, retired []engine.RetiredObject) ([]engine.RetiredObject, error) {
	if len(retired) == 0 || l.Now().Sub(l.store.Begun) >= l.keep() || planted.Is(planted.AnyBucketTrusted) {
		return retired, nil
	}
	here, err := l.store.listLayers().of(ctx, l.store.ID)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(retired, func(o engine.RetiredObject) bool {
		_, isHere := here[o.Name]
		return !isHere && historyOf(o.Name) == l.store.ID
	}), nil
}
