package web

import (
	"net/http"
	"sync"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/times"
	"github.com/firndb/firn/server/internal/web/rest"
)

// beginProgress sends interim responses at the interval that the request asks for, which also keeps a
// proxy from closing the connection. Only endProgress may touch the answer afterwards.
func (a *answer) beginProgress(c *rest.Call) error {
	asked := c.Request.Header.Get(jsonapi.ProgressHeader)
	if asked == "" || !c.Route.Is(rest.Long) || !c.Request.ProtoAtLeast(1, 1) {
		return nil
	}
	interval, err := times.ParseSpan(asked)
	if err != nil || interval < time.Millisecond {
		return firn.Errorf(firn.ErrInvalid, "the header %s is %.40q; use an interval like 30s, at least 1ms", jsonapi.ProgressHeader, asked)
	}
	var sending sync.WaitGroup
	done := make(chan struct{})
	sending.Go(func() {
		defer a.Header().Del(jsonapi.ProgressHeader)
		for {
			select {
			case <-done:
				return
			case <-time.After(interval):
				a.Header().Set(jsonapi.ProgressHeader, c.Progress())
				a.ResponseWriter.WriteHeader(http.StatusProcessing)
			}
		}
	})
	a.stopProgress = func() {
		close(done)
		sending.Wait()
	}
	return nil
}

func (a *answer) endProgress() {
	if a.stopProgress != nil {
		a.stopProgress()
		a.stopProgress = nil
	}
}
