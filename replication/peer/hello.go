package peer

import (
	"encoding/binary"
	"hash/crc32"
	"io"
	"unicode/utf8"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// The two messages of the handshake, each
//
//	version u8 = 1 | length u16 | body | crc u32
//
// length is the size of the body and the CRC. The CRC is CRC32C of everything
// before it. Numbers are big-endian. The bodies:
//
//	hello:   purpose u8 | cluster [16] | history [16] | from u8, bytes | to u8, bytes
//	welcome: status u8 | cluster [16] | history [16] | node u8, bytes | reason u16, bytes
//
// from and to are node ids. to is empty if the caller knows only the address.
// status is 0 if the connection is accepted, with an empty reason. Otherwise it
// is the number of the error's kind.
const (
	version = 1

	prefixBytes = 1 + 2
	crcBytes    = 4

	helloBytesMax   = 1 + 16 + 16 + 2*(1+nodeBytesMax) + crcBytes
	reasonBytesMax  = 1024
	welcomeBytesMax = 1 + 16 + 16 + 1 + nodeBytesMax + 2 + reasonBytesMax + crcBytes
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// purpose is the purpose of a connection.
type purpose uint8

// The purposes. A number is never used again: 1 and 4 were Raft and entries without progress notes.
const (
	purposeCall    purpose = 2
	purposeTunnel  purpose = 3
	purposeNotice  purpose = 5
	purposeRaft    purpose = 129
	purposeEntries purpose = 132
)

// carriesRaft reports whether a connection belongs to the stream layer.
func (p purpose) carriesRaft() bool { return p == purposeRaft || p == purposeEntries }

type hello struct {
	purpose  purpose
	identity Identity
	from     string
	to       string // "": any node
}

type welcome struct {
	refusal  *firn.Error // nil: accepted
	identity Identity
	node     string
}

func (h hello) append(b []byte) []byte {
	b = append(b, byte(h.purpose))
	b = appendIdentity(b, h.identity)
	b = appendName(b, h.from)
	return appendName(b, h.to)
}

func (w welcome) append(b []byte) []byte {
	status, reason := byte(0), ""
	if w.refusal != nil {
		status, reason = byte(w.refusal.Kind), cutText(w.refusal.Message, reasonBytesMax)
	}
	b = append(b, status)
	b = appendIdentity(b, w.identity)
	b = appendName(b, w.node)
	b = binary.BigEndian.AppendUint16(b, uint16(len(reason)))
	return append(b, reason...)
}

func appendIdentity(b []byte, id Identity) []byte {
	b = append(b, id.Cluster[:]...)
	return append(b, id.History[:]...)
}

func appendName(b []byte, name string) []byte {
	b = append(b, byte(len(name)))
	return append(b, name...)
}

// cutText shortens a text to at most n bytes, without cutting a character.
func cutText(s string, n int) string {
	if len(s) <= n {
		return s
	}
	for n > 0 && !utf8.RuneStart(s[n]) {
		n--
	}
	return s[:n]
}

// frame adds version, length and CRC to a body.
func frame(body []byte) []byte {
	b := make([]byte, 0, prefixBytes+len(body)+crcBytes)
	b = append(b, version)
	b = binary.BigEndian.AppendUint16(b, uint16(len(body)+crcBytes))
	b = append(b, body...)
	return binary.BigEndian.AppendUint32(b, crc32.Checksum(b, castagnoli))
}

// readFrame reads exactly one message of the handshake. It returns errors of
// the connection unchanged. For invalid bytes it returns a *firn.Error.
func readFrame(r io.Reader, bytesMax int) ([]byte, error) {
	var prefix [prefixBytes]byte
	if _, err := io.ReadFull(r, prefix[:1]); err != nil {
		return nil, err
	}
	if prefix[0] != version {
		return nil, firn.Errorf(firn.ErrUnsupported, "the peer port speaks version %d, not %d; this is the port for other Firn nodes, not for clients", version, prefix[0])
	}
	if _, err := io.ReadFull(r, prefix[1:]); err != nil {
		return nil, err
	}
	length := int(binary.BigEndian.Uint16(prefix[1:]))
	if length < crcBytes || length > bytesMax {
		return nil, firn.Errorf(firn.ErrInvalid, "a handshake of %d bytes; it has %d to %d", length, crcBytes, bytesMax)
	}
	rest := make([]byte, length)
	if _, err := io.ReadFull(r, rest); err != nil {
		return nil, err
	}
	body := rest[:length-crcBytes]
	crc := crc32.Update(crc32.Checksum(prefix[:], castagnoli), castagnoli, body)
	if crc != binary.BigEndian.Uint32(rest[length-crcBytes:]) {
		return nil, firn.Errorf(firn.ErrInvalid, "the handshake's checksum does not fit its bytes")
	}
	return body, nil
}

func readIdentity(r *codec.Reader) (id Identity) {
	copy(id.Cluster[:], r.Take(len(id.Cluster)))
	copy(id.History[:], r.Take(len(id.History)))
	return id
}

func readName(r *codec.Reader) string {
	n := int(r.Byte())
	if n > nodeBytesMax {
		r.Fail("names")
	}
	return string(r.Take(n))
}

func parseHello(body []byte) (hello, error) {
	r := codec.Reader{Rest: body}
	h := hello{purpose: purpose(r.Byte()), identity: readIdentity(&r), from: readName(&r), to: readName(&r)}
	if !r.Done() || h.from == "" {
		return hello{}, firn.Errorf(firn.ErrInvalid, "the handshake's lengths do not add up")
	}
	return h, nil
}

func parseWelcome(body []byte) (welcome, error) {
	r := codec.Reader{Rest: body}
	status := firn.Kind(r.Byte())
	w := welcome{identity: readIdentity(&r), node: readName(&r)}
	reason := string(r.Take(int(r.Uint16())))
	if !r.Done() {
		return welcome{}, firn.Errorf(firn.ErrInvalid, "the answer to the handshake: its lengths do not add up")
	}
	if status != 0 {
		w.refusal = &firn.Error{Kind: status, Message: reason}
	}
	return w, nil
}
