package web

import (
	"mime"
	"net/http"
	"strconv"
	"strings"

	"github.com/firndb/firn"
)

// form is a format for events.
type form int

const (
	ndjson form = iota // one object per line
	array              // one array
	sse                // server-sent events, for subscriptions
)

var forms = []string{ndjson: "application/x-ndjson", array: firn.JSON, sse: "text/event-stream"}

// formOf returns the form that the client prefers. Between equal preferences, a
// named type wins over a wildcard, and lines win over an array.
func formOf(accept []string) (form, error) {
	if len(accept) == 0 {
		return ndjson, nil
	}
	best, bestRank := form(-1), rank{}
	for f, name := range forms {
		if r := rankOf(accept, name); r.quality > 0 && (best < 0 || r.over(bestRank)) {
			best, bestRank = form(f), r
		}
	}
	if best < 0 && namesProblems(accept) { // the client has only said how it wants errors
		return ndjson, nil
	}
	if best < 0 {
		return 0, refused(http.StatusNotAcceptable, firn.ErrUnsupported, "events cannot be returned as %.200s; set Accept to %s", strings.Join(accept, ", "), strings.Join(forms, " or "))
	}
	return best, nil
}

// rank is a client's preference for a media type.
type rank struct {
	quality  float64
	specific int // 2: named, 1: its subtype is *, 0: */*
}

func (r rank) over(other rank) bool {
	return r.quality > other.quality || r.quality == other.quality && r.specific > other.specific
}

// rankOf returns the preference of the most specific media range that includes
// a media type (RFC 9110, 12.5.1).
func rankOf(accept []string, name string) (best rank) {
	best.specific = -1
	kind, _, _ := strings.Cut(name, "/")
	for _, list := range accept {
		for entry := range strings.SplitSeq(list, ",") {
			media, params, err := mime.ParseMediaType(entry)
			if err != nil {
				continue
			}
			r := rank{quality: 1}
			switch media {
			case name:
				r.specific = 2
			case kind + "/*":
				r.specific = 1
			case "*/*", "*":
			default:
				continue
			}
			if q, err := strconv.ParseFloat(params["q"], 64); err == nil {
				r.quality = q
			}
			if r.specific > best.specific {
				best = r
			}
		}
	}
	return best
}
