package importer

import (
	"bytes"
	"encoding/gob"
	"errors"
)

// heldEvent is an event on disk.
type heldEvent struct {
	Event Event
	Err   string
}

// eventCodec encodes events for one run. gob describes a type only with its first value, and
// preparing for a type takes far longer than a value. So all events share one encoder and one
// decoder, which have both seen an empty event.
type eventCodec struct {
	buffer  *bytes.Buffer
	encoder *gob.Encoder
	decoder *gob.Decoder
}

func (c *eventCodec) encode(e *Event) ([]byte, error) {
	if c.buffer == nil {
		c.buffer = new(bytes.Buffer)
		c.encoder, c.decoder = gob.NewEncoder(c.buffer), gob.NewDecoder(c.buffer)
		if err := errors.Join(c.encoder.Encode(&heldEvent{}), c.decoder.Decode(&heldEvent{})); err != nil {
			return nil, err
		}
	}
	held := heldEvent{Event: *e}
	if held.Event.Err, held.Event.Text = nil, nil; e.Err != nil {
		held.Err = e.Err.Error()
	}
	c.buffer.Reset()
	err := c.encoder.Encode(&held)
	return bytes.Clone(c.buffer.Bytes()), err
}

func (c *eventCodec) decode(value []byte) (*Event, error) {
	c.buffer.Reset()
	c.buffer.Write(value)
	var held heldEvent
	err := c.decoder.Decode(&held)
	if held.Err != "" {
		held.Event.Err = errors.New(held.Err)
	}
	return &held.Event, err
}
