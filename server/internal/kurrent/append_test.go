//go:build integration

package kurrent_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
)

func TestExpectationsOfDeletedStreams(t *testing.T) {
	s := newSession(t)
	s.write(s.name, "A", "B")
	s.delete(s.name)
	s.delete(s.name)
	s.equal(s.read(whole(s.name)), "missing")
	s.equal(s.append(s.name, 0, event("X", "")), "conflict at 1")
	s.equal(s.append(s.name, streamExists, event("X", "")), codes.FailedPrecondition)
	s.equal(s.append(s.name, 1, event("C", "")), "at 2")
	s.equal(s.append(s.name, anyState), "at 2")
	s.tombstone(s.name)
	s.equal(s.append(s.name, anyState, event("X", "")), codes.FailedPrecondition)
	s.equal(s.read(whole(s.name)), codes.FailedPrecondition)
}

func TestAKnownIDIsARepetition(t *testing.T) {
	s := newSession(t)
	a, b, changed := event("A", "1"), event("B", "2"), event("Changed", "3")
	changed.Id = a.Id
	s.equal(s.append(s.name, noStream, a, b), "at 1")
	s.write(s.name, "C")
	for _, state := range []int64{noStream, anyState, streamExists, 2} {
		s.equal(s.append(s.name, state, changed, b), "at 1")
	}
	s.equal(s.append(s.name, 0, b), "at 1")
	s.equal(s.append(s.name, 7, a), "conflict at 2")
	s.equal(s.append(s.name, noStream, b), "conflict at 2")
	s.equal(s.append(s.name, anyState, b, event("New", "")), "conflict at 2")
	s.equal(s.read(whole(s.name)), "A B C")
}

func TestBadAppendsStoreNothing(t *testing.T) {
	s := newSession(t)
	for text, bad := range map[string]*pb.ProposedMessage{
		"not a UUID":         {},
		"content-type":       {Id: kurrentdb.UUID(firn.NewID())},
		"has no id":          {Id: kurrentdb.UUID(firn.ID{}), Metadata: event("A", "").Metadata},
		"needs a type":       event("", ""),
		"the limit is 65536": event("Large", strings.Repeat("x", eventBytesMax+1)),
	} {
		_, err := s.tryAppend(s.name, anyState, event("A", ""), bad)
		s.fails(err, codes.InvalidArgument, text)
	}
	twice := event("A", "")
	_, err := s.tryAppend(s.name, anyState, twice, twice)
	s.fails(err, codes.InvalidArgument, "two events for stream")
	s.equal(s.append("$ce-"+s.name, anyState, event("A", "")), codes.InvalidArgument)
	s.equal(s.append(s.name, -3, event("A", "")), codes.InvalidArgument)
	s.equal(s.read(whole(s.name)), "missing")
}

func TestAConstraintRefusesEachKindOfAppend(t *testing.T) {
	s := newSession(t)
	fold := fmt.Sprintf("{fold: %[1]s, category: %[1]s, initial: {n: 0}, on: {Debited: .n -= 1}, constraints: {no-overdraft: .n >= 0}}", s.name)
	must(s.native().Define(s.ctx, firn.FoldDefinition, s.name, []byte(fold), firn.None))
	stream := s.name + "-1"
	want := (&firn.ConstraintError{Name: "no-overdraft", Fold: s.name, Stream: stream}).Error()

	_, err := s.tryAppend(stream, anyState, event("Debited", "{}"))
	s.fails(err, codes.InvalidArgument, want)

	batch := must(s.streams.BatchAppend(s.ctx))
	_ = batch.Send(&pb.BatchAppendReq{CorrelationId: kurrentdb.UUID(firn.NewID()), Options: expecting(stream, anyState), ProposedMessages: []*pb.ProposedMessage{event("Debited", "{}")}, IsFinal: true}) // the answer has the error
	var bad pb.BadRequest
	s.equal(must(batch.Recv()).Error.GetDetails().UnmarshalTo(&bad), nil)
	s.equal(bad.Message, want)

	record := &pb.AppendRecord{Stream: stream, Data: []byte("{}"), Schema: &pb.SchemaInfo{Name: "Debited", Format: pb.SchemaFormat_SCHEMA_FORMAT_JSON}}
	v2 := pb.NewStreamsServiceClient(s.conn)
	_, err = v2.AppendRecords(s.ctx, &pb.AppendRecordsRequest{Records: []*pb.AppendRecord{record}})
	s.fails(err, codes.InvalidArgument, want)

	session := must(v2.AppendSession(s.ctx))
	_ = session.Send(&pb.AppendRequest{Stream: stream, Records: []*pb.AppendRecord{record}}) // the answer has the error
	_, err = session.CloseAndRecv()
	s.fails(err, codes.InvalidArgument, want)
	s.equal(s.read(whole(stream)), "missing")
}

