package kurrent

import (
	"context"
	"crypto/tls"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/keepalive"

	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb/persistentpb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb/projectionspb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb/userspb"
	"github.com/firndb/firn/internal/fair"
	"github.com/firndb/firn/server/internal/service"
	"github.com/firndb/firn/server/wire"
)

// DoorName is the name under which nodes tell each other this door's address.
const DoorName = "kurrentdb"

const (
	messageBytesMax  = 17 << 20  // as in KurrentDB's clients
	appendingMax     = 128 << 20 // bytes of all appends that are not answered yet
	callsMax         = 4096      // on one connection
	handshakeTimeout = 5 * time.Second
	stallTimeout     = 2 * time.Minute // to send a whole append

	// Calls on a worker find a stack that has already grown. Further calls get new
	// goroutines.
	workers = 256
)

// Options configure a door. Only the TLS fields and ShowDeleted may be left out.
type Options struct {
	Limits         wire.Limits
	MaxConnections int
	TLS            *tls.Config // with GetConfigForClient; nil: no TLS
	Logger         *slog.Logger

	ShowDeleted bool // $all has soft-deleted and expired events until a scavenge; see also FollowsAll

	// How this node reaches the leader's door, and verifies that it is a node's.
	Dial    func(ctx context.Context, address string) (net.Conn, error)
	DialTLS func() *tls.Config
}

// Door answers KurrentDB's clients on one port.
type Door struct {
	// Set by Serve, then only read.
	guard    service.Guard
	lookup   // through guard
	o        Options
	listener net.Listener
	grpc     *grpc.Server
	http     *http.Server
	stopping context.Context // ends when Close begins
	stop     context.CancelFunc

	running   sync.WaitGroup
	calls     atomic.Int64    // that are open
	appending *fair.Budget    // see appendingMax
	receiving *fair.Semaphore // see receivingKiBMax
	leaders   leaders
	consumers consumers
}

// Serve answers on the listener until Close.
func Serve(l net.Listener, guard service.Guard, o Options) *Door {
	d := &Door{guard: guard, lookup: lookup{guard}, o: o, listener: l, appending: fair.NewBudget(appendingMax)}
	d.receiving = fair.NewSemaphore(receivingKiBMax, receivingReserve)
	d.stopping, d.stop = context.WithCancel(context.Background())
	d.grpc = grpc.NewServer(
		grpc.Creds(handshaken{}), grpc.ForceServerCodecV2(messageCodec), grpc.InTapHandle(withAbort),
		grpc.StreamInterceptor(d.call), grpc.UnknownServiceHandler(unimplemented),
		grpc.MaxHeaderListSize(64<<10), grpc.MaxConcurrentStreams(callsMax),
		grpc.ConnectionTimeout(handshakeTimeout), grpc.NumStreamWorkers(workers), grpc.WaitForHandlers(true),
		// Windows that adapt cost a ping and its answer for nearly every small request.
		grpc.StaticStreamWindowSize(windowBytes), grpc.StaticConnWindowSize(8<<20),
		grpc.KeepaliveParams(keepalive.ServerParameters{Time: 30 * time.Second, Timeout: time.Minute}),
		// Clients ping idle connections, as often as their connection string says.
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: time.Millisecond, PermitWithoutStream: true}),
	)
	services := asStreams{d.grpc}
	pb.RegisterStreamsServer(services, streams{d})
	pb.RegisterStreamsServiceServer(services, streamsV2{d})
	pb.RegisterServerFeaturesServer(services, features{d})
	pb.RegisterGossipServer(services, gossip{d})
	pb.RegisterOperationsServer(services, &operations{Door: d})
	pb.RegisterMonitoringServer(services, monitoring{d})
	persistentpb.RegisterPersistentSubscriptionsServer(services, persistent{d})
	projectionspb.RegisterProjectionsServer(services, projections{d})
	userspb.RegisterUsersServer(services, users{d})
	d.http = d.newHTTP()

	// The servers end only when they are stopped: a queue has no other error.
	toGRPC, toHTTP := newQueue(l.Addr()), newQueue(l.Addr())
	d.running.Go(func() { d.grpc.Serve(toGRPC) })
	d.running.Go(func() { d.http.Serve(toHTTP) })
	d.running.Go(func() { d.accept(toGRPC, toHTTP) })
	return d
}

// Close accepts no further calls, ends subscriptions, and waits for the other calls.
// When ctx ends it cuts them off, and returns the error of ctx.
func (d *Door) Close(ctx context.Context) error {
	d.stop()
	d.listener.Close()
	defer context.AfterFunc(ctx, d.grpc.Stop)()
	d.grpc.GracefulStop()
	d.http.Shutdown(ctx)
	d.http.Close()
	d.leaders.close()
	d.running.Wait()
	return ctx.Err()
}

// untilStopping returns the context for a call that has no end of its own.
func (d *Door) untilStopping(ctx context.Context) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	unregister := context.AfterFunc(d.stopping, cancel)
	return ctx, func() {
		unregister()
		cancel()
	}
}
