package bench

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client/projection"
)

// The events of applications for building permits.
const (
	permitSteps   = 20  // events of a permit
	permitsAtOnce = 500 // in progress

	permitReceived = "Received"
	permitSent     = "ConfirmationSent"
)

// permitEvent returns a stream's name and one of its events. Nine permits of ten get a confirmation.
func permitEvent(permit, step int) (string, firn.Draft) {
	d := firn.Draft{Type: fmt.Sprint("Task", step)}
	d.Data = fmt.Appendf(nil, `{"task":"task-%d-%d","group":"Group %d","resource":"Resource%d","lifecycle":"complete"`, step, permit, step%7, (permit+step/4)%48)
	switch {
	case step == 0:
		d.Type = permitReceived
		d.Data = append(d.Data, `,"channel":"Internet","department":"General","responsible":"Resource26","deadline":"2010-11-26 00:00:00+01:00"`...)
	case step == 4 && permit%10 != 0:
		d.Type = permitSent
	}
	d.Data = append(d.Data, '}')
	return fmt.Sprint("permit-", permit), d
}

// permitsByRules has a jq rule for each event.
var permitsByRules = model{
	category: "permit",
	view: `initial: {steps: 0, sent: null}
on:
  ` + permitReceived + `: .channel = $event.data.channel | .opened = $event.time | .steps = 1
  ` + permitSent + `: .sent = $event.time | .steps += 1
  "*": .steps += 1
columns: {channel: text, opened: time, sent: time, steps: integer}
indexes: [[sent, opened]]`,
	setup: `CREATE TABLE {t} (_key text PRIMARY KEY, channel text, opened timestamptz, sent timestamptz, steps integer);
		CREATE INDEX ON {t} (sent, opened)`,
	handler: func(table string) projection.Handler {
		return func(ctx context.Context, tx *projection.Tx, e firn.Event, _ projection.Info) (err error) {
			switch e.Type {
			case permitReceived:
				var data struct{ Channel string }
				if err = json.Unmarshal(e.Data, &data); err == nil {
					_, err = tx.ExecContext(ctx, "INSERT INTO "+table+" VALUES ($1, $2, $3, NULL, 1)", e.Stream, data.Channel, e.Time)
				}
			case permitSent:
				_, err = tx.ExecContext(ctx, "UPDATE "+table+" SET sent = $2, steps = steps + 1 WHERE _key = $1", e.Stream, e.Time)
			default:
				_, err = tx.ExecContext(ctx, "UPDATE "+table+" SET steps = steps + 1 WHERE _key = $1", e.Stream)
			}
			return err
		}
	},
}

// permitsMerged has the newest value of three members. Each event changes its row.
var permitsMerged = model{
	category: "permit",
	view:     "fold: merge\ncolumns: {task: text, resource: text, channel: text}",
	setup:    `CREATE TABLE {t} (_key text PRIMARY KEY, task text, resource text, channel text)`,
	handler: func(table string) projection.Handler {
		return func(ctx context.Context, tx *projection.Tx, e firn.Event, _ projection.Info) error {
			var data struct{ Task, Resource, Channel *string }
			if err := json.Unmarshal(e.Data, &data); err != nil {
				return err
			}
			_, err := tx.ExecContext(ctx, "INSERT INTO "+table+` AS t VALUES ($1, $2, $3, $4) ON CONFLICT (_key)
				DO UPDATE SET task = $2, resource = $3, channel = coalesce($4, t.channel)`, e.Stream, data.Task, data.Resource, data.Channel)
			return err
		}
	},
}

// permitTotals is what permitsByRules has at a position.
type permitTotals struct {
	position             firn.Position
	permits, sent, steps int
}

func (t permitTotals) question() question {
	return question{sql: "SELECT count(*), count(sent), sum(steps) FROM {t}", want: [][]any{{t.permits, t.sent, t.steps}}}
}

