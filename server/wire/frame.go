package wire

import (
	"bufio"
	"encoding/binary"
	"io"

	"github.com/firndb/firn"
)

const (
	// Magic is what a client sends first, so that a node recognises other
	// protocols before it reads any byte as a length.
	Magic = "FIRN"

	// ALPN is the protocol that a client requests in the TLS handshake (RFC 7301),
	// so that a wrong port refuses it at once.
	ALPN = "firn"

	// FrameVersion is the version of the layout of frames.
	FrameVersion = 1

	// HeaderBytes is the size of a frame without its body.
	HeaderBytes = 14

	lengthBytes   = 4                         // the length field does not include itself
	overheadBytes = HeaderBytes - lengthBytes // what it includes besides the body
)

// Header is a frame without its body.
type Header struct {
	Kind      Kind
	Call      uint64
	BodyBytes int // as announced, up to 4 GiB: check it against the limit before you allocate memory
}

// BeginFrame appends the header of a frame without its length. Append the body,
// then call EndFrame to set the length.
func BeginFrame(dst []byte, k Kind, call uint64) []byte {
	dst = append(dst, 0, 0, 0, 0, FrameVersion, byte(k))
	return binary.BigEndian.AppendUint64(dst, call)
}

// EndFrame sets the length of the frame that extends from start to the end of
// dst.
func EndFrame(dst []byte, start int) {
	binary.BigEndian.PutUint32(dst[start:], uint32(len(dst)-start-lengthBytes))
}

// AppendFrame appends a complete frame.
func AppendFrame(dst []byte, call uint64, m Message) []byte {
	return Version(ProtocolVersion).AppendFrame(dst, call, m)
}

// AppendFrame appends a complete frame, without the fields that later versions have added.
func (v Version) AppendFrame(dst []byte, call uint64, m Message) []byte {
	start := len(dst)
	dst = v.appendBody(BeginFrame(dst, m.Kind(), call), m)
	EndFrame(dst, start)
	return dst
}

// ReadHeader reads the header of a frame; the body follows in r. If the
// connection ends between two frames, it returns io.EOF; within a header,
// io.ErrUnexpectedEOF. For an invalid header it returns an *firn.Error; nothing
// more can be read from the connection then.
func ReadHeader(r *bufio.Reader) (Header, error) {
	b, err := r.Peek(HeaderBytes)
	if err != nil {
		if err == io.EOF && len(b) > 0 {
			err = io.ErrUnexpectedEOF
		}
		return Header{}, err
	}
	h, err := ParseHeader(b)
	r.Discard(HeaderBytes) // cannot fail: the bytes are in the buffer
	return h, err
}

// ParseHeader parses the first HeaderBytes bytes of a frame.
func ParseHeader(b []byte) (Header, error) {
	length := binary.BigEndian.Uint32(b)
	h := Header{Kind: Kind(b[5]), Call: binary.BigEndian.Uint64(b[6:]), BodyBytes: int(length) - overheadBytes}
	if b[4] != FrameVersion {
		return h, firn.Errorf(firn.ErrUnsupported, "unsupported frame version %d; this side supports version %d", b[4], FrameVersion)
	}
	if length < overheadBytes {
		return h, firn.Errorf(firn.ErrInvalid, "frame length %d is too short; the version, kind and call alone take %d", length, overheadBytes)
	}
	return h, nil
}
