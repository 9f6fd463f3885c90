package codec_test

import (
	"encoding/binary"
	"testing"

	"github.com/firndb/firn/internal/encoding/codec"
)

func TestReader(t *testing.T) {
	t.Parallel()
	b := codec.AppendBytes(binary.AppendUvarint([]byte{7, 1, 2, 0, 0, 0, 0, 0, 0, 0, 9}, 300), "text")
	r := codec.Reader{Rest: b}
	if a, b, c, d, e := r.Byte(), r.Uint16(), r.Uint64(), r.Uvarint32(), r.Bytes(); a != 7 || b != 258 || c != 9 || d != 300 || string(e) != "text" || !r.Done() {
		t.Errorf("read %d %d %d %d %q, failed at %q", a, b, c, d, e, r.Failed)
	}
}

// After an error everything is zero, and the first error stays.
func TestReaderKeepsItsFirstError(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, failed string
		bytes        []byte
		read         func(r *codec.Reader) bool
	}{
		{"a number cut short", "numbers", []byte{0x80}, func(r *codec.Reader) bool { return r.Uvarint() == 0 }},
		{"a number over 32 bits", "numbers", binary.AppendUvarint(nil, 1<<32), func(r *codec.Reader) bool { return r.Uvarint32() == 0 }},
		{"more elements than bytes", "counts", []byte{3, 1, 1}, func(r *codec.Reader) bool { return r.Count() == 0 }},
		{"bytes cut short", "lengths", []byte{3, 1, 1}, func(r *codec.Reader) bool { return r.Bytes() == nil }},
		{"a length over all memory", "lengths", binary.AppendUvarint(nil, 1<<63), func(r *codec.Reader) bool { return r.Bytes() == nil }},
		{"a fixed number cut short", "lengths", []byte{1}, func(r *codec.Reader) bool { return r.Uint64() == 0 }},
	} {
		r := codec.Reader{Rest: c.bytes}
		if !c.read(&r) || r.Failed != c.failed || r.Done() {
			t.Errorf("%s: failed at %q, want %q", c.name, r.Failed, c.failed)
		}
		if r.Fail("later"); r.Failed != c.failed || r.Byte() != 0 || r.Uint16() != 0 || r.Uvarint() != 0 || r.Bytes() != nil {
			t.Errorf("%s: something was read after the error, which is now %q", c.name, r.Failed)
		}
	}
}
