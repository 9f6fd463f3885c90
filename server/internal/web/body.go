package web

import (
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/fair"
)

// bodyBytesFirst is allocated for a body before any of it has arrived.
const bodyBytesFirst = 4 << 10

// body reads the body of a request, up to most bytes. It allocates memory as
// the body arrives, from a budget that all requests share. free returns it, and
// must be called after an error, too.
func (d *Door) body(a *answer, r *http.Request, most int) (body []byte, free func(), err error) {
	party, taken := fair.Of(r.Context()), 0
	free = func() { d.bytes.Return(party, taken) }
	if encoding := r.Header.Get("Content-Encoding"); encoding != "" && encoding != "identity" {
		return nil, free, refused(http.StatusUnsupportedMediaType, firn.ErrUnsupported, "the content encoding %.40q is not supported; send the body unencoded", encoding)
	}
	tooLarge := func() error {
		return firn.Errorf(firn.ErrTooLarge, "the body exceeds %d bytes; split the request, or store large content elsewhere", most)
	}
	if r.ContentLength > int64(most) {
		return nil, free, tooLarge()
	}
	take := func(n int) error {
		if !d.bytes.TryTake(party, n, max(0, int(r.ContentLength)-taken-n)) {
			return firn.Errorf(firn.ErrBusy, "this node is at its limit of %d bytes of request bodies in flight; retry shortly", d.o.MaxBytesInFlight)
		}
		taken += n
		return nil
	}
	control := http.NewResponseController(a)
	start := time.Now()
	for {
		if len(body) == cap(body) {
			size := min(max(2*cap(body), bodyBytesFirst), most+1)
			if r.ContentLength >= int64(len(body)) && r.ContentLength > 0 {
				size = min(size, int(r.ContentLength)+1)
			}
			if err := take(size - cap(body)); err != nil {
				return nil, free, err
			}
			body = append(make([]byte, 0, size), body...)
		}
		// A client that sends at least 64 KiB per second, after an initial pause, is
		// not disconnected.
		late := d.o.StallTimeout + time.Duration(len(body)>>16)*time.Second
		control.SetReadDeadline(start.Add(late)) // only fails without a connection
		n, err := r.Body.Read(body[len(body):cap(body)])
		body = body[:len(body)+n]
		a.meter.AddReceived(n)
		switch {
		case len(body) > most:
			return nil, free, tooLarge()
		case err == io.EOF:
			a.arrived()
			return body, free, nil
		case err != nil:
			return nil, free, notRead(err, r.ContentLength, len(body))
		}
	}
}

// notRead returns the error for a body that has not arrived.
func notRead(err error, announced int64, arrived int) error {
	var timeout interface{ Timeout() bool }
	if errors.As(err, &timeout) && timeout.Timeout() {
		return refused(http.StatusRequestTimeout, firn.ErrTimeout, "timed out reading the body after %d bytes; nothing was applied", arrived)
	}
	return firn.Errorf(firn.ErrInvalid, "the body is incomplete (received %d bytes, expected %d): %v", arrived, announced, err)
}
