// Package query parses the parameters in the query of an HTTP request.
package query

import (
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
	_ "time/tzdata" // names of zones in moments also work in an image without zone files

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/lists"
	"github.com/firndb/firn/internal/encoding/times"
)

// Params parses a request's query. It keeps the first error, so it is enough to
// check for errors once.
type Params struct {
	Values url.Values
	Err    error

	now time.Time // of the store, for relative times
}

// ClusterID is the parameter that any request may have. It is checked before the route is called.
const ClusterID = "cluster-id"

// Of refuses unknown parameters, because a misspelt one would silently
// select something else.
func Of(r *http.Request, now time.Time, known ...string) *Params {
	values, err := url.ParseQuery(r.URL.RawQuery)
	values.Del(ClusterID)
	p := &Params{Values: values, now: now}
	if err != nil {
		p.Fail("cannot parse the query string %.200q: %v", r.URL.RawQuery, err)
	}
	for name := range values {
		if !slices.Contains(known, name) {
			p.Fail("unknown parameter %.64q; valid parameters are %s", name, strings.Join(slices.Sorted(slices.Values(known)), ", "))
		}
	}
	return p
}

func (p *Params) Fail(format string, args ...any) {
	if p.Err == nil {
		p.Err = firn.Errorf(firn.ErrInvalid, format, args...)
	}
}

// Text returns a parameter that may be given once; "" if it is missing. An empty one
// is refused, because the caller probably had no value where one was meant: an event
// with an empty id would be appended again by each retry.
func (p *Params) Text(name string) string {
	switch all := p.Values[name]; {
	case len(all) > 1:
		p.Fail("the parameter %s appears %d times; pass it only once", name, len(all))
	case len(all) == 1 && all[0] == "" && name != "from": // which then is the beginning
		p.Fail("the parameter %s is empty; set a value, or omit it", name)
	}
	return p.Values.Get(name)
}

// List returns a parameter that holds a list, and may be repeated.
func (p *Params) List(name string) (all []string) {
	for _, text := range p.Values[name] {
		all = append(all, lists.Split(text)...)
		if text == "" {
			all = append(all, text)
		}
	}
	if slices.Contains(all, "") {
		p.Fail("the parameter %s holds an empty value", name)
	}
	return all
}

func (p *Params) Number(name string) (n uint64) {
	if text := p.Text(name); text != "" {
		var err error
		if n, err = strconv.ParseUint(text, 10, 64); err != nil {
			p.Fail("%s=%.40s is not a non-negative integer", name, text)
		}
	}
	return n
}

func (p *Params) ID(name string) (id firn.ID) {
	if text := p.Text(name); text != "" {
		var err error
		if id, err = firn.ParseID(text); err != nil {
			p.Fail("%s: %v", name, err)
		}
	}
	return id
}

// Time returns a parameter that holds a timestamp; zero if it is missing.
func (p *Params) Time(name string) (t time.Time) {
	if text := p.Text(name); text != "" {
		var err error
		if t, err = times.Parse(name, text); err != nil {
			p.Fail("%v", err)
		}
	}
	return t
}

// Flag returns the value of a boolean parameter. A parameter without a value is
// true.
func (p *Params) Flag(name string) bool {
	if all := p.Values[name]; len(all) == 0 || len(all) == 1 && all[0] == "" {
		return len(all) == 1
	}
	switch text := p.Text(name); text {
	case "true", "1":
		return true
	case "false", "0":
	default:
		p.Fail("%s=%.40s is neither true nor false", name, text)
	}
	return false
}

func (p *Params) Point(name string, oneStream bool) firn.Point {
	at, err := times.ParsePoint(name, p.Text(name), oneStream, p.now)
	if err != nil {
		p.Fail("%v", err)
	}
	return at
}

// How long a caller waits for the beginning of an answer.
const (
	timeoutDefault = 10 * time.Second
	TimeoutMax     = 5 * time.Minute
)

func (p *Params) Timeout() time.Duration { return p.TimeoutUpTo(TimeoutMax) }

// TimeoutUpTo is Timeout for a route with another maximum.
func (p *Params) TimeoutUpTo(most time.Duration) time.Duration {
	text := p.Text("timeout")
	if text == "" {
		return timeoutDefault
	}
	d, err := times.ParseSpan(text)
	if err != nil || d <= 0 || d > most {
		p.Fail("timeout=%.40s is not valid; use a duration like 30s, at most %v", text, most)
	}
	return d
}

// Consistency returns what the parameters local and wait-for ask for.
func (p *Params) Consistency() firn.Consistency {
	atLeast := firn.Position(p.Number("wait-for"))
	return firn.Consistency{Local: p.Flag("local") || atLeast > 0, AtLeast: atLeast}
}

// Payloads returns what the parameter base64 asks for.
func (p *Params) Payloads() jsonapi.Payloads { return jsonapi.Payloads(p.Flag("base64")) }

// Selection completes a query whose target is set, except for its limit.
func (p *Params) Selection(q *firn.Query) {
	q.From, q.Bound = p.Point("from", q.Stream != ""), p.Point("at", q.Stream != "")
	q.Backwards = p.Flag("backwards")
	q.History, q.CheckpointTime = p.ID("history"), p.Time("checkpoint-time")
	q.AcceptMissed = p.Flag("accept-missed")
	if err := q.Began.UnmarshalText([]byte(p.Text("began"))); err != nil && p.Err == nil {
		p.Err = err
	}
	q.Types, q.TypePrefixes, q.StreamPrefixes = p.List("types"), p.Values["type-prefix"], p.Values["stream-prefix"]
	q.Match = p.Match()
	q.Raw, q.System = p.Flag("raw"), p.Flag("system")
	q.Consistency = p.Consistency()
}
