package wire

import "github.com/firndb/firn"

// Message is a pointer to one of the messages of this package.
type Message interface{ Kind() Kind }

// New returns an empty message of a kind, or nil for an unknown kind.
func New(k Kind) Message {
	empty := k.message().empty
	if empty == nil {
		return nil
	}
	return empty(k)
}

// Parse parses the body of a frame. The byte slices of the message point into
// body. The error is an *firn.Error: ErrUnsupported for an unknown kind, or a
// request with an unknown field; ErrInvalid for an invalid body.
func Parse(k Kind, body []byte) (Message, error) {
	m := New(k)
	if m == nil {
		return nil, firn.Errorf(firn.ErrUnsupported, "unsupported message kind %d; this side uses protocol version %d", uint8(k), ProtocolVersion)
	}
	if err := ParseInto(m, body); err != nil {
		return nil, err
	}
	return m, nil
}
