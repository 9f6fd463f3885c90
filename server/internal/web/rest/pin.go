package rest

import (
	"encoding/base64"
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/service"
)

// The text of a pin is base64 for URLs of
//
//	history   16 bytes
//	head      8 bytes, big-endian
//	time      8 bytes, big-endian
//
// It needs no signature: a forged one shows nothing that "at" does not.
const pinBytes = 16 + 8 + 8

func formatPin(p service.Pin) string {
	b := binary.BigEndian.AppendUint64(p.History[:], uint64(p.Head))
	return base64.RawURLEncoding.EncodeToString(binary.BigEndian.AppendUint64(b, uint64(p.Time)))
}

// pin returns the parameter of that name, or zero.
func (c *Call) pin() service.Pin {
	if !c.Values.Has("pin") {
		return service.Pin{}
	}
	text := c.Values.Get("pin")
	b, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || len(b) != pinBytes {
		c.Fail("pin=%.64q is not valid; send the pin from the previous page, or omit it", text)
		return service.Pin{}
	}
	return service.Pin{History: firn.ID(b), Head: firn.Position(binary.BigEndian.Uint64(b[16:])), Time: int64(binary.BigEndian.Uint64(b[24:]))}
}
