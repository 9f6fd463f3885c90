package enginetest

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"runtime/debug"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

// Bucket holds the objects of an archive in memory. It panics if Apply reads one.
type Bucket struct {
	Delay time.Duration // of each request; set before the first

	mu      sync.Mutex
	objects map[string][]byte
	away    bool
}

// GetRange implements [engine.Objects].
func (b *Bucket) GetRange(_ context.Context, name string, offset, length int64) (io.ReadCloser, error) {
	if bytes.Contains(debug.Stack(), []byte("engine.(*Engine).Apply(")) {
		panic("Apply reads the archive")
	}
	time.Sleep(b.Delay)
	b.mu.Lock()
	defer b.mu.Unlock()
	object, found := b.objects[name]
	switch {
	case b.away:
		return nil, firn.Errorf(firn.ErrUnavailable, "the bucket is away")
	case !found:
		return nil, firn.Errorf(firn.ErrNotFound, "there is no %s", name)
	}
	return io.NopCloser(io.NewSectionReader(bytes.NewReader(object), offset, length)), nil
}

// SetAway makes all requests fail, or succeed again.
func (b *Bucket) SetAway(away bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.away = away
}

// Object returns a copy of an object.
func (b *Bucket) Object(name string) []byte {
	b.mu.Lock()
	defer b.mu.Unlock()
	return bytes.Clone(b.objects[name])
}

// Put stores an object. nil deletes it.
func (b *Bucket) Put(name string, object []byte) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.objects == nil {
		b.objects = map[string][]byte{}
	}
	if b.objects[name] = object; object == nil {
		delete(b.objects, name)
	}
}

// Upload does with a layer what the leader of term 1 does before it proposes the result.
func (b *Bucket) Upload(ctx context.Context, e *engine.Engine, layer uint32) (*command.Archive, error) {
	var object bytes.Buffer
	item, err := e.WriteObject(ctx, layer, &object)
	if err != nil {
		return nil, err
	}
	item.Term, item.Object.Name = 1, fmt.Sprintf("layers/%d-%x", layer, item.Object.ID)
	b.Put(item.Object.Name, object.Bytes())
	return item, e.CheckObject(ctx, item)
}

// Propose applies an item as a leader proposes it: with the results of its searches.
func (s *Store) Propose(ctx context.Context, item command.Item) (firn.Appended, error) {
	var refusal error
	for range 100 {
		searched, err := s.Engine().SearchArchive(ctx, item, s.o.Now(), refusal)
		if err != nil {
			return firn.Appended{}, err
		}
		cleared, err := s.Engine().SearchConditions(ctx, item, s.o.Now)
		if err != nil {
			return firn.Appended{}, err
		}
		result := s.Apply(command.WithCleared(searched, cleared))[0]
		if result.Err == nil {
			return result.Appended, nil
		}
		if refusal = result.Err; !engine.IsStale(refusal) {
			break
		}
	}
	return firn.Appended{}, refusal
}

// Archive archives all layers that may be, writes stale objects again, and moves the layers.
func (s *Store) Archive() {
	s.t.Helper()
	s.archiving.Lock()
	defer s.archiving.Unlock()
	ctx, e := context.Background(), s.Engine()
	for {
		_, err := e.IndexTags(ctx)
		if err == nil {
			err = e.MoveLayers(ctx)
		}
		layer, stale, staleErr := e.StaleLayer()
		if next, ok := e.NextToArchive(); ok && !stale {
			layer, stale = next.Number, true
		}
		var item *command.Archive
		if stale && err == nil {
			item, err = s.o.Bucket.Upload(ctx, e, layer)
		}
		if err != nil || staleErr != nil {
			s.t.Errorf("archiving: %v, %v", err, staleErr)
		}
		if item == nil || err != nil || s.Apply(item)[0].Err != nil {
			return
		}
	}
}
