package web

import (
	"math"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/firndb/firn"
)

// checkpointHeader lists the results that a request's positions come from, each as a position and its
// time. It is no parameter, because clients send it to nodes of every release.
const checkpointHeader = "Firn-Checkpoint"

// checkResults refuses a request that relies on a result which the store has lost.
func (d *Door) checkResults(r *http.Request) error {
	for _, list := range r.Header[checkpointHeader] {
		for item := range strings.SplitSeq(list, ",") {
			number, text, _ := strings.Cut(strings.TrimSpace(item), " ")
			p, numberErr := strconv.ParseUint(number, 10, 64)
			at, timeErr := time.Parse(time.RFC3339Nano, text)
			if numberErr != nil || timeErr != nil || at.IsZero() || p == 0 || p > math.MaxInt64 {
				return firn.Errorf(firn.ErrInvalid, "%s has %.80q; send a position and its time, such as 17 2026-03-01T12:00:00.000000Z", checkpointHeader, item)
			}
			if err := d.guard.CheckResult(r.Context(), firn.Position(p), at); err != nil {
				return err
			}
		}
	}
	return nil
}
