package rest

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/appendline"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/tagjson"
	"github.com/firndb/firn/server/internal/service"
)

const appendPattern = "POST /v1/append"

// Append events atomically to one or more streams.
//
// The events are stored in the order given, also across streams.
//
// An event's `expect` is the expected revision of its stream before the append (optimistic concurrency). If
// it does not match, the response is a `conflict` problem with `stream`, `expected` and `actual`. If an
// append condition fails, the problem has `condition`.
//
// With the application/x-ndjson content type, the body has the same format as the input of
// `firn append --stdin`.
//
//   - Idempotency-Key
//
// OpenAPI: {body: AppendRequest}
func appendEvents(ctx context.Context, c *Call) (*jsonapi.AppendResult, error) {
	all, err := c.parseAppend()
	if err != nil {
		return nil, err
	}
	done, err := c.store(ctx, all, c.Guard.AppendOnce)
	if e, ok := errors.AsType[*firn.Error](err); ok && e.Kind == firn.ErrIDReused && !c.Key.IsZero() {
		reused := *e
		reused.Message = fmt.Sprintf("the Idempotency-Key %.80q was used for a different append to stream %q; retry that append unchanged, or use a new key",
			c.Request.Header.Get("Idempotency-Key"), e.Stream)
		return nil, &reused
	}
	result := jsonapi.AppendResult{Appended: done}
	if err == nil && done.Time.IsZero() {
		result.CheckpointTime, _ = c.Guard.CheckpointTime(done.Position) // the append stands, even if the node is stopping
	}
	return &result, err
}

// store makes an append, with keyed if the request has an Idempotency-Key.
func (c *Call) store(ctx context.Context, all *appendline.Append, keyed service.AppendFunc) (firn.Appended, error) {
	writes := all.InOrder()
	if all.Command != nil && len(writes) > 0 {
		writes = append(slices.Clip(writes), firn.Write{Command: all.Command})
	}
	var done firn.Appended
	var err error
	if c.Key.IsZero() {
		done, err = c.Guard.AppendDrafts(ctx, writes...)
	} else {
		done, err = c.Guard.AppendWithKey(ctx, keyed, writes...)
	}
	return all.Result(done), err
}

// parseAppend returns what the body asks to append. Every draft and operation on a schedule has an id.
func (c *Call) parseAppend() (*appendline.Append, error) {
	var all appendline.Append
	read := c.readObject
	if c.hasType(ndjson) && !c.isLine {
		read = c.readLines
	}
	if err := read(&all); err != nil {
		return nil, err
	}
	if all.Command != nil && !c.Key.IsZero() {
		return nil, invalid(`the request has an Idempotency-Key and a "command"; leave out one or the other`)
	}
	next := c.Seed
	for _, w := range all.Writes {
		for place := range w.Drafts {
			switch id := &w.Drafts[place].ID; {
			case !c.Key.IsZero() && !id.IsZero():
				return nil, invalid("the request has an Idempotency-Key, and an event has the id %s; ids derive from the key, so leave out one or the other", id)
			case !c.Key.IsZero():
				*id = firn.DeriveID(firn.NameID(c.Key, w.Stream), place)
			case id.IsZero():
				*id = next
				binary.BigEndian.PutUint32(next[12:], binary.BigEndian.Uint32(next[12:])+1) // in the random part
			}
		}
	}
	if c.Key.IsZero() {
		appendline.DeriveScheduleIDs(all.Writes)
	}
	for _, w := range all.Writes {
		if w.Schedule == nil {
			continue
		}
		if err := c.identify(w.Schedule); err != nil {
			return nil, err
		}
	}
	return &all, nil
}

func (c *Call) readObject(all *appendline.Append) error {
	members, err := c.members()
	if err != nil {
		return err
	}
	for _, m := range members {
		if m.Name == "command" {
			if all.Command, err = parseCommand(m.Value); err != nil {
				return err
			}
			continue
		}
		if m.Name != "events" && m.Name != "conditions" && m.Name != "schedules" {
			return invalid(`unknown field %.80q; send {"events":[…]}, and optionally "conditions" and "schedules"`, m.Name)
		}
		if m.IsNull() {
			continue
		}
		texts, err := elements(m.Name, m.Value)
		if err != nil {
			return err
		}
		for i, text := range texts {
			if err := addLine(all, text, m.Name); err != nil {
				return tagjson.Refusal(fmt.Sprintf("%s[%d]", m.Name, i), err)
			}
		}
	}
	return nil
}

func (c *Call) readLines(all *appendline.Append) error {
	number, count := 0, 0
	for text := range bytes.Lines(c.text()) {
		if number++; len(bytes.TrimSpace(text)) == 0 {
			continue
		}
		if count++; count > firn.AppendEventsMax {
			return firn.Errorf(firn.ErrTooLarge, "the body has more than %d lines; split the append", firn.AppendEventsMax)
		}
		if err := addLine(all, text, ""); err != nil {
			return tagjson.Refusal(fmt.Sprint("line ", number), err)
		}
	}
	return nil
}

// addLine adds an element of a list in the body, or with the list "" a line of any kind.
func addLine(all *appendline.Append, text []byte, list string) error {
	parse := appendline.Parse
	if list == "" {
		parse = appendline.ParseLine
	}
	l, err := parse(text, appendline.Line{Check: list == "conditions"})
	switch {
	case list == "schedules" && !l.Check, list != "" && err == nil && (list == "schedules") != (l.Write.Schedule != nil):
		return errors.New(`items with a key in "schedule", "reschedule" or "cancel" must be in "schedules", and other items must not`)
	case errors.Is(err, appendline.ErrNoStream), errors.Is(err, appendline.ErrNoType):
		return fmt.Errorf("%w; add it", err)
	case err != nil:
		return err
	case list == "conditions":
		if err := l.CheckCondition(); err != nil {
			return err
		}
	}
	return all.Add(&l)
}
