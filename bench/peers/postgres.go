package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgxpool"
)

const (
	postgresUser    = "postgres"
	postgresFolders = "/usr/lib/postgresql/*/bin" // Debian's; a newer one sorts later
)

// PostgreSQL syncs before it answers by default. What is set beside that is what its
// manual says of memory and of checkpoints (Server Configuration: a quarter of a small
// machine's memory; checkpoints further apart).
var postgresSettings = []string{"shared_buffers=2GB", "max_wal_size=8GB", "checkpoint_timeout=30min", "max_connections=200"}

// postgres is a running server.
type postgres struct {
	address string
	fresh   bool // its data was created by this start
	stop    func() error
}

func postgresBin() string {
	folders, _ := filepath.Glob(postgresFolders)
	if len(folders) == 0 {
		return ""
	}
	return folders[len(folders)-1]
}

func postgresVersion() string {
	server := firstLine(filepath.Join(postgresBin(), "postgres"), "--version")
	return strings.Replace(server, "postgres (PostgreSQL)", "PostgreSQL", 1)
}

// startPostgres starts a server on the data in a place, which it creates if there is none.
func startPostgres(at place) (_ *postgres, err error) {
	bin, data := postgresBin(), filepath.Join(at.dir, "data")
	as := func(name string, args ...string) *exec.Cmd {
		if os.Getuid() == 0 { // as whom PostgreSQL refuses to run
			args = append([]string{"-u", postgresUser, "--", name}, args...)
			name = "runuser"
		}
		cmd := exec.Command(name, args...)
		cmd.Dir = at.dir
		return cmd
	}
	if os.Getuid() == 0 {
		if err := giveTo(postgresUser, at.dir); err != nil {
			return nil, err
		}
	}
	_, err = os.Stat(data)
	fresh := err != nil
	if fresh {
		if _, err := output(as(filepath.Join(bin, "initdb"), "-D", data, "-A", "trust", "-U", postgresUser, "-E", "UTF8", "--locale", "C.UTF-8")); err != nil {
			return nil, err
		}
	}
	sockets, err := os.MkdirTemp("/tmp", "firn-peers-") // in /tmp, since the path of a socket must be short
	if err != nil {
		return nil, err
	}
	if os.Getuid() == 0 {
		if err := giveTo(postgresUser, sockets); err != nil {
			return nil, err
		}
	}
	started := false
	stop := func() error {
		var err error
		if started {
			_, err = output(as(filepath.Join(bin, "pg_ctl"), "-D", data, "-m", "fast", "-w", "-t", "600", "stop"))
		}
		return errors.Join(err, os.RemoveAll(sockets))
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, stop())
		}
	}()
	addresses, err := freeAddresses(1)
	if err != nil {
		return nil, err
	}
	settings := []string{"-p " + port(addresses[0]), "-k " + sockets, "-c listen_addresses=127.0.0.1"}
	for _, s := range postgresSettings {
		settings = append(settings, "-c "+s)
	}
	if at.filling {
		settings = append(settings, postgresFilling)
	}
	if _, err := output(as(filepath.Join(bin, "pg_ctl"), "-D", data, "-l", filepath.Join(at.dir, "log"), "-o", strings.Join(settings, " "), "-w", "start")); err != nil {
		return nil, err
	}
	started = true
	return &postgres{address: addresses[0], fresh: fresh, stop: stop}, nil
}

// connect opens all connections at once, so that no run pays for starting a connection's process.
func (p *postgres) connect(ctx context.Context, database, schema string, connections int) (*pgxpool.Pool, error) {
	config, err := pgxpool.ParseConfig(fmt.Sprintf("postgres://%s@%s/%s?search_path=%s&pool_max_conns=%d", postgresUser, p.address, database, schema, connections))
	if err != nil {
		return nil, err
	}
	config.MinConns = config.MaxConns
	return pgxpool.NewWithConfig(ctx, config)
}

// giveTo makes a directory another user's.
func giveTo(name, dir string) error {
	u, err := user.Lookup(name)
	if err != nil {
		return err
	}
	uid, err := strconv.Atoi(u.Uid)
	if err != nil {
		return err
	}
	gid, err := strconv.Atoi(u.Gid)
	if err != nil {
		return err
	}
	return os.Chown(dir, uid, gid)
}
