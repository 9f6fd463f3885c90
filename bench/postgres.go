package bench

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/jackc/pgx/v5/pgxpool"
)

const postgresUser = "postgres"

// PostgresSettings are what PostgreSQL's manual says of memory and of checkpoints (Server
// Configuration: a quarter of a small machine's memory; checkpoints further apart).
var PostgresSettings = []string{"shared_buffers=2GB", "max_wal_size=8GB", "checkpoint_timeout=30min", "max_connections=200"}

// Postgres is a PostgreSQL server on loopback. By default it syncs before it answers.
type Postgres struct {
	*Process
	Port  string
	Fresh bool // this start has created its data

	runner *Runner
	admin  *pgxpool.Pool
}

// PostgresProgram returns the path of one of the server's programs, which Debian keeps off the PATH.
func PostgresProgram(name string) string {
	installed, _ := filepath.Glob("/usr/lib/postgresql/*/bin/" + name) // the pattern is valid
	if len(installed) == 0 {
		return name
	}
	return installed[len(installed)-1]
}

// postgresCommand changes the user if this is root, as whom PostgreSQL refuses to run.
func postgresCommand(dir, name string, args ...string) *exec.Cmd {
	words := append([]string{PostgresProgram(name), "-D", "data"}, args...)
	if os.Getuid() == 0 {
		words = append([]string{"setpriv", "--reuid", postgresUser, "--regid", postgresUser, "--init-groups"}, words...)
	}
	cmd := exec.Command(words[0], words[1:]...)
	cmd.Dir = dir
	return cmd
}

// StartPostgres starts a server in a directory, and first creates its data there if there is none.
// Each setting is NAME=VALUE.
func (r *Runner) StartPostgres(ctx context.Context, dir, locale string, settings ...string) (*Postgres, error) {
	addresses, err := Addresses(1)
	if err != nil {
		return nil, err
	}
	_, port, _ := strings.Cut(addresses[0], ":")
	_, err = os.Stat(filepath.Join(dir, "data"))
	p := &Postgres{Port: port, Fresh: err != nil, runner: r}
	if p.Fresh {
		if err := createPostgres(dir, locale); err != nil {
			return nil, err
		}
	}
	cmd := postgresCommand(dir, "postgres", "-h", "127.0.0.1", "-p", port, "-k", "")
	for _, setting := range settings {
		cmd.Args = append(cmd.Args, "-c", setting)
	}
	if p.Process, err = r.Start(cmd, os.Interrupt); err != nil {
		return nil, err
	}
	if p.admin, err = p.Connect(ctx, "postgres", "public", 1); err != nil {
		return nil, err
	}
	return p, Eventually(ctx, p.admin.Ping)
}

func createPostgres(dir, locale string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	if os.Getuid() == 0 {
		if _, err := Output(exec.Command("chown", postgresUser, dir)); err != nil {
			return err
		}
	}
	_, err := Output(postgresCommand(dir, "initdb", "-A", "trust", "-U", postgresUser, "-E", "UTF8", "--locale", locale))
	return err
}

// URL returns the URL of a database.
func (p *Postgres) URL(database string) string {
	return fmt.Sprintf("postgres://%s@127.0.0.1:%s/%s", postgresUser, p.Port, database)
}

// Connect opens all connections at once, so that no run pays for starting a connection's process.
func (p *Postgres) Connect(ctx context.Context, database, schema string, connections int) (*pgxpool.Pool, error) {
	pool, err := pgxpool.New(ctx, fmt.Sprintf("%s?search_path=%s&pool_min_conns=%d&pool_max_conns=%[3]d", p.URL(database), schema, connections))
	if err != nil {
		return nil, err
	}
	p.runner.Defer(func() error { pool.Close(); return nil })
	return pool, nil
}

// Exec runs statements in the database postgres.
func (p *Postgres) Exec(ctx context.Context, statements ...string) error {
	for _, statement := range statements {
		if _, err := p.admin.Exec(ctx, statement); err != nil {
			return err
		}
	}
	return nil
}
