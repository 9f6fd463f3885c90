package webhook

import (
	"strconv"

	"github.com/firndb/firn"
)

// faultOf says why an event is not in today's shape, on one line of ASCII; "" if it is.
// A receiver that reads the data alone would take it for today's.
func faultOf(e *firn.Event) string {
	if e.Fault == nil {
		return ""
	}
	text := strconv.QuoteToASCII(e.Fault.Message)
	return text[1 : len(text)-1]
}
