package kurrent

import (
	"io"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
)

// streamsV2 is the service StreamsService: atomic appends to several streams.
type streamsV2 struct{ *Door }

func (s streamsV2) AppendSession(call pb.StreamsService_AppendSessionServer) error {
	ctx := call.Context()
	t := s.newTransaction(ctx)
	defer t.release()
	if err := t.receiveSession(call); err != nil {
		return err
	}
	if len(t.writes) == 0 {
		return status.Error(codes.FailedPrecondition, "the session has no request; send one for each stream")
	}
	done, err := t.commit(ctx)
	if err != nil {
		return err
	}
	positions, err := s.positions(ctx)
	if err != nil {
		return err
	}
	r := &pb.AppendSessionResponse{Position: int64(positions.Shown(done.Position))}
	for _, w := range done.Writes {
		r.Output = append(r.Output, &pb.AppendResponse{
			Stream: w.Stream, StreamRevision: int64(w.LastRevision), Position: new(int64(positions.Shown(w.LastPosition))),
		})
	}
	return call.SendAndClose(r)
}

func (t *transaction) receiveSession(call pb.StreamsService_AppendSessionServer) error {
	defer abortIfStalled(call.Context()).Stop()
	named := map[string]bool{}
	for {
		m, err := call.Recv()
		if err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		if named[m.Stream] {
			return detailed(codes.Aborted, "streams", "STREAM_ALREADY_IN_APPEND_SESSION",
				invalid("the stream %.64q is in two requests of the session; put its records into one", m.Stream),
				&pb.StreamAlreadyInAppendSessionErrorDetails{Stream: m.Stream})
		}
		named[m.Stream] = true
		if err := t.addRequest(m); err != nil {
			return err
		}
	}
}

func (t *transaction) addRequest(m *pb.AppendRequest) (err error) {
	if len(m.Records) == 0 {
		return invalid("the request for stream %.64q has no records; to check a stream without writing it, use AppendRecords", m.Stream)
	}
	expect := firn.Any
	if m.ExpectedRevision != nil {
		if expect, err = parseState(*m.ExpectedRevision); err != nil {
			return err
		}
	}
	err = t.begin(m.Stream, expect)
	for i := 0; i < len(m.Records) && err == nil; i++ {
		err = t.addRecord(m.Records[i])
	}
	return err
}
