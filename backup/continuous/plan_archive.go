package continuous

import (
	"context"
	"io"
	"slices"

	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

// Archive returns the objects of the archived layers, for the engine that is restored.
func (p *Plan) Archive() engine.Objects {
	copies := map[string]string{}
	for name, f := range p.Base.Copies() {
		copies[name] = p.store.fileName(f.Sum)
	}
	return &copiesFirst{p.store.bucket, copies}
}

// MustUnarchive reports whether the base has copies of archived objects among its files. No cluster
// would find those, so the restore must bring the layers back.
func (p *Plan) MustUnarchive() bool { return len(p.Base.Copies()) > 0 }

// copiesFirst reads some objects under other names.
type copiesFirst struct {
	bucket engine.Objects
	copies map[string]string
}

func (c *copiesFirst) GetRange(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error) {
	if other, isCopied := c.copies[name]; isCopied {
		name = other
	}
	return c.bucket.GetRange(ctx, name, offset, length)
}

// CheckArchive returns an ErrDamaged if the bucket lacks an object that the restored store needs.
func (p *Plan) CheckArchive(ctx context.Context, objects []command.Object) error {
	copies := p.Base.Copies()
	return p.store.CheckLayers(ctx, slices.DeleteFunc(namesOf(objects), func(name string) bool {
		_, isCopied := copies[name]
		return isCopied
	}))
}
