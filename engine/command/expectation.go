package command

import (
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

func appendExpectation(dst []byte, e firn.Expectation) []byte {
	kind, revision := e.Code()
	dst = append(dst, kind)
	if _, exact := e.Exact(); exact {
		dst = binary.AppendUvarint(dst, revision)
	}
	return dst
}

func readExpectation(r *codec.Reader) firn.Expectation { return readExpectationOf(r, r.Byte()) }

func readExpectationOf(r *codec.Reader, kind byte) firn.Expectation {
	revision := uint64(0)
	if probe, err := firn.ExpectationFromCode(kind, 0); err == nil {
		if _, exact := probe.Exact(); exact {
			revision = r.Uvarint()
		}
	}
	e, err := firn.ExpectationFromCode(kind, revision)
	if err != nil {
		r.Fail("expectation")
	}
	return e
}
