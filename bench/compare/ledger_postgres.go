package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/firndb/firn/bench"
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

// postgresLedger is a pool of connections to the server.
type postgresLedger struct{ *pgxpool.Pool }

// startPostgresLedger starts one server, funds the accounts, and returns a pool of each size.
func startPostgresLedger(ctx context.Context, r *bench.Runner, accounts int, sizes []int) (pools []postgresLedger, _ error) {
	server, err := r.StartPostgres(ctx, filepath.Join(r.Dir, "postgres"), "C.UTF-8", bench.PostgresSettings...)
	if err != nil {
		return nil, err
	}
	for _, size := range sizes {
		pool, err := server.Connect(ctx, "postgres", "public", size)
		if err != nil {
			return nil, err
		}
		pools = append(pools, postgresLedger{pool})
	}
	return pools, server.Exec(ctx, ledgerSchema,
		fmt.Sprintf(`insert into accounts select generate_series(0, %d), %d`, accounts-1, openingBalance),
		`insert into entries (account, amount) select id, balance from accounts`,
		`vacuum analyze`)
}

func (l postgresLedger) book(ctx context.Context, from, to int, amount int64) (err error) {
	if to == noAccount {
		_, err = l.Exec(ctx, `select debit($1, $2)`, from, amount)
	} else {
		_, err = l.Exec(ctx, `select transfer($1, $2, $3)`, from, to, amount)
	}
	return err
}

func (postgresLedger) isOverdraft(err error) bool {
	refusal, ok := errors.AsType[*pgconn.PgError](err)
	return ok && refusal.ConstraintName == "no_overdraft"
}

// balances also compares each balance with the sum of its entries.
func (l postgresLedger) balances(ctx context.Context, accounts int) ([]int64, error) {
	rows, err := l.Query(ctx, `select balance from accounts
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
