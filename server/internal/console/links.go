package console

import (
	"html"
	"net/url"
	"regexp"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
)

// eventsLink matches the address of a page that shows events. A template adds data-stream to an event
// that it has not read as the viewer, and data-unwritten to a stream that need not exist.
// Only templates can write this: a '"' in data is escaped.
var eventsLink = regexp.MustCompile(` href="(streams?|event|related|live|sql)(?:\?([^"]*))?"(?: data-stream="([^"]*)"|( data-unwritten))?`)

// unlinkDeadEnds turns links that the viewer cannot follow into text. It works on the finished page,
// so that no template can leave the check out.
func (v *visit) unlinkDeadEnds(page []byte) []byte {
	return eventsLink.ReplaceAllFunc(page, func(attributes []byte) []byte {
		found := eventsLink.FindStringSubmatch(string(attributes))
		query, _ := url.ParseQuery(html.UnescapeString(found[2])) // a malformed parameter is left out
		stream, category := html.UnescapeString(found[3]), query.Get("category")
		if found[1] == "stream" {
			stream = query.Get("name")
		}
		switch w := &v.viewer; {
		case w.NoEvents, stream != "" && !w.may(firn.RightRead, stream), category != "" && !w.maySome(firn.RightRead, category+"-"):
			return nil
		case found[4] != "":
			if _, err := getOptional[jsonapi.Stream](v, "/v1/stream", local, params{"stream": stream}); isAny(err, firn.ErrNotFound) {
				return nil
			}
		}
		return attributes
	})
}
