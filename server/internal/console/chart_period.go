package console

import (
	"time"

	"github.com/firndb/firn/server/internal/trends"
)

// period is the time axis of a chart. It has a slot for each sample; slot 0 is its left end.
type period struct {
	end        time.Time
	span, tick time.Duration
	sampled    time.Time // since when there are samples
}

// periods grow with the samples, so that the first minutes of a node are not a sliver of an hour.
var periods = []period{
	{span: 2 * time.Minute, tick: 30 * time.Second},
	{span: 5 * time.Minute, tick: time.Minute},
	{span: 10 * time.Minute, tick: 2 * time.Minute},
	{span: 20 * time.Minute, tick: 5 * time.Minute},
	{span: 40 * time.Minute, tick: 10 * time.Minute},
	{span: trends.Span, tick: 15 * time.Minute},
}

// periodOf returns the shortest period that has all samples.
func periodOf(oldest, end time.Time) (p period) {
	for _, p = range periods {
		if p.span >= end.Sub(oldest) {
			break
		}
	}
	p.end, p.sampled = end, oldest
	return p
}

func (p period) start() time.Time { return p.end.Add(-p.span) }

func (p period) lastSlot() int { return int(p.span / trends.Interval) }

func (p period) slotOf(t time.Time) (slot int, shown bool) {
	return int(t.Sub(p.start()) / trends.Interval), !t.Before(p.start()) && !t.After(p.end)
}

// tick is a label of the time axis.
type tick struct {
	Time    time.Time
	Label   string
	Percent float64 // from the left
}

// ticks leaves out a label that would stick out of the chart.
func (p period) ticks() (all []tick) {
	const marginPercent = 5
	layout := "15:04"
	if p.tick < time.Minute {
		layout = time.TimeOnly
	}
	for t := p.start().Truncate(p.tick); t.Before(p.end); t = t.Add(p.tick) {
		if percent := 100 * float64(t.Sub(p.start())) / float64(p.span); percent >= marginPercent && percent <= 100-marginPercent {
			all = append(all, tick{t, t.Format(layout), percent})
		}
	}
	return all
}
