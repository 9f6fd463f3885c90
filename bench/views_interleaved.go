package bench

import (
	"context"
	"regexp"
	"time"

	"github.com/firndb/firn"
)

// ViewEventsDefault is the size of the larger store of the part interleaved.
const ViewEventsDefault = 3_000_000

const (
	viewEventsMin = 10 * StreamEvents // gives the smaller store one stream
	decideClients = 64
	memoryPoll    = 200 * time.Millisecond
)

// interleavedBench measures the suggested view on one store of shape S.
type interleavedBench struct {
	*viewBench
	load *bench
	want orderLog
	view *table
}

func (b *viewBench) interleaved(ctx context.Context) error {
	o, err := Options{Shape: "S", Events: b.o.Events}.withDefaults()
	if err != nil {
		return err
	}
	i := &interleavedBench{viewBench: b, load: newBench(o, b.store), view: &table{system: b.systems[0], name: "suggested"}}
	if err := i.load.fill(ctx, i.load.growable(), func(string) {}); err != nil {
		return err
	}
	// Deciding makes streams longer, and so gets slower. Runs in turns would each need a build, so
	// those without the view are made before and after it.
	var alone, beside Series
	if err := i.decide(ctx, &alone, nil); err != nil {
		return err
	}
	peak, err := b.usage.PeakMemory(ctx, memoryPoll, func() error { return i.withView(ctx, &beside) })
	if err != nil {
		return err
	}
	if err := i.decide(ctx, &alone, nil); err != nil {
		return err
	}
	without, with := decideResult("decide-alone", alone), decideResult("decide-beside", beside)
	with.Ratio = ratioOf(with.EventsPerS, without.EventsPerS)
	return i.report(without, with, ViewResult{Workload: "peak-memory", Bytes: peak})
}

func (i *interleavedBench) report(results ...ViewResult) error {
	for _, r := range results {
		r.System, r.Events = firnName, i.o.Events
		if err := i.Table.Add(r); err != nil {
			return err
		}
	}
	return nil
}

// withView builds the view, measures all that needs it, and drops it.
func (i *interleavedBench) withView(ctx context.Context, beside *Series) error {
	head, _, err := i.store.Head(ctx, firn.Consistency{})
	if err != nil {
		return err
	}
	past, err := i.want.readTo(ctx, i.store, head/2)
	if err != nil {
		return err
	}
	past.sum.at, past.page.at = firn.PositionPoint(head/2), firn.PositionPoint(head/2)
	if err := i.buildSuggested(ctx, head); err != nil {
		return err
	}
	now, err := i.want.readAll(ctx, i.store)
	if err != nil {
		return err
	}
	ask := func(name string, q question) Contender { return asking(name, i.view, q.again) }
	short := Plan{Runs: i.Runs, Duration: i.Duration / 2} // because there are many questions
	for _, group := range [][]Contender{
		{ask("sum-now", now.sum), ask("sum-past", past.sum)},
		{ask("page-now", now.page), ask("page-past", past.page)},
		{ask("count-all", now.all)}, {ask("count-type", now.types)}, {ask("count-category", now.categories)},
	} {
		if err := i.compareWorkloads(ctx, short, i.o.Events, group...); err != nil {
			return err
		}
	}
	catchUp := func() error {
		return i.view.ask(ctx, question{sql: "SELECT 1 FROM {t} LIMIT 1", want: [][]any{{1}}})
	}
	if err := i.decide(ctx, beside, catchUp); err != nil {
		return err
	}
	if now, err = i.want.readAll(ctx, i.store); err != nil {
		return err
	}
	if err := i.view.ask(ctx, now.sum); err != nil {
		return err
	}
	return DropView(ctx, i.store, i.view.name)
}

var viewNameLine = regexp.MustCompile(`(?m)^view: .*$`)

func (i *interleavedBench) buildSuggested(ctx context.Context, head firn.Position) error {
	source, err := i.store.SuggestView(ctx, category)
	if err != nil {
		return err
	}
	var built firn.View
	m, err := i.usage.Time(ctx, func() (_ int, err error) {
		built, err = BuildView(ctx, i.store, i.view.name, viewNameLine.ReplaceAllString(string(source), "view: "+i.view.name), buildPoll)
		return int(head), err
	})
	if err != nil {
		return err
	}
	written := m.After.Written - m.Before.Written
	return i.report(
		buildResult("build-suggested", firnName, Series{m}),
		ViewResult{Workload: "build-written", Bytes: written, Ratio: ratioOf(float64(written), float64(m.Before.Stored))},
		ViewResult{Workload: "view-size", Bytes: built.Bytes},
	)
}

func decideResult(workload string, runs Series) ViewResult {
	r := latencyResult(workload, firnName, runs)
	r.EventsPerS = Round(runs.Median(Measured.Rate), 1)
	return r
}

// decide warms up, and adds runs. catchUp, unless nil, is a part of each run, so that a view
// cannot look cheap by falling behind.
func (i *interleavedBench) decide(ctx context.Context, runs *Series, catchUp func() error) error {
	plan := Plan{WarmUps: 1, WarmUp: i.Duration / 2, Runs: i.Runs, Duration: i.Duration}
	all, err := plan.Compare(ctx, Contender{Decide, func(ctx context.Context, t Turn) (Measured, error) {
		m := i.load.deciding().drive(ctx, Load{Duration: t.Duration, Clients: decideClients})
		if m.Errors > 0 || catchUp == nil {
			return m, m.FirstError
		}
		ended := time.Now()
		err := catchUp()
		m.Elapsed += time.Since(ended)
		return m, err
	}})
	if err == nil {
		*runs = append(*runs, all[0]...)
	}
	return err
}
