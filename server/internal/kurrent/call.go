package kurrent

import (
	"context"
	"slices"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/tap"

	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/internal/fair"
	"github.com/firndb/firn/server/internal/usage"
)

// asStreams registers unary methods as streams, which they are on the wire. Otherwise gRPC would read
// their requests before the caller is authenticated and has its turn.
type asStreams struct{ *grpc.Server }

func (s asStreams) RegisterService(unary *grpc.ServiceDesc, server any) {
	service := grpc.ServiceDesc{ServiceName: unary.ServiceName, HandlerType: unary.HandlerType, Streams: slices.Clone(unary.Streams)}
	for _, m := range unary.Methods {
		service.Streams = append(service.Streams, grpc.StreamDesc{StreamName: m.MethodName, ServerStreams: true, Handler: func(server any, stream grpc.ServerStream) error {
			response, err := m.Handler(server, stream.Context(), stream.RecvMsg, nil)
			if err != nil {
				return err
			}
			return stream.SendMsg(response)
		}})
	}
	s.Server.RegisterService(&service, server)
}

// manyCalls is the number of open calls from which each waits for a turn before it starts.
const manyCalls = 256

func (d *Door) call(server any, stream grpc.ServerStream, info *grpc.StreamServerInfo, handle grpc.StreamHandler) (err error) {
	ctx, method := stream.Context(), info.FullMethod
	var meter *usage.Meter
	bytesMax := smallMessageBytes
	// Clients make these two calls without credentials.
	if method != pb.Gossip_Read_FullMethodName && method != pb.ServerFeatures_GetSupportedMethods_FullMethodName {
		if ctx, err = d.authenticate(ctx, header(ctx, "authorization"), connOf(ctx)); err != nil {
			return d.status(ctx, method, err)
		}
		meter, bytesMax = d.guard.Meter(ctx), messageBytesMax
		defer meter.Release()
	}
	meter.AddRequests(1)
	defer d.calls.Add(-1)
	if d.calls.Add(1) > manyCalls {
		_ = fair.Pass(ctx) // the handler meets the error too
	}
	stream = &callerStream{
		ServerStream: stream, raw: grpc.ServerTransportStreamFromContext(ctx).(rawStream), ctx: ctx, meter: meter,
		receiving: d.receiving, bytesMax: bytesMax, isDuplex: info.IsClientStream && info.IsServerStream,
	}
	if leader := d.forwardTo(ctx, method); leader != "" {
		return d.status(ctx, method, d.forwardStream(leader, method, stream))
	}
	return d.status(ctx, method, handle(server, stream))
}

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
