package console

import (
	"fmt"
	"net/url"
	"path"
	"strconv"
	"strings"
)

// outcomes are the changes to a group that return to the page on which they began. That page gets
// a parameter of the change's name, with the number of events.
var outcomes = map[string]string{
	"replay":    "Replayed %s.",
	"drop":      "Dropped %s.",
	"redeliver": "Queued %s for delivery.",
	"rewind":    "Moved the group. It delivers %s again.",
	"skip":      "Moved the group forward, past events that it had not handled. It delivers %s again.",
}

// origin returns the page on which a change to a group began.
func (v *visit) origin() string {
	if back := v.param("back"); back != "" {
		return consolePage(back)
	}
	return link("group", params{"name": v.param("group")})
}

func (v *visit) returnWith(change string, events uint64) redirect {
	return redirect(withParam(v.origin(), change, events))
}

func withParam(address, name string, value any) string {
	target, rawQuery, _ := strings.Cut(address, "?")
	query, _ := url.ParseQuery(rawQuery) // a malformed parameter is left out
	query.Set(name, fmt.Sprint(value))
	return target + "?" + query.Encode()
}

// outcome says what the viewer has just done, or returns "".
func (v *visit) outcome() string {
	for change, format := range outcomes {
		if n, err := strconv.ParseUint(v.param(change), 10, 64); err == nil {
			return fmt.Sprintf(format, count(n, "event"))
		}
	}
	return ""
}

func (v *visit) addressWithoutOutcome() string {
	query := v.r.URL.Query()
	for change := range outcomes {
		query.Del(change)
	}
	return path.Base(v.r.URL.Path) + "?" + query.Encode()
}

// repairPollsMax ends the polling, because a stream's state can be costly to compute.
const repairPollsMax = 30

// pollAfterRepair returns the address that shows how a repair proceeds, or "" once it is over.
func (v *visit) pollAfterRepair(o *outstanding) string {
	polls, _ := strconv.Atoi(v.param("polls")) // 0 at first
	switch {
	case v.outcome() == "" || polls >= repairPollsMax:
		return ""
	case o.Unchecked == nil && !o.hasUnhandled():
		// One last time, because parts of the page may have been read before the consumer finished.
		return withParam(v.address(), "polls", repairPollsMax)
	}
	return withParam(v.address(), "polls", polls+1)
}
