package erasure

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/engine/command"
)

// A snapshot can outlive its events. Once these are scavenged, nothing says whose they were, and
// the snapshot is the only copy of the state. Removing all such snapshots would destroy other
// people's states. So a subject's erasure removes those that something ties to the subject:
//
//   - the stream still has an event with the subject's tag
//   - the stream is named after the subject, as customer-78 is after customer:78
//   - a state names the subject
//
// It names the other streams as unattributed, unless no rule for personal fields applies to them.

// outliving yields the streams whose snapshots cover gone events and are tied to the subject. It
// sets t.unattributed.
func (t *target) outliving(ctx context.Context) iter.Seq2[command.SnapshotRemoval, error] {
	return func(yield func(command.SnapshotRemoval, error) bool) {
		if t.unattributed = nil; t.subject == "" {
			return
		}
		for s, err := range t.engine.OutlivingSnapshots(ctx, t.appliesTo) {
			tied, clean := false, false
			if err == nil {
				tied, err = t.isTied(ctx, &s)
			}
			if err == nil && tied {
				clean, err = t.wasErased(ctx, &s)
			}
			switch {
			case err != nil:
				yield(command.SnapshotRemoval{}, err)
				return
			case !tied && len(t.unattributed) < namedStreamsMax:
				t.unattributed = append(t.unattributed, s.Stream)
			case tied && !clean && !yield(command.SnapshotRemoval{Stream: []byte(s.Stream), Last: s.Gone - 1}, nil):
				return
			}
		}
	}
}

func (t *target) isTied(ctx context.Context, s *engine.OutlivingSnapshots) (bool, error) {
	if t.streams == nil {
		streams := map[string]bool{strings.Replace(t.subject, ":", "-", 1): true}
		head, _ := t.engine.Head()
		for stored, err := range t.candidates(ctx, head) {
			var e firn.Event
			if err == nil {
				e, err = t.decoder.Stored(&stored)
			}
			if err != nil {
				return false, err
			}
			if t.rules.Concerns(&e, t.subject) {
				streams[e.Stream] = true
			}
		}
		t.streams = streams
	}
	return t.streams[s.Stream] || slices.ContainsFunc(s.States, func(state []byte) bool { return t.isNamedIn(s.Stream, state) }), nil
}

// isNamedIn reports whether a state has the subject's tag by the rules for events, or anywhere as
// a text, or has its value in a member that is named like its key.
func (t *target) isNamedIn(stream string, state []byte) bool {
	key, value, _ := strings.Cut(t.subject, ":")
	if !bytes.Contains(state, []byte(value)) && !bytes.ContainsRune(state, '\\') {
		return false
	}
	for _, typ := range t.rules.Types() {
		if t.rules.Concerns(&firn.Event{Stream: stream, Type: typ, ContentType: firn.JSON, Data: state}, t.subject) {
			return true
		}
	}
	var names func(member string, v any) bool
	names = func(member string, v any) bool {
		switch v := v.(type) {
		case json.Number:
			return names(member, string(v))
		case string:
			return v == t.subject || v == value && namesKey(member, key)
		case []any:
			return slices.ContainsFunc(v, func(item any) bool { return names(member, item) })
		case map[string]any:
			for name, item := range v {
				if names(name, item) || strings.EqualFold(name, "id") && names(member, item) {
					return true
				}
			}
		}
		return false
	}
	var doc any
	d := json.NewDecoder(bytes.NewReader(state))
	d.UseNumber()
	return d.Decode(&doc) == nil && names("", doc)
}

// namesKey reports whether a member is named like customer, customers, customer_id or customerIds.
func namesKey(member, key string) bool {
	plain := strings.NewReplacer("_", "", "-", "")
	rest, ok := strings.CutPrefix(plain.Replace(strings.ToLower(member)), plain.Replace(strings.ToLower(key)))
	return ok && slices.Contains([]string{"", "s", "id", "ids"}, rest)
}

// wasErased reports whether an earlier erasure by the same rules has dealt with all gone events of
// the stream. The snapshots were computed after it then.
func (t *target) wasErased(ctx context.Context, s *engine.OutlivingSnapshots) (bool, error) {
	if len(t.earlier) == 0 {
		return false, nil
	}
	for e, err := range t.engine.Read(ctx, firn.Query{Stream: firn.LifeStream(s.Stream), Backwards: true}, time.Time{}) {
		if errors.Is(err, firn.ErrNotFound) {
			break
		}
		if err != nil {
			return false, err
		}
		_, told, _ := firn.ErasedOf(&e)
		if through := t.earlier[told.Erasure]; through > 0 {
			next, err := t.engine.NextRevisionAt(s.Stream, through)
			return next >= s.Gone, err
		}
	}
	return false, nil
}
