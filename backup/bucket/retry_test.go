//go:build integration

package bucket

import (
	"context"
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/minio/minio-go/v7"

	"github.com/firndb/firn"
)

func TestHowLongFailuresAreRetried(t *testing.T) {
	const long = time.Minute
	for _, c := range []struct {
		failure          error
		atFirst, reached time.Duration
	}{
		{minio.ErrorResponse{StatusCode: 503, Code: "SlowDown"}, long, long},
		{minio.ErrorResponse{StatusCode: 429}, long, long},
		{minio.ErrorResponse{StatusCode: 400, Code: "RequestTimeout"}, firstContactFor, long},
		{io.ErrUnexpectedEOF, firstContactFor, long},
		{errNotS3, 0, long},
		{firn.Errorf(firn.ErrUnauthenticated, "the role returned no credentials"), 0, long},
		{minio.ErrorResponse{StatusCode: 403, Code: "SignatureDoesNotMatch"}, 0, 0},
		{minio.ErrorResponse{StatusCode: 403, Code: "InvalidObjectState"}, 0, 0},
		{minio.ErrorResponse{StatusCode: 404, Code: minio.NoSuchKey}, 0, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			var notices int
			r := retrier{Retry: Retry{For: long, Waiting: func(error, time.Duration) { notices++ }}}
			try := func(ctx context.Context, result error, want time.Duration) error {
				began := time.Now()
				err := r.do(ctx, func(err error) error { return err }, func() error { return result })
				if took := time.Since(began); took != want {
					t.Errorf("%v was retried for %v, want %v", result, took, want)
				}
				return err
			}
			first := try(t.Context(), c.failure, c.atFirst)
			success := try(t.Context(), nil, 0)
			later := try(t.Context(), c.failure, c.reached)
			if !errors.Is(first, c.failure) || success != nil || !errors.Is(later, c.failure) {
				t.Errorf("%v: got %v, %v, %v", c.failure, first, success, later)
			}
			if most := int((c.atFirst + c.reached) / notifyEvery); notices > most || notices < most/2 {
				t.Errorf("%v: %d notices", c.failure, notices)
			}
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			if try(ctx, c.failure, min(c.reached, time.Second)) == nil {
				t.Error("a cancelled call has succeeded")
			}
		})
	}
}
