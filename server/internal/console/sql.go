package console

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/jsonapi"
	"github.com/firndb/firn/internal/shell"
)

// sqlPage is a query and its answer at one point of the store's history.
type sqlPage struct {
	Query, At string // the address
	Live      bool

	Point    firn.Point
	Scale    timeScale
	Tables   tableList
	Answer   *resultTable // nil: there is no query, or it has a Problem
	Failures []failedRows
	Warnings []string // but for those of Failures
	Problem  error
	Place    *errorPlace
	Commands commands
}

// failedRows are the rows that an answer lacks from one view.
type failedRows struct {
	View  string
	Count uint64
	First []jsonapi.ViewFailure
}

const failuresShown = 5

func showSQL(v *visit) (answer, error) {
	s := &sqlPage{Query: strings.ReplaceAll(v.param("q"), "\r\n", "\n"), At: strings.TrimSpace(v.param("at"))}
	s.Live = v.param("live") != "" && s.At == ""
	if next := v.param("await"); next != "" {
		// Whatever ends the wait, the query is asked again: limits on age change views without an event.
		_, _ = call[jsonapi.Head](v, http.MethodGet, link("/v1/head", params{"wait-for": next, "timeout": "10s"}), nil)
	}
	var result *jsonapi.SQLResult
	if s.Point, s.Problem = parsePoint(s.At, false); s.Problem != nil {
		s.At = ""
	} else if strings.TrimSpace(s.Query) != "" {
		result, s.Problem = s.ask(v)
	}
	var err error
	if s.Tables, err = v.tables(s.At); err != nil { // after the query, which waits for its views
		return nil, err
	}
	if result != nil {
		s.Answer = newResultTable(result, s.Tables.Views, !s.Point.IsZero())
	}
	s.Place = placeOf(s.Problem, s.Query)
	s.Scale, err = v.timeScale(s.Point)
	return page{template: "sql", data: s, Title: "SQL", Section: "sql", Poll: s.poll()}, err
}

// poll repeats the query only if the viewer has asked for that, or waits for a first build.
func (s *sqlPage) poll() string {
	switch {
	case s.Waiting():
		return s.With("q", s.Query)
	case s.Live && s.Answer != nil:
		return s.With("await", s.Answer.Position+1)
	case s.Live && isAny(s.Problem, firn.ErrTimeout, firn.ErrBusy, firn.ErrNotLeader):
		return s.With("q", s.Query)
	}
	return s.Tables.poll()
}

// Waiting reports whether the answer will come by itself.
func (s *sqlPage) Waiting() bool { return isAny(s.Problem, firn.ErrUnavailable) }

func (s *sqlPage) ask(v *visit) (*jsonapi.SQLResult, error) {
	request, words := jsonapi.SQLRequest{SQL: s.Query}, []string{"sql"}
	if !s.Point.IsZero() {
		request.At, words = strconv.AppendQuote(nil, s.Point.String()), append(words, "--at", s.Point.String())
	}
	var body bytes.Buffer
	e := json.NewEncoder(&body)
	e.SetEscapeHTML(false) // for the reader of the curl command
	if err := e.Encode(request); err != nil {
		return nil, err
	}
	s.Commands = v.commands("/v1/sql", streamCommand(s.Query, words...))
	s.Commands.Body = shell.Quote(strings.TrimSpace(body.String()))
	result, err := call[jsonapi.SQLResult](v, http.MethodPost, "/v1/sql", body.Bytes())
	if err != nil {
		return nil, err
	}
	for _, w := range result.Warnings {
		if w.Kind != firn.WarnFailedRows {
			s.Warnings = append(s.Warnings, w.Message)
		}
	}
	return &result, s.readFailures(v, &result)
}

func (s *sqlPage) readFailures(v *visit, result *jsonapi.SQLResult) error {
	later := func(f jsonapi.ViewFailure) bool { return f.Position > result.Position }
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

// With returns the address of this page with one parameter changed.
func (s *sqlPage) With(name string, value any) string {
	p := s.Without(name)
	p[name] = value
	return link("sql", p)
}

// Without returns the parameters that a form for one of them has to keep. Live ends when
// the viewer moves in time, and the other way round.
func (s *sqlPage) Without(name string) params {
	p := params{"q": s.Query, "at": s.At}
	if s.Live {
		p["live"] = 1
	}
	if delete(p, name); name == "at" || name == "live" {
		delete(p, "at")
		delete(p, "live")
	}
	return p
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

// errorPlace is the line of a query at which an error points.
type errorPlace struct{ Before, Marked, After string }

var (
	placeInMessage = regexp.MustCompile(`line (\d+), column (\d+)`)
	firstToken     = regexp.MustCompile(`^(\w+|.)?`)
)

func placeOf(err error, query string) *errorPlace {
	if !isAny(err, firn.ErrInvalid, firn.ErrNotFound) {
		return nil
	}
	found := placeInMessage.FindStringSubmatch(err.Error())
	if found == nil {
		return nil
	}
	lines := strings.Split(query, "\n")
	row, _ := strconv.Atoi(found[1]) // too large a number is out of range below
	column, _ := strconv.Atoi(found[2])
	if row < 1 || row > len(lines) || column < 1 {
		return nil
	}
	line := []rune(lines[row-1])
	at := min(column-1, len(line))
	rest := string(line[at:])
	marked := firstToken.FindString(rest)
	return &errorPlace{string(line[:at]), marked, rest[len(marked):]}
}
