package bucket

import (
	"context"
	"io"
)

// Fenced returns b with a check before each Put and Delete. If the check fails, so does the call.
func Fenced(b Bucket, check func(context.Context) error) Bucket {
	if _, ok := b.(*keyed); ok { // the check belongs after the encryption, which takes time
		return changeKeys(b, func(k *keyed) { k.Bucket = fenced{k.Bucket, check} })
	}
	return fenced{b, check}
}

type fenced struct {
	Bucket
	check func(context.Context) error
}

func (f fenced) Put(ctx context.Context, name string, body io.ReaderAt, size int64) error {
	if err := f.check(ctx); err != nil {
		return err
	}
	return f.Bucket.Put(ctx, name, body, size)
}

func (f fenced) Delete(ctx context.Context, names ...string) error {
	if err := f.check(ctx); err != nil {
		return err
	}
	return f.Bucket.Delete(ctx, names...)
}
