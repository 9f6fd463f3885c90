package kurrent

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strconv"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb/persistentpb"
)

// exception is an error that clients recognise by its trailers. The Python client
// looks for phrases in the message instead; comments mark them.
type exception struct {
	code     codes.Code
	name     string // "": there are no trailers
	message  string
	trailers []string // further keys and values
}

func (e *exception) Error() string { return e.message }

// Clients take Unavailable and Internal as a reason to look for another node.
var codeOfKind = map[firn.Kind]codes.Code{
	firn.ErrInvalid: codes.InvalidArgument, firn.ErrTooLarge: codes.InvalidArgument, firn.ErrOtherHistory: codes.InvalidArgument,
	firn.ErrNotFound: codes.NotFound, firn.ErrAlreadyExists: codes.AlreadyExists,
	firn.ErrUnavailable: codes.Unavailable, firn.ErrNotLeader: codes.Unavailable,
	firn.ErrBusy: codes.Unavailable, firn.ErrUnknown: codes.Unavailable,
	firn.ErrNoSpace: codes.ResourceExhausted, firn.ErrTimeout: codes.DeadlineExceeded,
	firn.ErrUnauthenticated: codes.Unauthenticated, firn.ErrUnsupported: codes.Unimplemented,
	firn.ErrDamaged: codes.DataLoss, firn.ErrInternal: codes.Internal,
}

var errStopping = firn.Errorf(firn.ErrUnavailable, "this node is stopping; use another node, or try again later")

// status returns the gRPC status for the error of a call, and sets its trailers.
func (d *Door) status(ctx context.Context, method string, err error) error {
	if _, ready := status.FromError(err); ready {
		return err
	}
	x := d.exceptionOf(err)
	isInfo := method == persistentpb.PersistentSubscriptions_List_FullMethodName || method == persistentpb.PersistentSubscriptions_GetInfo_FullMethodName
	if isInfo && errors.Is(err, firn.ErrNotLeader) {
		x.code, x.message = codes.Unavailable, "Server Is Not Ready" // for Python, which takes NotFound as an empty list
	}
	var detailed error
	if strings.HasPrefix(method, "/"+pb.StreamsService_ServiceDesc.ServiceName) {
		// Clients move to the leader only on the trailers, also after these calls.
		if detailed = d.statusV2(method, err); detailed != nil && !errors.Is(err, firn.ErrNotLeader) {
			return detailed
		}
	}
	if x.name != "" {
		pairs := []string{"exception", x.name}
		for _, text := range x.trailers {
			pairs = append(pairs, headerText(text))
		}
		grpc.SetTrailer(ctx, metadata.Pairs(pairs...))
	}
	if detailed != nil {
		return detailed
	}
	return status.Error(x.code, x.message)
}

// headerText percent-encodes a text that a header cannot carry.
func headerText(text string) string {
	if strings.TrimSpace(text) != text || strings.ContainsFunc(text, func(r rune) bool { return r < ' ' || r > '~' }) {
		return url.PathEscape(text)
	}
	return text
}

func (d *Door) exceptionOf(err error) *exception {
	if errors.Is(err, context.Canceled) && d.stopping.Err() != nil {
		err = errStopping
	}
	if x, ok := errors.AsType[*exception](err); ok {
		return x
	}
	if size, ok := errors.AsType[*sizeError](err); ok {
		return &exception{codes.InvalidArgument, "maximum-append-size-exceeded", size.Error(), []string{"maximum-append-size", strconv.Itoa(size.max)}}
	}
	e, ok := errors.AsType[*firn.Error](err)
	if !ok {
		return &exception{code: status.FromContextError(err).Code(), message: err.Error()}
	}
	switch {
	case e.Conflict != nil:
		expected, actual := fmt.Sprint(stateNumber(e.Conflict.Expected)), fmt.Sprint(stateNumber(e.Conflict.Actual))
		message := fmt.Sprintf("WrongExpectedVersion: %s. Stream: %s, Expected version: %s, Actual version: %s", e.Message, e.Stream, expected, actual) // for Python
		return &exception{codes.FailedPrecondition, "wrong-expected-version", message,
			[]string{"stream-name", e.Stream, "expected-version", expected, "actual-version", actual}}
	case e.Kind == firn.ErrTombstoned || e.Kind == firn.ErrDeleted:
		message := fmt.Sprintf("Event stream '%s' is deleted.", e.Stream) // for Python and Go
		return &exception{codes.FailedPrecondition, "stream-deleted", message, []string{"stream-name", e.Stream}}
	case e.Kind == firn.ErrForbidden:
		return &exception{codes.PermissionDenied, "access-denied", e.Message, nil}
	case e.Kind == firn.ErrUnavailable && e.Final: // neither another node nor a retry would help
		return &exception{code: codes.FailedPrecondition, message: e.Message}
	case e.Kind == firn.ErrNotLeader:
		if leader := endPoint(d.guard.LeaderAddress(DoorName)); leader != nil {
			return &exception{codes.NotFound, "not-leader", "Leader info available", // for Python
				[]string{"leader-endpoint-host", leader.Address, "leader-endpoint-port", fmt.Sprint(leader.Port)}}
		}
	}
	if code, ok := codeOfKind[e.Kind]; ok {
		return &exception{code: code, message: e.Message}
	}
	return &exception{code: codes.FailedPrecondition, message: e.Message}
}

// endPoint returns nil if the address is not host:port.
func endPoint(address string) *pb.EndPoint {
	host, port, _ := net.SplitHostPort(address)
	number, err := strconv.ParseUint(port, 10, 16)
	if err != nil {
		return nil
	}
	return &pb.EndPoint{Address: host, Port: uint32(number)}
}

func invalid(format string, args ...any) error { return firn.Errorf(firn.ErrInvalid, format, args...) }

func unsupported(format string, args ...any) error {
	return firn.Errorf(firn.ErrUnsupported, format, args...)
}

// isMissing reports whether an error says that a stream was never written or is
// deleted. KurrentDB's readers cannot tell the two apart.
func isMissing(err error) bool {
	return errors.Is(err, firn.ErrNotFound) || errors.Is(err, firn.ErrDeleted)
}
