package kurrentdb

import (
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// The members of a stream's metadata that have an effect.
const (
	keyMaxAge         = "$maxAge"
	keyMaxCount       = "$maxCount"
	keyTruncateBefore = "$tb"
)

// SoftDeleted is the $tb of a deleted stream.
const SoftDeleted firn.Revision = End

// Metadata is a stream's metadata, split into what Firn keeps apart.
type Metadata struct {
	Limits         firn.Limits
	TruncateBefore firn.Revision
	Other          []byte // an object with all other members, $acl among them; nil: none
}

// ParseMetadata reads the data of a $metadata event.
func ParseMetadata(document []byte) (m Metadata, err error) {
	members, err := objectMembers(document)
	if err != nil {
		return m, firn.Errorf(firn.ErrInvalid, "a stream's metadata must be a JSON object: %v", err)
	}
	for _, member := range members {
		if !hasEffect(member) || string(member.Value) == "null" {
			continue
		}
		n, ok := wholeNumber(string(member.Value))
		if !ok {
			return m, firn.Errorf(firn.ErrInvalid, "%s is %.40s; it must be a non-negative integer", member.Name, member.Value)
		}
		switch member.Name {
		case keyMaxAge:
			m.Limits.MaxAge = time.Duration(min(n, uint64(math.MaxInt64/time.Second))) * time.Second
		case keyMaxCount:
			m.Limits.MaxCount = n
		case keyTruncateBefore:
			m.TruncateBefore = firn.Revision(n)
		}
	}
	if members = slices.DeleteFunc(members, hasEffect); len(members) > 0 {
		other := objectOf(members)
		m.Other = other.Bytes()
	}
	return m, nil
}

// wholeNumber also accepts 2.0, and End as JavaScript rounds it.
func wholeNumber(text string) (uint64, bool) {
	if n, err := strconv.ParseUint(text, 10, 64); err == nil {
		return min(n, End), true
	}
	f, err := strconv.ParseFloat(text, 64)
	return min(uint64(min(f, End)), End), err == nil && f >= 0 && f == math.Trunc(f)
}

func hasEffect(m jsonline.Member) bool {
	return m.Name == keyMaxAge || m.Name == keyMaxCount || m.Name == keyTruncateBefore
}

// Document is the inverse of ParseMetadata. It rounds a max age up to seconds.
func (m *Metadata) Document() []byte {
	members, _ := objectMembers(m.Other) // Firn's own metadata need not be an object
	o := objectOf(slices.DeleteFunc(members, hasEffect))
	if age := m.Limits.MaxAge; age > 0 {
		o.Uint(keyMaxAge, uint64((age-1)/time.Second+1))
	}
	if m.Limits.MaxCount > 0 {
		o.Uint(keyMaxCount, m.Limits.MaxCount)
	}
	if m.TruncateBefore > 0 {
		o.Uint(keyTruncateBefore, uint64(m.TruncateBefore))
	}
	return o.Bytes()
}
