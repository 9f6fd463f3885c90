package continuous

import (
	"context"
	"errors"
	"io"

	"golang.org/x/sync/errgroup"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
)

// opensAtOnce is the number of objects that are checked concurrently.
const opensAtOnce = 16

// isFault reports whether an error says that an object is missing, corrupt or not for these keys.
// After any other error, nothing is known about the object.
func isFault(err error) bool { return errors.Is(err, firn.ErrDamaged) || bucket.IsKeyError(err) }

// checkKey proves that an object exists, and that the credentials and the keys open it.
func checkKey(ctx context.Context, b bucket.Bucket, name string) error {
	r, err := b.Get(ctx, name) // which, unlike a range, notices a missing key
	if err != nil {
		return err
	}
	return r.Close()
}

// checkEnd proves that the keys open an object, and that its content has a size. It reads only the
// header and the end.
func (s *Store) checkEnd(ctx context.Context, name string, size int64) error {
	offset := max(0, size-1)
	r, err := s.bucket.GetRange(ctx, name, offset, 2)
	if err != nil {
		return s.missingAsDamage(name, err)
	}
	defer r.Close()
	read, err := io.Copy(io.Discard, r)
	if err != nil || offset+read == size {
		return err
	}
	if err := checkKey(ctx, s.bucket, name); err != nil {
		return s.missingAsDamage(name, err)
	}
	return s.errDamaged(name, "it does not have the %d bytes that were written", size)
}

// findFaults runs n checks, and returns the fault or nil of each. It ends at the first other error.
func findFaults(ctx context.Context, n int, check func(ctx context.Context, i int) error) (faults []error, _ error) {
	faults = make([]error, n)
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(opensAtOnce)
	for i := range n {
		g.Go(func() error {
			err := check(ctx, i)
			if !isFault(err) {
				return err
			}
			faults[i] = err
			return nil
		})
	}
	return faults, g.Wait()
}

func (s *Store) errFrozen(name string) error {
	return firn.Errorf(firn.ErrDamaged, "the object %s is frozen in cold storage", s.url(name))
}
