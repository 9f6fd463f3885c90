package rest

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/appendline"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/times"
	"github.com/firndb/firn/server/internal/service"
)

// List pending schedules by due time, or finished schedules in the order in which they ended.
//
//   - state {$ref: ScheduleState}: The default is `pending`
//   - prefix: Only keys that begin with this
//   - due-by {$ref: Due}: Only schedules that are due by this time
//   - by-key {type: boolean}: Sort by key
//   - after: The `next` of the previous page
func listSchedules(ctx context.Context, c *Call) (*jsonapi.SchedulePage, error) {
	limit := c.limit(pageItemsDefault)
	q, err := c.scheduleQuery()
	if err != nil {
		return nil, err
	}
	q.Limit = uint64(limit) + 1
	page, bytes := jsonapi.SchedulePage{}, 0
	last := q.After
	for info, err := range c.Guard.Schedules(ctx, q) {
		if err != nil {
			return nil, err
		}
		if page.More = len(page.Schedules) == limit || bytes >= pageBytes; page.More {
			break
		}
		page.Schedules, last = append(page.Schedules, jsonapi.ScheduleOf(&info)), info.Cursor()
		bytes += len(info.Key)
		for _, stream := range info.Streams {
			bytes += len(stream)
		}
	}
	cursor, err := json.Marshal(last)
	page.Next = base64.RawURLEncoding.EncodeToString(cursor)
	return &page, err
}

func (c *Call) scheduleQuery() (q firn.ScheduleQuery, err error) {
	q = firn.ScheduleQuery{Prefix: c.Values.Get("prefix"), ByKey: c.Flag("by-key"), Consistency: c.Consistency()}
	if q.State, err = firn.ParseScheduleState(cmp.Or(c.Text("state"), "pending")); err != nil {
		return q, err
	}
	if after := c.Values.Get("after"); after != "" {
		if cursor, err := base64.RawURLEncoding.DecodeString(after); err != nil || json.Unmarshal(cursor, &q.After) != nil {
			c.Fail("after=%.40s is not valid; send the previous page's next field unchanged", after)
		}
	}
	q.DueBy, err = times.ParseDueBy("due-by", c.Text("due-by"), c.Guard.Now())
	return q, cmp.Or(c.Err, err)
}

// Get the latest schedule with a key, including its events and conditions.
//
//   - key {required: true}
func getSchedule(ctx context.Context, c *Call) (*jsonapi.Schedule, error) {
	key := c.required("key")
	if c.Err != nil {
		return nil, c.Err
	}
	info, err := c.Guard.Schedule(ctx, key)
	if err != nil {
		return nil, err
	}
	// The events are written here, for the reason that list gives.
	events, conditions := appendline.FormatScheduled(info.Writes)
	fmt.Fprintf(c.Out, `{"events":%s,"conditions":%s`, events, conditions)
	return nil, (&list{out: c.Out}).closeObject(c.plannedSchedule(&info, true))
}

func (c *Call) plannedSchedule(info *firn.ScheduleInfo, mayFireAtOnce bool) jsonapi.Schedule {
	s := jsonapi.ScheduleOf(info)
	s.Firings, s.Plan = service.NextFirings(info, c.Guard.Now()), service.SchedulePlan(info, mayFireAtOnce)
	return s
}

// Get the number of schedules, and whether they are paused.
func getScheduleStatus(ctx context.Context, c *Call) (*firn.ScheduleStatus, error) {
	status, err := c.Guard.ScheduleStatus(ctx)
	return &status, err
}
