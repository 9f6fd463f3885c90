package console

import (
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/statusjson"
)

// activity is what was appended last, and how the history is spread over time.
type activity struct {
	Latest   []jsonapi.Event
	Oldest   string // the stream of the first event
	From, To time.Time
	Partial  bool // earlier events are archived
	Bars     []bar
	BarSpan  time.Duration
	Peak     uint64 // events of the highest bar
}

// bar counts the events of one period.
type bar struct {
	From   time.Time
	Events uint64
	Height uint64 // in percent of the peak, rounded up
}

const (
	latestEvents = 8
	historyBars  = 48
)

// activity leaves archived events out, because the page must not wait for the bucket.
func (v *visit) activity(cluster *statusjson.Cluster) (a activity, err error) {
	first := params{"limit": 1}
	if b := cluster.Bucket; b != nil && b.Archive != nil && b.Archive.Through > 0 {
		a.Partial, first["from"] = true, firn.PositionPoint(b.Archive.Through+1).String()
	}
	latest, err := v.events(local, params{"backwards": true, "limit": latestEvents})
	if err != nil || len(latest.Events) == 0 {
		return a, err
	}
	a.Latest = latest.Events
	if !latest.More || !v.viewer.SeesFigures {
		return a, nil
	}
	oldest, err := v.events(local, first)
	if err != nil || len(oldest.Events) == 0 {
		return a, err
	}
	a.Oldest = oldest.Events[0].Stream
	err = a.countBars(v, &oldest.Events[0].Event, &latest.Events[0].Event)
	return a, err
}

// countBars reads no events. Positions have no gaps, so a period has as many
// events as the head moved in it.
func (a *activity) countBars(v *visit, first, last *firn.Event) error {
	a.From, a.To, a.BarSpan = first.Time, last.Time, last.Time.Sub(first.Time)/historyBars
	if a.BarSpan < time.Second || a.To.After(v.clock.Now()) {
		return nil
	}
	counted := first.Position - 1
	for i := range time.Duration(historyBars) {
		from, end := a.From.Add(i*a.BarSpan), last.Position
		if i < historyBars-1 {
			head, err := get[jsonapi.Head](v, "/v1/head", local, params{"at": firnTime(from.Add(a.BarSpan))})
			if err != nil {
				return err
			}
			end = head.Position
		}
		a.Bars = append(a.Bars, bar{From: from, Events: uint64(end - counted)})
		a.Peak, counted = max(a.Peak, uint64(end-counted)), end
	}
	for i := range a.Bars {
		a.Bars[i].Height = (100*a.Bars[i].Events + a.Peak - 1) / a.Peak
	}
	return nil
}
