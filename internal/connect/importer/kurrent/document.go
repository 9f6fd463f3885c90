package kurrent

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/access"
	"github.com/firndb/firn/internal/connect/kurrentdb"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

// This file reads a stream's metadata by KurrentDB's rules (StreamMetadata and IndexReader in
// its source). They differ from those of Firn's port, which are in kurrentdb.ParseMetadata:
//
//	                                       KurrentDB              Firn's port
//	null, 2.0, a number beyond 64 bits     voids the document     takes the rest, or the number
//	a negative number                      voids the member       refuses the document
//	a malformed $acl, $tmp, $cacheControl  voids the document     does not look at them
//	another content type than JSON         voids the document     does not look at it

const (
	// oldSoftDeleted is the $tb of a soft delete in records of format 0. The protocol does not
	// tell a record's format.
	oldSoftDeleted firn.Revision = math.MaxInt32

	timeSpanSecondsMax = math.MaxInt64 / 10_000_000 // .NET counts ticks of 100 ns
)

// document is the data of an event in a stream $$name, as KurrentDB understands it.
type document struct {
	kurrentdb.Metadata
	hasACL bool
	void   error // why no member has an effect; nil: they have
}

func readDocument(contentType string, data []byte) (d document) {
	members, err := looseMembers(data)
	d.void = err
	if contentType != firn.JSON {
		d.void = fmt.Errorf("its content type is %.40q, not JSON", contentType)
	}
	last := map[string]int{}
	for i, m := range members {
		last[m.Name] = i
	}
	var other jsonline.Object
	for i, m := range members {
		isLimit, err := d.set(m)
		if err != nil {
			d.void = cmp.Or(d.void, fmt.Errorf("%s is %.40q: %w", m.Name, m.Value, err))
		}
		if !isLimit && last[m.Name] == i {
			other.JSON(m.Name, m.Value)
		}
	}
	if d.Other = other.Bytes(); d.void != nil {
		d.Limits, d.TruncateBefore = firn.Limits{}, 0
	}
	return d
}

// set takes a member. isLimit says that it is one of those that hide events.
func (d *document) set(m jsonline.Member) (isLimit bool, err error) {
	var n int64
	switch value := string(m.Value); m.Name {
	case "$maxCount":
		n, err = integer(value, math.MaxInt64)
		d.Limits.MaxCount = uint64(max(n, 0))
		return true, err
	case "$maxAge":
		n, err = integer(value, timeSpanSecondsMax)
		d.Limits.MaxAge = time.Duration(min(max(n, 0), int64(math.MaxInt64/time.Second))) * time.Second
		return true, err
	case "$tb":
		n, err = integer(value, math.MaxInt64)
		d.TruncateBefore = firn.Revision(max(n, 0))
		return true, err
	case "$cacheControl":
		_, err = integer(value, timeSpanSecondsMax)
	case "$tmp":
		if value != "true" && value != "false" {
			err = errors.New("neither true nor false")
		}
	case "$acl":
		err = d.setACL(m.Value)
	}
	return false, err
}

func integer(text string, limit int64) (int64, error) {
	n, err := strconv.ParseInt(text, 10, 64)
	switch outOfRange := limit < math.MaxInt64 && (n > limit || n < -limit); {
	case errors.Is(err, strconv.ErrSyntax):
		return 0, errors.New("not an integer")
	case err != nil || outOfRange:
		return 0, errors.New("out of range")
	}
	return n, nil
}

func (d *document) setACL(value []byte) error {
	rights, err := looseMembers(value)
	d.hasACL = slices.ContainsFunc(rights, func(right jsonline.Member) bool { return access.Restricts(right.Value) })
	for _, right := range rights {
		if !slices.Contains([]string{"$r", "$w", "$d", "$mr", "$mw"}, right.Name) || !isRoles(right.Value) {
			return errors.New("not an ACL")
		}
	}
	return err
}

// isRoles reports whether a value is a string or a list of strings.
func isRoles(value []byte) bool {
	roles := []json.RawMessage{value}
	if value[0] == '[' {
		roles = nil
		json.Unmarshal(value, &roles) // it is valid
	}
	return !slices.ContainsFunc(roles, func(role json.RawMessage) bool { return role[0] != '"' })
}

// hidesLike reports whether other metadata hides the same events.
func (d *document) hidesLike(m kurrentdb.Metadata) bool {
	return d.Limits == m.Limits && d.TruncateBefore == m.TruncateBefore
}
