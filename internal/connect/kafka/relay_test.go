//go:build integration

package kafka

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/internal/certificate"
	"github.com/firndb/firn/server/servertest"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newStore has the group g, in which a single failed attempt parks an event.
func newStore(t testing.TB, g firn.Group) *client.Client {
	db := servertest.Start(t, 1).Dial()
	g.Name, g.All, g.MaxAttempts = "g", true, 1
	_, err := db.CreateGroup(t.Context(), g)
	must(t, err)
	return db
}

func appendTo(t testing.TB, db *client.Client, stream string, drafts ...firn.Draft) {
	_, err := db.Append(t.Context(), firn.Write{Stream: stream, Expect: firn.Any, Drafts: drafts})
	must(t, err)
}

// fill appends so many events to each of the streams s-0, s-1 and so on, in turns.
func fill(t testing.TB, db *client.Client, streams, events int) {
	for range events {
		writes := make([]firn.Write, streams)
		for s := range writes {
			writes[s] = firn.Write{Stream: fmt.Sprint("s-", s), Expect: firn.Any, Drafts: []firn.Draft{{Type: "T", Data: []byte(`{"total":100.10}`)}}}
		}
		_, err := db.Append(t.Context(), writes...)
		must(t, err)
	}
}

// noise returns bytes that cannot be compressed.
func noise(t testing.TB, n int) []byte {
	b := make([]byte, n)
	_, err := rand.NewChaCha8([32]byte{}).Read(b)
	must(t, err)
	return b
}

func newBrokers(t testing.TB, options ...kfake.Opt) (*kfake.Cluster, Target) {
	c, err := kfake.NewCluster(append(options, kfake.SeedTopics(4, "events"))...)
	must(t, err)
	t.Cleanup(c.Close)
	return c, Target{Brokers: strings.Join(c.ListenAddrs(), ","), Topic: "events"}
}

func newRelay(db *client.Client, to Target) *Relay {
	return &Relay{DB: db, Group: "g", Target: to, Note: func(string) {}}
}

// catchUp runs a consumer until the group has passed all events, or the consumer fails.
func catchUp(t testing.TB, db *client.Client, run func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	head, _, err := db.Head(ctx, firn.Consistency{})
	must(t, err)
	waited := make(chan error, 1)
	go func() {
		_, err := db.WaitGroup(ctx, "g", head)
		waited <- err
		cancel()
	}()
	if err := run(ctx); err != nil {
		return err
	}
	return <-waited
}

func wantGroup(t testing.TB, db *client.Client, lag, parked uint64) {
	t.Helper()
	info, err := db.GroupInfo(t.Context(), "g")
	must(t, err)
	if info.Lag != lag || info.Parked != parked || info.Retrying != 0 {
		t.Errorf("lag %d, %d parked, %d retrying; want %d, %d, 0", info.Lag, info.Parked, info.Retrying, lag, parked)
	}
}

func header(r *kgo.Record, key string) string {
	for _, h := range r.Headers {
		if h.Key == key {
			return string(h.Value)
		}
	}
	return ""
}

// read returns the topic's records, once it has found so many different events.
func read(t testing.TB, from Target, events int) (records []*kgo.Record) {
	t.Helper()
	options, err := from.options()
	must(t, err)
	cl, err := kgo.NewClient(append(options, kgo.ConsumeTopics(from.Topic))...)
	must(t, err)
	defer cl.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for ids := map[string]bool{}; len(ids) < events; {
		fetched := cl.PollFetches(ctx)
		if err := fetched.Err(); err != nil {
			t.Fatalf("%d of %d events are in the topic: %v", len(ids), events, err)
		}
		for _, r := range fetched.Records() {
			ids[header(r, "ce_id")] = true
			records = append(records, r)
		}
	}
	return records
}

