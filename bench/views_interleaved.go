package bench

import (
	"context"
	"errors"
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
	events int
	load   *bench
	want   orderLog
	view   *table
}

func (b *viewBench) interleaved(ctx context.Context, events int) error {
	o, err := Options{Shape: "S", Events: events}.withDefaults()
	if err != nil {
		return err
	}
	i := &interleavedBench{viewBench: b, events: events, load: newBench(o, b.Store), view: &table{b.systems[0], "suggested"}}
	if err := i.load.fill(ctx, i.load.growable(), func(string) {}); err != nil {
		return err
	}
	// Deciding makes streams longer, and so gets slower. Runs in turns would each need a build, so
	// those without the view are made before and after it.
	var alone, beside decisions
	if err := i.decide(ctx, &alone, nil); err != nil {
		return err
	}
	peak, err := b.peakMemory(ctx, func() error { return i.withView(ctx, &beside) })
	if err != nil {
		return err
	}
	if err := i.decide(ctx, &alone, nil); err != nil {
		return err
	}
	without, with := alone.result("decide-alone"), beside.result("decide-beside")
	with.Ratio = ratioOf(with.EventsPerS, without.EventsPerS)
	return i.report(without, with, ViewResult{Workload: "peak-memory", Bytes: peak})
}

func (i *interleavedBench) report(results ...ViewResult) error {
	for _, r := range results {
		r.System, r.Events = i.view.system.name(), i.events
		if err := i.emit(r); err != nil {
			return err
		}
	}
	return nil
}

// withView builds the view, measures all that needs it, and drops it.
func (i *interleavedBench) withView(ctx context.Context, beside *decisions) error {
	head, _, err := i.Store.Head(ctx, firn.Consistency{})
	if err != nil {
		return err
	}
	past, err := i.want.readTo(ctx, i.Store, head/2)
	if err != nil {
		return err
	}
	past.sum.at, past.page.at = firn.PositionPoint(head/2), firn.PositionPoint(head/2)
	drop, err := i.build(ctx, head)
	if err != nil {
		return err
	}
	now, err := i.want.readAll(ctx, i.Store)
	if err != nil {
		return err
	}
	for _, group := range [][]namedQuestion{
		{{"sum-now", now.sum}, {"sum-past", past.sum}},
		{{"page-now", now.page}, {"page-past", past.page}},
		{{"count-all", now.all}}, {{"count-type", now.types}}, {{"count-category", now.categories}},
	} {
		if err := i.timeQuestions(ctx, group); err != nil {
			return err
		}
	}
	catchUp := func() error {
		return i.view.ask(ctx, question{sql: "SELECT 1 FROM {t} LIMIT 1", want: [][]any{{1}}})
	}
	if err := i.decide(ctx, beside, catchUp); err != nil {
		return err
	}
	if now, err = i.want.readAll(ctx, i.Store); err != nil {
		return err
	}
	if err := i.view.ask(ctx, now.sum); err != nil {
		return err
	}
	return drop()
}

var viewNameLine = regexp.MustCompile(`(?m)^view: .*$`)

func (i *interleavedBench) build(ctx context.Context, head firn.Position) (drop func() error, _ error) {
	source, err := i.Store.SuggestView(ctx, category)
	if err != nil {
		return nil, err
	}
	source = viewNameLine.ReplaceAll(source, []byte("view: "+i.view.name))
	before, err := i.Usage(ctx)
	if err != nil {
		return nil, err
	}
	began := time.Now()
	built, drop, err := firnViews{i.Store}.define(ctx, i.view.name, source, head)
	if err != nil {
		return nil, err
	}
	took := time.Since(began)
	after, err := i.Usage(ctx)
	if err != nil {
		return nil, err
	}
	written := after.Written - before.Written
	return drop, i.report(
		ViewResult{
			Workload:      "build-suggested",
			EventsPerS:    round(ratioOf(float64(head), took.Seconds()), 1),
			EventsPerCPUS: round(ratioOf(float64(head), (after.CPU-before.CPU).Seconds()), 1),
		},
		ViewResult{Workload: "build-written", Bytes: written, Ratio: ratioOf(float64(written), float64(before.Stored))},
		ViewResult{Workload: "view-size", Bytes: built.Bytes},
	)
}

// ratioOf returns 0, for not known, if b is 0.
func ratioOf(a, b float64) float64 {
	if b == 0 {
		return 0
	}
	return round(a/b, 100)
}

type namedQuestion struct {
	workload string
	question
}

// timeQuestions asks in turns, and compares the others with the first. There are many questions, so
// their runs are half as long.
func (i *interleavedBench) timeQuestions(ctx context.Context, questions []namedQuestion) error {
	short := *i.viewBench
	short.o.Duration /= 2
	workloads := make([]string, len(questions))
	for n, q := range questions {
		workloads[n] = q.workload
	}
	return short.compare(ctx, i.events, workloads, func(ctx context.Context, n int) error { return i.view.ask(ctx, questions[n].question) })
}

// decisions are runs of the workload decide.
type decisions struct {
	measured
	rates []float64
}

func (d *decisions) result(workload string) ViewResult {
	r := latencyResult(workload, firnViews{}, &d.measured)
	r.EventsPerS = round(median(d.rates), 1)
	return r
}

// decide warms up, and adds runs to sum. catchUp, unless nil, is a part of each run, so that a view
// cannot look cheap by falling behind.
func (i *interleavedBench) decide(ctx context.Context, sum *decisions, catchUp func() error) error {
	run := func(sum *decisions, d time.Duration) error {
		m := i.load.deciding().drive(ctx, stretch{duration: d, clients: decideClients})
		if err := errors.Join(m.lastError, ctx.Err()); err != nil {
			return err
		}
		if ended := time.Now(); catchUp != nil {
			if err := catchUp(); err != nil {
				return err
			}
			m.elapsed += time.Since(ended)
		}
		sum.add(m)
		sum.rates = append(sum.rates, m.perS())
		return nil
	}
	if err := run(new(decisions), i.o.Duration/2); err != nil {
		return err
	}
	for range i.o.Runs {
		if err := run(sum, i.o.Duration); err != nil {
			return err
		}
	}
	return nil
}

// peakMemory returns the most memory that the nodes were seen to have while do ran.
func (b *viewBench) peakMemory(ctx context.Context, do func() error) (peak uint64, _ error) {
	done := make(chan error)
	go func() { done <- do() }()
	for {
		u, err := b.Usage(ctx)
		if err != nil {
			return 0, errors.Join(<-done, err)
		}
		peak = max(peak, u.Memory)
		select {
		case err := <-done:
			return peak, err
		case <-time.After(memoryPoll):
		}
	}
}
