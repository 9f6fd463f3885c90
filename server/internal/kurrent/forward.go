package kurrent

import (
	"context"
	"io"
	"net"
	"strings"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/metadata"

	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb/userspb"
	"github.com/firndb/firn/server/internal/security"
)

// forwarded has the methods that clients expect every node to answer, though only
// the leader can. Other nodes pass them on with the caller's own credentials.
var forwarded = map[string]bool{
	pb.Streams_Append_FullMethodName:               true,
	pb.Streams_BatchAppend_FullMethodName:          true,
	pb.Streams_Delete_FullMethodName:               true,
	pb.Streams_Tombstone_FullMethodName:            true,
	pb.StreamsService_AppendSession_FullMethodName: true,
	pb.StreamsService_AppendRecords_FullMethodName: true,
	pb.Operations_StartScavenge_FullMethodName:     true,
	pb.Operations_StopScavenge_FullMethodName:      true,
	userspb.Users_Delete_FullMethodName:            true,
	userspb.Users_Disable_FullMethodName:           true,
	userspb.Users_Enable_FullMethodName:            true,
}

// forwardTo returns the address to pass a call on to, or "" to answer it here.
func (d *Door) forwardTo(ctx context.Context, method string) string {
	if !forwarded[method] {
		return ""
	}
	leader := d.guard.LeaderAddress(DoorName)
	// A client's certificate cannot be passed on.
	if leader == "" || strings.EqualFold(header(ctx, "requires-leader"), "true") || security.CertificateUser(connOf(ctx).tls) != "" {
		return ""
	}
	return leader
}

// forwardedContext requires the leader, so that a call is passed on only once.
func forwardedContext(ctx context.Context) context.Context {
	return metadata.AppendToOutgoingContext(ctx, "requires-leader", "true", "authorization", header(ctx, "authorization"))
}

func (d *Door) forwardStream(leader, method string, in grpc.ServerStream) error {
	c, err := d.leaders.connect(leader, &d.o)
	if err != nil {
		return err
	}
	ctx, cancel := d.untilStopping(in.Context())
	defer cancel()
	out, err := c.NewStream(forwardedContext(ctx), &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, method)
	if err != nil {
		return err
	}
	go func() {
		// Closing commits an append, so a request that broke off is canceled instead.
		if relay(in.RecvMsg, out.SendMsg) == io.EOF {
			out.CloseSend()
		} else {
			cancel()
		}
	}()
	err = relay(out.RecvMsg, in.SendMsg)
	switch {
	case err == io.EOF:
		return nil
	case ctx.Err() != nil:
		return ctx.Err()
	}
	in.SetTrailer(out.Trailer())
	return err
}

func relay(receive, send func(any) error) error {
	for {
		var m encoded
		if err := receive(&m); err != nil {
			return err
		}
		if err := send(&m); err != nil {
			return err
		}
	}
}

// leaders has a connection for each node that calls were passed on to.
type leaders struct {
	mu    sync.Mutex
	conns map[string]*grpc.ClientConn
}

func (l *leaders) connect(address string, o *Options) (*grpc.ClientConn, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if c := l.conns[address]; c != nil {
		return c, nil
	}
	retry := backoff.DefaultConfig
	retry.BaseDelay, retry.MaxDelay = 100*time.Millisecond, time.Second
	c, err := grpc.NewClient("passthrough:///"+address,
		grpc.WithContextDialer(o.dialLeader), grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: retry, MinConnectTimeout: handshakeTimeout}),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 10 * time.Second}),
		grpc.WithDefaultCallOptions(grpc.ForceCodecV2(messageCodec)))
	if err != nil {
		return nil, err
	}
	if l.conns == nil {
		l.conns = map[string]*grpc.ClientConn{}
	}
	l.conns[address] = c
	return c, nil
}

func (l *leaders) close() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, c := range l.conns {
		c.Close()
	}
}

// dialLeader sets up TLS itself, so that each connection uses the latest authorities.
func (o *Options) dialLeader(ctx context.Context, address string) (net.Conn, error) {
	c, err := o.Dial(ctx, address)
	if err != nil || o.TLS == nil {
		return c, err
	}
	config := o.DialTLS()
	config.Certificates = nil // the calls are the client's, not this node's
	c, _, err = credentials.NewTLS(config).ClientHandshake(ctx, address, c)
	return c, err
}
