package web

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/firndb/firn"
)

// A stream's ETag begins with its last revision, which is all that If-Match
// needs. What else decides over the body follows, so that the tag changes
// whenever the body does:
//
//	"7"                               lines, from revision 0, as stored
//	"7-from3-json-9a3f0c5de1b24c77"   an array that begins at revision 3, in another shape
//	"7-erased912"                     events of the stream were last erased at position 912
//
// Events are only ever hidden from the start of a stream, so the first visible
// revision stands for deletes, truncations and limits.
func (d *Door) etagOf(info *firn.StreamInfo, q *firn.Query, f form) (string, error) {
	tag := strconv.FormatUint(uint64(info.Revision), 10)
	first := info.FirstRevision
	if info.Events == 0 {
		first = info.Revision + 1
	}
	if first > 0 {
		tag += fmt.Sprintf("-from%d", first)
	}
	erased, err := d.guard.ErasedIn(q.Stream)
	if err != nil {
		return "", err
	}
	if erased > 0 {
		tag += fmt.Sprintf("-erased%d", erased)
	}
	if f == array {
		tag += "-json"
	}
	if shape := d.guard.Shape(q.Stream); shape != "" && !q.Raw {
		tag += "-" + shape
	}
	return `"` + tag + `"`, nil
}

// etag returns the tag of a stream that is only known by its last revision.
func etag(r firn.Revision) string { return fmt.Sprintf(`"%d"`, r) }

// parseETag returns the revision that a tag begins with.
func parseETag(text string) (firn.Revision, bool) {
	tag, opened := strings.CutPrefix(text, `"`)
	tag, closed := strings.CutSuffix(tag, `"`)
	digits, _, _ := strings.Cut(tag, "-")
	n, err := strconv.ParseUint(digits, 10, 64)
	return firn.Revision(n), opened && closed && err == nil
}
