package mapping

import (
	"slices"
	"strings"
)

// field is a part of an event that a column can supply.
type field int

const (
	fieldStream field = iota
	fieldType
	fieldData
	fieldTime
	fieldID
	fieldMetadata
	fieldVersion // the last one that has a flag

	fieldAggregate // the type of the stream's aggregate
	fieldTenant
	fieldOccurred
	fieldSchema
	fieldContentType
	fieldIsJSON
	fieldBinaryData
	fieldBinaryMetadata
	fieldCorrelation
	fieldCausation
	fieldCount
)

// system describes how an event store names its columns. All lists are separated by spaces.
type system struct {
	name       string
	signatures []string           // it is recognised by all the columns of one of these
	columns    [fieldCount]string // the candidates for each field, best first; a.b is a member of a
	first      int64              // the version of a stream's first event
	utc        bool               // times without a zone are in UTC
	ignored    string             // columns that describe the export and not the event; all others are kept
}

var systems = []*system{firnRead, marten, messageDB, axon, axon5, kurrentDB, rails, kafka}

var firnRead = &system{
	name: "firn read", signatures: []string{"stream revision position id type schema time"},
	ignored: "position invalid stored_type fault tags erased",
	columns: [fieldCount]string{
		fieldStream: "stream", fieldType: "type", fieldData: "data", fieldTime: "time", fieldID: "id",
		fieldMetadata: "metadata", fieldVersion: "revision", fieldOccurred: "occurred", fieldSchema: "schema",
		fieldContentType: "content_type", fieldBinaryData: "data_base64", fieldBinaryMetadata: "metadata_base64",
		fieldCorrelation: "correlation_id", fieldCausation: "causation_id",
	},
}

var marten = &system{
	name: "Marten", signatures: []string{"mt_dotnet_type", "seq_id stream_id version type data"}, first: 1,
	columns: [fieldCount]string{
		fieldStream: "stream_id", fieldType: "type", fieldData: "data", fieldTime: "timestamp", fieldID: "id",
		fieldMetadata: "headers metadata", fieldVersion: "version", fieldAggregate: "aggregate_type stream_type",
		fieldTenant: "tenant_id", fieldBinaryData: "bdata",
		fieldCorrelation: "correlation_id", fieldCausation: "causation_id",
	},
}

var messageDB = &system{
	name: "Message DB", signatures: []string{"stream_name position global_position time"}, utc: true,
	columns: [fieldCount]string{
		fieldStream: "stream_name", fieldType: "type", fieldData: "data", fieldTime: "time", fieldID: "id",
		fieldMetadata: "metadata", fieldVersion: "position", fieldCorrelation: "metadata.correlationStreamName",
	},
}

var rails = &system{
	name: "Rails Event Store", utc: true, ignored: linkIDColumn,
	signatures: []string{"event_id event_type created_at valid_at", "event_id event_type data metadata created_at stream position"},
	columns: [fieldCount]string{
		fieldStream: "stream stream_name", fieldType: "event_type", fieldData: "data", fieldTime: "created_at", fieldID: "event_id",
		fieldMetadata: "metadata", fieldVersion: "position", fieldOccurred: "valid_at",
		fieldCorrelation: "metadata.correlation_id", fieldCausation: "metadata.causation_id",
	},
}

var axon = &system{
	name: "Axon", signatures: []string{"aggregate_identifier payload_type"}, utc: true,
	columns: [fieldCount]string{
		fieldStream: "aggregate_identifier", fieldType: "payload_type", fieldData: "payload serialized_payload",
		fieldTime: "time_stamp", fieldID: "event_identifier", fieldMetadata: "meta_data serialized_meta_data",
		fieldVersion: "sequence_number", fieldAggregate: "type aggregate_type", fieldSchema: "payload_revision",
		// Axon's trace id names the conversation, and its correlation id the message before.
		fieldCorrelation: "meta_data.traceId", fieldCausation: "meta_data.correlationId",
	},
}

