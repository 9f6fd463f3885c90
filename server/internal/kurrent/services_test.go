//go:build integration

package kurrent_test

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/reflect/protoregistry"

	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
)

func TestMissingCallsSayWhatToUse(t *testing.T) {
	s := newSession(t)
	for method, instead := range map[string]string{
		"users.Users/Create": "firn user", "projections.Projections/Create": "folds and subscriptions",
		"operations.Operations/Shutdown": "SIGTERM", "other.Other/Call": "firn docs reference/kurrentdb#calls",
	} {
		s.fails(s.conn.Invoke(s.ctx, "/event_store.client."+method, yes, &pb.Empty{}), codes.Unimplemented, instead)
	}
}

// A request without its options must not make a handler panic.
func TestEmptyRequests(t *testing.T) {
	s := newSession(t)
	for file := range pb.Files.RangeFiles {
		if file.Services().Len() == 0 {
			continue
		}
		service := file.Services().Get(0)
		for i := range service.Methods().Len() {
			method := fmt.Sprintf("/%s/%s", service.FullName(), service.Methods().Get(i).Name())
			if method == pb.Operations_StartScavenge_FullMethodName { // it would disturb the other tests
				continue
			}
			call := must(s.conn.NewStream(s.ctx, &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, method))
			call.SendMsg(yes)
			call.CloseSend()
			err := call.RecvMsg(&pb.Empty{})
			if err != io.EOF && !slices.Contains([]codes.Code{codes.OK, codes.InvalidArgument, codes.NotFound}, status.Code(err)) {
				t.Errorf("%s: %v", method, err)
			}
		}
	}
}

func TestNoNameIsInTheGlobalRegistry(t *testing.T) {
	for file := range protoregistry.GlobalFiles.RangeFiles {
		if name := string(file.Package()); strings.HasPrefix(name, "event_store") || strings.HasPrefix(name, "kurrent") {
			t.Errorf("%s would clash with the official client", name)
		}
	}
}
