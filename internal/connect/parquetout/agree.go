package parquetout

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/firndb/firn/backup/bucket"
)

// agree returns the same value to all runs that ask the same question, at once or years apart. It
// is one that some run has proposed. A bucket has no locks and no conditional writes, and a lock
// would outlive a run that is killed, so this is consensus by rounds of adopt-commit (Gafni, 1998).
// It needs listings that show every finished write. Each round is a folder of empty objects:
//
//	proposed-V  a run has proposed V
//	alone-V     that run then saw no other proposal; at most one V of a round gets here
//
// A run that still sees no other proposal after writing alone-V has decided. Any other proposal was
// written after alone-V, so its run finds that, and all runs take V into the next round.
// The objects are never deleted, because a slow run may still need them.
func agree(ctx context.Context, b bucket.Bucket, question, value string) (string, error) {
	for n := 1; ; n++ {
		r := round{b, fmt.Sprintf("%sagreed/%s/%d/", ownFolder, question, n)}
		if err := r.put(ctx, "proposed-"+value); err != nil {
			return "", err
		}
		proposed, err := r.list(ctx, "proposed-")
		if err == nil && len(proposed) == 1 {
			if err = r.put(ctx, "alone-"+value); err == nil {
				proposed, err = r.list(ctx, "proposed-")
			}
		}
		switch {
		case err != nil:
			return "", err
		case !slices.Contains(proposed, value):
			return "", fmt.Errorf("%s does not list an object that was just written to %s; export to a directory, or to a provider with consistent listings", b, r.folder)
		case len(proposed) == 1:
			return value, nil
		}
		alone, err := r.list(ctx, "alone-") // a listing is no snapshot, so this one must begin after the other
		if err != nil {
			return "", err
		}
		if value = slices.Min(proposed); len(alone) > 0 {
			value = alone[0]
		}
	}
}

type round struct {
	bucket bucket.Bucket
	folder string
}

func (r round) put(ctx context.Context, name string) error {
	return r.bucket.Put(ctx, r.folder+name, strings.NewReader(""), 0)
}

// list returns the values in the names that begin with kind.
func (r round) list(ctx context.Context, kind string) (values []string, _ error) {
	for o, err := range r.bucket.List(ctx, r.folder, "") {
		if err != nil {
			return nil, err
		}
		if value, ok := strings.CutPrefix(o.Name, r.folder+kind); ok {
			values = append(values, value)
		}
	}
	return values, nil
}
