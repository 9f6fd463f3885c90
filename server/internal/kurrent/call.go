package kurrent

import (
	"context"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/tap"

	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/internal/fair"
	"github.com/firndb/firn/server/internal/usage"
)

func (d *Door) unaryCall(ctx context.Context, request any, info *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (response any, err error) {
	method := info.FullMethod
	var meter *usage.Meter
	// Clients make these two calls without credentials.
	if method != pb.Gossip_Read_FullMethodName && method != pb.ServerFeatures_GetSupportedMethods_FullMethodName {
		if ctx, err = d.authenticate(ctx, header(ctx, "authorization"), connOf(ctx)); err != nil {
			return nil, d.status(ctx, method, err)
		}
		meter = d.guard.Meter(ctx)
		defer meter.Release()
	}
	_ = fair.Pass(ctx) // the handler meets the error too
	meter.AddRequests(1)
	meter.AddReceived(messageBytes(request))
	if leader := d.forwardTo(ctx, method); leader != "" {
		response, err = d.forwardUnary(ctx, leader, method, request)
	} else {
		response, err = handle(ctx, request)
	}
	meter.AddSent(messageBytes(response))
	return response, d.status(ctx, method, err)
}

func (d *Door) streamCall(server any, stream grpc.ServerStream, info *grpc.StreamServerInfo, handle grpc.StreamHandler) error {
	ctx, method := stream.Context(), info.FullMethod
	ctx, err := d.authenticate(ctx, header(ctx, "authorization"), connOf(ctx))
	if err != nil {
		return d.status(ctx, method, err)
	}
	meter := d.guard.Meter(ctx)
	defer meter.Release()
	meter.AddRequests(1)
	_ = fair.Pass(ctx) // the handler meets the error too
	stream = &callerStream{ServerStream: stream, ctx: ctx, meter: meter}
	if leader := d.forwardTo(ctx, method); leader != "" {
		return d.status(ctx, method, d.forwardStream(leader, method, stream))
	}
	return d.status(ctx, method, handle(server, stream))
}

// callerStream is a stream whose context has the caller, and whose messages count as its load.
type callerStream struct {
	grpc.ServerStream
	ctx   context.Context
	meter *usage.Meter

	inTurn int // bytes received since its last turn
}

func (s *callerStream) Context() context.Context { return s.ctx }

func header(ctx context.Context, name string) string {
	if values := metadata.ValueFromIncomingContext(ctx, name); len(values) > 0 {
		return values[0]
	}
	return ""
}

func connOf(ctx context.Context) *conn {
	p, _ := peer.FromContext(ctx)
	return p.AuthInfo.(*conn)
}

type abortKey struct{}

// withAbort lets a handler cancel its own call. Nothing else interrupts a handler
// that waits for its client.
func withAbort(ctx context.Context, _ *tap.Info) (context.Context, error) {
	ctx, cancel := context.WithCancel(ctx)
	return context.WithValue(ctx, abortKey{}, cancel), nil
}

// abortIfStalled cancels a call unless the timer is stopped in time.
func abortIfStalled(ctx context.Context) *time.Timer {
	return time.AfterFunc(stallTimeout, ctx.Value(abortKey{}).(context.CancelFunc))
}