// wantInOrder finds the events of fill: each stream in one partition, and no event before
// an earlier one of its stream. It returns the number of repetitions.
func wantInOrder(t testing.TB, from Target, streams, events int) int {
	t.Helper()
	next, partitions := map[string]int{}, map[string]int32{}
	records := read(t, from, streams*events)
	for _, r := range records {
		stream := string(r.Key)
		revision, err := strconv.Atoi(header(r, "ce_firnrevision"))
		must(t, err)
		if p, seen := partitions[stream]; seen && p != r.Partition || revision > next[stream] {
			t.Fatalf("%s revision %d is in partition %d; want up to revision %d, in partition %d", stream, revision, r.Partition, next[stream], p)
		}
		next[stream], partitions[stream] = max(next[stream], revision+1), r.Partition
	}
	for s := range streams {
		if n := next[fmt.Sprint("s-", s)]; n != events {
			t.Errorf("s-%d has %d events in the topic, want %d", s, n, events)
		}
	}
	return len(records) - streams*events
}

func TestEventsArriveInOrder(t *testing.T) {
	t.Parallel()
	db := newStore(t, firn.Group{})
	fill(t, db, 50, 8)
	brokers, target := newBrokers(t)
	careless := brokers.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Count: -1, Observe: true, When: func(request kmsg.Request) bool {
		produce, ok := request.(*kmsg.ProduceRequest)
		var batch kmsg.RecordBatch
		return !ok || produce.Acks != -1 || batch.ReadFrom(produce.Topics[0].Partitions[0].Records) != nil || batch.ProducerID < 0
	}})
	brokers.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Err: kerr.NotLeaderForPartition, Count: 2})
	must(t, catchUp(t, db, newRelay(db, target).Run))
	if n := wantInOrder(t, target, 50, 8); n != 0 {
		t.Errorf("%d repetitions", n)
	}
	if n := careless.Hits(); n != 0 {
		t.Errorf("%d requests were not idempotent with acks=all", n)
	}
}

func TestHiddenEventsArriveAndFaultsDoNot(t *testing.T) {
	t.Parallel()
	db := newStore(t, firn.Group{})
	_, err := db.Define(t.Context(), firn.UpcasterDefinition, "u", []byte(`{upcaster: u, category: u, steps: [{type: T, from: 1, to: 2, jq: error}]}`), firn.None)
	must(t, err)
	appendTo(t, db, "u-1", firn.Draft{Type: "T"})
	fill(t, db, 2, 3)
	for stream, life := range map[string]firn.Life{"s-0": firn.Delete{}, "s-1": firn.Truncate{Before: 2}} {
		_, err := db.Change(t.Context(), stream, firn.Any, life)
		must(t, err)
	}
	_, target := newBrokers(t)
	relay := newRelay(db, target)
	must(t, catchUp(t, db, relay.Run))
	if counts := relay.counts(); !strings.Contains(counts, " 6 sent") {
		t.Fatal(counts)
	}
	wantInOrder(t, target, 2, 3)
	wantGroup(t, db, 0, 1)
}

// TestPartitionIsJavas: Kafka's murmur2 of "foobar" is -790332482, and of "abc" 479470107.
func TestPartitionIsJavas(t *testing.T) {
	t.Parallel()
	db := newStore(t, firn.Group{})
	want := map[string]int32{"foobar": (-790332482 & 0x7fffffff) % 31, "abc": 479470107 % 31}
	for stream := range want {
		appendTo(t, db, stream, firn.Draft{Type: "T"})
	}
	brokers, target := newBrokers(t)
	target.Topic = "wide"
	must(t, brokers.CreateTopic("wide", 31, nil))
	must(t, catchUp(t, db, newRelay(db, target).Run))
	for _, r := range read(t, target, 2) {
		if r.Partition != want[string(r.Key)] {
			t.Errorf("%s is in partition %d, want %v", r.Key, r.Partition, want)
		}
	}
}

