package dumper

import (
	"encoding/binary"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/dump"
)

func (d *printer) event(l *dump.Line, key, value []byte) error {
	layer, stream, revision, ok := keys.ParseEventKey(key)
	if !ok {
		return keys.DamagedKey(key)
	}
	e, err := d.decoder.Event(string(stream), value)
	if err != nil {
		return err
	}
	l.Uint("layer", uint64(layer))
	l.Text("stream", string(stream))
	l.Uint("revision", revision)
	l.Uint("position", uint64(e.Position))
	l.Text("id", e.ID.String())
	l.Text("type", e.Type)
	l.Uint("schema", uint64(e.Schema))
	l.Time("time", e.Time)
	l.Uint("index", uint64(e.Index))
	l.Uint("count", uint64(e.Count))
	if e.Stream == firn.DefinitionsStream && strings.HasPrefix(e.Type, "$"+command.ClassUser.String()) {
		e.Data = dump.HideHashes(e.Data)
	}
	d.payloads(l, e.ContentType, e.Data, e.Metadata)
	if e.CorrelationID != "" {
		l.Text("correlation_id", e.CorrelationID)
	}
	d.tags(l, e.Tags)
	if e.CausationID != "" {
		l.Text("causation_id", e.CausationID)
	}
	if !e.Occurred.IsZero() {
		l.Time("occurred", e.Occurred)
	}
	if e.Erased {
		l.Flag("erased", true)
	}
	if e.Actor != "" {
		l.Text("actor", e.Actor)
	}
	return nil
}

func (d *printer) payloads(l *dump.Line, contentType string, data, metadata []byte) {
	l.Payload("data", data, d.max)
	l.Payload("metadata", metadata, d.max)
	if contentType != "" && contentType != firn.JSON {
		l.Text("content_type", contentType)
	}
}

func (d *printer) index(l *dump.Line, key, value []byte) error {
	stream, first, ok := keys.ParseNamed(key[1:])
	if !ok {
		return keys.DamagedKey(key)
	}
	layer, err := keys.ParseNumber(key, value)
	l.Text("stream", string(stream))
	l.Uint("first_revision", first)
	l.Uint("layer", layer)
	return err
}

func (d *printer) layer(l *dump.Line, key, value []byte) error {
	s, digest, sum, err := keys.ParseLayer(key, value)
	if err != nil {
		return err
	}
	l.Uint("layer", uint64(s.Number))
	l.Uint("first", uint64(s.First))
	l.Uint("last", uint64(s.Last))
	l.Time("first_time", record.Time(s.FirstTime))
	l.Time("last_time", record.Time(s.LastTime))
	l.Uint("bytes", s.Bytes)
	l.Uint("id_parts", uint64(s.Parts))
	l.Hex("digest", digest[:])
	l.Texts("categories", sum.Categories.List)
	l.Flag("more_categories", sum.Categories.More)
	l.Texts("types", sum.Types.List)
	l.Flag("more_types", sum.Types.More)
	return nil
}

func (d *printer) life(l *dump.Line, key, value []byte) error {
	stream, position, ok := keys.ParseNamed(key[1:])
	if !ok {
		return keys.DamagedKey(key)
	}
	s, err := keys.ParseLife(key, value)
	if err != nil {
		return err
	}
	l.Text("stream", string(stream))
	l.Uint("position", position)
	l.Uint("next", s.Next)
	for _, n := range []struct {
		name  string
		value uint64
	}{
		{"deleted", s.Deleted}, {"deleted_at", uint64(s.DeletedAt)}, {"tombstoned", uint64(s.Tombstoned)}, {"truncated", s.Truncated},
		{"max_age_us", s.MaxAge}, {"max_count", s.MaxCount}, {"metadata", s.Metadata}, {"gone", s.Gone}, {"erased", uint64(s.Erased)},
	} {
		if n.value > 0 {
			l.Uint(n.name, n.value)
		}
	}
	return nil
}

func (d *printer) chunk(l *dump.Line, key, value []byte) error {
	c, err := keys.ParseChunk(key, value)
	if err != nil {
		return err
	}
	l.Uint("layer", uint64(binary.BigEndian.Uint32(key[1:])))
	l.Uint("first", uint64(c.First))
	l.Uint("events", uint64(len(c.Events)))
	l.Uint("streams", uint64(len(c.Names)))
	return nil
}

func (d *printer) ids(l *dump.Line, key, value []byte) error {
	if len(key) != 1+4+2 {
		return keys.DamagedKey(key)
	}
	entries, err := keys.ParseIDs(nil, key, value)
	l.Uint("layer", uint64(binary.BigEndian.Uint32(key[1:])))
	l.Uint("part", uint64(binary.BigEndian.Uint16(key[5:])))
	l.Uint("hashes", uint64(len(entries)))
	return err
}

func (d *printer) removed(l *dump.Line, key, value []byte) error {
	layer, stream, ok := keys.ParseRemovedKey(key)
	if !ok {
		return keys.DamagedKey(key)
	}
	r, err := keys.ParseRemoved(key, value)
	if err != nil {
		return err
	}
	l.Uint("layer", uint64(layer))
	l.Text("stream", string(stream))
	l.Uint("first_revision", r.First)
	l.Uint("events", uint64(len(r.Events)))
	l.Uint("bytes", r.Bytes)
	l.Uint("first", uint64(r.Events[0].Position))
	l.Uint("last", uint64(r.Events[len(r.Events)-1].Position))
	l.Flag("hashes", r.Hashes != nil)
	if !r.HasDigests() {
		l.Flag("no_digests", true)
	}
	return nil
}

func (d *printer) definition(l *dump.Line, key, value []byte) error {
	v, err := keys.ParseDefinition(key, value)
	if err != nil {
		return err
	}
	l.Text("class", v.Class.String())
	l.Text("name", v.Name)
	l.Uint("position", uint64(v.Position))
	l.Uint("version", v.Version)
	l.Time("time", v.Time)
	l.Text("actor", v.Actor)
	if v.Applied {
		l.Flag("applied", true)
	}
	d.body(l, v.Class, v.Body)
	return nil
}

// body shows the content of a definition, or null if it was deleted.
func (d *printer) body(l *dump.Line, class command.Class, body []byte) {
	if class == command.ClassUser && len(body) > 0 {
		body = dump.HideHashes(body)
	}
	l.Payload("body", body, d.max)
}
