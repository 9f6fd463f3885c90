package peer

import (
	"context"
	"encoding/binary"
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// An error as the body of an answer:
//
//	kind u8 | leader u16, bytes | message u16, bytes
//
// leader is the client address to ask instead, as in firn.Error. For an error
// that is not a *firn.Error, the text is sent. Its kind is unknown if the
// handler ran out of time, otherwise internal.
const errorTextMax = 4096

func appendError(b []byte, err error) []byte {
	var known *firn.Error
	switch {
	case errors.As(err, &known):
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, context.Canceled):
		known = &firn.Error{Kind: firn.ErrUnknown}
	default:
		known = &firn.Error{Kind: firn.ErrInternal}
	}
	b = append(b, byte(known.Kind))
	for _, text := range [2]string{known.Leader, err.Error()} {
		text = cutText(text, errorTextMax)
		b = binary.BigEndian.AppendUint16(b, uint16(len(text)))
		b = append(b, text...)
	}
	return b
}

func parseError(b []byte) *firn.Error {
	r := codec.Reader{Rest: b}
	e := &firn.Error{Kind: firn.Kind(r.Byte())}
	e.Leader = string(r.Take(int(r.Uint16())))
	e.Message = string(r.Take(int(r.Uint16())))
	if !r.Done() || e.Kind == 0 {
		return firn.Errorf(firn.ErrInvalid, "the call's error response has inconsistent lengths")
	}
	return e
}
