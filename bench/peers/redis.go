package main

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/firndb/firn"
	"github.com/firndb/firn/bench"
)

// Redis Streams: a Redis stream for each stream of events, and one for everything.
// A script appends to both if the stream ends where the caller thinks, which is
// how Redis makes several commands one step that depends on what is there
// (redis.io/docs/latest/develop/programmability/eval-intro). The event is in
// both, so that either read is one command. An entry's id in the stream of events
// is its revision. Following is XREAD with BLOCK (develop/data-types/streams).
// Each client has a connection; Redis syncs once for all whose commands it found
// waiting (operate/oss_and_stack/management/persistence).
//
// The default keeps snapshots and no append-only file. appendfsync always syncs that
// file before the answer; snapshots and rewrites, which would only take from it, are off then.
const (
	redisAll     = "$all"
	redisPage    = 5000 // entries of one read
	redisBlock   = time.Second
	redisMinimum = 4 // connections
)

// redisAppend gets the stream and the stream of everything as keys; then the
// revision expected next, or -1, the stream's name and four arguments an event.
var redisAppend = redis.NewScript(`
local n = redis.call('XLEN', KEYS[1])
local expected = tonumber(ARGV[1])
if expected >= 0 and n ~= expected then
	return redis.error_reply('CONFLICT the stream ends before ' .. n)
end
for i = 3, #ARGV, 5 do
	n = n + 1
	redis.call('XADD', KEYS[1], n .. '-0', 'i', ARGV[i], 't', ARGV[i+1], 'd', ARGV[i+2], 'a', ARGV[i+3], 'o', ARGV[i+4])
	redis.call('XADD', KEYS[2], '*', 's', ARGV[2], 'i', ARGV[i], 't', ARGV[i+1], 'd', ARGV[i+2], 'a', ARGV[i+3], 'o', ARGV[i+4])
end
return n
`)

func redisSystem(synced bool) *system {
	s := &system{name: "redis", version: []string{"redis-server", "--version"}, reads: true, follows: true, large: synced}
	if !synced {
		s.name = "redis-default"
	}
	s.start = func(ctx context.Context, at place) (*server, error) { return startRedis(ctx, at, synced) }
	return s
}

type redisLog struct{ c *redis.Client }

func startRedis(ctx context.Context, at place, synced bool) (*server, error) {
	addresses, err := bench.Addresses(1)
	if err != nil {
		return nil, err
	}
	host, port, _ := strings.Cut(addresses[0], ":")
	args := []string{"--bind", host, "--port", port, "--dir", at.dir, "--logfile", "log", "--daemonize", "no"}
	switch {
	case at.filling:
		args = append(args, "--save", "", "--rdbcompression", "no")
	case synced:
		args = append(args, "--appendonly", "yes", "--appendfsync", "always", "--save", "", "--auto-aof-rewrite-percentage", "0")
	}
	if _, err := at.Start(exec.Command("redis-server", args...), syscall.SIGTERM); err != nil {
		return nil, err
	}
	c := redis.NewClient(&redis.Options{Addr: addresses[0], PoolSize: max(at.clients, redisMinimum), ReadTimeout: time.Minute})
	at.Defer(c.Close)
	if err := bench.Eventually(ctx, func(ctx context.Context) error { return c.DBSize(ctx).Err() }); err != nil {
		return nil, err
	}
	l := &redisLog{c}
	if at.filling {
		return &server{bulk: l.bulk}, nil
	}
	return &server{Store: asStore(l)}, redisAppend.Load(ctx, c).Err()
}

func (l *redisLog) append(ctx context.Context, stream string, next int64, events []firn.Event) error {
	args := make([]any, 0, 2+5*len(events))
	args = append(args, next, stream)
	for i := range events {
		e := &events[i]
		args = append(args, e.ID[:], e.Type, e.Data, micros(e.Time), micros(e.Occurred))
	}
	err := redisAppend.EvalSha(ctx, l.c, []string{"s:" + stream, redisAll}, args...).Err()
	if redis.HasErrorPrefix(err, "CONFLICT") {
		return firn.Errorf(firn.ErrConflict, "%v", err)
	}
	return err
}

