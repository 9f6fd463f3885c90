package kurrent

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"iter"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/internal/fixedtext"
)

const messageBytesMax = 17 << 20 // KurrentDB's events have at most 16 MiB

// errRequestRefused says that the server does not take a read's options.
var errRequestRefused = errors.New("refused the read")

// source is the old server. It is only read. Its methods are safe for concurrent use, and
// return a firn.ErrUnavailable if another attempt may succeed.
type source struct {
	address
	timeout time.Duration // for the next message

	mu          sync.Mutex
	host        string // gets the next call
	connections map[string]*grpc.ClientConn

	firn atomic.Pointer[bool] // the answer of isFirn; nil: not asked yet
}

func (s *source) String() string { return strings.Join(s.hosts, ",") }

func (s *source) close() {
	for _, c := range s.connections {
		c.Close()
	}
}

func (s *source) connection() (host string, c *grpc.ClientConn, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if c = s.connections[s.host]; c != nil {
		return s.host, c, nil
	}
	security := insecure.NewCredentials()
	if s.tls != nil {
		security = credentials.NewTLS(s.tls)
	}
	c, err = grpc.NewClient("passthrough:///"+s.host, grpc.WithTransportCredentials(security),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(messageBytesMax)),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second}),
		grpc.WithConnectParams(grpc.ConnectParams{
			Backoff: backoff.Config{BaseDelay: pollInterval, Multiplier: 2, MaxDelay: time.Second}, MinConnectTimeout: 5 * time.Second,
		}))
	if err == nil {
		s.connections[s.host] = c
	}
	return s.host, c, err
}

// read makes one call of Streams.Read.
func (s *source) read(ctx context.Context, o *pb.ReadReq_Options) iter.Seq2[*pb.ReadResp, error] {
	return func(yield func(*pb.ReadResp, error) bool) {
		host, c, err := s.connection()
		if err != nil {
			yield(nil, err)
			return
		}
		calling, cancel := context.WithCancel(s.withHeaders(ctx, host))
		defer cancel()
		silence := time.AfterFunc(s.timeout, cancel)
		defer silence.Stop()
		o.UuidOption, o.ControlOption = &pb.UUIDOption{Structured: &pb.Empty{}}, &pb.ReadReq_ControlOption{Compatibility: 1}
		if o.Filter == nil {
			o.NoFilter = &pb.Empty{}
		}
		call, err := pb.NewStreamsClient(c).Read(calling, &pb.ReadReq{Options: o})
		silence.Stop()
		for err == nil {
			if o.Filter == nil { // a filter may find nothing for a long time
				silence.Reset(s.timeout)
			}
			var m *pb.ReadResp
			m, err = call.Recv()
			if silence.Stop(); err == nil && !yield(m, nil) {
				return
			}
		}
		switch {
		case err == io.EOF:
		case ctx.Err() != nil:
			yield(nil, ctx.Err())
		case calling.Err() != nil:
			yield(nil, s.explain(host, status.Errorf(codes.DeadlineExceeded, "no response within %s", s.timeout), nil))
		case call == nil:
			yield(nil, s.explain(host, err, nil))
		default:
			yield(nil, s.explain(host, err, call.Trailer()))
		}
	}
}

// isFirn reports whether the source is Firn's own port for this protocol. That passes for
// KurrentDB, except when it refuses a method that it lacks.
func (s *source) isFirn(ctx context.Context) (bool, error) {
	if known := s.firn.Load(); known != nil {
		return *known, nil
	}
	host, c, err := s.connection()
	if err != nil {
		return false, err
	}
	calling, cancel := context.WithTimeout(s.withHeaders(ctx, host), s.timeout)
	defer cancel()
	err = c.Invoke(calling, "/firn.Import/Identify", &pb.Empty{}, &pb.Empty{})
	switch status.Code(err) {
	case codes.Canceled, codes.Unavailable, codes.DeadlineExceeded:
		return false, cmp.Or(ctx.Err(), s.explain(host, err, nil))
	}
	answer := strings.Contains(status.Convert(err).Message(), fixedtext.ServerIsFirn)
	s.firn.Store(&answer)
	return answer, nil
}

func (s *source) withHeaders(ctx context.Context, host string) context.Context {
	headers := metadata.Pairs("connection-name", "firn import", "requires-leader", strconv.FormatBool(!s.anyNode))
	if s.sendsPassword(host) {
		headers.Set("authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(s.user+":"+s.password)))
	}
	return metadata.NewOutgoingContext(ctx, headers)
}

// explain translates the error of a call, and chooses the host for the next attempt.
func (s *source) explain(host string, err error, trailers metadata.MD) error {
	trailer := func(name string) string { return strings.Join(trailers.Get(name), "") }
	next := s.hosts[(slices.Index(s.hosts, host)+1)%len(s.hosts)]
	switch code, message := status.Code(err), status.Convert(err).Message(); {
	case trailer("exception") == "stream-deleted":
		return firn.ErrTombstoned
	case trailer("exception") == "not-leader":
		next = net.JoinHostPort(trailer("leader-endpoint-host"), trailer("leader-endpoint-port"))
		err = firn.Errorf(firn.ErrUnavailable, "KurrentDB at %s redirects to its leader %s; add nodePreference=follower to the URL to read from any node", host, next)
	case code == codes.Unauthenticated, code == codes.PermissionDenied:
		return fmt.Errorf("KurrentDB at %s: %s; the URL needs an admin's name and password, and TLS to send them to another machine", host, message)
	case strings.Contains(message, "handshake failed: tls:"):
		return fmt.Errorf("KurrentDB at %s: %s; add tlsCaFile=FILE to the URL, or tls=false if the server has no TLS", host, message)
	case code == codes.InvalidArgument, code == codes.Unknown, code == codes.Unimplemented:
		return fmt.Errorf("KurrentDB at %s %w: %s", host, errRequestRefused, message)
	default:
		err = firn.Errorf(firn.ErrUnavailable, "KurrentDB at %s: %s", host, message)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.host == host {
		s.host = next
	}
	return err
}