// TestOutageCostsNoAttempt: the brokers confirm nothing for longer than a lease.
func TestOutageCostsNoAttempt(t *testing.T) {
	t.Parallel()
	db := newStore(t, firn.Group{Lease: 2 * time.Second})
	fill(t, db, 10, 3)
	brokers, target := newBrokers(t)
	fault := brokers.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Err: kerr.NotEnoughReplicas, Count: -1})
	r := newRelay(db, target)
	r.GiveUp = time.Second
	if err := catchUp(t, db, r.Run); !errors.Is(err, firn.ErrUnavailable) {
		t.Fatalf("got %v, want unavailable", err)
	}
	wantGroup(t, db, 30, 0)

	fault.Remove()
	fault = brokers.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Metadata}, Err: kerr.LeaderNotAvailable, Count: -1})
	r.GiveUp, r.Note = 0, func(string) { fault.Remove() }
	must(t, catchUp(t, db, r.Run))
	wantInOrder(t, target, 10, 3)
	wantGroup(t, db, 0, 0)
}

// TestTooLargeIsParked: and only that event, also if the topic's limit cannot be asked for.
func TestTooLargeIsParked(t *testing.T) {
	t.Parallel()
	for _, limitKnown := range []bool{true, false} {
		db := newStore(t, firn.Group{})
		appendTo(t, db, "large", firn.Draft{Type: "T", ContentType: "image/png", Data: noise(t, 5000)})
		fill(t, db, 40, 2)
		brokers, target := newBrokers(t)
		target.Topic = "small"
		must(t, brokers.CreateTopic("small", 1, map[string]string{"max.message.bytes": "2000"}))
		if !limitKnown {
			brokers.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.DescribeConfigs}, Err: kerr.TopicAuthorizationFailed, Count: -1})
		}
		must(t, catchUp(t, db, newRelay(db, target).Run))
		wantGroup(t, db, 0, 1)
		wantInOrder(t, target, 40, 2)
		for p, err := range db.Parked(t.Context(), "g") {
			if err != nil || p.Stream != "large" || !strings.Contains(p.Reason, "5000 bytes") || !strings.Contains(p.Reason, "max.message.bytes") {
				t.Errorf("parked: %+v, %v", p, err)
			}
		}
	}
}

func TestErasureFollowsItsStream(t *testing.T) {
	t.Parallel()
	db := newStore(t, firn.Group{Erasures: true})
	fill(t, db, 1, 1)
	_, target := newBrokers(t)
	must(t, catchUp(t, db, newRelay(db, target).Run))
	_, err := db.Erase(t.Context(), firn.EraseRequest{Stream: "s-0"})
	must(t, err)
	must(t, catchUp(t, db, newRelay(db, target).Run))
	if last := read(t, target, 2)[1]; string(last.Key) != "s-0" || header(last, "ce_type") != firn.TypeErased {
		t.Errorf("the last record has the key %s and the headers %s", last.Key, last.Headers)
	}
}

func TestCompactedTopicIsNoted(t *testing.T) {
	t.Parallel()
	db := newStore(t, firn.Group{})
	fill(t, db, 1, 1)
	brokers, target := newBrokers(t)
	target.Topic = "latest"
	must(t, brokers.CreateTopic("latest", 1, map[string]string{"cleanup.policy": "compact"}))
	var mu sync.Mutex
	var notes string
	r := newRelay(db, target)
	r.Note = func(line string) { mu.Lock(); defer mu.Unlock(); notes += line }
	must(t, catchUp(t, db, r.Run))
	if !strings.Contains(notes, "is compacted") {
		t.Errorf("the notes are %q", notes)
	}
}

func TestUnorderedGroupIsRefused(t *testing.T) {
	t.Parallel()
	db := newStore(t, firn.Group{Unordered: true})
	fill(t, db, 1, 1)
	_, target := newBrokers(t)
	if err := catchUp(t, db, newRelay(db, target).Run); !errors.Is(err, firn.ErrInvalid) {
		t.Errorf("got %v, want invalid", err)
	}
}

