package kurrentdb

import (
	"bytes"
	"slices"

	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/encoding/tagjson"
)

// keyTags is the member of an event's custom metadata that holds its tags, for which KurrentDB's
// protocol has no field.
const keyTags = "$tags"

// Tags returns the tags in an event's custom metadata. They may be in one string, because some
// clients allow no other values.
func Tags(metadata []byte) ([]string, error) {
	if !bytes.Contains(metadata, []byte(`tags"`)) { // spares most events the parsing
		return nil, nil
	}
	members, _ := jsonline.Members(metadata) // metadata need not be JSON
	i := slices.IndexFunc(members, isTags)
	if i < 0 {
		return nil, nil
	}
	tags, err := tagjson.TagsOrText(&members[i])
	if err != nil {
		return nil, tagjson.Refusal("the event's metadata", err)
	}
	return tags, nil
}

func isTags(m jsonline.Member) bool { return m.Name == keyTags }

// withTags returns metadata that has these tags, if it is empty or an object.
func withTags(metadata []byte, tags []string) []byte {
	if len(tags) == 0 {
		return metadata
	}
	members, err := objectMembers(metadata)
	if given, _ := Tags(metadata); err != nil || slices.Equal(given, tags) {
		return metadata
	}
	with := objectOf(slices.DeleteFunc(members, isTags))
	with.Strings(keyTags, tags)
	return with.Bytes()
}
