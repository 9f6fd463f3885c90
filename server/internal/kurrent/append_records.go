package kurrent

import (
	"context"
	"encoding/json"
	"errors"
	"strings"

	"google.golang.org/grpc/codes"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
)

func (s streamsV2) AppendRecords(ctx context.Context, m *pb.AppendRecordsRequest) (*pb.AppendRecordsResponse, error) {
	t := s.newTransaction(ctx)
	defer t.release()
	checks, err := t.addRecords(m)
	if err != nil {
		return nil, err
	}
	done, err := t.commit(ctx)
	if e, ok := errors.AsType[*firn.Error](err); ok && (e.Conflict != nil || e.Kind == firn.ErrTombstoned) {
		return nil, s.violations(ctx, t.withImplicitChecks(checks), e)
	} else if err != nil {
		return nil, err
	}
	positions, err := s.positions(ctx)
	r := &pb.AppendRecordsResponse{Position: int64(positions.Shown(done.Position))}
	revisions := map[string]*pb.StreamRevision{}
	for _, w := range done.Writes {
		if revisions[w.Stream] == nil {
			revisions[w.Stream] = &pb.StreamRevision{Stream: w.Stream}
			r.Revisions = append(r.Revisions, revisions[w.Stream])
		}
		revisions[w.Stream].Revision = int64(w.LastRevision)
	}
	return r, err
}

// withImplicitChecks returns the checks as the append has made them, followed by one for each other
// stream that it writes, which must not be tombstoned.
func (t *transaction) withImplicitChecks(checks []check) []check {
	checked := map[string]bool{}
	for i, c := range checks {
		checked[c.stream], checks[i].empty = true, t.emptyStreams[c.stream]
	}
	for _, w := range t.writes {
		if stream := string(w.Stream); len(w.Records) > 0 && !checked[stream] {
			checked[stream], checks = true, append(checks, check{stream: stream, expect: firn.Any, written: true})
		}
	}
	return checks
}

type check struct {
	stream  string
	expect  firn.Expectation
	written bool // the append has records for the stream
	empty   bool // only its metadata makes the stream exist
}

// addRecords keeps the order of the records. The check of a stream goes with its
// first write.
func (t *transaction) addRecords(m *pb.AppendRecordsRequest) ([]check, error) {
	if len(m.Records) == 0 {
		return nil, invalid("the append has no records; at least one is required")
	}
	checks, byStream := make([]check, len(m.Checks)), map[string]*check{}
	for i, c := range m.Checks {
		stream := c.GetStreamState().GetStream()
		expect, err := parseState(c.GetStreamState().GetExpectedState())
		if err != nil {
			return nil, err
		}
		if byStream[stream] != nil {
			return nil, invalid("the stream %.64q has two checks; only one is allowed", stream)
		}
		checks[i], byStream[stream] = check{stream: stream, expect: expect}, &checks[i]
	}
	for i, r := range m.Records {
		if i == 0 || r.Stream != m.Records[i-1].Stream {
			expect := firn.Any
			if c := byStream[r.Stream]; c != nil && !c.written {
				expect, c.written = c.expect, true
			}
			if err := t.begin(r.Stream, expect); err != nil {
				return nil, err
			}
		}
		if err := t.addRecord(r); err != nil {
			return nil, err
		}
	}
	for _, c := range checks {
		if !c.written {
			if err := t.begin(c.stream, c.expect); err != nil {
				return nil, err
			}
		}
	}
	return checks, nil
}

var formatNames = map[pb.SchemaFormat]string{
	pb.SchemaFormat_SCHEMA_FORMAT_JSON: "Json", pb.SchemaFormat_SCHEMA_FORMAT_PROTOBUF: "Protobuf",
	pb.SchemaFormat_SCHEMA_FORMAT_AVRO: "Avro", pb.SchemaFormat_SCHEMA_FORMAT_BYTES: "Bytes",
}

// addRecord stores a record's properties and schema as the event's metadata, where
// readers expect them.
func (t *transaction) addRecord(r *pb.AppendRecord) (err error) {
	id := firn.NewID()
	if r.RecordId != nil {
		if id, err = kurrentdb.ParseID(&pb.UUID{String_: r.RecordId}); err != nil {
			return err
		}
	}
	format, ok := formatNames[r.Schema.GetFormat()]
	if !ok {
		return invalid("the record %s has the unsupported format %v; use JSON, Protobuf, Avro or bytes", id, r.Schema.GetFormat())
	}
	properties := map[string]any{}
	for name, value := range r.Properties {
		properties[name] = value.AsInterface()
	}
	properties["$schema.name"], properties["$schema.format"] = r.Schema.Name, format
	if r.Schema.Id != nil {
		properties["$schema.id"] = *r.Schema.Id
	}
	metadata, err := json.Marshal(properties)
	if err != nil {
		return invalid("the properties of the record %s: %v", id, err)
	}
	contentType := kurrentdb.Binary
	if r.Schema.Format == pb.SchemaFormat_SCHEMA_FORMAT_JSON {
		contentType = firn.JSON
	}
	draft := kurrentdb.Draft(id, r.Schema.Name, contentType, metadata, r.Data)
	return t.add(&draft)
}

// violations lists every check that fails. The service names only the first, so the
// others are judged as the streams are just afterwards.
func (s streamsV2) violations(ctx context.Context, checks []check, refusal *firn.Error) error {
	var details pb.AppendConsistencyViolationErrorDetails
	for i, c := range checks {
		var state streamState
		var err error
		if conflict := refusal.Conflict; conflict != nil && conflict.Stream == c.stream {
			if state = (streamState{firn.Live, conflict.Actual}); conflict.Deleted {
				state.life = firn.Deleted
			}
		} else if refusal.Kind == firn.ErrTombstoned && refusal.Stream == c.stream {
			state.life = firn.Tombstoned
		} else if c.empty || !s.mayRead(ctx, c.stream) {
			continue
		} else if state, err = s.stateOf(ctx, c.stream, firn.Point{}); err != nil {
			return err
		} else if state.meets(c.expect) && !(c.written && state.life == firn.Tombstoned) {
			continue
		}
		actual := state.number()
		if strings.Contains(header(ctx, "user-agent"), "grpc-java") {
			actual = max(actual, stateNoStream) // the Java client 1.2 hangs on "deleted" and "tombstoned"
		}
		details.Violations = append(details.Violations, &pb.ConsistencyViolation{
			CheckIndex:  int32(i),
			StreamState: &pb.ConsistencyViolation_StreamStateViolation{Stream: c.stream, ExpectedState: stateNumber(c.expect), ActualState: actual},
		})
	}
	if len(details.Violations) == 0 {
		return refusal // about no stream of the request
	}
	return detailed(codes.FailedPrecondition, "streams", "APPEND_CONSISTENCY_VIOLATION", refusal, &details)
}
