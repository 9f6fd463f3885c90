package bucket

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/minio/minio-go/v7"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/sleep"
)

// Retry says how long a bucket waits for a server that fails. The zero value is for nodes, whose
// tasks report a failure and retry by themselves.
type Retry struct {
	// For is how long each request is repeated. A download gets it again after each byte that arrives.
	For time.Duration

	// Waiting is told of failures, at most once in ten seconds, with the time that is left. It may be nil.
	Waiting func(failure error, left time.Duration)
}

const (
	// firstContactFor replaces Retry.For until the server has answered, since its address may be wrong.
	firstContactFor = 3 * time.Second
	notifyEvery     = 10 * time.Second
)

var retryPauses = sleep.Backoff{Min: 100 * time.Millisecond, Max: 10 * time.Second}

// retrier repeats the requests to one bucket.
type retrier struct {
	Retry
	reached atomic.Bool // the endpoint and the credentials have worked

	mu       sync.Mutex
	notified time.Time
}

// do calls attempt until it succeeds or is given up. explain translates the errors of the library.
func (r *retrier) do(ctx context.Context, explain func(error) error, attempt func() error) error {
	var failingSince time.Time
	var limit time.Duration
	for failures := 1; ; failures++ {
		err := attempt()
		if err == nil || errorCode(err) == minio.NoSuchKey {
			r.reached.Store(true)
			return explain(err)
		}
		if r.For == 0 || ctx.Err() != nil || !mayPass(err, r.reached.Load()) {
			return explain(err)
		}
		if failures == 1 {
			failingSince, limit = time.Now(), min(r.For, firstContactFor)
		}
		if r.reached.Load() || isOverloaded(err) {
			limit = r.For
		}
		left := limit - time.Since(failingSince)
		if left <= 0 {
			return fmt.Errorf("%w (tried for %v)", explain(err), limit)
		}
		if limit == r.For {
			r.notify(explain(err), left)
		}
		pause := retryPauses.Pause(failures)
		if err := sleep.For(ctx, min(left, pause-rand.N(pause/2))); err != nil {
			return explain(err)
		}
	}
}

func (r *retrier) notify(failure error, left time.Duration) {
	r.mu.Lock()
	due := time.Since(r.notified) >= notifyEvery
	if due {
		r.notified = time.Now()
	}
	r.mu.Unlock()
	if due && r.Waiting != nil {
		r.Waiting(failure, left)
	}
}

// mayPass reports whether a request can succeed if it is repeated. Some failures show a wrong
// setting at first, but an outage once the same settings have worked.
func mayPass(err error, reached bool) bool {
	if answer, ok := errors.AsType[minio.ErrorResponse](err); ok {
		switch answer.Code {
		case "InternalError", "ServiceUnavailable", "SlowDown", "Throttling", "ThrottlingException", "KMS.ThrottlingException",
			"RequestTimeout", "OperationAborted", "IncompleteBody", "BadDigest":
			return true
		case "ExpiredToken", "TokenRefreshRequired":
			return reached
		}
		return isOverloaded(err)
	}
	_, badCertificate := errors.AsType[*tls.CertificateVerificationError](err)
	_, noCredentials := errors.AsType[*firn.Error](err)
	if badCertificate || noCredentials || errors.Is(err, errNotS3) {
		return reached
	}
	return !errors.Is(err, errReplaced) && !errors.Is(err, errWrongRange)
}

// isOverloaded reports whether the status of an answer asks to come back later.
func isOverloaded(err error) bool {
	answer, _ := errors.AsType[minio.ErrorResponse](err)
	switch answer.StatusCode {
	case http.StatusRequestTimeout, http.StatusTooManyRequests:
		return true
	case http.StatusNotImplemented:
		return false
	}
	return answer.StatusCode >= http.StatusInternalServerError
}
