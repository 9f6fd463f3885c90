package isolation

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/bench"
)

type step func(ctx context.Context, n *node) error

// flood is one case. Its steps run in the order of the fields.
type flood struct {
	name, unit string
	prepare    step // may be nil
	probe      probe
	lead       time.Duration // of each probe, after which its wait begins
	trigger    step          // runs after the floor was measured; may be nil
	load       func(ctx context.Context, n *node) (bench.Measured, error)
}

func (f flood) String() string { return f.name }

var floods = []flood{
	manyAppends(),
	largeAppends(),
	sharedAppends("shared", "plain-acme", `"result"`),
	sharedAppends("forbidden", "plain-bolt", `"status":403`),
	sharedChecks(),
	checksBeside(),
	uniqueValues(),
	pipelinedReads(),
	dryRuns(),
	deployments(),
	endlessQueries(8),
	endlessQueries(24),
	slowQueries(),
	checkedAppends("large-states", 300, 1000, 1),
	checkedAppends("many-checks", 1000, 1, 200),
	longLoads(),
	expiringHolds("expiry", 10_000, 0),
	expiringHolds("expiry-3mb", 600, 3_000_000),
	manySchedules(),
	restart(),
}

// Floods names the floods, in the order in which they run.
func Floods() []string { return bench.Names(floods) }

// repeat keeps a call of each client in flight for the duration.
func (n *node) repeat(ctx context.Context, clients, units int, call func(client int) error) (bench.Measured, error) {
	// Failed calls are a result of the flood, and do not end it.
	m, _ := bench.Load{Clients: clients, Duration: n.Duration}.Repeat(ctx, func(_ context.Context, client int) (int, error) { return units, call(client) })
	return m, ctx.Err()
}

// repeatAppends gives each client a stream. The units are events.
func (n *node) repeatAppends(ctx context.Context, prefix string, clients int, drafts ...firn.Draft) (bench.Measured, error) {
	return n.repeat(ctx, clients, len(drafts), func(client int) error {
		_, err := n.acme.Append(ctx, firn.To(streamName(prefix, client), firn.Any, drafts...))
		return err
	})
}

func manyAppends() flood {
	return flood{name: "appends", unit: "events", probe: appendTo("plain-bolt"), load: func(ctx context.Context, n *node) (bench.Measured, error) {
		return n.repeatAppends(ctx, "plain-acme", n.scaled(1000), credits(200)...)
	}}
}

func largeAppends() flood {
	return flood{name: "large-appends", unit: "MB", probe: appendTo("plain-bolt"), load: func(ctx context.Context, n *node) (bench.Measured, error) {
		noise := make([]byte, 750_000) // 1 MB in Base64
		_, _ = rand.Read(noise)        // never fails
		data := fmt.Appendf(nil, `{"scan":"%s"}`, base64.StdEncoding.EncodeToString(noise))
		return n.repeatAppends(ctx, "plain-acme", n.scaled(200), firn.Draft{Type: "Scanned", Data: data})
	}}
}

func sumOfRows(rows int64) firn.SQLQuery {
	return firn.SQLQuery{SQL: "SELECT sum(value % 7) FROM generate_series(1, ?)", Args: []any{rows}}
}

// endlessQueries has no rate. Its queries end at their time limit, which acme's errors count.
func endlessQueries(clients int) flood {
	return flood{name: fmt.Sprint("queries-", clients), probe: selectOne, load: func(ctx context.Context, n *node) (bench.Measured, error) {
		asking, cancel := context.WithCancel(ctx)
		defer cancel()
		time.AfterFunc(n.Duration, cancel) // a deadline would shorten the node's time limit
		return n.repeat(ctx, clients, 0, func(int) error {
			if _, err := n.acme.SQL(asking, sumOfRows(1<<60)); asking.Err() == nil {
				return err
			}
			return nil
		})
	}}
}

func slowQueries() flood {
	return flood{name: "slow-queries", unit: "rows", probe: selectOne, load: func(ctx context.Context, n *node) (bench.Measured, error) {
		rows := n.scaled(500_000)
		return n.repeat(ctx, 24, rows, func(int) error {
			_, err := n.acme.SQL(ctx, sumOfRows(int64(rows)))
			return err
		})
	}}
}

