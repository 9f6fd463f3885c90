package continuous

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
)

// checkPrefixKey returns an error unless a history that has no intact marker may be written with the
// bucket's keys. Its own objects decide; without any, the other markers; without those, any objects.
func checkPrefixKey(ctx context.Context, b bucket.Bucket, own History, all []History) error {
	for _, names := range []func() ([]string, error){
		func() ([]string, error) { return sampleObjects(ctx, b, own.ID.String()+"/") },
		func() ([]string, error) { return markersExcept(all, own), nil },
		func() ([]string, error) { return sampleObjects(ctx, b, "") },
	} {
		sample, err := names()
		if err != nil {
			return err
		}
		if fits, err := tryKey(ctx, b, sample); fits || err != nil {
			return err
		}
	}
	return nil
}

// checkNotPlainAmongEncrypted stops a plain history that an earlier release has begun under an
// encrypted prefix. Other mixtures expose nothing, and continue.
func checkNotPlainAmongEncrypted(ctx context.Context, b bucket.Bucket, own History, older []History) error {
	_, err := tryKey(ctx, b, markersExcept(older, own))
	if bucket.IsKeyError(err) && !errors.Is(err, bucket.ErrNoKey) {
		return nil
	}
	return err
}

func markersExcept(all []History, own History) (names []string) {
	for _, h := range all {
		if h.ID != own.ID {
			names = append(names, h.marker())
		}
	}
	return names
}

// tryKey opens some objects. Keys fit if they open one, and the lack of a key fits if none is
// encrypted. If all objects are corrupt or gone, it returns false and no error.
func tryKey(ctx context.Context, b bucket.Bucket, names []string) (fits bool, _ error) {
	var refusal error
	for _, name := range names {
		switch err := checkKey(ctx, b, name); {
		case err == nil:
			fits = true
		case errors.Is(err, bucket.ErrNoKey):
			return false, errNotWritten(err)
		case bucket.IsKeyError(err):
			refusal = errNotWritten(err)
		case !errors.Is(err, firn.ErrDamaged) && !errors.Is(err, firn.ErrNotFound):
			return false, err
		}
	}
	if fits {
		return true, nil
	}
	return false, refusal
}

func errNotWritten(cause error) error {
	return fmt.Errorf("nothing is written under this prefix, because %w", cause)
}

// sampleObjects returns a few of the objects with a prefix that hold a store's data.
func sampleObjects(ctx context.Context, b bucket.Bucket, prefix string) (names []string, _ error) {
	const wanted, listedMax = 3, 1000
	listed := 0
	for o, err := range b.List(ctx, prefix, "") {
		if err != nil {
			return nil, err
		}
		if isInFolder(o.Name, dataDirs...) && o.Bytes > 0 && !o.Frozen {
			names = append(names, o.Name)
		}
		listed++
		if len(names) == wanted || listed == listedMax {
			break
		}
	}
	return names, nil
}

// dataDirs are the folders of a history whose objects are read.
var dataDirs = []string{basesDir, erasuresDir, filesDir, layersDir, logDir}

// isInFolder reports whether an object is in one of some folders of any history.
func isInFolder(name string, dirs ...string) bool {
	history := historyOf(name).String()
	return slices.ContainsFunc(dirs, func(dir string) bool { return strings.HasPrefix(name, history+dir) })
}
