// Package cloudevents converts events to CloudEvents 1.0 in their JSON format,
// one object per line, and back. firn export writes this format, firn import
// reads it, and events appended over HTTP have it.
//
//	CloudEvents                  Firn
//	id                           the event's id. One that is no UUID is kept, and the event gets the UUIDv5 of source and id;
//	                             so does a UUID that its stream has from another source
//	source                       kept; "firn" if there is none to keep
//	type                         the type
//	subject                      the stream
//	time                         in:  when it occurred
//	                             out: when it occurred, or if that is not given, when it was recorded
//	datacontenttype              the content type. If it is missing: application/json, or application/octet-stream for data_base64
//	data, data_base64            the data: data if it is JSON, else data_base64; neither: no data
//	dataschema                   kept
//	firnrevision, firnposition   revision and position in the store where the event was first recorded
//	firnschema                   the schema version, if it is not 0
//	firnstoredtype               the type under which a renamed event is stored
//	firnerased                   out: true if an erasure has changed the event; in: ignored
//	firntags                     the tags, as a JSON list in a string; in: also separated by commas
//	tags                         in: the tags, if it is a list
//	firntime                     out: when this store recorded it; in: ignored
//	correlationid, causationid   the same
//	traceparent, tracestate      members of the metadata
//	firnmetadata                 all other metadata, as JSON in a string
//	firnmetadatabase64           the same, if it is not UTF-8
//	any other attribute          kept
//	firnattributes               what is kept and CloudEvents does not allow as attributes, as JSON in a string
//
// Attributes that are "kept" have no field of their own in an event. They are
// in the last member of its metadata, under their own names:
//
//	{"traceparent":"00-…","cloudevents":{"source":"coselog/permits","id":"A-17"}}
//
// Metadata that is not a JSON object, or has a member "cloudevents" of another
// form, is never changed. Nothing can be kept with such an event.
//
// If [Parse] reads what [Append] has written, and a store appends it, Append
// writes the same bytes again, apart from firntime and firnerased.
package cloudevents