func TestTrailersCarryAnyName(t *testing.T) {
	s := newSession(t)
	var trailer metadata.MD
	_, err := s.streams.Delete(s.ctx, &pb.DeleteReq{Options: expecting("größe", 3)}, grpc.Trailer(&trailer))
	s.fails(err, codes.FailedPrecondition, "größe")
	s.equal(trailer["stream-name"], "[gr%C3%B6%C3%9Fe]")
	s.equal(trailer["actual-version"], "[-1]")
}

func TestBatchAppendKeepsTheOrder(t *testing.T) {
	s := newSession(t)
	call := must(s.streams.BatchAppend(s.ctx))
	send := func(id byte, o *pb.WriteOptions, typ string, final bool) {
		call.Send(&pb.BatchAppendReq{CorrelationId: kurrentdb.UUID(firn.ID{id}), Options: o, ProposedMessages: []*pb.ProposedMessage{event(typ, "")}, IsFinal: final})
	}
	send(2, expecting(s.name, 1), "C", false)
	send(0, expecting(s.name, noStream), "A", true)
	send(1, expecting(s.name, 0), "B", true)
	send(2, nil, "D", true)
	send(3, expecting(s.name, 0), "Late", true)
	send(4, nil, "WithoutOptions", true)
	send(5, expecting(s.name, anyState), "Unfinished", false)
	call.CloseSend()
	var details [5]string
	for range details {
		r := must(call.Recv())
		details[must(kurrentdb.ParseID(r.CorrelationId))[0]] = string(r.Error.GetDetails().MessageName())
	}
	s.equal(details, [5]string{3: "event_store.client.WrongExpectedVersion", 4: "event_store.client.BadRequest"})
	s.equal(s.read(whole(s.name)), "A B C D")
}

// Each append gets a context of its own for its deadline, and a large one is checked aside.
func TestBatchAppendKeepsTheOrderOfLargeAppendsWithDeadlines(t *testing.T) {
	const appends = 100
	s := newSession(t)
	call := must(s.streams.BatchAppend(s.ctx))
	for i := range appends {
		o := expecting(s.name, noStream)
		if i > 0 {
			o = expecting(s.name, int64(i-1))
		}
		o.Deadline = durationpb.New(time.Hour)
		data := strings.Repeat("1", 1+i%2*5000)
		s.equal(call.Send(&pb.BatchAppendReq{CorrelationId: kurrentdb.UUID(firn.NewID()), Options: o, ProposedMessages: []*pb.ProposedMessage{event("A", data)}, IsFinal: true}), nil)
	}
	for range appends {
		if r := must(call.Recv()); r.Error != nil {
			t.Fatal(r.Error.GetDetails().MessageName())
		}
	}
}

func TestAppendRecords(t *testing.T) {
	s := newSession(t)
	a, b, deleted, tombstoned := s.name+"a", s.name+"b", s.name+"d", s.name+"t"
	s.write(deleted, "X")
	s.delete(deleted)
	s.tombstone(tombstoned)
	var request pb.AppendRecordsRequest
	check := func(stream string, state int64) {
		request.Checks = append(request.Checks, &pb.ConsistencyCheck{StreamState: &pb.ConsistencyCheck_StreamStateCheck{Stream: stream, ExpectedState: state}})
	}
	for i, stream := range []string{a, b, a} {
		schema := &pb.SchemaInfo{Name: fmt.Sprint("R", i), Format: pb.SchemaFormat_SCHEMA_FORMAT_JSON}
		request.Records = append(request.Records, &pb.AppendRecord{Stream: stream, Schema: schema})
	}
	check(a, noStream)
	v2 := pb.NewStreamsServiceClient(s.conn)
	s.equal(must(v2.AppendRecords(s.ctx, &request)).Revisions[0].Revision, 1)

	for _, stream := range []string{b, deleted, tombstoned, s.name + "missing"} {
		check(stream, streamExists)
	}
	violations := func(c *grpc.ClientConn) map[int32]int64 {
		_, err := pb.NewStreamsServiceClient(c).AppendRecords(s.ctx, &request)
		var details pb.AppendConsistencyViolationErrorDetails
		s.equal(status.Convert(err).Proto().Details[1].UnmarshalTo(&details), nil)
		actual := map[int32]int64{}
		for _, v := range details.Violations {
			actual[v.CheckIndex] = v.StreamState.ActualState
		}
		return actual
	}
	s.equal(violations(s.conn), map[int]int{0: 1, 2: -5, 3: -6, 4: -1})
	java := must(grpc.NewClient(s.conn.Target(), grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithUserAgent("grpc-java-netty")))
	defer java.Close()
	s.equal(violations(java), map[int]int{0: 1, 2: -1, 3: -1, 4: -1})
	s.equal(s.read(all(0, &pb.FilterOptions_Expression{Prefix: []string{a, b}})), "R0 R1 R2")
}