// TestAccess: the brokers demand TLS with a client's certificate, SASL, and a right.
func TestAccess(t *testing.T) {
	t.Parallel()
	authority := servertest.NewAuthority(t)
	pair, err := tls.LoadX509KeyPair(authority.Issue(certificate.Subject{Kind: certificate.Node, Name: "broker"}, time.Now()))
	must(t, err)
	may := func(o kmsg.ACLOperation) kfake.ACL {
		return kfake.ACL{Resource: kmsg.ACLResourceTypeTopic, Name: "*", Pattern: kmsg.ACLResourcePatternTypeLiteral, Operation: o, Allow: true}
	}
	write := may(kmsg.ACLOperationWrite)
	_, good := newBrokers(t, kfake.NumBrokers(1), kfake.EnableSASL(), kfake.EnableACLs(),
		kfake.TLS(&tls.Config{Certificates: []tls.Certificate{pair}, ClientAuth: tls.RequireAnyClientCert}),
		kfake.User("PLAIN", "a", "hunter2", write), kfake.User("SCRAM-SHA-256", "b", "hunter2", write),
		kfake.User("SCRAM-SHA-512", "c", "hunter2", write), kfake.User("PLAIN", "reader", "hunter2", may(kmsg.ACLOperationRead)))
	good.CA, _ = certificate.AuthorityFiles(authority.Dir)
	good.Cert, good.Key = authority.Issue(certificate.Subject{Kind: certificate.User, Name: "u"}, time.Now())
	good.SASL, good.User, good.Password = "plain", "a", "hunter2"

	for name, c := range map[string]struct {
		change func(*Target)
		kind   error
		words  string
	}{
		"PLAIN":          {change: func(*Target) {}},
		"SCRAM-SHA-256":  {change: func(t *Target) { t.SASL, t.User = "SCRAM-SHA-256", "b" }},
		"SCRAM-SHA-512":  {change: func(t *Target) { t.SASL, t.User = "SCRAM-SHA-512", "c" }},
		"no topic":       {func(t *Target) { t.Topic = "other" }, firn.ErrNotFound, "--create --topic other"},
		"no right":       {func(t *Target) { t.User = "reader" }, firn.ErrForbidden, "Write"},
		"wrong password": {func(t *Target) { t.Password = "hunter3" }, firn.ErrUnauthenticated, "password"},
		"no SASL":        {func(t *Target) { t.SASL, t.User = "", "" }, firn.ErrUnauthenticated, "--kafka-sasl"},
		"no TLS":         {func(t *Target) { t.CA, t.Cert, t.Key = "", "", "" }, firn.ErrUnauthenticated, "--kafka-tls"},
		"no authority":   {func(t *Target) { t.CA = "" }, firn.ErrUnauthenticated, "--kafka-ca"},
		"no certificate": {func(t *Target) { t.Cert, t.Key = "", "" }, firn.ErrUnauthenticated, "--kafka-cert"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db := newStore(t, firn.Group{})
			fill(t, db, 3, 1)
			target := good
			c.change(&target)
			err := catchUp(t, db, newRelay(db, target).Run)
			if c.kind == nil {
				must(t, err)
				wantGroup(t, db, 0, 0)
				return
			}
			if !errors.Is(err, c.kind) || !strings.Contains(err.Error(), c.words) || strings.Contains(err.Error(), "hunter") {
				t.Errorf("got %v, want %v with %q", err, c.kind, c.words)
			}
			wantGroup(t, db, 3, 0)
		})
	}
}

// BenchmarkRelay compares the relay with the fastest consumer: one that only acknowledges.
func BenchmarkRelay(b *testing.B) {
	const streams, events = 1000, 50
	_, target := newBrokers(b, kfake.NumBrokers(1))
	for _, name := range []string{"group", "kafka"} {
		b.Run(name, func(b *testing.B) {
			for range b.N {
				b.StopTimer()
				db := newStore(b, firn.Group{})
				fill(b, db, streams, events)
				run := newRelay(db, target).Run
				if name == "group" {
					run = func(ctx context.Context) error {
						return client.Handle(ctx, db, "g", client.HandleOptions{Batch: 256}, func(context.Context, firn.Delivery) error { return nil })
					}
				}
				b.StartTimer()
				must(b, catchUp(b, db, run))
			}
			b.ReportMetric(float64(b.N*streams*events)/b.Elapsed().Seconds(), "events/s")
		})
	}
}
