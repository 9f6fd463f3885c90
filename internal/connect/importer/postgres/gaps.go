package postgres

import (
	"context"
	"slices"
	"time"

	"github.com/firndb/firn/internal/connect/importer"
)

const (
	gapsMax      = 1024
	gapsInterval = time.Second
)

// gaps are the latest gaps that were passed. A writer that took its number outside a transaction
// can still fill one. The comparison at the end finds such a row in any gap; these are watched so
// that an import which follows does not hold the row's stream back until then.
type gaps struct {
	first, last []int64 // the missing numbers, ascending
	lookedAt    time.Time
}

func (g *gaps) add(first, last int64) {
	g.first, g.last = append(g.first, first), append(g.last, last)
	if surplus := len(g.first) - gapsMax; surplus > 0 {
		g.first, g.last = g.first[surplus:], g.last[surplus:]
	}
}

// fill takes a number out of its gap.
func (g *gaps) fill(number int64) {
	if i, _ := slices.BinarySearch(g.last, number); i < len(g.last) && g.first[i] <= number {
		g.first, g.last = slices.Insert(g.first, i+1, number+1), slices.Insert(g.last, i, number-1)
	}
}

// lookIntoGaps returns events that have appeared in the gaps.
func (s *source) lookIntoGaps(ctx context.Context) ([]importer.Event, error) {
	g := &s.gaps
	if len(g.first) == 0 || time.Since(g.lookedAt) < gapsInterval {
		return nil, nil
	}
	const query = `SELECT array(SELECT number FROM unnest($1::bigint[], $2::bigint[]) gap(first, last),
		LATERAL (SELECT {number}::bigint AS number FROM {events} e WHERE {number} BETWEEN gap.first AND gap.last AND {isEvent} ORDER BY {number} LIMIT $3) e
		ORDER BY 1 LIMIT $3)`
	var numbers []int
	if err := s.db.scan(ctx, s.table.sql(query), []any{g.first, g.last, pageRowsMin}, &numbers); err != nil || len(numbers) == 0 {
		g.lookedAt = time.Now()
		return nil, err
	}
	return s.fetch(ctx, numbers)
}

func (s *source) Fetch(ctx context.Context, numbers []int) (events []importer.Event, err error) {
	err = s.read(ctx, func() (err error) {
		events, err = s.fetch(ctx, numbers)
		return err
	})
	return events, err
}

func (s *source) fetch(ctx context.Context, numbers []int) (events []importer.Event, err error) {
	var all []row
	for len(numbers) > 0 {
		rows, _, err := s.selectRows(ctx, "e.*", "{number} = ANY($2::bigint[])", len(numbers), numbers)
		if err != nil {
			return nil, err
		} else if len(rows) == 0 {
			break
		}
		if err := s.addTags(ctx, rows, 0); err != nil {
			return nil, err
		}
		all = append(all, rows...)
		numbers = numbers[slices.Index(numbers, int(rows[len(rows)-1].number))+1:]
	}
	for i := range all {
		if s.gaps.fill(all[i].number); all[i].isEvent {
			events = append(events, s.event(s.mapper, &all[i]))
		}
	}
	return events, nil
}
