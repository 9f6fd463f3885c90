//go:build integration

package kurrent_test

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"testing"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb/persistentpb"
	"github.com/firndb/firn/internal/testing/testenv"
)

type subscription struct {
	*session
	service persistentpb.PersistentSubscriptionsClient
	options *persistentpb.CreateReq_Options
}

func (s *session) create(stream string, settings *persistentpb.Settings) subscription {
	p := subscription{s, persistentpb.NewPersistentSubscriptionsClient(s.conn),
		&persistentpb.CreateReq_Options{StreamIdentifier: named(stream), GroupName: "Größe 1", Settings: settings}}
	must(p.service.Create(s.ctx, &persistentpb.CreateReq{Options: p.options}))
	return p
}

func (p subscription) info() *persistentpb.SubscriptionInfo {
	o := &persistentpb.GetInfoReq_Options{StreamIdentifier: p.options.StreamIdentifier, GroupName: p.options.GroupName}
	return must(p.service.GetInfo(p.ctx, &persistentpb.GetInfoReq{Options: o})).SubscriptionInfo
}

type consumer struct {
	persistentpb.PersistentSubscriptions_ReadClient
	last *pb.UUID
}

func (p subscription) join(window int32) *consumer {
	var onAll *pb.Empty
	if p.options.All != nil {
		onAll = yes
	}
	call := must(p.service.Read(p.ctx))
	call.Send(&persistentpb.ReadReq{Options: &persistentpb.ReadReq_Options{
		StreamIdentifier: p.options.StreamIdentifier, All: onAll, GroupName: p.options.GroupName, BufferSize: window,
	}})
	must(call.Recv())
	return &consumer{PersistentSubscriptions_ReadClient: call}
}

// next describes an event and its retry count.
func (c *consumer) next() string {
	m, err := c.Recv()
	if err != nil {
		return status.Code(err).String()
	}
	c.last = cmp.Or(m.Event.Link, m.Event.Event).Id
	return fmt.Sprint(describe(m.Event), m.Event.GetRetryCount())
}

func (c *consumer) ack() {
	c.Send(&persistentpb.ReadReq{Ack: &persistentpb.ReadReq_Ack{Ids: []*pb.UUID{c.last}}})
}

func (c *consumer) nack(action persistentpb.ReadReq_Nack_Action) {
	c.Send(&persistentpb.ReadReq{Nack: &persistentpb.ReadReq_Nack{Ids: []*pb.UUID{c.last}, Action: action}})
}

func (c *consumer) leave() {
	for err := c.CloseSend(); err == nil; {
		_, err = c.Recv()
	}
}

func TestRetryParkAndReplay(t *testing.T) {
	s := newSession(t)
	p := s.create("$ce-"+s.name, &persistentpb.Settings{ResolveLinks: true, MaxRetryCount: 1})
	c := p.join(1)
	s.write(s.name+"-1", "A", "B", "C")
	for _, want := range []string{">A0", ">A1"} {
		s.equal(c.next(), want)
		c.nack(persistentpb.ReadReq_Nack_Retry)
	}
	s.equal(c.next(), ">B0")
	c.nack(persistentpb.ReadReq_Nack_Park)
	s.equal(c.next(), ">C0")
	c.ack()
	must(p.service.ReplayParked(s.ctx, &persistentpb.ReplayParkedReq{Options: &persistentpb.ReplayParkedReq_Options{
		StreamIdentifier: p.options.StreamIdentifier, GroupName: p.options.GroupName, StopAt: new(int64(1)),
	}}))
	s.equal(c.next(), ">A0")
	s.equal(p.info().ParkedMessageCount, 1)
}

func TestAPausedSubscription(t *testing.T) {
	s := newSession(t)
	p, db := s.create(s.name, &persistentpb.Settings{}), s.native()
	groups := must(db.Groups(s.ctx))
	name := groups[slices.IndexFunc(groups, func(g firn.Group) bool { return g.Stream == s.name })].Name
	must(db.PauseGroup(s.ctx, name))
	must(p.service.Update(s.ctx, &persistentpb.CreateReq{Options: p.options}))
	s.equal(p.info().Status, "Paused")
	c := p.join(1)
	s.write(s.name, "A")
	testenv.Await(t, "the group to read the event", func() bool { return must(db.GroupInfo(s.ctx, name)).LagExact })
	s.equal(p.info().TotalInFlightMessages, 0)
	must(db.ResumeGroup(s.ctx, name))
	s.equal(c.next(), "A0")
}