// bulk pipelines the commands of the script, and then has the append-only file written in one go.
func (l *redisLog) bulk(ctx context.Context, events iter.Seq[firn.Event]) error {
	pipe := l.c.Pipeline()
	for e := range events {
		id, at := e.ID[:], micros(e.Time)
		pipe.Do(ctx, "XADD", "s:"+e.Stream, uint64(e.Revision)+1, "i", id, "t", e.Type, "d", e.Data, "a", at, "o", 0)
		pipe.Do(ctx, "XADD", redisAll, "*", "s", e.Stream, "i", id, "t", e.Type, "d", e.Data, "a", at, "o", 0)
		if pipe.Len() < redisPage {
			continue
		}
		if _, err := pipe.Exec(ctx); err != nil {
			return err
		}
	}
	pipe.ConfigSet(ctx, "appendonly", "yes")
	if _, err := pipe.Exec(ctx); err != nil {
		return err
	}
	return bench.Eventually(ctx, func(ctx context.Context) error {
		info, err := l.c.Info(ctx, "persistence").Result()
		for _, want := range []string{"aof_rewrite_in_progress:0", "aof_rewrite_scheduled:0", "aof_last_bgrewrite_status:ok"} {
			if err == nil && !strings.Contains(info, want) {
				return fmt.Errorf("the append-only file is not written: INFO lacks %s", want)
			}
		}
		return err
	})
}

func (l *redisLog) load(ctx context.Context, stream string, yield receiver) error {
	entries, err := l.c.XRange(ctx, "s:"+stream, "-", "+").Result()
	if err != nil {
		return err
	}
	for i := range entries {
		e, err := redisEvent(&entries[i])
		n, _, _ := strings.Cut(entries[i].ID, "-")
		revision, numberErr := strconv.ParseUint(n, 10, 64)
		e.Revision, e.Position = firn.Revision(revision-1), firn.Position(revision)
		if err := errors.Join(err, numberErr); err != nil || !yield(e) {
			return err
		}
	}
	return nil
}

func (l *redisLog) follow(ctx context.Context, fromEnd bool, caughtUp func() bool, yield receiver) error {
	last := "0-0"
	end, err := l.c.XRevRangeN(ctx, redisAll, "+", "-", 1).Result()
	if err != nil {
		return err
	}
	if fromEnd && len(end) > 0 {
		last = end[0].ID
	}
	if (fromEnd || len(end) == 0) && !caughtUp() {
		return nil
	}
	for {
		read, err := l.c.XRead(ctx, &redis.XReadArgs{Streams: []string{redisAll, last}, Count: redisPage, Block: redisBlock}).Result()
		if errors.Is(err, redis.Nil) { // nothing came
			continue
		}
		if err != nil {
			return err
		}
		for i := range read[0].Messages {
			entry := &read[0].Messages[i]
			e, err := redisEvent(entry)
			if err == nil {
				e.Position, err = redisPosition(entry.ID)
			}
			if err != nil || !yield(e) {
				return err
			}
			last = entry.ID
			if !fromEnd && last == end[0].ID && !caughtUp() {
				return nil
			}
		}
	}
}

func redisEvent(entry *redis.XMessage) (e firn.Event, err error) {
	text := func(key string) string { s, _ := entry.Values[key].(string); return s }
	if copy(e.ID[:], text("i")) != len(e.ID) {
		return e, fmt.Errorf("entry %s has no event's id", entry.ID)
	}
	at, err := strconv.ParseInt(text("a"), 10, 64)
	if err != nil {
		return e, err
	}
	occurred, err := strconv.ParseInt(text("o"), 10, 64)
	if err != nil {
		return e, err
	}
	e.Stream, e.Type, e.Data = text("s"), text("t"), []byte(text("d"))
	e.Time, e.Occurred = fromMicros(at), fromMicros(occurred)
	return e, nil
}

// redisPosition makes one number of an id, which is a time in ms and a number
// within it; ids grow in the order in which entries are added.
func redisPosition(id string) (firn.Position, error) {
	ms, within, _ := strings.Cut(id, "-")
	a, err := strconv.ParseUint(ms, 10, 44)
	if err != nil {
		return 0, err
	}
	b, err := strconv.ParseUint(within, 10, 20)
	return firn.Position(a<<20 | b), err
}
