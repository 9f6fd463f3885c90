package kurrent

import (
	"errors"

	"google.golang.org/genproto/googleapis/rpc/errdetails"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/protoadapt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
)

// statusV2 returns an error with the details of the protocol's second version, or
// nil if there are none for it.
func (d *Door) statusV2(method string, err error) error {
	if size, ok := errors.AsType[*sizeError](err); ok && size.event.IsZero() {
		return detailed(codes.Aborted, "streams", "APPEND_TRANSACTION_SIZE_EXCEEDED", err,
			&pb.AppendTransactionSizeExceededErrorDetails{Size: int32(size.size), MaxSize: int32(size.max)})
	} else if ok {
		return detailed(codes.InvalidArgument, "streams", "APPEND_RECORD_SIZE_EXCEEDED", err,
			&pb.AppendRecordSizeExceededErrorDetails{Stream: size.stream, RecordId: size.event.String(), Size: int32(size.size), MaxSize: int32(size.max)})
	}
	switch e, ok := errors.AsType[*firn.Error](err); {
	case !ok:
	case e.Conflict != nil:
		return detailed(codes.FailedPrecondition, "streams", "STREAM_REVISION_CONFLICT", err, &pb.StreamRevisionConflictErrorDetails{
			Stream: e.Stream, ExpectedRevision: stateNumber(e.Conflict.Expected), ActualRevision: stateNumber(e.Conflict.Actual),
		})
	case e.Kind == firn.ErrTombstoned:
		return detailed(codes.FailedPrecondition, "streams", "STREAM_TOMBSTONED", err, &pb.StreamTombstonedErrorDetails{Stream: e.Stream})
	case e.Kind == firn.ErrForbidden:
		return detailed(codes.PermissionDenied, "server", "ACCESS_DENIED", err, &pb.AccessDeniedErrorDetails{Operation: method})
	case e.Kind == firn.ErrNotLeader:
		if leader := endPoint(d.guard.LeaderAddress(DoorName)); leader != nil {
			return detailed(codes.FailedPrecondition, "server", "NOT_LEADER_NODE", err, &pb.NotLeaderNodeErrorDetails{
				CurrentLeader: &pb.NotLeaderNodeErrorDetails_NodeInfo{Host: leader.Address, Port: int32(leader.Port)},
			})
		}
	}
	return nil
}

// detailed puts the detail last, because the Node.js client sees only the last one.
func detailed(code codes.Code, domain, reason string, cause error, detail protoadapt.MessageV1) error {
	s, err := status.New(code, cause.Error()).WithDetails(&errdetails.ErrorInfo{Domain: domain, Reason: reason}, detail)
	if err != nil {
		return status.Error(code, cause.Error())
	}
	return s.Err()
}
