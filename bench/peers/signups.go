package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/firndb/firn"
)

const memberFold = `fold: member
category: member
on: {Registered: .email = $event.data.email}
unique: {email: .email | ascii_downcase}
`

const memberSchema = `
create table members (id uuid primary key, email text not null, registered timestamptz not null default now());
create unique index email on members (lower(email))`

func addressOf(id firn.ID) string { return id.String() + "@example.com" }

// registry is a running server with members, who have random ids and addresses.
type registry struct {
	fill        func(ctx context.Context, members int) error
	ways        []registration
	isDuplicate func(error) bool // nil: it refuses none
	count       func(ctx context.Context) (int64, error)
	stop        func() error

	members atomic.Int64 // that it has acknowledged
}

// registration is one way to use a registry, and gets one figure.
type registration struct {
	figure
	signUp func(ctx context.Context, id firn.ID, email string) error
}

// measureSignUps is [options.measureLedgers] for members with unique addresses.
func (o options) measureSignUps(ctx context.Context, r ledgerRow, places func() (place, error), dir string) (_ []figure, err error) {
	var registries []*registry
	var turns []turn
	defer func() {
		for _, g := range registries {
			err = errors.Join(err, g.stop())
		}
	}()
	for _, start := range []func(context.Context, place) (*registry, error){
		firnRegistryOf(figure{System: "firn", column: "Firn", About: "a fold with unique"}, memberFold),
		firnRegistryOf(figure{System: "firn-plain", column: "Firn, plain", About: "no fold"}),
		postgresRegistryOf(r.pools),
	} {
		at, err := places()
		if err != nil {
			return nil, err
		}
		g, err := start(ctx, at)
		if err != nil {
			return nil, err
		}
		registries = append(registries, g)
		g.members.Store(int64(r.members))
		if err := g.fill(ctx, r.members); err != nil {
			return nil, fmt.Errorf("add the members of %s: %w", g.ways[0].column, err)
		}
		for _, way := range g.ways {
			turns = append(turns, turn{figure: way.figure, call: func(ctx context.Context) error {
				g.members.Add(1) // a failure ends the row
				return way.signUp(ctx, firn.NewID(), addressOf(firn.NewID()))
			}})
		}
	}
	figures, err := o.takeTurns(ctx, r, turns, dir)
	if err != nil {
		return nil, err
	}
	for _, g := range registries {
		if err := g.audit(ctx); err != nil {
			return nil, fmt.Errorf("audit %s: %w", g.ways[0].column, err)
		}
	}
	return figures, nil
}

// audit counts the members, and then registers an address twice.
func (g *registry) audit(ctx context.Context) error {
	stored, err := g.count(ctx)
	if want := g.members.Load(); err != nil || stored != want {
		return errors.Join(fmt.Errorf("it has %d members, but has acknowledged %d", stored, want), err)
	}
	if g.isDuplicate == nil {
		return nil
	}
	if err := g.ways[0].signUp(ctx, firn.NewID(), "twice@example.com"); err != nil {
		return err
	}
	if err := g.ways[0].signUp(ctx, firn.NewID(), "Twice@example.com"); !g.isDuplicate(err) {
		return errors.Join(errors.New("a duplicate was not refused as one"), err)
	}
	return nil
}

func registered(id firn.ID, email string) firn.Write {
	return firn.To("member-"+id.String(), firn.None, firn.Draft{Type: "Registered", Data: []byte(`{"email":"` + email + `"}`)})
}

// firnRegistryOf starts a node, and defines the folds.
func firnRegistryOf(f figure, folds ...string) func(context.Context, place) (*registry, error) {
	return func(ctx context.Context, at place) (*registry, error) {
		r, _, err := startFirn(ctx, at, false)
		if err != nil {
			return nil, err
		}
		f.Synced, f.Version = true, firnVersion(at.options)
		g := &registry{
			ways: []registration{{f, func(ctx context.Context, id firn.ID, email string) error {
				_, err := r.store.Append(ctx, registered(id, email))
				return err
			}}},
			fill:  func(ctx context.Context, members int) error { return addMembers(ctx, r.store, members) },
			count: func(ctx context.Context) (int64, error) { return countMembers(ctx, r.store) },
			stop:  r.stop,
		}
		if err := defineFolds(ctx, r.store, folds...); err != nil {
			return nil, errors.Join(err, r.stop())
		}
		if len(folds) > 0 {
			g.isDuplicate = func(err error) bool {
				refusal, ok := errors.AsType[*firn.ConstraintError](err)
				return ok && refusal.Type == firn.UniqueConstraint
			}
		}
		return g, nil
	}
}

func addMembers(ctx context.Context, store firn.Store, members int) error {
	errs := make([]error, fillClients)
	var clients sync.WaitGroup
	for i := range fillClients {
		clients.Go(func() {
			for first := i * fundBatch; first < members && errs[i] == nil; first += fillClients * fundBatch {
				var writes []firn.Write
				for range min(fundBatch, members-first) {
					writes = append(writes, registered(firn.NewID(), addressOf(firn.NewID())))
				}
				_, errs[i] = store.Append(ctx, writes...)
			}
		})
	}
	clients.Wait()
	return errors.Join(errs...)
}

func countMembers(ctx context.Context, store firn.Store) (members int64, _ error) {
	for _, err := range store.Read(ctx, firn.Query{Category: "member"}) {
		if err != nil {
			return 0, err
		}
		members++
	}
	return members, nil
}

func postgresRegistryOf(poolSizes []int) func(context.Context, place) (*registry, error) {
	return func(ctx context.Context, at place) (*registry, error) {
		l, err := startPostgresPools(ctx, at, poolSizes)
		if err != nil {
			return nil, err
		}
		g := &registry{
			fill: func(ctx context.Context, members int) error { return addRows(ctx, l.pools[0], members) },
			count: func(ctx context.Context) (members int64, _ error) {
				err := l.pools[0].QueryRow(ctx, `select count(*) from members`).Scan(&members)
				return members, err
			},
			isDuplicate: func(err error) bool {
				refusal, ok := errors.AsType[*pgconn.PgError](err)
				return ok && refusal.ConstraintName == "email"
			},
			stop: l.stop,
		}
		for _, pool := range l.pools {
			g.ways = append(g.ways, registration{l.figureOf(pool, "a unique index"), func(ctx context.Context, id firn.ID, email string) error {
				_, err := pool.Exec(ctx, `insert into members (id, email) values ($1, $2)`, [16]byte(id), email)
				return err
			}})
		}
		return g, nil
	}
}

func addRows(ctx context.Context, pool *pgxpool.Pool, members int) error {
	return execAll(ctx, pool, memberSchema,
		fmt.Sprintf(`insert into members (id, email) select gen_random_uuid(), gen_random_uuid() || '@example.com' from generate_series(1, %d)`, members),
		`vacuum analyze`)
}
