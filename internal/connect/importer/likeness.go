package importer

import (
	"bytes"
	"encoding/json"
	"hash/maphash"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/firndb/firn"
)

// likeness is what tells whether a row and a stored event are the same, in a few bytes.
type likeness struct {
	id                       firn.ID
	eventType, data, details uint64 // hashes; details: the metadata and the tags; data 0: none
	undated                  uint64 // a hash of the data without the times in it
	micros                   int64  // when it occurred; 0: not known
	hasOwnUUID               bool   // a row that is no other event, however equal
	revision                 firn.Revision
}

var likenessSeed = maphash.MakeSeed()

func likenessOf(id firn.ID, eventType string, data, metadata []byte, tags []string, occurred time.Time) likeness {
	l := likeness{id: id, eventType: maphash.String(likenessSeed, eventType)}
	if len(data) > 0 && string(data) != "{}" {
		text := canonical(data)
		l.data, l.undated = maphash.Bytes(likenessSeed, text), maphash.Bytes(likenessSeed, withoutTimes(text))
	}
	l.details = maphash.String(likenessSeed, string(canonical(metadata))+"\n"+strings.Join(slices.Sorted(slices.Values(tags)), "\n"))
	if !occurred.IsZero() {
		l.micros = occurred.UnixMicro()
	}
	return l
}

// timeText matches a string in canonical JSON that has a date or a count since 1970.
var timeText = regexp.MustCompile(`^(\d{1,4}[-./ ]\w+[-./ ]\d{1,4}|\w+ \d\d?,? \d{4}|\d{10,19}\.)`)

func withoutTimes(canonical []byte) (rest []byte) {
	for part := range bytes.SplitSeq(canonical, []byte(`"`)) {
		if len(part) < len("1/2/26") || !timeText.Match(part) {
			rest = append(rest, part...)
		}
	}
	return rest
}

// isEchoOf reports whether nothing but the time can differ.
func (l *likeness) isEchoOf(stored *likeness) bool {
	return l.eventType == stored.eventType && l.undated == stored.undated
}

// sameContent reports whether only what a spreadsheet rewrites can differ.
func (l *likeness) sameContent(other *likeness) bool {
	return l.eventType == other.eventType && l.data == other.data && l.details == other.details && l.micros == other.micros
}

// mayBe reports whether a row can be a stored event of which something was changed. Spreadsheets
// round times to seconds.
func (l *likeness) mayBe(stored *likeness) bool {
	sharesContent := l.eventType == stored.eventType || l.data != 0 && l.data == stored.data
	if l.micros == 0 || stored.micros == 0 {
		return sharesContent
	}
	isRounded := l.micros%1e6 == 0 && l.micros-stored.micros < 1e6
	return l.micros < stored.micros || sharesContent && (l.micros == stored.micros || isRounded)
}

// isDerived reports whether an id can have been derived by an import: it is a UUID of version 5.
func isDerived(id firn.ID) bool { return id[6]>>4 == 5 }

// canonical returns JSON without the differences that saving it in a spreadsheet makes: the order
// of members, 100.10 or 100.1, "007" or 7, true or "TRUE", "" or null, and line ends.
func canonical(text []byte) []byte {
	d := json.NewDecoder(bytes.NewReader(text))
	d.UseNumber()
	var v any
	if d.Decode(&v) != nil || d.InputOffset() < int64(len(text)) {
		return text
	}
	return appendCanonical(nil, v)
}

var decimal = regexp.MustCompile(`^(?:\+|(-))?0*(\d+?)(?:\.(\d*?)0*)?$`)

func appendCanonical(dst []byte, v any) []byte {
	var text string
	switch v := v.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			dst = appendCanonical(strconv.AppendQuote(append(dst, '{'), name), v[name])
		}
		return append(dst, '}')
	case []any:
		for _, element := range v {
			dst = appendCanonical(append(dst, '['), element)
		}
		return append(dst, ']')
	case bool:
		text = strconv.FormatBool(v)
	case json.Number:
		text = v.String()
	case string:
		text = strings.ReplaceAll(strings.TrimSpace(v), "\r\n", "\n")
	}
	if m := decimal.FindStringSubmatch(text); m != nil {
		text = m[1] + m[2] + "." + m[3]
	} else if text == "TRUE" || text == "True" || text == "FALSE" || text == "False" {
		text = strings.ToLower(text)
	}
	return strconv.AppendQuote(dst, text)
}
