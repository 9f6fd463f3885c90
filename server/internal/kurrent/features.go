package kurrent

import (
	"context"
	"maps"
	"slices"
	"strings"

	"google.golang.org/grpc"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb/persistentpb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb/projectionspb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb/userspb"
	"github.com/firndb/firn/internal/fixedtext"
)

// protocolVersion is the release of KurrentDB whose protocol this is. Clients decide
// by it which calls they may make.
const protocolVersion = "26.1.0"

// features is the service ServerFeatures.
type features struct{ *Door }

func (s features) GetSupportedMethods(context.Context, *pb.Empty) (*pb.SupportedMethods, error) {
	r := &pb.SupportedMethods{EventStoreServerVersion: protocolVersion}
	services := s.grpc.GetServiceInfo()
	for _, service := range slices.Sorted(maps.Keys(services)) {
		for _, method := range services[service].Methods {
			m := &pb.SupportedMethod{ServiceName: strings.ToLower(service), MethodName: strings.ToLower(method.Name)}
			switch full := "/" + service + "/" + method.Name; {
			case service == persistentpb.PersistentSubscriptions_ServiceDesc.ServiceName:
				m.Features = []string{"stream", "all"}
			case full == pb.Streams_Read_FullMethodName:
				m.Features = []string{"position", "events"}
			case full == pb.Streams_BatchAppend_FullMethodName:
				m.Features = []string{"deadline_duration"}
			}
			r.Methods = append(r.Methods, m)
		}
	}
	// Without this entry the Node.js client would try HTTP, and miss the explanation.
	r.Methods = append(r.Methods, &pb.SupportedMethod{
		ServiceName: strings.ToLower(projectionspb.Projections_ServiceDesc.ServiceName), MethodName: "create", Features: []string{"track_emitted_streams"},
	})
	return r, nil
}

// alternatives says what to use in place of the missing methods of a service.
var alternatives = map[string]string{
	projectionspb.Projections_ServiceDesc.ServiceName: "the system projections always run, and Firn's folds and subscriptions do the work of custom ones: firn docs guides/kurrentdb#projections",
	userspb.Users_ServiceDesc.ServiceName:             "users have tokens instead of passwords; manage them with firn user, and use the token as the password",
	pb.Operations_ServiceDesc.ServiceName:             "stop a node with SIGTERM, and choose the leader with firn cluster transfer",

	persistentpb.PersistentSubscriptions_ServiceDesc.ServiceName: "discard parked events with firn group drop",
	"kurrentdb.protocol.registry.v2.SchemaRegistryService":       "define JSON Schemas with firn schema create: firn docs guides/upcasters",
	"kurrentdb.protocol.v2.indexes.IndexesService":               "read the views $ce-…, $et-… and $bc-…, or build a read model: firn docs guides/read-models",
	"kurrent.client.redaction.Redaction":                         "see how data is erased: firn docs guides/erasing-data",
}

func unimplemented(_ any, call grpc.ServerStream) error {
	method, _ := grpc.MethodFromServerStream(call)
	service, _, _ := strings.Cut(strings.TrimPrefix(method, "/"), "/")
	instead, ok := alternatives[service]
	if !ok {
		instead = "see what to use instead: firn docs reference/kurrentdb#calls"
	}
	return firn.Errorf(firn.ErrUnsupported, fixedtext.ServerIsFirn+", which does not support %.200s; %s", method, instead)
}
