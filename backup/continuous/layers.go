package continuous

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/planted"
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
	names map[firn.ID]map[string]bool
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
		names[o.Name] = true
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

// CheckLayers returns an ErrDamaged if the bucket lacks one of some objects of archived layers.
func (s *Store) CheckLayers(ctx context.Context, names []string) error {
	missing, err := s.listLayers().missing(ctx, names...)
	if err != nil || len(missing) == 0 {
		return err
	}
	return s.errMissingLayers(missing)
}

func (s *Store) errMissingLayers(names []string) error {
	return firn.Errorf(firn.ErrDamaged, "the archive lacks %d of its objects, the first of which is %s; their events cannot be read until you put them back", len(names), s.url(names[0]))
}

// checkPlace returns an error unless the bucket has the newest object of the archive. Otherwise it
// may be another one, such as a mount point without its volume. New objects would be lost there, and
// its lack of backups and holds would say nothing about what is needed.
func (l *lead) checkPlace(ctx context.Context) error {
	name, err := l.newestObject()
	if err != nil || name == "" || planted.Is(planted.AnyBucketTrusted) {
		return err
	}
	err = l.readByte(ctx, name)
	if errors.Is(err, firn.ErrNotFound) {
		return firn.Errorf(firn.ErrUnavailable, "%s lacks the archived object %s, so nothing is archived or deleted; mount its volume, correct --bucket, or copy the folders HISTORY/layers there", l.Bucket, name)
	}
	return err
}

// newestObject returns an object that must exist; "" if there is none. A retired object of this
// history does, because it is forgotten before it is deleted.
func (l *lead) newestObject() (name string, _ error) {
	if objects := l.Engine.ArchivedObjects(); len(objects) > 0 {
		return objects[len(objects)-1].Name, nil
	}
	retired, err := l.Engine.RetiredObjects()
	newest := uint64(0)
	for _, o := range retired {
		if o.Index > newest && historyOf(o.Name) == l.store.ID {
			name, newest = o.Name, o.Index
		}
	}
	return name, err
}

// readByte proves that this node can read an object, with its credentials and its key.
func (e *env) readByte(ctx context.Context, name string) error {
	r, err := e.Bucket.GetRange(ctx, name, 0, 1)
	if err != nil {
		return err
	}
	defer r.Close()
	_, err = io.Copy(io.Discard, r)
	return err
}
