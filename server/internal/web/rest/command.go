package rest

import (
	"context"
	"encoding/json/jsontext"
	"encoding/json/v2"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/appendline"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/tagjson"
)

// parseCommand parses the field "command" of an append.
func parseCommand(text []byte) (*firn.Command, error) {
	if string(text) == "null" {
		return nil, nil
	}
	var fields struct {
		ID     firn.ID        `json:"id"`
		Target firn.ID        `json:"target"`
		Input  firn.ID        `json:"input"`
		Last   jsontext.Value `json:"last"`
	}
	if err := json.Unmarshal(text, &fields, json.RejectUnknownMembers(true)); err != nil {
		return nil, invalid(`"command": %v; send an object with "id", "target", "input" and "last"`, err)
	}
	c := &firn.Command{ID: fields.ID, Target: fields.Target, Input: fields.Input}
	if fields.Last == nil || string(fields.Last) == "null" {
		return c, nil
	}
	l, err := appendline.Parse(fields.Last, appendline.Line{Check: true})
	if err != nil {
		return nil, tagjson.Refusal("command.last", err)
	}
	if c.Last = l.Write.Condition; c.Last == nil {
		return nil, invalid(`command.last has no query; add "failIfEventsMatch"`)
	}
	return c, nil
}

// findCommand looks up the command that a read by id names. It returns nil if the read names none,
// or the command is not known to be stored.
func (c *Call) findCommand(ctx context.Context, id firn.ID) (*jsonapi.StoredCommand, error) {
	command := firn.Command{ID: id, Target: c.ID("target"), Input: c.ID("input")}
	if c.Err != nil || command.Target.IsZero() && command.Input.IsZero() {
		return nil, c.Err
	}
	found, err := c.Guard.FindCommand(ctx, &command)
	var stored jsonapi.StoredCommand
	switch {
	case found != nil && found.Target.IsZero() && !found.Hidden: // only the client can compare its events
		stored = jsonapi.StoredCommand{Position: found.Position, Plain: true}
	case found == nil || err != nil:
		return nil, err
	default:
		stored = jsonapi.StoredCommand{Position: found.Position, HasInput: !found.Input.IsZero(), LastUnchecked: found.LastUnchecked}
	}
	stored.CheckpointTime, err = c.Guard.CheckpointTime(found.Position)
	return &stored, err
}
