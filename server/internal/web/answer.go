package web

import (
	"errors"
	"net/http"
	"strconv"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/server/internal/usage"
)

// answer is the answer to one request. It remembers its status and when it
// began.
type answer struct {
	http.ResponseWriter
	start  time.Time
	began  time.Time // zero: nothing has been written yet
	status int
	meter  *usage.Meter // nil until the caller is known

	problems bool // errors are problem documents

	stopProgress func() // see beginProgress
}

func (a *answer) WriteHeader(status int) {
	if a.began.IsZero() && status >= http.StatusOK {
		a.began, a.status = time.Now(), status
	}
	a.ResponseWriter.WriteHeader(status)
}

func (a *answer) Write(b []byte) (int, error) {
	if a.began.IsZero() {
		a.WriteHeader(http.StatusOK)
	}
	a.meter.AddSent(len(b))
	return a.ResponseWriter.Write(b)
}

// Unwrap lets [http.ResponseController] find the underlying writer.
func (a *answer) Unwrap() http.ResponseWriter { return a.ResponseWriter }

// patient allows this much time for writing the answer.
func (a *answer) patient(d time.Duration) {
	http.NewResponseController(a).SetWriteDeadline(time.Now().Add(d)) // only fails without a connection
}

// arrived removes the deadline for reading the request. net/http continues to
// read to notice when the client disconnects, and would mistake the deadline
// for that.
func (a *answer) arrived() {
	http.NewResponseController(a).SetReadDeadline(time.Time{}) // only fails without a connection
}

// uncached says that the answer must not be cached.
func (a *answer) uncached() { a.Header().Set("Cache-Control", "no-store") }

// setMark tells the client of a read what to put into a condition.
func setMark(h http.Header, m *firn.Mark) {
	if m != nil {
		h.Set("Firn-After", strconv.FormatUint(uint64(m.At), 10))
		h.Set("Firn-History", m.History.String())
	}
}

// statusOf has the HTTP status for each kind of error. 503 and 507 mean that
// nothing was done, 504 that it may have been done.
var statusOf = map[firn.Kind]int{
	firn.ErrInternal:        http.StatusInternalServerError,
	firn.ErrInvalid:         http.StatusBadRequest,
	firn.ErrTooLarge:        http.StatusRequestEntityTooLarge,
	firn.ErrConflict:        http.StatusConflict,
	firn.ErrTombstoned:      http.StatusGone,
	firn.ErrIDReused:        http.StatusConflict,
	firn.ErrPartialRepeat:   http.StatusConflict,
	firn.ErrNotFound:        http.StatusNotFound,
	firn.ErrDeleted:         http.StatusNotFound,
	firn.ErrUnavailable:     http.StatusServiceUnavailable,
	firn.ErrNotLeader:       http.StatusServiceUnavailable, // 307 if the leader's HTTP address is known
	firn.ErrNoSpace:         http.StatusInsufficientStorage,
	firn.ErrUnknown:         http.StatusGatewayTimeout,
	firn.ErrDamaged:         http.StatusInternalServerError,
	firn.ErrUnauthenticated: http.StatusUnauthorized,
	firn.ErrForbidden:       http.StatusForbidden,
	firn.ErrOtherHistory:    http.StatusConflict,
	firn.ErrUnsupported:     http.StatusNotImplemented,
	firn.ErrBusy:            http.StatusServiceUnavailable,
	firn.ErrBeforeStore:     http.StatusNotFound,
	firn.ErrAlreadyExists:   http.StatusConflict,
	firn.ErrTimeout:         http.StatusServiceUnavailable,
	firn.ErrStale:           http.StatusConflict,
	firn.ErrProgram:         http.StatusUnprocessableEntity,
	firn.ErrDeletedSince:    http.StatusConflict,
	firn.ErrIncomplete:      http.StatusConflict,
	firn.ErrMissed:          http.StatusGone,
}

// refusal is an error with a more specific status than that of its kind.
type refusal struct {
	err    *firn.Error
	status int
}

func (r *refusal) Error() string { return r.err.Error() }
func (r *refusal) Unwrap() error { return r.err }

func refused(status int, kind firn.Kind, format string, args ...any) error {
	return &refusal{firn.Errorf(kind, format, args...), status}
}

// fail answers with an error, as a problem document or in the form of
// firn -o json. Nothing may have been written before.
func (a *answer) fail(err error) {
	var e *firn.Error
	status := http.StatusInternalServerError
	if errors.As(err, &e) {
		status = statusOf[e.Kind]
	}
	var r *refusal
	if errors.As(err, &r) {
		status = r.status
	}
	h := a.Header()
	if e != nil && e.Retry() == firn.RetrySafe && status != http.StatusTemporaryRedirect {
		h.Set("Retry-After", "1")
	}
	if status == http.StatusRequestEntityTooLarge {
		h.Set("Connection", "close") // otherwise net/http would read the rest of the body before it answers
	}
	if status == http.StatusUnauthorized {
		h.Set("WWW-Authenticate", "Bearer")
	}
	h.Del("ETag")
	body, contentType := jsonapi.Error(err), firn.JSON
	if a.problems {
		body, contentType = problem(err, status), typeProblem
	}
	h.Set("Content-Type", contentType)
	h.Set("X-Content-Type-Options", "nosniff")
	a.uncached()
	a.WriteHeader(status)
	a.Write(append(body, '\n'))
}
