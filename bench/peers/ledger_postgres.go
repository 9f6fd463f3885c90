package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
)

// A booking is one call, and so one round trip. It locks its rows last, to hold them briefly, and in
// the order of their keys, so that transfers cannot deadlock. The fill factor leaves room for updates
// that touch no index. With a single account the planner would scan the table, and so all dead
// versions of that row.
const ledgerSchema = `
create table accounts (
	id integer primary key,
	balance bigint not null constraint no_overdraft check (balance >= 0)
) with (fillfactor = 90);

create table entries (
	id bigint generated always as identity primary key,
	account integer not null,
	amount bigint not null check (amount <> 0),
	booked timestamptz not null default now()
);

create function debit(payer integer, sum bigint) returns void language plpgsql
set enable_seqscan = off as $$
begin
	insert into entries (account, amount) values (payer, -sum);
	update accounts set balance = balance - sum where id = payer;
end $$;

create function transfer(payer integer, payee integer, sum bigint) returns void language plpgsql as $$
declare
	change bigint := case when payer < payee then -sum else sum end;
begin
	insert into entries (account, amount) values (payer, -sum), (payee, sum);
	update accounts set balance = balance + change where id = least(payer, payee);
	update accounts set balance = balance - change where id = greatest(payer, payee);
end $$`

// postgresLedger is one server, with a pool of each size.
type postgresLedger struct {
	server  *postgres
	version string
	pools   []*pgxpool.Pool
}

func postgresLedgerOf(poolSizes []int) ledgerStarter {
	return func(ctx context.Context, at place) (ledger, error) { return startPostgresPools(ctx, at, poolSizes) }
}

func startPostgresPools(ctx context.Context, at place, poolSizes []int) (*postgresLedger, error) {
	if postgresBin() == "" {
		return nil, errInstall("PostgreSQL")
	}
	server, err := startPostgres(at)
	if err != nil {
		return nil, err
	}
	l := &postgresLedger{server: server, version: postgresVersion()}
	for _, size := range poolSizes {
		pool, err := server.connect(ctx, "postgres", "public", size)
		if err != nil {
			return nil, errors.Join(err, l.stop())
		}
		l.pools = append(l.pools, pool)
	}
	return l, nil
}

func (l *postgresLedger) figureOf(pool *pgxpool.Pool, about string) figure {
	size := int(pool.Config().MaxConns)
	return figure{System: fmt.Sprint("postgres-", size), column: "PostgreSQL", About: about + ", " + plural(size, "connection"), Version: l.version, Synced: true}
}

func (l *postgresLedger) stop() error {
	for _, pool := range l.pools {
		pool.Close()
	}
	return l.server.stop()
}

func (l *postgresLedger) entrants() (all []entrant) {
	for _, pool := range l.pools {
		all = append(all, entrant{
			figure: l.figureOf(pool, "CHECK"),
			book: func(ctx context.Context, from, to int, amount int64) (err error) {
				if to == noAccount {
					_, err = pool.Exec(ctx, `select debit($1, $2)`, from, amount)
				} else {
					_, err = pool.Exec(ctx, `select transfer($1, $2, $3)`, from, to, amount)
				}
				return err
			},
			isOverdraft: func(err error) bool {
				refusal, ok := errors.AsType[*pgconn.PgError](err)
				return ok && refusal.ConstraintName == "no_overdraft"
			},
		})
	}
	return all
}

func (l *postgresLedger) fund(ctx context.Context, accounts int) error {
	return execAll(ctx, l.pools[0], ledgerSchema,
		fmt.Sprintf(`insert into accounts select generate_series(0, %d), %d`, accounts-1, openingBalance),
		`insert into entries (account, amount) select id, balance from accounts`,
		`vacuum analyze`)
}

func execAll(ctx context.Context, pool *pgxpool.Pool, statements ...string) error {
	for _, statement := range statements {
		if _, err := pool.Exec(ctx, statement); err != nil {
			return err
		}
	}
	return nil
}

// balances also compares each balance with the sum of its entries.
func (l *postgresLedger) balances(ctx context.Context, accounts int) ([]int64, error) {
	rows, err := l.pools[0].Query(ctx, `select balance from accounts
		join (select account as id, sum(amount) as balance from entries group by account) sums using (id, balance) order by id`)
	if err != nil {
		return nil, err
	}
	balances, err := pgx.CollectRows(rows, pgx.RowTo[int64])
	if err == nil && len(balances) != accounts {
		err = fmt.Errorf("%d of %d balances are the sum of their entries", len(balances), accounts)
	}
	return balances, err
}
