package firn

import (
	"slices"
	"strings"
)

// Limits of the tags of one event.
const (
	TagBytesMax  = 255
	EventTagsMax = 128
)

// CheckTags returns an error if an event cannot have these tags. A tag is 1 to 255
// bytes of UTF-8, without control characters and without a blank at either end. Tags
// are compared byte for byte; "key:value" is only a convention.
func CheckTags(tags []string) error {
	if len(tags) > EventTagsMax {
		return Errorf(ErrTooLarge, "%d tags; an event has at most %d", len(tags), EventTagsMax)
	}
	for i, tag := range tags {
		switch {
		case tag == "":
			return Errorf(ErrInvalid, "a tag is empty; give it 1 to %d bytes", TagBytesMax)
		case len(tag) > TagBytesMax:
			return Errorf(ErrTooLarge, "the tag %.32q… has %d bytes; at most %d are allowed", tag, len(tag), TagBytesMax)
		case strings.TrimSpace(tag) != tag:
			return Errorf(ErrInvalid, "the tag %.64q begins or ends with a blank; remove it", tag)
		case slices.Contains(tags[:i], tag):
			return Errorf(ErrInvalid, "the tag %.64q is given twice; give each tag once", tag)
		}
		if err := checkText("tag", tag, TagBytesMax); err != nil {
			return err
		}
	}
	return nil
}
