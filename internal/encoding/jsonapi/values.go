package jsonapi

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/tagjson"
	"github.com/firndb/firn/internal/encoding/times"
)

// Expectation is a revision as a number, or "any", "none" or "exists".
type Expectation struct{ firn.Expectation }

func (e Expectation) MarshalJSON() ([]byte, error) { return ExpectationJSON(e.Expectation), nil }

func (e *Expectation) UnmarshalJSON(text []byte) (err error) {
	e.Expectation, err = firn.ParseExpectation(strings.Trim(string(text), `"`))
	return err
}

// Duration is a length of time as the command line takes it: "30s", "7d".
type Duration time.Duration

func (d Duration) String() string { return time.Duration(d).String() }

func (d Duration) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

func (d *Duration) UnmarshalText(text []byte) error {
	span, err := times.ParseSpan(string(text))
	if err != nil {
		return fmt.Errorf("%.40q is not a valid duration; use one such as 500ms, 30s or 7d", text)
	}
	*d = Duration(span)
	return nil
}

// Token is a [firn.Token] as text, because JavaScript would round its numbers.
type Token firn.Token

func (t Token) MarshalText() ([]byte, error) {
	return t.AppendText(nil)
}

// AppendText never fails.
func (t Token) AppendText(b []byte) ([]byte, error) {
	return strconv.AppendUint(append(strconv.AppendUint(b, t.Epoch, 10), '-'), t.Number, 10), nil
}

func (t *Token) UnmarshalText(text []byte) error {
	before, after, _ := strings.Cut(strings.TrimSpace(string(text)), "-")
	epoch, epochErr := strconv.ParseUint(before, 10, 64)
	number, numberErr := strconv.ParseUint(after, 10, 64)
	if epochErr != nil || numberErr != nil {
		return fmt.Errorf("%.60q is not a token; send the token of a delivery unchanged", text)
	}
	*t = Token{Epoch: epoch, Number: number}
	return nil
}

// Query is [firn.Match].
type Query firn.Match

func (q Query) MarshalJSON() ([]byte, error) { return tagjson.Query(firn.Match(q)), nil }

func (q *Query) UnmarshalJSON(text []byte) error {
	match, err := tagjson.ParseQuery(text)
	*q = Query(match)
	return err
}