// axon5 is the table aggregate_event_entry. Its version is that of the event's type.
var axon5 = &system{
	name: "Axon 5", signatures: []string{"identifier aggregate_identifier aggregate_sequence_number type payload"}, utc: true,
	columns: [fieldCount]string{
		fieldStream: "aggregate_identifier", fieldType: "type", fieldData: "payload", fieldTime: "timestamp", fieldID: "identifier",
		fieldMetadata: "metadata", fieldVersion: "aggregate_sequence_number", fieldAggregate: "aggregate_type", fieldSchema: "version",
		fieldCorrelation: "metadata.correlationId", fieldCausation: "metadata.causationId",
	},
}

// kurrentDB has the names of the HTTP API and of the clients for .NET, Go, Java, Node.js and Python.
var kurrentDB = &system{
	name: "KurrentDB", utc: true,
	ignored: "id title summary author links updated isMetaData isLinkMetaData linkMetaData isRedacted positionEventNumber positionStreamId retry_count",
	signatures: []string{
		"eventNumber eventType eventId streamId", "eventNumber eventType eventId stream", "eventNumber eventType eventId stream_name",
		"eventStreamId", "streamId isJson", "streamId eventData userMetadata", "stream_name stream_position commit_position",
	},
	columns: [fieldCount]string{
		fieldStream: "eventStreamId streamId stream_name stream", fieldType: "eventType type", fieldData: "data eventData payload",
		fieldTime: "created createdDate updated recorded_at timestamp created_at occurred_at time", fieldID: "eventId id",
		fieldMetadata: "metadata userMetadata customMetadata", fieldVersion: "eventNumber revision stream_position",
		fieldContentType: "contentType", fieldIsJSON: "isJson", fieldBinaryData: "data_base64",
		fieldCorrelation: "metadata.$correlationId userMetadata.$correlationId customMetadata.$correlationId",
		fieldCausation:   "metadata.$causationId userMetadata.$causationId customMetadata.$causationId",
	},
}

// kafka has the names of kcat -J.
var kafka = &system{
	name: "Kafka", signatures: []string{"partition offset key payload"}, ignored: "broker",
	columns: [fieldCount]string{
		fieldStream: "headers.ce_subject key", fieldData: "payload", fieldMetadata: "headers",
		fieldType: "headers.ce_type headers.eventType headers.type headers.__TypeId__ payload.eventType payload.type",
		fieldTime: "ts", fieldOccurred: "headers.ce_time", fieldID: "headers.ce_id headers.eventId payload.eventId",
		fieldContentType: "headers.content-type",
	},
}

// generic has the usual names of tables that people design themselves.
var generic = &system{
	first: 1,
	columns: [fieldCount]string{
		fieldStream:   "stream stream_name stream_id stream_uuid aggregate_id aggregate_identifier",
		fieldType:     "event_type event_name message_type type",
		fieldData:     "data event_data payload body",
		fieldTime:     "time timestamp occurred_at occurred_on occurred created_at created recorded_at inserted_at",
		fieldID:       "event_id message_id uuid id",
		fieldMetadata: "metadata event_metadata meta headers",
		fieldVersion:  "stream_version stream_position aggregate_version aggregate_sequence_number version revision",

		fieldAggregate: "aggregate_type stream_type", fieldContentType: "content_type", fieldBinaryData: "data_base64",
		fieldCorrelation: "correlation_id", fieldCausation: "causation_id",
	},
}

// recognise returns the system that has these columns.
func recognise(columns []string) *system {
	lacks := func(name string) bool { return indexOf(columns, name) < 0 }
	for _, s := range systems {
		for _, signature := range s.signatures {
			if !slices.ContainsFunc(strings.Fields(signature), lacks) {
				return s
			}
		}
	}
	return generic
}

// indexOf finds a column by its name, or else by another spelling of it; -1: there is none.
func indexOf(columns []string, name string) int {
	if i := slices.Index(columns, name); i >= 0 {
		return i
	}
	name = normalize(name)
	return slices.IndexFunc(columns, func(c string) bool { return name != "" && normalize(c) == name })
}
