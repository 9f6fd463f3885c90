//go:build integration

package kurrent_test

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"google.golang.org/grpc/codes"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
)

func TestEventsAreTheSameThroughEveryDoor(t *testing.T) {
	s := newSession(t)
	db := s.native()
	sent := event("Placed", `{ "total": 1.10 }`)
	sent.CustomMetadata = []byte(`{ "$correlationId": "c", "$causationId": 7 }`)
	s.append(s.name, noStream, sent)
	got := s.firstEvent(whole(s.name)).Event
	for e, err := range db.Read(s.ctx, firn.Query{Stream: s.name}) {
		s.equal([]any{e.Data, e.Metadata, e.CorrelationID, e.CausationID, err}, []any{sent.Data, sent.CustomMetadata, "c", "7", nil})
		s.equal(got, &pb.RecordedEvent{
			Id: sent.Id, StreamIdentifier: named(s.name), CommitPosition: uint64(e.Position), PreparePosition: uint64(e.Position),
			Metadata: map[string]string{"type": "Placed", "content-type": firn.JSON, "created": fmt.Sprint(e.Time.UnixNano() / 100)},
			Data:     sent.Data, CustomMetadata: sent.CustomMetadata,
		})
	}

	draft := firn.Draft{ID: firn.NewID(), Type: "Paid", Metadata: []byte(`{"by":"ada"}`), CausationID: "k"}
	must(db.Append(s.ctx, firn.To(s.name, firn.Any, draft)))
	o := from(s.name, 1)
	o.UuidOption = &pb.UUIDOption{String_: yes}
	got = s.firstEvent(o).Event
	s.equal(got.Id.GetString_(), draft.ID)
	s.equal(string(got.CustomMetadata), `{"by":"ada","$causationId":"k"}`)
}

func TestRanges(t *testing.T) {
	s := newSession(t)
	b := s.write(s.name, "A", "B")
	s.write(s.name, "C")
	own := &pb.FilterOptions_Expression{Regex: `^(?!\$)` + s.name}
	for o, want := range map[*readOptions]string{
		from(s.name, 1): "B C", from(s.name, 9): "", from(s.name, math.MaxUint64): "",
		backwards(from(s.name, 1)): "B A", backwards(from(s.name, 9)): "C B A", backwards(whole(s.name)): "A",
		all(b, own): "B C", all(math.MaxUint64, own): "", all(1<<40, own): "Unknown",
		backwards(all(b, own)): "A", backwards(all(0, own)): "", backwards(all(math.MaxUint64, own)): "C B A",
		all(0, &pb.FilterOptions_Expression{Regex: "("}): "InvalidArgument",
	} {
		if got := s.read(o); got != want {
			t.Errorf("%v: got %q, want %q", o, got, want)
		}
	}
}

func TestViews(t *testing.T) {
	s := newSession(t)
	one, two, typ, category := s.name+"-1", s.name+"-2", s.name+"T", "$ce-"+s.name
	s.equal(s.read(whole(category)), "missing")
	first := s.write(one, "A")
	second := s.write(two, typ)
	last := s.write(one, "B")
	s.equal(s.read(whole(category)), "0@"+one+" 0@"+two+" 1@"+one)
	s.equal(s.read(resolved(backwards(from(category, second)))), ">"+typ+" >A")
	s.equal(s.read(from(category, last+1)), "")
	s.equal(s.read(from(category, 1<<40)), "")
	s.equal(s.read(resolved(backwards(from(category, 1<<40)))), ">B >"+typ+" >A")
	s.equal(s.read(whole("$et-"+typ)), "0@"+two)
	s.equal(s.read(whole("$category-"+s.name)), one+" "+two)
	s.equal(strings.Count(s.read(from("$streams", first)), s.name), 2)

	s.setMetadata(one, anyState, `{"$maxCount":1}`)
	s.equal(s.read(whole("$category-"+s.name)), two+" "+one)
	s.delete(one)
	s.equal(s.firstEvent(resolved(whole(category))).Link.StreamRevision, second)
	following := s.subscribe(resolved(from(category, second)))
	s.equal(next(following, 1), "live")
	s.write(two, "C")
	s.equal(next(following, 1), ">C")
}

func correlated(typ, id string) *pb.ProposedMessage {
	e := event(typ, "")
	e.CustomMetadata = fmt.Appendf(nil, `{"$correlationId":%q}`, id)
	return e
}

func TestFollowACorrelation(t *testing.T) {
	s := newSession(t)
	s.append(s.name, anyState, correlated("A", s.name), correlated("X", "other"))
	following := s.subscribe(resolved(whole("$bc-" + s.name)))
	s.equal(next(following, 2), ">A live")
	s.append(s.name, anyState, correlated("Y", "other"), correlated("B", s.name))
	s.equal(next(following, 1), ">B")
}

func TestLinksThatClientsWrite(t *testing.T) {
	s := newSession(t)
	target, links := s.name+"@target", s.name+"-links"
	s.write(target, "A", "B")
	s.equal(s.append(links, noStream, event("$>", "0@"+target), event("$>", "1@"+target), event("$>", "nonsense")), "at 2")
	s.equal(s.read(whole(links)), "0@"+target+" 1@"+target+" nonsense")
	s.equal(s.read(resolved(whole("$ce-"+s.name))), ">A >B >")
	s.setMetadata(target, anyState, `{"$tb":1}`)
	s.equal(s.read(resolved(whole(links))), "> >B >")
}

func TestSubscriptionsBeginAfterTheirPlace(t *testing.T) {
	s := newSession(t)
	s.write(s.name, "A", "B")
	past, future := s.subscribe(from(s.name, 0)), s.subscribe(from(s.name, 2))
	s.equal(next(past, 2), "B live")
	s.equal(next(future, 1), "live")
	s.write(s.name, "C", "D")
	s.equal(next(future, 1), "D")
	s.tombstone(s.name)
	s.equal(next(future, 1), codes.FailedPrecondition)
}

func TestCheckpoints(t *testing.T) {
	s := newSession(t)
	o := all(s.write(s.name, "A"), &pb.FilterOptions_Expression{Regex: "^" + s.name + "$"})
	o.Filter.Max, o.Filter.CheckpointIntervalMultiplier = new(uint32(2)), 2
	s.write(s.name+"other", slices.Repeat([]string{"X"}, 8)...)
	s.write(s.name, "B")
	following := s.subscribe(o)
	s.equal(next(following, 1), "checkpoint")
	o.All.Position.CommitPosition = must(following.Recv()).Checkpoint.CommitPosition
	o.Filter.CheckpointIntervalMultiplier = math.MaxUint32
	s.equal(next(s.subscribe(o), 3), "B checkpoint live")
}

func TestTheFirstRevisionPrecedesATruncatedStream(t *testing.T) {
	s := newSession(t)
	s.write(s.name, "A", "B", "C")
	s.equal(s.read(withRevisions(whole(s.name))), "A B C last:2")
	s.setMetadata(s.name, anyState, `{"$tb":2}`)
	s.equal(s.read(withRevisions(whole(s.name))), "first:2 C last:2")
	s.equal(s.read(withRevisions(from(s.name, 2))), "C last:2")
	s.equal(s.read(withRevisions(from(s.name, 9))), "last:2")
	s.equal(s.read(withRevisions(backwards(from(s.name, 9)))), "C last:2")
	s.equal(s.read(whole(s.name)), "C")
	s.setMetadata(s.name, anyState, `{"$tb":3}`)
	s.equal(s.read(withRevisions(whole(s.name))), "first:3 last:2")
}
