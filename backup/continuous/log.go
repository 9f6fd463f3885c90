package continuous

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"iter"
	"strings"
	"sync"
	"time"

	"github.com/klauspost/compress/zstd"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/encoding/codec"
)

// An object of the log is one zstd frame, with its checksum, of:
//
//	magic     7 bytes, "FIRNLOG"
//	version   1 byte, 1
//	history   16 bytes
//	chain     8 bytes, big-endian: the hash chain after the last entry; 0 if the object is not marked
//	entries   each: index uvarint · term uvarint · length uvarint · bytes
//
// It has the commands among the indexes that its name gives.
const (
	logMagic   = "FIRNLOG\x01"
	logHeadLen = len(logMagic) + 16 + 8

	// objectBytes is the size at which an object ends. One entry can make it larger.
	objectBytes    = 8 << 20
	objectBytesMax = 128 << 20
)

// logObject is what the name of an object of the log says.
type logObject struct {
	first, last uint64 // indexes

	// A marked object knows the store after its last entry, so a restore can end there. Others are
	// parts of a larger upload, and are checked with the next marked one.
	marked   bool
	position firn.Position
	micros   int64 // the time of the event at position

	bytes    int64
	modified time.Time
	frozen   bool
}

// name sorts by the last index, so a listing can begin with the first object that a base needs.
func (o *logObject) name() string {
	name := fmt.Sprintf("%020d-%d", o.last, o.first)
	if o.marked {
		name += fmt.Sprintf("-%d-%d", o.position, o.micros)
	}
	return name
}

func parseLogName(name string) (o logObject, ok bool) {
	var n [4]uint64
	read, _ := fmt.Sscanf(name, "%d-%d-%d-%d", &n[0], &n[1], &n[2], &n[3]) // two or four are expected
	o = logObject{last: n[0], first: n[1], marked: read == 4, position: firn.Position(n[2]), micros: int64(n[3])}
	return o, o.name() == name && o.first <= o.last
}

func (s *Store) logName(o *logObject) string { return s.ID.String() + logDir + o.name() }

// logAfter yields the objects that have an index after one, by their last index.
func (s *Store) logAfter(ctx context.Context, index uint64) iter.Seq2[logObject, error] {
	prefix := s.ID.String() + logDir
	return func(yield func(logObject, error) bool) {
		for listed, err := range s.bucket.List(ctx, prefix, fmt.Sprintf("%s%020d", prefix, index+1)) {
			o, ok := parseLogName(strings.TrimPrefix(listed.Name, prefix))
			o.bytes, o.modified, o.frozen = listed.Bytes, listed.Modified, listed.Frozen
			if (ok || err != nil) && !yield(o, err) {
				return
			}
		}
	}
}

// The options are constants, so neither can fail.
var (
	encoder = sync.OnceValue(func() *zstd.Encoder {
		e, _ := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1), zstd.WithEncoderCRC(true))
		return e
	})
	decoder = sync.OnceValue(func() *zstd.Decoder {
		d, _ := zstd.NewReader(nil, zstd.WithDecoderMaxMemory(objectBytesMax))
		return d
	})
)

// beginLog returns the head of an object, without its chain.
func (s *Store) beginLog(dst []byte) []byte {
	return append(append(append(dst, logMagic...), s.ID[:]...), make([]byte, 8)...)
}

func appendEntry(dst []byte, e *engine.Entry) []byte {
	return codec.AppendBytes(binary.AppendUvarint(binary.AppendUvarint(dst, e.Index), e.Term), e.Data)
}

// putLog stores what beginLog and appendEntry have made.
func (s *Store) putLog(ctx context.Context, o *logObject, body []byte, chain uint64) error {
	binary.BigEndian.PutUint64(body[logHeadLen-8:], chain)
	packed := encoder().EncodeAll(body, nil)
	o.bytes = int64(len(packed))
	return put(ctx, s.bucket, s.logName(o), packed)
}

// getLog returns an object's entries, and the chain after them.
func (s *Store) getLog(ctx context.Context, o *logObject) (entries []engine.Entry, chain uint64, err error) {
	name := s.logName(o)
	packed, err := s.get(ctx, name, objectBytesMax)
	if err != nil {
		return nil, 0, err
	}
	body, err := decoder().DecodeAll(packed, nil)
	if err != nil {
		return nil, 0, s.errDamaged(name, "%v", err)
	}
	if len(body) < logHeadLen || !bytes.HasPrefix(body, s.beginLog(nil)[:logHeadLen-8]) {
		return nil, 0, s.errDamaged(name, "it is not part of this history's log")
	}
	r, next := codec.Reader{Rest: body[logHeadLen:]}, o.first
	for len(r.Rest) > 0 && r.Failed == "" {
		e := engine.Entry{Index: r.Uvarint(), Term: r.Uvarint(), Data: r.Bytes()}
		if e.Index < next {
			r.Fail("index")
		}
		entries, next = append(entries, e), e.Index+1
	}
	if !r.Done() || next != o.last+1 {
		return nil, 0, s.errDamaged(name, "it does not hold the entries %d to %d", o.first, o.last)
	}
	return entries, binary.BigEndian.Uint64(body[logHeadLen-8:]), nil
}