func TestTagsAreInTheMetadata(t *testing.T) {
	s := newSession(t)
	db := s.native()
	for i, given := range []string{`{ "$tags": ["a:1", "b:2"] }`, `{"$tags":"a:1,b:2"}`} {
		tagged := event("A", "1")
		tagged.CustomMetadata = []byte(given)
		s.equal(s.append(s.name, anyState, tagged), fmt.Sprint("at ", i))
		s.equal(string(s.firstEvent(from(s.name, uint64(i))).Event.CustomMetadata), given)
	}
	for e, err := range db.Read(s.ctx, firn.Query{Stream: s.name}) {
		s.equal(must(e, err).Tags, "[a:1 b:2]")
	}
	must(db.Append(s.ctx, firn.To(s.name, firn.Any, firn.Draft{Type: "B", Tags: []string{"c:3"}, Metadata: []byte(`{"by":"ann"}`)})))
	s.equal(string(s.firstEvent(from(s.name, 2)).Event.CustomMetadata), `{"by":"ann","$tags":["c:3"]}`)

	bad := event("A", "1")
	bad.CustomMetadata = []byte(`{"$tags":[1]}`)
	_, err := s.tryAppend(s.name, anyState, bad)
	s.fails(err, codes.InvalidArgument, "$tags[0] is 1")
}

func (s *session) appendInBatch(stream string, state int64, events ...*pb.ProposedMessage) *pb.BatchAppendResp {
	call := must(s.streams.BatchAppend(s.ctx))
	s.equal(call.Send(&pb.BatchAppendReq{CorrelationId: kurrentdb.UUID(firn.NewID()), Options: expecting(stream, state), ProposedMessages: events, IsFinal: true}), nil)
	return must(call.Recv())
}

// appendRecords appends a record to each of some streams.
func (s *session) appendRecords(checks map[string]int64, streams ...string) (*pb.AppendRecordsResponse, error) {
	var request pb.AppendRecordsRequest
	for stream, state := range checks {
		request.Checks = append(request.Checks, &pb.ConsistencyCheck{StreamState: &pb.ConsistencyCheck_StreamStateCheck{Stream: stream, ExpectedState: state}})
	}
	for _, stream := range streams {
		request.Records = append(request.Records, &pb.AppendRecord{Stream: stream, Schema: &pb.SchemaInfo{Name: "R", Format: pb.SchemaFormat_SCHEMA_FORMAT_JSON}})
	}
	return pb.NewStreamsServiceClient(s.conn).AppendRecords(s.ctx, &request)
}

// violations returns the expected and the actual state of each stream that an error lists.
func (s *session) violations(err error) map[string]string {
	var details pb.AppendConsistencyViolationErrorDetails
	s.equal(status.Convert(err).Proto().Details[1].UnmarshalTo(&details), nil)
	states := map[string]string{}
	for _, v := range details.Violations {
		states[v.StreamState.Stream] = fmt.Sprint(v.StreamState.ExpectedState, v.StreamState.ActualState)
	}
	return states
}

func TestATombstoneIsAViolationWithoutACheck(t *testing.T) {
	s := newSession(t)
	a, b := s.name+"a", s.name+"b"
	s.tombstone(a)
	s.tombstone(b)
	_, err := s.appendRecords(nil, s.name, a, b, a)
	s.equal(s.violations(err), map[string]string{a: "-2 -6", b: "-2 -6"})
	s.equal(s.read(whole(s.name)), "missing")
}

// Clients word the errors for sizes themselves, and would call the number of events one of bytes.
func TestTooManyEventsAreNoSize(t *testing.T) {
	s := newSession(t)
	const want = "the append has more than 4096 events; split it"
	events := slices.Repeat([]*pb.ProposedMessage{event("A", "")}, 4097)

	call := must(s.streams.Append(s.ctx))
	_ = call.Send(&pb.AppendReq{Options: expecting(s.name, anyState)}) // the answer has the error
	for _, e := range events {
		_ = call.Send(&pb.AppendReq{ProposedMessage: e}) // likewise
	}
	_, err := call.CloseAndRecv()
	s.fails(err, codes.InvalidArgument, want)
	s.equal(call.Trailer()["exception"], "[]")

	var bad pb.BadRequest
	s.equal(s.appendInBatch(s.name, anyState, events...).Error.GetDetails().UnmarshalTo(&bad), nil)
	s.equal(bad.Message, want)

	_, err = s.appendRecords(nil, slices.Repeat([]string{s.name}, len(events))...)
	s.fails(err, codes.InvalidArgument, want)
	s.equal(status.Convert(err).Details(), "[]")
}
