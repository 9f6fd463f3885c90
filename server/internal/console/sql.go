package console

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/shell"
)

// sqlPage is a query and its answer at one point of the store's history.
type sqlPage struct {
	sqlAddress

	Store    string // names the browser's list of recent queries; "": it is unknown
	Scale    timeScale
	Tables   tableList
	Answer   *resultTable // nil: there is no query, or it has a Problem
	Chart    *resultChart // nil: the address asks for the table
	Failures []failedRows
	Warnings []string
	Problem  error
	Marks    marks
	Commands commands
}

// failedRows are the rows that an answer lacks from one view.
type failedRows struct {
	View  string
	Count uint64
	First []firn.ViewFailure
}

const failuresShown = 5

func showSQL(v *visit) (answer, error) {
	s := new(sqlPage)
	s.sqlAddress, s.Problem = readSQLAddress(v)
	if next := v.param("await"); next != "" && v.mayWait() {
		// Whatever ends the wait, the query is asked again: limits on age change views without an event.
		_, _ = call[jsonapi.Head](v, http.MethodGet, link("/v1/head", params{"wait-for": next, "timeout": "10s"}), nil)
	}
	var result *jsonapi.SQLResult
	if s.Problem == nil && strings.TrimSpace(s.Query) != "" {
		result, s.Problem = s.ask(v)
	}
	var err error
	if s.Tables, err = v.tables(s.At); err != nil { // after the query, which waits for its views
		return nil, err
	}
	if result != nil {
		s.Sort.apply(result)
		s.Answer = newResultTable(result, v.rowLinks(result, s), &s.sqlAddress)
		if s.Plot.Shown {
			s.Chart = newResultChart(result, s.Plot)
		}
	}
	s.Marks, s.Store = queryMarks(s.Problem, s.Query), v.storeAndUser()
	s.Scale, err = v.timeScale(s.Point)
	return page{template: "sql", data: s, Title: "SQL", Section: "sql", Poll: s.poll()}, err
}

// storeAndUser tells apart the users of a browser, and the stores that one address has served.
func (v *visit) storeAndUser() string {
	head, err := get[jsonapi.Head](v, "/v1/head", local)
	if err != nil {
		return "" // the page works without recent queries
	}
	return fmt.Sprint(head.History, " ", v.viewer.Name)
}

// poll repeats the query only if the viewer has asked for that, or waits for a first build.
func (s *sqlPage) poll() string {
	switch {
	case s.Waiting():
		return s.address()
	case s.Live && s.Answer != nil:
		return s.With("await", s.Answer.Position+1)
	case s.Live && isAny(s.Problem, firn.ErrTimeout, firn.ErrBusy, firn.ErrNotLeader, firn.ErrProgram):
		return s.address()
	}
	return s.Tables.poll()
}

// Waiting reports whether the answer will come by itself.
func (s *sqlPage) Waiting() bool { return isAny(s.Problem, firn.ErrUnavailable) }

// OffersRest reports whether the query may have failed because a view is incomplete.
func (s *sqlPage) OffersRest() bool { return !s.Incomplete && isAny(s.Problem, firn.ErrProgram) }

func (a *sqlAddress) request(at firn.Point) jsonapi.SQLRequest {
	request := jsonapi.SQLRequest{SQL: a.Query, AllowIncomplete: a.Incomplete}
	if !at.IsZero() {
		request.At = strconv.AppendQuote(nil, at.String())
	}
	return request
}

func (s *sqlPage) ask(v *visit) (*jsonapi.SQLResult, error) {
	request, words := s.request(s.Point), []string{"sql"}
	if !s.Point.IsZero() {
		words = append(words, "--at", s.Point.String())
	}
	if s.Incomplete {
		words = append(words, "--allow-incomplete")
	}
	var body bytes.Buffer
	e := json.NewEncoder(&body)
	e.SetEscapeHTML(false) // for the reader of the curl command
	if err := e.Encode(request); err != nil {
		return nil, err
	}
	s.Commands = v.commands("/v1/sql", streamCommand(s.Query, words...))
	s.Commands.Body = shell.Quote(strings.TrimSpace(body.String()))
	result, err := v.query(request)
	if err != nil {
		return nil, err
	}
	for _, w := range result.Warnings {
		s.Warnings = append(s.Warnings, w.Message)
	}
	if !s.Incomplete { // no failed row can have changed the answer
		return &result, nil
	}
	return &result, s.readFailures(v, &result)
}

func (s *sqlPage) readFailures(v *visit, result *jsonapi.SQLResult) error {
	later := func(f firn.ViewFailure) bool { return f.Position > result.Position }
	for _, name := range slices.Sorted(maps.Keys(result.Views)) {
		failed := result.Views[name].Failed
		if failed == 0 {
			continue
		}
		found, err := get[jsonapi.ViewFailurePage](v, "/v1/views/"+segment(name)+"/failures", local, params{"limit": failuresShown})
		if err != nil {
			return err
		}
		s.Failures = append(s.Failures, failedRows{name, failed, slices.DeleteFunc(found.Failures, later)})
	}
	return nil
}

// EventsPerDay is a first query to suggest. It leaves out today, which is incomplete, and in the
// live example shop so busy that all other days look flat.
func (*sqlPage) EventsPerDay() string {
	return `SELECT date(time) AS day, count(*) AS events
FROM events
GROUP BY day -- without today, unless it is the first day
HAVING day < date(now()) OR day = (SELECT date(time) FROM events ORDER BY position LIMIT 1)`
}

// Announce is what a screen reader says after an update.
func (s *sqlPage) Announce() string {
	moment := "now"
	if !s.Point.IsZero() {
		moment = "as of " + s.Point.String()
	}
	if s.Answer == nil {
		return "No answer, " + moment
	}
	return fmt.Sprint(count(s.Answer.Total, "row"), ", ", moment)
}