// checkedAppends keeps one append in flight for each account.
func checkedAppends(name string, accounts, holds, events int) flood {
	return flood{
		name: name, unit: "events", probe: appendTo("wallet-bolt"),
		prepare: func(ctx context.Context, n *node) error {
			if err := n.deployLedger(ctx); err != nil {
				return err
			}
			return n.fill(ctx, "account-acme", n.scaled(accounts), imported(holds, 0))
		},
		load: func(ctx context.Context, n *node) (bench.Measured, error) {
			return n.repeatAppends(ctx, "account-acme", n.scaled(accounts), credits(events)...)
		},
	}
}

// longLoads includes the deployment, because a node may fold the streams before or after it.
func longLoads() flood {
	const streams, events = 16, 100_000
	return flood{
		name: "loads", unit: "events", probe: appendToNextWallet,
		prepare: func(ctx context.Context, n *node) error {
			// Before there are folds, this is quick and leaves no state in memory.
			if err := n.fill(ctx, "account-acme", streams, credits(n.scaled(events))...); err != nil {
				return err
			}
			if err := n.fill(ctx, "wallet-bolt", n.scaled(3000), credits(10)...); err != nil {
				return err
			}
			return n.deployLedger(ctx)
		},
		load: func(ctx context.Context, n *node) (bench.Measured, error) {
			return bench.Time(func() (int, error) {
				if err := n.deploy(ctx, "account", "  Debited: .balance -= $event.data.amount\n"); err != nil {
					return 0, err
				}
				return streams * n.scaled(events), bench.InParallel(ctx, streams, streams, func(ctx context.Context, i int) error {
					_, err := n.acme.Append(ctx, firn.To(streamName("account-acme", i), firn.Any, credit))
					return err
				})
			})
		},
	}
}

// dueTogether creates schedules while they are paused, so that it need not guess how long that takes.
func dueTogether(name string, count int, fired firn.Query, write func(i int) firn.Write) flood {
	return flood{
		name: name, unit: "firings", probe: fireSchedule, lead: scheduleLead,
		trigger: func(ctx context.Context, n *node) error {
			if err := n.admin.PauseSchedules(ctx); err != nil {
				return err
			}
			due := time.Now()
			return bench.AppendEach(ctx, n.acme, n.scaled(count), fillBatch, func(i int) firn.Write { return firn.ScheduleAt(streamName("acme", i), due, write(i)) })
		},
		load: func(ctx context.Context, n *node) (bench.Measured, error) {
			return bench.Time(func() (int, error) {
				if err := n.admin.ResumeSchedules(ctx); err != nil {
					return 0, err
				}
				return n.scaled(count), awaitEvents(ctx, n.acme, fired, n.scaled(count))
			})
		},
	}
}

func expiringHolds(name string, holds, noteBytes int) flood {
	account := streamName("account-acme", 0)
	f := dueTogether(name, 600, firn.Query{Stream: account, Types: []string{"Released"}}, func(i int) firn.Write {
		return firn.To(account, firn.Any, firn.Draft{Type: "Released", Data: fmt.Appendf(nil, `{"hold":%q}`, holdName(i))})
	})
	f.prepare = func(ctx context.Context, n *node) error {
		if err := n.deployLedger(ctx); err != nil {
			return err
		}
		return n.fill(ctx, "account-acme", 1, imported(n.scaled(holds), n.scaled(noteBytes)))
	}
	return f
}

func manySchedules() flood {
	return dueTogether("schedules", 20_000, firn.Query{Category: "plain"}, func(i int) firn.Write {
		return firn.To(streamName("plain-acme", i), firn.Any, credit)
	})
}

// restart has no load, so bolt makes a single call: the first append to its long account.
func restart() flood {
	return flood{
		name: "restart", probe: appendTo("account-bolt"),
		prepare: func(ctx context.Context, n *node) error {
			if err := n.deployLedger(ctx); err != nil {
				return err
			}
			return n.fill(ctx, "account-bolt", 1, credits(n.scaled(1_000_000))...)
		},
		trigger: func(ctx context.Context, n *node) error { return n.restart(ctx) },
		load:    func(context.Context, *node) (bench.Measured, error) { return bench.Measured{}, nil },
	}
}
