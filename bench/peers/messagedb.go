package main

import (
	"context"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/firndb/firn"
	"github.com/firndb/firn/bench"
)

// Message DB on PostgreSQL, through its own functions (docs.eventide-project.org,
// user-guide/message-db/server-functions): write_message with the expected version,
// get_stream_messages, and get_category_messages for everything in order. It promises
// order within a category only, whose writers wait for each other until they are
// synced, so there are two of it: one category, which can be read in order, and many,
// whose writers share a sync, and which are not read in order. A batch is one
// transaction of pipelined calls. A consumer polls, here every millisecond.
const (
	manyCategories = 64
	mdbPage        = 10_000 // messages of one read
	mdbPoll        = time.Millisecond
	mdbPool        = 64
)

func messageDBSystem(categories int) *system {
	s := &system{name: "messagedb", version: []string{bench.PostgresProgram("postgres"), "--version"}, reads: true, follows: true}
	if categories > 1 {
		s.name = "messagedb-categories"
		s.reads, s.follows, s.large = false, false, true
	}
	s.start = func(ctx context.Context, at place) (*server, error) { return startMessageDB(ctx, at, categories) }
	return s
}

type messageDBLog struct {
	pool       *pgxpool.Pool
	categories int
}

func startMessageDB(ctx context.Context, at place, categories int) (*server, error) {
	settings := bench.PostgresSettings
	if at.filling {
		settings = slices.Concat(settings, postgresFilling)
	}
	postgres, err := at.StartPostgres(ctx, at.dir, "C.UTF-8", settings...)
	if err != nil {
		return nil, err
	}
	if postgres.Fresh {
		install := exec.Command("bash", filepath.Join(at.messageDB, "database", "install.sh"))
		install.Env = append(os.Environ(), "PGHOST=127.0.0.1", "PGPORT="+postgres.Port, "PGUSER=postgres")
		if _, err := bench.Output(install); err != nil {
			return nil, err
		}
	}
	pool, err := postgres.Connect(ctx, "message_store", "message_store", min(max(at.clients, 4), mdbPool))
	l := &messageDBLog{pool: pool, categories: categories}
	if at.filling {
		return &server{bulk: l.bulk}, err
	}
	return &server{Store: asStore(l)}, err
}

const (
	mdbWrite  = `select write_message($1, $2, $3, $4, $5, $6)`
	mdbStream = `select id, type, position, global_position, data, metadata, time from get_stream_messages($1, 0, -1)`
	mdbAll    = `select id, type, position, global_position, data, metadata, time, stream_name from get_category_messages('all', $1, $2)`
	mdbEnd    = `select coalesce(max(global_position), 0) from messages`
)

// name puts a stream into a category: all, or one of so many.
func (l *messageDBLog) name(stream string) string {
	if l.categories == 1 {
		return "all-" + stream
	}
	return fmt.Sprintf("c%d-%s", crc32.ChecksumIEEE([]byte(stream))%uint32(l.categories), stream)
}

type mdbMetadata struct {
	Occurred int64 `json:"occurred,omitempty"` // µs since 1970
}

func (l *messageDBLog) append(ctx context.Context, stream string, next int64, events []firn.Event) error {
	name := l.name(stream)
	args := make([][]any, len(events))
	for i := range events {
		e := &events[i]
		data, err := json.Marshal(string(e.Data)) // one JSON string: jsonb does not keep the bytes of an object
		if err != nil {
			return err
		}
		var metadata, expected any
		if !e.Occurred.IsZero() {
			metadata = mdbMetadata{e.Occurred.UnixMicro()}
		}
		if next >= 0 {
			expected = next + int64(i) - 1
		}
		args[i] = []any{e.ID.String(), name, e.Type, json.RawMessage(data), metadata, expected}
	}
	if len(args) == 1 {
		_, err := l.pool.Exec(ctx, mdbWrite, args[0]...)
		if err != nil && strings.Contains(err.Error(), "Wrong expected version") {
			return firn.Errorf(firn.ErrConflict, "%v", err)
		}
		return err
	}
	return pgx.BeginFunc(ctx, l.pool, func(tx pgx.Tx) error {
		var b pgx.Batch
		for _, a := range args {
			b.Queue(mdbWrite, a...)
		}
		return tx.SendBatch(ctx, &b).Close()
	})
}

func (l *messageDBLog) load(ctx context.Context, stream string, yield receiver) error {
	return l.read(ctx, yield, mdbStream, l.name(stream))
}

func (l *messageDBLog) follow(ctx context.Context, fromEnd bool, caughtUp func() bool, yield receiver) error {
	var last int64
	if fromEnd {
		if err := l.pool.QueryRow(ctx, mdbEnd).Scan(&last); err != nil {
			return err
		}
	}
	for told := false; ; {
		n, goOn := 0, true
		err := l.read(ctx, func(e firn.Event) bool {
			n, last, goOn = n+1, int64(e.Position), yield(e)
			return goOn
		}, mdbAll, last+1, mdbPage)
		switch {
		case err != nil || !goOn:
			return err
		case n == mdbPage:
			continue
		case !told && !caughtUp():
			return nil
		case n == 0:
			time.Sleep(mdbPoll) // the next read notices the end of the context
		}
		told = true
	}
}

// read yields what a query selects.
func (l *messageDBLog) read(ctx context.Context, yield receiver, query string, args ...any) error {
	rows, err := l.pool.Query(ctx, query, args...)
	if err != nil {
		return err
	}
	defer rows.Close()
	var id, kind, data, stream string
	var metadata *string
	var revision, position int64
	var at time.Time
	into := []any{&id, &kind, &revision, &position, &data, &metadata, &at, &stream}[:len(rows.FieldDescriptions())]
	for rows.Next() {
		e, err := firn.Event{}, rows.Scan(into...)
		if err == nil {
			e = firn.Event{Stream: strings.TrimPrefix(stream, "all-"), Revision: firn.Revision(revision), Position: firn.Position(position), Time: at, Type: kind}
			e.ID, err = firn.ParseID(id)
		}
		if err == nil {
			e.Data, err = mdbData(data)
		}
		if err == nil && metadata != nil {
			var m mdbMetadata
			err = json.Unmarshal([]byte(*metadata), &m)
			e.Occurred = fromMicros(m.Occurred)
		}
		if err != nil || !yield(e) {
			return err
		}
	}
	return rows.Err()
}

func mdbData(text string) ([]byte, error) {
	var data string
	err := json.Unmarshal([]byte(text), &data)
	return []byte(data), err
}
