//go:build integration

package servertest_test

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb/persistentpb"
)

// kurrentDoor speaks KurrentDB's protocol, which has no conditions, schedules or queries by tags.
type kurrentDoor struct {
	conn  *grpc.ClientConn
	token string
}

// kurrentTypeFilter is one of the ways in which KurrentDB's clients select a type.
type kurrentTypeFilter string

const (
	typeByView    kurrentTypeFilter = "by-view"
	typeByPrefix  kurrentTypeFilter = "by-prefix"
	typeByRegex   kurrentTypeFilter = "by-regex"   // that only lists the name
	typeByPattern kurrentTypeFilter = "by-pattern" // a regular expression that is no list
	typeExcluded  kurrentTypeFilter = "excluded"   // all other types
)

// kurrentSource returns the stream or view with the selected events, or else a filter for $all.
func (s eventSelection) kurrentSource() (*pb.StreamIdentifier, *pb.FilterOptions) {
	switch {
	case s.stream != "":
		return kurrentName(s.stream), nil
	case s.category != "":
		return kurrentName("$ce-" + s.category), nil
	case s.prefix != "":
		return nil, &pb.FilterOptions{StreamIdentifier: &pb.FilterOptions_Expression{Prefix: []string{s.prefix}}}
	case s.typeFilter == typeByView:
		return kurrentName("$et-" + s.typ), nil
	case s.typeFilter == typeByPrefix:
		return nil, &pb.FilterOptions{EventType: &pb.FilterOptions_Expression{Prefix: []string{s.typ}}}
	case s.typeFilter != "":
		format := map[kurrentTypeFilter]string{typeByRegex: `^%s$`, typeByPattern: `^\d*%s$`, typeExcluded: `^(?!%s$)`}[s.typeFilter]
		return nil, &pb.FilterOptions{EventType: &pb.FilterOptions_Expression{Regex: fmt.Sprintf(format, s.typ)}}
	}
	return nil, nil
}

func kurrentName(stream string) *pb.StreamIdentifier {
	return &pb.StreamIdentifier{StreamName: []byte(stream)}
}

func (d kurrentDoor) signedIn(ctx context.Context) context.Context {
	return metadata.AppendToOutgoingContext(ctx, "authorization", "Bearer "+d.token)
}

// kindOfStatus gives an error of gRPC one of Firn's kinds.
func kindOfStatus(err error) error {
	s, _ := status.FromError(err)
	kind, known := map[codes.Code]firn.Kind{
		codes.Unavailable: firn.ErrUnavailable, codes.Canceled: firn.ErrUnavailable, codes.DeadlineExceeded: firn.ErrTimeout,
		codes.PermissionDenied: firn.ErrForbidden, codes.Unauthenticated: firn.ErrUnauthenticated,
		codes.NotFound: firn.ErrNotFound, codes.AlreadyExists: firn.ErrAlreadyExists,
	}[s.Code()]
	switch {
	case s.Message() == "Leader info available":
		kind = firn.ErrNotLeader
	case strings.HasSuffix(s.Message(), "is deleted."):
		kind = firn.ErrTombstoned
	case s.Code() == codes.InvalidArgument && strings.Contains(s.Message(), "restore"):
		kind = firn.ErrOtherHistory
	case !known:
		return err
	}
	return firn.Errorf(kind, "%v", err)
}

func (d kurrentDoor) append(ctx context.Context, writes []firn.Write) error {
	call, err := pb.NewStreamsClient(d.conn).Append(d.signedIn(ctx))
	if err != nil {
		return kindOfStatus(err)
	}
	// If Send fails, the reason comes with the answer.
	_ = call.Send(&pb.AppendReq{Options: &pb.WriteOptions{StreamIdentifier: kurrentName(writes[0].Stream), Any: &pb.Empty{}}})
	for _, draft := range writes[0].Drafts {
		m := &pb.ProposedMessage{Id: kurrentdb.UUID(draft.ID), Data: draft.Data, Metadata: map[string]string{"type": draft.Type, "content-type": firn.JSON}}
		if draft.Tags != nil {
			m.CustomMetadata, _ = json.Marshal(jsonObject{"$tags": draft.Tags}) // strings cannot fail
		}
		_ = call.Send(&pb.AppendReq{ProposedMessage: m})
	}
	answer, err := call.CloseAndRecv()
	if err == nil && answer.Success == nil {
		return firn.Errorf(firn.ErrConflict, "%v", answer)
	}
	return kindOfStatus(err)
}

// change deletes or tombstones a stream.
func (d kurrentDoor) change(ctx context.Context, _ firn.ID, stream string, change firn.Life) error {
	remove := pb.NewStreamsClient(d.conn).Delete
	if change == (firn.Tombstone{}) {
		remove = pb.NewStreamsClient(d.conn).Tombstone
	}
	_, err := remove(d.signedIn(ctx), &pb.DeleteReq{Options: &pb.WriteOptions{StreamIdentifier: kurrentName(stream), Any: &pb.Empty{}}})
	return kindOfStatus(err)
}