func TestSkippedEventIsNotShownAsHandled(t *testing.T) {
	s := newSession(t)
	p, db := s.create(s.name, &persistentpb.Settings{Revision: 1}), s.native()
	groups := must(db.Groups(s.ctx))
	name := groups[slices.IndexFunc(groups, func(g firn.Group) bool { return g.Stream == s.name })].Name
	c := p.join(1)
	s.write(s.name, "BeforeTheStart", "B")
	s.equal(c.next(), "B0")
	c.ack()
	must(db.WaitGroup(s.ctx, name, must(db.GroupInfo(s.ctx, name)).Head))
	found := must(db.Outstanding(s.ctx, firn.OutstandingQuery{Stream: s.name, Count: 1})).Groups
	own := found[slices.IndexFunc(found, func(g firn.StreamGroup) bool { return g.Group == name })]
	s.equal(own.Events[0].State, firn.DeliveryPassed)
	s.equal(must(db.Redeliver(s.ctx, name, firn.Redelivery{Streams: []string{s.name}, DryRun: true})).Estimated, true)
}

func TestTheParkedStream(t *testing.T) {
	s := newSession(t)
	stream := s.name + "::1"
	p := s.create(stream, &persistentpb.Settings{})
	parked := "$persistentsubscription-" + stream + "::" + p.options.GroupName + "-parked"
	s.equal(s.read(whole(parked)), "missing")
	last := s.write(stream, "A", "B", "C")
	c := p.join(1)
	for range 2 {
		c.next()
		c.nack(persistentpb.ReadReq_Nack_Park)
	}
	c.next()
	s.equal(p.info().ParkedMessageCount, 2)
	s.equal(s.read(whole(parked)), "0@"+stream+" 1@"+stream)
	s.equal(s.read(resolved(from(parked, last-1))), ">B")
	s.equal(s.read(resolved(backwards(from(parked, math.MaxUint64)))), ">B >A")
	s.setMetadata(stream, anyState, `{"$tb":1}`)
	s.equal(s.read(resolved(whole(parked))), "> >B")
	s.delete(parked)
	s.equal(s.read(whole(parked)), "missing")
	s.equal(p.info().ParkedMessageCount, 0)
}

func TestTheNextConsumerContinuesInOrder(t *testing.T) {
	s := newSession(t)
	p := s.create(s.name, &persistentpb.Settings{Revision: 1})
	s.write(s.name, "A", "B", "C", "D")
	c := p.join(10)
	s.equal(c.next(), "B0")
	c.ack()
	c.leave()
	c = p.join(10)
	s.equal(c.next()+c.next(), "C0D0")

	p.options.Settings.ReadBatchSize = 7
	must(p.service.Update(s.ctx, &persistentpb.CreateReq{Options: p.options}))
	s.equal(c.next(), codes.Canceled)
	s.equal(p.join(1).next(), "C0")
	info := p.info()
	s.equal([]any{info.ReadBatchSize, info.LastCheckpointedEventPosition, info.LastKnownEventPosition, len(info.Connections)}, "[7 1 3 1]")
}

func TestAnUnansweredEventComesAgain(t *testing.T) {
	s := newSession(t)
	s.write(s.name, "A")
	c := s.create(s.name, &persistentpb.Settings{MessageTimeoutMs: new(int32(20)), MaxRetryCount: math.MaxInt32}).join(1)
	if first, second := c.next(), c.next(); first == second || second[0] != 'A' {
		t.Errorf("got %s and %s", first, second)
	}
}

func TestPinnedEventsGoToOneConsumer(t *testing.T) {
	for _, strategy := range []string{"Pinned", "PinnedByCorrelation", "DispatchToSingle"} {
		t.Run(strategy, func(t *testing.T) {
			s := newSession(t)
			p := s.create("$ce-"+s.name, &persistentpb.Settings{ConsumerStrategy: strategy})
			const events = 8
			receivers := make(chan *consumer, 2*events)
			for _, c := range []*consumer{p.join(events), p.join(events)} {
				go func() {
					for _, err := c.Recv(); err == nil; _, err = c.Recv() {
						receivers <- c
					}
				}()
			}
			got := map[*consumer]int{}
			for i := range events {
				stream, correlation := fmt.Sprint(i), fmt.Sprint(i)
				switch strategy {
				case "Pinned":
					stream = "same"
				case "PinnedByCorrelation":
					correlation = "same"
				}
				s.append(s.name+"-"+stream, anyState, correlated("A", correlation))
				got[<-receivers]++
			}
			s.equal(len(got), 1)
		})
	}
}