// fillPermits appends all permits, and returns the totals after each append.
func (b *viewBench) fillPermits(ctx context.Context) (all []permitTotals, _ error) {
	var totals permitTotals
	for first := 0; first < b.o.Permits; first += permitsAtOnce {
		for step := range permitSteps {
			var writes []firn.Write
			for permit := first; permit < min(first+permitsAtOnce, b.o.Permits); permit++ {
				stream, d := permitEvent(permit, step)
				writes = append(writes, firn.To(stream, firn.Any, d))
				switch totals.steps++; d.Type {
				case permitReceived:
					totals.permits++
				case permitSent:
					totals.sent++
				}
			}
			done, err := b.store.Append(ctx, writes...)
			if err != nil {
				return nil, err
			}
			totals.position = done.Position
			all = append(all, totals)
		}
	}
	return all, nil
}

// builds measures building both models from stored events, and a query of the past.
func (b *viewBench) builds(ctx context.Context) error {
	totals, err := b.fillPermits(ctx)
	if err != nil {
		return err
	}
	merged := question{
		sql:  "SELECT count(*), count(channel) FROM {t} WHERE task LIKE $1",
		args: []any{fmt.Sprintf("task-%d-%%", permitSteps-1)},
		want: [][]any{{b.o.Permits, b.o.Permits}},
	}
	if err := b.timeBuilds(ctx, "build-merge", &permitsMerged, merged); err != nil {
		return err
	}
	if err := b.timeBuilds(ctx, "build-jq", &permitsByRules, totals[len(totals)-1].question()); err != nil {
		return err
	}
	middle := totals[len(totals)/2]
	past := middle.question()
	past.at = firn.PositionPoint(middle.position)
	t, err := b.build(ctx, b.systems[0], &permitsByRules)
	if err != nil {
		return err
	}
	return b.compareSystems(ctx, "past", asking(firnName, t, past.again))
}

// eachSystem returns a contender for each system.
func (b *viewBench) eachSystem(run func(context.Context, system, Turn) (Measured, error)) (all []Contender) {
	for _, s := range b.systems {
		all = append(all, Contender{s.name(), func(ctx context.Context, t Turn) (Measured, error) { return run(ctx, s, t) }})
	}
	return all
}

// timeBuilds lets the systems build a model in turns.
func (b *viewBench) timeBuilds(ctx context.Context, workload string, m *model, check question) error {
	all, err := b.Compare(ctx, b.eachSystem(func(ctx context.Context, s system, _ Turn) (Measured, error) {
		var t *table
		run, err := b.usage.Time(ctx, func() (_ int, err error) {
			t, err = b.build(ctx, s, m)
			return b.o.Permits * permitSteps, err
		})
		if err != nil {
			return run, err
		}
		if s.name() != firnName {
			run.After = run.Before // PostgreSQL's work is not the nodes'
		}
		err = t.ask(ctx, check)
		return run, errors.Join(err, t.drop())
	})...)
	for i := 0; err == nil && i < len(all); i++ {
		err = b.Table.Add(buildResult(workload, b.systems[i].name(), all[i]))
	}
	return err
}

// seeing measures an append together with a query that sees it. Only one system follows the
// store at a time.
func (b *viewBench) seeing(ctx context.Context) error {
	events := 0
	appendOne := func(ctx context.Context) (question, error) {
		step := events % permitSteps
		stream, d := permitEvent(events/permitSteps, step)
		done, err := b.store.Append(ctx, firn.To(stream, firn.Any, d))
		events++
		return question{sql: "SELECT steps FROM {t} WHERE _key = $1", args: []any{stream}, after: done.Position, want: [][]any{{step + 1}}}, err
	}
	return b.compareSystems(ctx, "see", b.eachSystem(func(ctx context.Context, s system, turn Turn) (Measured, error) {
		return b.withTable(ctx, s, &permitsByRules, func(t *table) (Measured, error) {
			return timeCalls(ctx, turn.Duration, func(ctx context.Context) error {
				q, err := appendOne(ctx)
				if err != nil {
					return err
				}
				return t.ask(ctx, q)
			})
		})
	})...)
}
