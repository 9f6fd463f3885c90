package console

import (
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/moment"
)

// parsePoint reads a point as the command line takes it, or a time as the
// console shows it. A time without a zone is in UTC.
func parsePoint(text string, oneStream bool) (firn.Point, error) {
	text = strings.TrimSpace(text)
	for _, layout := range []string{"2006-01-02 15:04", time.DateTime, time.DateTime + "-07:00"} {
		t, err := time.Parse(layout, strings.Replace(text, " UTC", "", 1))
		if err != nil {
			continue
		}
		// Pages leave out fractions of a second. A time that was copied from an
		// event must still include that event.
		if t.Nanosecond() == 0 && time.Since(t) > time.Second {
			t = t.Add(time.Second - time.Microsecond)
		}
		text = firnTime(t)
	}
	return moment.ParsePoint("the value", text, oneStream, time.Now())
}