func (d kurrentDoor) read(ctx context.Context, s eventSelection) (got []givenEvent, err error) {
	err = d.receive(ctx, &pb.ReadReq_Options{Count: new(uint64(1 << 20))}, s, nil, func(e givenEvent) bool {
		got = append(got, e)
		return true
	})
	if err == io.EOF {
		return got, nil
	}
	return got, err
}

func (d kurrentDoor) subscribe(ctx context.Context, s eventSelection, after doorCheckpoint, yield func(givenEvent) bool) error {
	return d.receive(ctx, &pb.ReadReq_Options{Subscription: &pb.Empty{}}, s, after.at, yield)
}

// receive completes the options of a read or a subscription, and yields what it gets.
func (d kurrentDoor) receive(ctx context.Context, o *pb.ReadReq_Options, s eventSelection, after *uint64, yield func(givenEvent) bool) error {
	stream, filter := s.kurrentSource()
	o.ResolveLinks, o.Filter = true, filter
	switch {
	case stream != nil && after != nil:
		o.Stream = &pb.StreamOptions{StreamIdentifier: stream, Revision: after}
	case stream != nil:
		o.Stream = &pb.StreamOptions{StreamIdentifier: stream, Start: &pb.Empty{}}
	case after != nil:
		o.All = &pb.ReadReq_AllOptions{Position: &pb.Position{CommitPosition: *after, PreparePosition: *after}}
	default:
		o.All = &pb.ReadReq_AllOptions{Start: &pb.Empty{}}
	}
	call, err := pb.NewStreamsClient(d.conn).Read(d.signedIn(ctx), &pb.ReadReq{Options: o})
	for more := true; more && err == nil; {
		var m *pb.ReadResp
		switch m, err = call.Recv(); {
		case m.GetCaughtUp() != nil:
			more = yield(givenEvent{caughtUp: true})
		case m.GetEvent() != nil && !strings.HasPrefix(m.Event.Event.GetMetadata()["type"], "$"): // admins also get changes of streams
			more = yield(givenOfKurrent(m.Event, stream != nil))
		}
	}
	return kindOfStatus(err)
}

func givenOfKurrent(e *pb.ReadEvent, byRevision bool) givenEvent {
	own := cmp.Or(e.Link, e.Event)
	at := own.CommitPosition
	if byRevision {
		at = own.StreamRevision
	}
	return givenOf(e.Event.GetMetadata()["type"], e.Event.GetData(), at)
}

func (d kurrentDoor) createGroup(ctx context.Context, name string, s eventSelection) error {
	o := &persistentpb.CreateReq_Options{GroupName: name, Settings: &persistentpb.Settings{ResolveLinks: true, MaxRetryCount: 1000}}
	if stream, filter := s.kurrentSource(); stream != nil {
		o.Stream = &pb.StreamOptions{StreamIdentifier: stream, Start: &pb.Empty{}}
	} else {
		o.All = &persistentpb.CreateReq_AllOptions{Start: &pb.Empty{}, Filter: filter}
	}
	_, err := persistentpb.NewPersistentSubscriptionsClient(d.conn).Create(d.signedIn(ctx), &persistentpb.CreateReq{Options: o})
	return kindOfStatus(err)
}

func (d kurrentDoor) consume(ctx context.Context, name string, s eventSelection, answer func(givenEvent) firn.Outcome) error {
	ctx, hangUp := context.WithCancel(d.signedIn(ctx))
	defer hangUp()
	call, err := persistentpb.NewPersistentSubscriptionsClient(d.conn).Read(ctx)
	if err != nil {
		return kindOfStatus(err)
	}
	o := &persistentpb.ReadReq_Options{GroupName: name, BufferSize: 10}
	if o.StreamIdentifier, _ = s.kurrentSource(); o.StreamIdentifier == nil {
		o.All = &pb.Empty{}
	}
	_ = call.Send(&persistentpb.ReadReq{Options: o}) // if Send fails, Recv has the reason
	for {
		m, err := call.Recv()
		if err != nil {
			return kindOfStatus(err)
		}
		if m.Event == nil {
			continue
		}
		ids := []*pb.UUID{cmp.Or(m.Event.Link, m.Event.Event).Id}
		switch answer(givenOfKurrent(m.Event, false)) {
		case firn.Ack:
			_ = call.Send(&persistentpb.ReadReq{Ack: &persistentpb.ReadReq_Ack{Ids: ids}})
		case firn.Park:
			_ = call.Send(&persistentpb.ReadReq{Nack: &persistentpb.ReadReq_Nack{Ids: ids, Action: persistentpb.ReadReq_Nack_Park}})
		default:
			return nil
		}
	}
}
