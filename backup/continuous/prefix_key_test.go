//go:build integration

package continuous_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/backup/bucket/buckettest"
	"github.com/firndb/firn/backup/continuous"
)

func TestOtherKeysWriteNothing(t *testing.T) {
	t.Parallel()
	ctx, keyFiles := t.Context(), []string{"", buckettest.KeyFile(t), buckettest.KeyFile(t)}
	for _, right := range keyFiles {
		w, cluster, history := newWorld(t), firn.NewID(), firn.NewID()
		b := must(bucket.WithKey(w.bucket, right))
		must(continuous.Create(ctx, b, cluster, history))
		check(b.Put(ctx, history.String()+"/layers/1", strings.NewReader("events"), 6))
		for range 2 { // the second time without a marker
			before := w.names("")
			for _, wrong := range slices.DeleteFunc(slices.Clone(keyFiles), func(file string) bool { return file == right }) {
				for _, id := range []firn.ID{history, firn.NewID()} {
					_, err := continuous.Create(ctx, must(bucket.WithKey(w.bucket, wrong)), cluster, id)
					w.wantError(err, firn.ErrInvalid, "nothing is written", "encrypted")
				}
			}
			if after := w.names(""); !slices.Equal(after, before) {
				t.Errorf("the bucket had %v, and has %v", before, after)
			}
			check(w.bucket.Delete(ctx, w.names("histories/")...))
		}
		must(continuous.Create(ctx, b, cluster, history))
	}
}

func TestAMixedPrefixIsRepairedInItsOrder(t *testing.T) {
	t.Parallel()
	ctx, w, cluster := t.Context(), newWorld(t), firn.NewID()
	production, forgetful, latest := firn.NewID(), firn.NewID(), firn.NewID()
	b := must(bucket.WithKey(w.bucket, buckettest.KeyFile(t)))
	must(continuous.Create(ctx, b, cluster, production))
	w.pass(time.Hour)
	w.overwrite(fmt.Sprintf("histories/%v.%v", cluster, forgetful), []byte(`{"format":1}`))
	w.pass(time.Hour)
	must(continuous.Create(ctx, b, cluster, production))
	must(continuous.Create(ctx, b, cluster, latest))
	_, err := continuous.Create(ctx, bucket.WithoutKey(b), cluster, forgetful)
	w.wantError(err, firn.ErrInvalid, "--bucket-key")

	before := must(continuous.Histories(ctx, b))
	w.pass(time.Hour)
	done := must((&continuous.Rekey{From: bucket.AcceptingPlain(b), To: b, TempDir: t.TempDir(), Progress: func(int) {}}).Rewrite(ctx))
	after := must(continuous.Histories(ctx, b))
	if done.Rewritten != 1 || done.Left != 0 || !slices.EqualFunc(before, after, func(a, b continuous.History) bool { return a.Begun.Equal(b.Begun) }) {
		t.Errorf("after %+v the histories are %v, and were %v", done, after, before)
	}
	check(removeHistory(ctx, must(continuous.Create(ctx, b, cluster, forgetful))))
	if left := w.names(forgetful.String()); left != nil {
		t.Errorf("of the removed history, %v are left", left)
	}
}
