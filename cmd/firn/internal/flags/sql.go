package flags

import (
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/times"
)

// SQL says how a statement is to be answered.
type SQL struct {
	Freshness
	at    string
	named []string

	allowIncomplete bool
	failOnWarning   bool
}

// Add adds the flags to a command.
func (o *SQL) Add(f *pflag.FlagSet) {
	f.StringArrayVar(&o.named, "arg", nil, "value for the named parameter :NAME, given as `NAME=VALUE`; may be repeated")
	f.StringVar(&o.at, "at", "", "query the data as of this point in time (default: now)")
	f.BoolVar(&o.allowIncomplete, "allow-incomplete", false, "answer with a warning although an event is missing from a view")
	f.BoolVar(&o.failOnWarning, "fail-on-warning", false, "fail instead of printing a warning, such as one about partial rows")
	o.Freshness.Add(f)
}

// Query turns the flags, a statement and its arguments into a query.
func (o *SQL) Query(now time.Time, statement string, args []string) (q firn.SQLQuery, err error) {
	q = firn.SQLQuery{SQL: statement, AllowIncomplete: o.allowIncomplete, FailOnWarning: o.failOnWarning, Consistency: o.Consistency(), Named: map[string]any{}}
	if q.At, err = times.ParsePoint("--at", o.at, false, now); err != nil {
		return q, err
	}
	for _, word := range args {
		value, err := parseArg(word)
		if err != nil {
			return q, err
		}
		q.Args = append(q.Args, value)
	}
	for _, pair := range o.named {
		name, word, ok := strings.Cut(pair, "=")
		if name = strings.TrimLeft(name, ":@$"); !ok || name == "" {
			return q, firn.Errorf(firn.ErrInvalid, "--arg %.64q is not valid; use NAME=VALUE", pair)
		}
		if _, twice := q.Named[name]; twice {
			return q, firn.Errorf(firn.ErrInvalid, "--arg %.64q is given twice; use each name once", name)
		}
		if q.Named[name], err = parseArg(word); err != nil {
			return q, err
		}
	}
	return q, q.Check()
}

var (
	mentionsNull = regexp.MustCompile(`(?i)null|\b(is|coalesce)\b`)
	hasCondition = regexp.MustCompile(`(?i)\b(where|on|having|matches)\b`)
)

// CheckNull refuses the word null, which a script may have been given as a name or a search, if it
// has become NULL in a statement that compares it and does not provide for that.
func CheckNull(q *firn.SQLQuery) error {
	hasNull := slices.Contains(q.Args, nil) || slices.Contains(slices.Collect(maps.Values(q.Named)), nil)
	if !hasNull || mentionsNull.MatchString(q.SQL) || !hasCondition.MatchString(q.SQL) {
		return nil
	}
	return firn.Errorf(firn.ErrInvalid, `the argument null would be passed as NULL, which matches nothing; for the text write '"null"', or test it with IS NULL`)
}

// parseArg returns the value of a word that is JSON. Any other word is text. A number keeps its
// digits, because the statement may compare 1.10 with text.
func parseArg(word string) (any, error) {
	if !json.Valid([]byte(word)) || word != strings.TrimSpace(word) {
		return word, nil
	}
	var value any
	var err error
	switch {
	case word[0] == '[' || word[0] == '{':
		return json.RawMessage(word), nil
	case strings.Contains(`"tfn`, word[:1]):
		err = json.Unmarshal([]byte(word), &value)
	case strings.ContainsAny(word, ".eE"):
		value = json.Number(word)
		_, err = strconv.ParseFloat(word, 64)
	default:
		value, err = strconv.ParseInt(word, 10, 64)
	}
	if err != nil {
		return nil, firn.Errorf(firn.ErrInvalid, `the argument %.64s is too large for a SQL number; to pass it as text, write '"%.64s"'`, word, word)
	}
	return value, nil
}
