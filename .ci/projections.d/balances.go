// Command balances projects pgbench's history, as balances.py does.
package main

import (
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"syscall"

	_ "github.com/jackc/pgx/v5/stdlib"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/client/projection"
)

var tables = []string{"accounts", "tellers", "branches"}

func main() {
	if err := run(context.Background()); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context) error {
	db, err := sql.Open("pgx", "")
	if err != nil {
		return err
	}
	store, err := client.Dial(ctx, os.Getenv("FIRN_ADDR"), client.Options{})
	if err != nil {
		return err
	}
	runner, err := projection.New(db, store, projection.Projection{
		Name: "balances", Query: firn.Query{Category: os.Getenv("CATEGORY")}, Tables: tables,
		Setup: setup, On: map[string]projection.Handler{"Posted": posted},
	}, projection.Options{})
	if err != nil {
		return err
	}
	return runner.Run(ctx)
}

func setup(ctx context.Context, tx *projection.Tx) error {
	for _, table := range tables {
		if _, err := tx.ExecContext(ctx, `CREATE TABLE {`+table+`} (id INTEGER PRIMARY KEY, balance BIGINT NOT NULL)`); err != nil {
			return err
		}
	}
	return nil
}

func posted(ctx context.Context, tx *projection.Tx, e firn.Event, _ projection.Info) error {
	var data struct {
		IDs   []int
		Delta int
		Trap  string
	}
	if err := json.Unmarshal(e.Data, &data); err != nil {
		return err
	}
	for i, table := range tables {
		text := `INSERT INTO {` + table + `} AS t VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET balance = t.balance + excluded.balance`
		if _, err := tx.ExecContext(ctx, text, data.IDs[i], data.Delta); err != nil {
			return err
		}
	}
	if data.Trap != "" && os.Symlink(fmt.Sprint(os.Getpid()), data.Trap) == nil {
		if err := syscall.Kill(os.Getpid(), syscall.SIGSTOP); err != nil {
			return err
		}
		select {} // other threads may run on for a moment, and the test kills this process
	}
	return nil
}
