package kurrentdb

import (
	"encoding/binary"
	"encoding/hex"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/connect/kurrentdb/pb"
)

// ParseID reads an id in either of its forms. As in .NET, the text may be in brackets
// or lack its hyphens; Emmett sends it without them.
func ParseID(u *pb.UUID) (id firn.ID, err error) {
	if s := u.GetStructured(); s != nil {
		binary.BigEndian.PutUint64(id[:8], uint64(s.MostSignificantBits))
		binary.BigEndian.PutUint64(id[8:], uint64(s.LeastSignificantBits))
		return id, nil
	}
	text := strings.Trim(u.GetString_(), "{}() ")
	if digits, err := hex.DecodeString(text); err == nil && len(digits) == len(id) {
		return firn.ID(digits), nil
	}
	if id, err = firn.ParseID(text); err != nil {
		return id, firn.Errorf(firn.ErrInvalid, "the id %v", err)
	}
	return id, nil
}

// UUID returns an id in the structured form.
func UUID(id firn.ID) *pb.UUID {
	return &pb.UUID{Structured: &pb.UUID_Structured{
		MostSignificantBits:  int64(binary.BigEndian.Uint64(id[:8])),
		LeastSignificantBits: int64(binary.BigEndian.Uint64(id[8:])),
	}}
}
