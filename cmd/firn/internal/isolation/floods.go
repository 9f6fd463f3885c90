package isolation

import (
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/firndb/firn"
)

type step func(ctx context.Context, n *node) error

// flood is one case. Its steps run in the order of the fields.
type flood struct {
	name, unit string
	prepare    step // may be nil
	probe      probe
	trigger    step // runs after the floor was measured; may be nil
	load       func(ctx context.Context, n *node, done *progress) error
}

// progress counts acme's work.
type progress struct{ units, errors atomic.Int64 }

var floods = []flood{
	manyAppends(),
	largeAppends(),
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
func Floods() (names []string) {
	for _, f := range floods {
		names = append(names, f.name)
	}
	return names
}

// repeat keeps a call of each client in flight for the duration, and waits for the last ones, so
// that the rate includes no unfinished work.
func (n *node) repeat(ctx context.Context, clients, units int, done *progress, call func(client int) error) {
	end := time.Now().Add(n.Duration)
	var running sync.WaitGroup
	for client := range clients {
		running.Go(func() {
			for again := true; again; again = ctx.Err() == nil && time.Now().Before(end) {
				if err := call(client); err != nil {
					done.errors.Add(1)
				} else {
					done.units.Add(int64(units))
				}
			}
		})
	}
	running.Wait()
}

// repeatAppends gives each client a stream. The units are events.
func (n *node) repeatAppends(ctx context.Context, prefix string, clients int, done *progress, drafts ...firn.Draft) error {
	n.repeat(ctx, clients, len(drafts), done, func(client int) error {
		_, err := n.acme.Append(ctx, firn.To(streamName(prefix, client), firn.Any, drafts...))
		return err
	})
	return nil
}

func manyAppends() flood {
	return flood{name: "appends", unit: "events", probe: appendTo("plain-bolt"), load: func(ctx context.Context, n *node, done *progress) error {
		return n.repeatAppends(ctx, "plain-acme", n.scaled(1000), done, credits(200)...)
	}}
}

func largeAppends() flood {
	return flood{name: "large-appends", unit: "MB", probe: appendTo("plain-bolt"), load: func(ctx context.Context, n *node, done *progress) error {
		noise := make([]byte, 750_000) // 1 MB in Base64
		if _, err := rand.Read(noise); err != nil {
			return err
		}
		data := fmt.Appendf(nil, `{"scan":"%s"}`, base64.StdEncoding.EncodeToString(noise))
		return n.repeatAppends(ctx, "plain-acme", n.scaled(200), done, firn.Draft{Type: "Scanned", Data: data})
	}}
}

func sumOfRows(rows int64) firn.SQLQuery {
	return firn.SQLQuery{SQL: "SELECT sum(value % 7) FROM generate_series(1, ?)", Args: []any{rows}}
}

// endlessQueries has no rate. Its queries end at their time limit, which acme's errors count.
func endlessQueries(clients int) flood {
	return flood{name: fmt.Sprint("queries-", clients), probe: selectOne, load: func(ctx context.Context, n *node, done *progress) error {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		time.AfterFunc(n.Duration, cancel) // a deadline would shorten the node's time limit
		n.repeat(ctx, clients, 0, done, func(int) error {
			if _, err := n.acme.SQL(ctx, sumOfRows(1<<60)); ctx.Err() == nil {
				return err
			}
			return nil
		})
		return nil
	}}
}

func slowQueries() flood {
	return flood{name: "slow-queries", unit: "rows", probe: selectOne, load: func(ctx context.Context, n *node, done *progress) error {
		rows := n.scaled(500_000)
		n.repeat(ctx, 24, rows, done, func(int) error {
			_, err := n.acme.SQL(ctx, sumOfRows(int64(rows)))
			return err
		})
		return nil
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
		load: func(ctx context.Context, n *node, done *progress) error {
			return n.repeatAppends(ctx, "account-acme", n.scaled(accounts), done, credits(events)...)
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
		load: func(ctx context.Context, n *node, done *progress) error {
			if err := n.deploy(ctx, "account", "  Debited: .balance -= $event.data.amount\n"); err != nil {
				return err
			}
			done.units.Add(int64(streams * n.scaled(events)))
			return inParallel(ctx, streams, streams, func(ctx context.Context, i int) error {
				_, err := n.acme.Append(ctx, firn.To(streamName("account-acme", i), firn.Any, credit))
				return err
			})
		},
	}
}

// dueTogether creates schedules while they are paused, so that it need not guess how long that takes.
func dueTogether(name string, count int, fired firn.Query, write func(i int) firn.Write) flood {
	return flood{
		name: name, unit: "firings", probe: fireSchedule,
		trigger: func(ctx context.Context, n *node) error {
			if err := n.admin.PauseSchedules(ctx); err != nil {
				return err
			}
			schedules, due := make([]firn.Write, n.scaled(count)), time.Now()
			for i := range schedules {
				schedules[i] = firn.ScheduleAt(streamName("acme", i), due, write(i))
			}
			for batch := range slices.Chunk(schedules, fillBatch) {
				if _, err := n.acme.Append(ctx, batch...); err != nil {
					return err
				}
			}
			return nil
		},
		load: func(ctx context.Context, n *node, done *progress) error {
			if err := n.admin.ResumeSchedules(ctx); err != nil {
				return err
			}
			done.units.Add(int64(n.scaled(count)))
			return awaitEvents(ctx, n.acme, fired, n.scaled(count))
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
		load:    func(context.Context, *node, *progress) error { return nil },
	}
}
