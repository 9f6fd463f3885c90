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
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/synadia-io/orbit.go/jetstreamext"

	"github.com/firndb/firn"
	"github.com/firndb/firn/bench"
)

// NATS JetStream: one JetStream stream for everything, a subject for each stream
// of events, and the sequence of a subject's last message as the expected
// revision (docs.nats.io, nats-concepts/jetstream/headers). Batches
// are atomic batch publishing (docs.nats.io, reference/config/jetstream/limits/batch;
// ADR-50), which with the defaults takes 50 at once; that limit is raised. A
// stream is loaded, and everything is read, by an ordered consumer
// (docs.nats.io, nats-concepts/jetstream/consumers): of a stream, batched direct gets gave
// half as many events.
//
// By default a message is acknowledged before it is synced; sync_interval always
// syncs it before (docs.nats.io, reference/config/jetstream/sync_interval).
const (
	jsStream       = "EVENTS"
	jsSubjects     = "events."
	jsLoadPull     = 200  // messages that a consumer asks for ahead; of one subject
	jsPull         = 2000 // of everything
	jsConnections  = 16
	jsBatches      = 1000 // in flight
	headerID       = "Event-Id"
	headerType     = "Event-Type"
	headerOccurred = "Event-Occurred"
)

// max_file_store is set so that free disk space does not decide what is refused.
const (
	jsConfig = `server_name: %q
listen: %q
jetstream {
	store_dir: %q
	max_file_store: 1TB
	sync_interval: %q
	limits { batch { max_inflight_per_stream: %[5]d, max_inflight_total: %[5]d } }
}
`
	jsClusterConfig = `cluster { name: peers, listen: %q, routes: ["nats://%s"] }`
)

func jetStreamSystem(synced bool) *system {
	s := &system{
		name: "jetstream", version: []string{"nats-server", "--version"}, replicated: true, reads: true, follows: true,
	}
	if !synced {
		s.name = "jetstream-default"
	}
	s.start = func(ctx context.Context, at place) (*server, error) { return startJetStream(ctx, at, synced) }
	return s
}

type jetStreamLog struct {
	connections []jetstream.JetStream
	next        atomic.Uint64
	ends        sync.Map // stream → streamEnd
}

// streamEnd is what a program knows of a stream from its append before.
type streamEnd struct {
	next     int64  // revision
	sequence uint64 // of the last message
}

func startJetStream(ctx context.Context, at place, synced bool) (*server, error) {
	addresses, err := bench.Addresses(2 * at.nodes)
	if err != nil {
		return nil, err
	}
	clients, peers := addresses[:at.nodes], addresses[at.nodes:]
	for i := range at.nodes {
		interval := "2m"
		if synced {
			interval = "always"
		}
		config := fmt.Sprintf(jsConfig, bench.NodeName(i), clients[i], filepath.Join(at.dir, bench.NodeName(i)), interval, jsBatches)
		if at.nodes > 1 {
			config += fmt.Sprintf(jsClusterConfig, peers[i], strings.Join(peers, `", "nats://`))
		}
		file := filepath.Join(at.dir, bench.NodeName(i)+".conf")
		if err := os.WriteFile(file, []byte(config), 0o644); err != nil {
			return nil, err
		}
		if _, err := at.Start(exec.Command("nats-server", "--config", file), os.Kill); err != nil { // its store is not kept
			return nil, err
		}
	}
	l := &jetStreamLog{}
	var leader string
	err = bench.Eventually(ctx, func(ctx context.Context) (err error) {
		leader, err = createJetStream(ctx, clients)
		return err
	})
	for err == nil && len(l.connections) < min(max(at.clients, 1), jsConnections) {
		var js jetstream.JetStream
		if js, err = dialJetStream(leader); err == nil {
			l.connections = append(l.connections, js)
			at.Defer(func() error { js.Conn().Close(); return nil })
		}
	}
	return &server{Store: asStore(l)}, err
}

func dialJetStream(address string) (jetstream.JetStream, error) {
	nc, err := nats.Connect(address)
	if err != nil {
		return nil, err
	}
	return jetstream.New(nc)
}

// createJetStream makes the stream, and returns the address of the node that leads it.
func createJetStream(ctx context.Context, addresses []string) (leader string, err error) {
	js, err := dialJetStream(addresses[0])
	if err != nil {
		return "", err
	}
	defer js.Conn().Close()
	stream, err := js.CreateOrUpdateStream(ctx, jetstream.StreamConfig{
		Name: jsStream, Subjects: []string{jsSubjects + ">"}, Storage: jetstream.FileStorage, Replicas: len(addresses),
		AllowDirect: true, AllowAtomicPublish: true,
	})
	if err != nil {
		return "", err
	}
	cluster := stream.CachedInfo().Cluster
	for i, address := range addresses {
		if len(addresses) == 1 || cluster != nil && cluster.Leader == bench.NodeName(i) {
			return address, nil
		}
	}
	return "", errors.New("the stream has no leader")
}

