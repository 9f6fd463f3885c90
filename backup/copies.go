package backup

import (
	"context"
	"io"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
)

// Archive returns a backup's archived objects, for the engine that is restored. Those of which
// it has no copy are read from others, which may be nil.
func Archive(from Storage, m *Manifest, others engine.Objects) engine.Objects {
	return &copies{from, m.Copies(), others}
}

type copies struct {
	storage Storage
	byName  map[string]File
	others  engine.Objects
}

func (c *copies) GetRange(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error) {
	if f, isCopied := c.byName[name]; isCopied {
		return c.storage.OpenFile(ctx, f, offset, length)
	}
	if c.others == nil {
		return nil, errNoCopy(name)
	}
	return c.others.GetRange(ctx, name, offset, length)
}

func errNoCopy(name string) error {
	return firn.Errorf(firn.ErrDamaged, "the backup has no copy of the archived object %s", name)
}
