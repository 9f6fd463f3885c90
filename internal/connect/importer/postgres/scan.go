package postgres

import (
	"context"
	"math"

	"github.com/firndb/firn/internal/connect/importer"
	"github.com/firndb/firn/internal/connect/importer/mapping"
)

// Scan reads page by page, so that no transaction is long.
func (s *source) Scan(ctx context.Context, part importer.Part, do func(*importer.Event) error) error {
	after, upTo := int64(0), int64(math.MaxInt64)
	switch part {
	case importer.Passed:
		upTo = s.passed
	case importer.Ahead:
		after, s.unscanned = s.passed, 0
	}
	options, own := s.options, "e.*"
	options.Tags = nil
	if options.Stream+options.Type+options.Data+options.Time+options.ID+options.Metadata+options.Version == "" {
		own = s.table.withoutPayloads()
	}
	mapper, err := mapping.New(options)
	if err != nil {
		return err
	}
	for limit, isFull := pageRowsMin, true; isFull; {
		var rows []row
		asked := limit
		err := s.read(ctx, func() (err error) {
			rows, limit, err = s.selectRows(ctx, own, inRange, asked, after, upTo)
			return err
		})
		if err != nil {
			return err
		}
		isFull = len(rows) >= min(asked, limit)
		for i := range rows {
			r := &rows[i]
			if settled := max(after, s.horizon.settled); part == importer.Ahead && s.unscanned == 0 && r.number-1 > settled {
				s.unscanned = settled + 1
			}
			if after = r.number; !r.isEvent {
				continue
			}
			e := s.event(mapper, r)
			if err := do(&e); err != nil {
				return err
			}
		}
	}
	return nil
}
