package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	etcd "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/firndb/firn"
	"github.com/firndb/firn/bench"
)

// etcd: a key for each event, stream/revision, made by a transaction if it is not
// there and the one before it is (etcd.io/docs/v3.6/learning/api). A stream is
// a range of keys; everything in order is a watch from the first revision on, which
// etcd offers for what was not compacted. The clients have 16 connections, all to
// the leader, as in etcd's own benchmarks (etcd.io/docs/v3.6/op-guide/performance);
// the quota is what it advises not to exceed (etcd.io/docs/v3.6/dev-guide/limit).
const (
	etcdPrefix      = "events/"
	etcdConnections = 16
	etcdQuota       = 8 << 30 // bytes
)

func etcdSystem() *system {
	return &system{name: "etcd", version: []string{"etcd", "--version"}, replicated: true, reads: true, follows: true, start: startEtcd}
}

type etcdLog struct {
	clients []*etcd.Client
	next    atomic.Uint64
}

func startEtcd(ctx context.Context, at place) (*server, error) {
	addresses, err := bench.Addresses(2 * at.nodes)
	if err != nil {
		return nil, err
	}
	clients, peers := addresses[:at.nodes], addresses[at.nodes:]
	var members []string
	for i, peer := range peers {
		members = append(members, bench.NodeName(i)+"=http://"+peer)
	}
	for i := range at.nodes {
		cmd := exec.Command("etcd", "--name", bench.NodeName(i), "--data-dir", filepath.Join(at.dir, bench.NodeName(i)), "--log-level", "error",
			"--quota-backend-bytes", strconv.Itoa(etcdQuota), "--initial-cluster", strings.Join(members, ","),
			"--listen-client-urls", "http://"+clients[i], "--advertise-client-urls", "http://"+clients[i],
			"--listen-peer-urls", "http://"+peers[i], "--initial-advertise-peer-urls", "http://"+peers[i])
		if _, err := at.Start(cmd, os.Kill); err != nil { // its store is not kept
			return nil, err
		}
	}
	l := &etcdLog{}
	var leader string
	tries := 0
	err = bench.Eventually(ctx, func(ctx context.Context) error {
		leader = clients[tries%len(clients)]
		tries++
		return etcdLeads(ctx, leader)
	})
	for err == nil && len(l.clients) < min(max(at.clients, 1), etcdConnections) {
		var c *etcd.Client
		if c, err = dialEtcd(leader); err == nil {
			l.clients = append(l.clients, c)
			at.Defer(c.Close)
		}
	}
	return &server{Store: asStore(l)}, err
}

func dialEtcd(address string) (*etcd.Client, error) {
	return etcd.New(etcd.Config{Endpoints: []string{address}, DialTimeout: time.Second, Logger: zap.NewNop()})
}

// etcdLeads returns nil if the member at the address is the leader.
func etcdLeads(ctx context.Context, address string) (err error) {
	c, err := dialEtcd(address)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	status, err := c.Status(ctx, address)
	if err == nil && status.Leader != status.Header.MemberId {
		return fmt.Errorf("%s is not the leader", address)
	}
	return err
}

func (l *etcdLog) client() *etcd.Client { return l.clients[l.next.Add(1)%uint64(len(l.clients))] }

func etcdKey(stream string, revision int64) string {
	return fmt.Sprintf("%s%s/%016x", etcdPrefix, stream, revision)
}

// append takes the stream's end from the caller. Where the caller does not know
// it, the event gets a key that nobody else makes, since etcd has no key that
// comes after all others.
func (l *etcdLog) append(ctx context.Context, stream string, next int64, events []firn.Event) error {
	var conditions []etcd.Cmp
	if next >= 0 {
		conditions = append(conditions, etcd.Compare(etcd.CreateRevision(etcdKey(stream, next)), "=", 0))
	}
	if next > 0 {
		conditions = append(conditions, etcd.Compare(etcd.CreateRevision(etcdKey(stream, next-1)), ">", 0))
	}
	puts := make([]etcd.Op, len(events))
	for i := range events {
		key := etcdPrefix + stream + "/" + events[i].ID.String()
		if next >= 0 {
			key = etcdKey(stream, next+int64(i))
		}
		puts[i] = etcd.OpPut(key, string(appendValue(nil, &events[i])))
	}
	answer, err := l.client().Txn(ctx).If(conditions...).Then(puts...).Commit()
	if err == nil && !answer.Succeeded {
		err = fmt.Errorf("%s does not end before revision %d", stream, next)
	}
	return err
}

func (l *etcdLog) load(ctx context.Context, stream string, yield receiver) error {
	answer, err := l.client().Get(ctx, etcdPrefix+stream+"/", etcd.WithPrefix())
	if err != nil {
		return err
	}
	for i, kv := range answer.Kvs {
		e, err := parseValue(kv.Value)
		e.Revision, e.Position = firn.Revision(i), etcdPosition(kv.ModRevision, i)
		if err != nil || !yield(e) {
			return err
		}
	}
	return nil
}

// etcdPosition tells the events of one transaction apart, which share a revision
// of etcd's.
func etcdPosition(revision int64, inside int) firn.Position {
	return firn.Position(uint64(revision)<<10 | uint64(inside&1023))
}

func (l *etcdLog) follow(ctx context.Context, fromEnd bool, caughtUp func() bool, yield receiver) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	c := l.client()
	now, err := c.Get(ctx, etcdPrefix, etcd.WithPrefix(), etcd.WithLimit(1), etcd.WithKeysOnly())
	if err != nil {
		return err
	}
	last := now.Header.Revision // that of the newest event, since nothing else is written to this store
	from, behind := int64(1), !fromEnd && len(now.Kvs) > 0
	if fromEnd {
		from = last + 1
	}
	var revision int64
	var inside int
	for answer := range c.Watch(ctx, etcdPrefix, etcd.WithPrefix(), etcd.WithRev(from), etcd.WithCreatedNotify()) {
		if err := answer.Err(); err != nil {
			return err
		}
		if answer.Created && !behind && !caughtUp() {
			return nil
		}
		for _, change := range answer.Events {
			if change.Kv.ModRevision != revision {
				revision, inside = change.Kv.ModRevision, 0
			}
			e, err := parseValue(change.Kv.Value)
			e.Position = etcdPosition(revision, inside)
			inside++
			if err != nil || !yield(e) {
				return err
			}
		}
		if behind && revision >= last { // an answer has a transaction whole, unless it asks for fragments
			behind = false
			if !caughtUp() {
				return nil
			}
		}
	}
	return context.Cause(ctx)
}
