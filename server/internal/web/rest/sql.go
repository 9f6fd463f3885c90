package rest

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/encoding/times"
)

// Run one SELECT statement, now or as of a point in time.
//
// The SQL dialect is SQLite's. The tables are the views, NAME_history for each view, events, schedules,
// scheduled_events and parked_events. Queries are read-only and run on any node.
//
// OpenAPI: {operationId: querySql,
// body: SQLRequest}
func querySQL(ctx context.Context, c *Call) (*jsonapi.SQLResult, error) {
	q, err := c.SQLInBody()
	if err != nil {
		return nil, err
	}
	q.Timeout = c.LongQueryTime()
	result, err := c.Guard.SQL(ctx, q)
	if err != nil {
		return nil, err
	}
	at, err := c.Guard.CheckpointTime(result.Position)
	if err != nil {
		return nil, err
	}
	c.Out.Write(append(jsonapi.AppendTimedSQLResult(c.Out.AvailableBuffer(), &result, at), '\n'))
	return nil, nil
}

// List a node's latest slow queries, without their literals and arguments.
//
// Requires the `operate` permission.
//
//   - node: The id of the node whose queries to list. The default is the node that receives the request
func listSlowQueries(ctx context.Context, c *Call) (*firn.SlowQueries, error) {
	all, err := c.Guard.SlowQueries(ctx)
	return &all, err
}

// SQLInBody returns the query of a POST.
func (c *Call) SQLInBody() (q firn.SQLQuery, err error) {
	r, err := decodeBody[jsonapi.SQLRequest](c)
	if err != nil {
		return q, err
	}
	q = firn.SQLQuery{SQL: r.SQL, AllowIncomplete: r.AllowIncomplete, FailOnWarning: r.FailOnWarning, Consistency: firn.Consistency{Local: r.Local || r.WaitFor > 0, AtLeast: r.WaitFor}}
	if q.At, err = sqlPoint(r.At, c.Guard.Now()); err != nil {
		return q, err
	}
	err = setArgs(&q, r.Args)
	return q, err
}

// SQLInParams returns the query of a GET.
func (c *Call) SQLInParams() (q firn.SQLQuery, err error) {
	q = firn.SQLQuery{SQL: c.required("sql"), AllowIncomplete: c.Flag("allow-incomplete"), FailOnWarning: c.Flag("fail-on-warning"), Consistency: c.Consistency()}
	args := bytes.TrimSpace([]byte(c.Text("args")))
	if c.Err != nil {
		return q, c.Err
	}
	err = setArgs(&q, args)
	return q, err
}

func isAbsent(value []byte) bool { return len(value) == 0 || string(value) == "null" }

// sqlPoint takes a position as a number, or any point as a string.
func sqlPoint(value json.RawMessage, now time.Time) (firn.Point, error) {
	if isAbsent(value) {
		return firn.Point{}, nil
	}
	var text string
	if json.Unmarshal(value, &text) != nil || text == "" {
		text = string(value)
	}
	return times.ParsePoint("at", fmt.Sprintf("%.100s", text), false, now)
}

// setArgs takes a list as arguments by place, and an object as arguments by name.
func setArgs(q *firn.SQLQuery, args []byte) (err error) {
	var members []jsonline.Member
	var values [][]byte
	switch {
	case isAbsent(args):
	case args[0] == '{':
		members, err = jsonline.MembersUpTo(args, firn.SQLArgsMax)
		q.Named = make(map[string]any, len(members))
	default:
		values, err = jsonline.Elements(args, firn.SQLArgsMax)
	}
	if _, tooMany := errors.AsType[jsonline.TooMany](err); tooMany {
		return firn.Errorf(firn.ErrTooLarge, "args is %v; pass the list as one argument, and use json_each", err)
	}
	if err != nil {
		return invalid("args is %.40s: %v; use a JSON list for ?, or an object for :name", args, err)
	}
	for _, m := range members {
		if q.Named[m.Name], err = sqlArg(m.Value); err != nil {
			return err
		}
	}
	for _, value := range values {
		arg, err := sqlArg(value)
		if err != nil {
			return err
		}
		q.Args = append(q.Args, arg)
	}
	return nil
}

// sqlArg converts one valid JSON value. Lists and objects stay JSON text.
func sqlArg(value []byte) (arg any, err error) {
	switch value[0] {
	case '[', '{':
		return json.RawMessage(jsonline.Compact(nil, value)), nil
	case '"', 't', 'f', 'n':
		err = json.Unmarshal(value, &arg)
		return arg, err
	}
	if !bytes.ContainsAny(value, ".eE") {
		n, err := json.Number(value).Int64()
		if err != nil {
			return nil, invalid("the argument %.40s has more than 64 bits, and would be rounded; pass it as a string", value)
		}
		return n, nil
	}
	// JSON has no type for a whole decimal. Clients write 100e0, whose text is 100.
	if whole, marked := bytes.CutSuffix(value, []byte("e0")); marked {
		value = whole
	}
	return json.Number(value), nil
}
