package hashindex

import (
	"context"
	"errors"
	"math/bits"
	"os"
	"slices"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/diskfs"
)

const (
	runLayersMin = 4              // fewer layers are searched one by one
	runLayersMax = 1 << layerBits // bounds the time, memory and space that one build needs
)

// runs returns the runs that a store of some layers should have.
func runs(layers uint32) (all []run) {
	for first := uint32(0); layers-first >= runLayersMin; {
		r := run{first, min(uint32(1)<<(bits.Len32(layers-first)-1), runLayersMax)}
		all, first = append(all, r), r.end()
	}
	return all
}

// Update builds the files that are missing or of an earlier generation. It calls pace
// after each small piece of work, with the bytes that were read; an error of pace ends it.
// After a result of nil, no file has a hash that was lost in an earlier generation.
func (x *Index) Update(ctx context.Context, pace func(bytes int) error) error {
	if err := x.beginUpdate(ctx); err != nil {
		return err
	}
	defer func() { <-x.updating }()
	generation := x.source.Generation()
	for _, r := range slices.Backward(runs(x.source.Layers())) { // new layers do not wait for a long run
		if slices.ContainsFunc(x.current(), func(t *table) bool { return t.run == r && t.generation == generation }) {
			continue
		}
		x.tidy = false
		if !x.hasSpace(r) {
			continue
		}
		t, err := x.build(ctx, r, generation, pace)
		if err == nil {
			x.use(t)
		}
		if err := errors.Join(err, x.removeUnused()); err != nil {
			return err
		}
	}
	if !x.drop(func(t *table) bool { return t.generation != generation }) && x.tidy {
		return nil
	}
	return x.removeUnused()
}

func (x *Index) beginUpdate(ctx context.Context) error {
	select {
	case x.updating <- struct{}{}:
		return nil
	case <-x.closed:
		return firn.Errorf(firn.ErrUnavailable, "the index in %s is closed", x.dir)
	case <-ctx.Done():
		return ctx.Err()
	}
}

// Forget removes the file that covers a layer that has changed. Update builds it again.
func (x *Index) Forget(ctx context.Context, layer uint32) error {
	if err := x.beginUpdate(ctx); err != nil {
		return err
	}
	defer func() { <-x.updating }()
	x.drop(func(t *table) bool { return t.run.first <= layer && layer < t.run.end() })
	return x.removeUnused()
}

// Restamp gives the file that covers a layer the source's new digest. The layer must have the
// same hashes as before. If a crash tears the footer, Update builds the file again.
func (x *Index) Restamp(ctx context.Context, layer uint32) error {
	if err := x.beginUpdate(ctx); err != nil {
		return err
	}
	defer func() { <-x.updating }()
	if err := x.removeUnused(); err != nil { // these may have the old digest too
		return err
	}
	for _, t := range x.current() {
		if !t.overlaps(run{layer, 1}) {
			continue
		}
		digest, err := x.source.Digest(t.first, t.end())
		if err != nil {
			return err
		}
		stamped := *t
		stamped.digest = digest
		f, err := x.fs.OpenReadWrite(x.path(t), vfs.WriteCategoryUnspecified)
		if err != nil {
			return err
		}
		_, err = f.WriteAt(stamped.footer(), t.bytes-footerBytes)
		if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
			return err
		}
		x.use(&stamped)
	}
	return nil
}

// hasSpace reports whether a run's file leaves most of the free space to events.
func (x *Index) hasSpace(r run) bool {
	const partBytes, share = 4 << 10, 4
	usage, err := x.fs.GetDiskUsage(x.fs.PathDir(x.dir))
	return err != nil || x.parts(r)*partBytes <= usage.AvailBytes/share
}

func (x *Index) removeUnused() error {
	names, err := x.fs.List(x.dir)
	if errors.Is(err, os.ErrNotExist) {
		err = nil
	}
	for _, t := range x.current() {
		names = slices.DeleteFunc(names, func(name string) bool { return name == t.name() })
	}
	for _, name := range names {
		err = errors.Join(err, x.fs.Remove(x.fs.PathJoin(x.dir, name)))
	}
	if err == nil && len(names) > 0 {
		err = diskfs.SyncDir(x.fs, x.dir) // what was purged must not come back
	}
	x.tidy = err == nil
	return err
}