func (l *jetStreamLog) connection() jetstream.JetStream {
	return l.connections[l.next.Add(1)%uint64(len(l.connections))]
}

func (l *jetStreamLog) append(ctx context.Context, stream string, next int64, events []firn.Event) error {
	messages := make([]*nats.Msg, len(events))
	for i := range events {
		e := &events[i]
		m := &nats.Msg{Subject: jsSubjects + stream, Data: e.Data, Header: nats.Header{headerID: {e.ID.String()}, headerType: {e.Type}}}
		if !e.Occurred.IsZero() {
			m.Header.Set(headerOccurred, strconv.FormatInt(e.Occurred.UnixMicro(), 10))
		}
		messages[i] = m
	}
	if next >= 0 {
		var end streamEnd // of a stream that is not there
		if next > 0 {
			known, _ := l.ends.Load(stream)
			if end, _ = known.(streamEnd); end.next != next {
				return fmt.Errorf("append to %s at revision %d; here it is known until %d", stream, next, end.next)
			}
		}
		messages[0].Header.Set(nats.ExpectedLastSubjSeqHdr, strconv.FormatUint(end.sequence, 10))
	}
	js := l.connection()
	var last uint64
	if len(messages) == 1 {
		ack, err := js.PublishMsg(ctx, messages[0])
		if err != nil {
			return err
		}
		last = ack.Sequence
	} else {
		ack, err := jetstreamext.PublishMsgBatch(ctx, js, messages, jetstreamext.BatchFlowControl{AckFirst: false})
		if err != nil {
			return err
		}
		last = ack.Sequence
	}
	if next >= 0 {
		l.ends.Store(stream, streamEnd{next + int64(len(events)), last})
	}
	return nil
}

func (l *jetStreamLog) load(ctx context.Context, stream string, yield receiver) error {
	config := jetstream.OrderedConsumerConfig{FilterSubjects: []string{jsSubjects + stream}}
	var revision firn.Revision // which JetStream does not keep: a subject's messages are numbered by the stream
	return l.consume(ctx, config, jsLoadPull, func() bool { return false }, func(e firn.Event) bool {
		e.Revision = revision
		revision++
		return yield(e)
	})
}

func (l *jetStreamLog) follow(ctx context.Context, fromEnd bool, caughtUp func() bool, yield receiver) error {
	config := jetstream.OrderedConsumerConfig{}
	if fromEnd {
		config.DeliverPolicy = jetstream.DeliverNewPolicy
	}
	return l.consume(ctx, config, jsPull, caughtUp, yield)
}

// consume makes a consumer, yields what it is sent, and removes it. What it had
// not sent when it was made is what there is to catch up with.
func (l *jetStreamLog) consume(ctx context.Context, config jetstream.OrderedConsumerConfig, pull int, caughtUp func() bool, yield receiver) error {
	js := l.connection()
	consumer, err := js.OrderedConsumer(ctx, jsStream, config)
	if err != nil {
		return err
	}
	info := consumer.CachedInfo()
	defer func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
		defer cancel()
		_ = js.DeleteConsumer(ctx, jsStream, info.Name) // the server removes it too, once nobody has asked it for a while
	}()
	if info.NumPending == 0 && !caughtUp() {
		return nil
	}
	messages, err := consumer.Messages(jetstream.PullMaxMessages(pull))
	if err != nil {
		return err
	}
	defer messages.Stop()
	defer context.AfterFunc(ctx, messages.Stop)()
	for n := uint64(1); ; n++ {
		m, err := messages.Next()
		if err != nil {
			return errors.Join(ctx.Err(), err)
		}
		meta, err := m.Metadata()
		if err != nil {
			return err
		}
		e, err := jsEvent(m.Subject(), meta.Sequence.Stream, meta.Timestamp, m.Headers(), m.Data())
		if err != nil || !yield(e) {
			return err
		}
		if n == info.NumPending && !caughtUp() {
			return nil
		}
	}
}

func jsEvent(subject string, sequence uint64, at time.Time, h nats.Header, data []byte) (e firn.Event, err error) {
	e = firn.Event{Stream: subject[min(len(jsSubjects), len(subject)):], Position: firn.Position(sequence), Time: at, Type: h.Get(headerType), Data: data}
	if e.ID, err = firn.ParseID(h.Get(headerID)); err != nil {
		return e, err
	}
	if occurred := h.Get(headerOccurred); occurred != "" {
		us, err := strconv.ParseInt(occurred, 10, 64)
		if err != nil {
			return e, err
		}
		e.Occurred = time.UnixMicro(us)
	}
	return e, nil
}
