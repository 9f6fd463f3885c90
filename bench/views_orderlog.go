package bench

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/firndb/firn"
)

// orderLog works out the right answers about [Samples] by reading the log, without views or SQL.
type orderLog struct {
	position          firn.Position
	events            int
	types, categories map[string]int
	last              map[string][]byte // the data of each stream's last event, which has all fields
}

// orderQuestions are about the suggested view, and about the table events.
type orderQuestions struct{ sum, page, all, types, categories question }

func (l *orderLog) readAll(ctx context.Context, store firn.Store) (orderQuestions, error) {
	return l.readTo(ctx, store, ^firn.Position(0))
}

// readTo continues up to a position, and returns the questions with their answers there.
func (l *orderLog) readTo(ctx context.Context, store firn.Store, end firn.Position) (orderQuestions, error) {
	if l.last == nil {
		l.types, l.categories, l.last = map[string]int{}, map[string]int{}, map[string][]byte{}
	}
	for e, err := range store.Read(ctx, firn.Query{All: true, From: firn.PositionPoint(l.position + 1)}) {
		if err != nil {
			return orderQuestions{}, err
		}
		if e.Position > end {
			break
		}
		itsCategory, _, _ := strings.Cut(e.Stream, "-")
		l.position = e.Position
		l.events++
		l.types[e.Type]++
		l.categories[itsCategory]++
		if itsCategory == category {
			l.last[strings.Clone(e.Stream)] = append(l.last[e.Stream][:0], e.Data...)
		}
	}
	return l.questions()
}

func (l *orderLog) questions() (orderQuestions, error) {
	type row struct {
		stream    string
		City, Due string
		Cents     int
	}
	var rows []row
	cents := map[string]int{}
	for stream, data := range l.last {
		r := row{stream: stream}
		if err := json.Unmarshal(data, &r); err != nil {
			return orderQuestions{}, err
		}
		rows = append(rows, r)
		cents[r.City] += r.Cents
	}
	slices.SortFunc(rows, func(a, b row) int { return cmp.Or(cmp.Compare(a.Due, b.Due), cmp.Compare(a.stream, b.stream)) })
	var page [][]any
	for _, r := range rows[:min(len(rows), 50)] {
		page = append(page, []any{r.stream, r.City, r.Cents})
	}
	return orderQuestions{
		sum:        question{sql: "SELECT city, sum(cents) FROM {t} GROUP BY 1 ORDER BY 1", want: sortedTotals(cents)},
		page:       question{sql: "SELECT _key, city, cents FROM {t} ORDER BY due, _key LIMIT 50", want: page},
		all:        question{sql: "SELECT count(*) FROM events", want: [][]any{{l.events}}},
		types:      question{sql: "SELECT type, count(*) FROM events GROUP BY 1 ORDER BY 1", want: sortedTotals(l.types)},
		categories: question{sql: "SELECT category, count(*) FROM events GROUP BY 1 ORDER BY 1", want: sortedTotals(l.categories)},
	}, nil
}

func sortedTotals(totals map[string]int) (rows [][]any) {
	for _, name := range slices.Sorted(maps.Keys(totals)) {
		rows = append(rows, []any{name, totals[name]})
	}
	return rows
}
