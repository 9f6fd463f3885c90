package service

import (
	"context"
	"io"
	"iter"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/rewatch"
	"github.com/firndb/firn/server/wire"
)

var _ firn.Views = Store{}

func (s Store) SQL(ctx context.Context, q firn.SQLQuery) (firn.SQLResult, error) {
	return s.viewCalls().sql(ctx, q)
}

func (s Store) WatchSQL(ctx context.Context, q firn.SQLQuery) iter.Seq2[firn.SQLResult, error] {
	q = q.Clone()
	return func(yield func(firn.SQLResult, error) bool) {
		rewatch.Run(ctx, yield, func(yield func(firn.SQLResult, error) bool) error {
			for answer, err := range s.viewCalls().watch(ctx, q, inProcess{}) {
				if answer == nil && err == nil {
					continue
				}
				var result firn.SQLResult
				if err == nil {
					result, err = inProcess{}.decode(answer)
				}
				if err != nil || !yield(result, nil) {
					return err
				}
			}
			return nil
		})
	}
}

// inProcess is the encoding from which each caller in this process gets its own copy of an answer.
type inProcess struct{}

func (inProcess) Encode(result *firn.SQLResult) ([]byte, error) {
	return wire.AppendBody(nil, &wire.SQLAnswer{Result: *result}), nil
}

func (inProcess) decode(answer io.Reader) (firn.SQLResult, error) {
	var m wire.SQLAnswer
	body, err := io.ReadAll(answer)
	if err == nil {
		err = wire.ParseInto(&m, body)
	}
	return m.Result, err
}

func (s Store) Views(ctx context.Context, c firn.Consistency) ([]firn.View, error) {
	return s.viewCalls().list(ctx, c)
}

func (s Store) ViewFailures(ctx context.Context, q firn.ViewFailureQuery) ([]firn.ViewFailure, error) {
	return s.viewCalls().failures(ctx, q)
}

func (s Store) RebuildView(ctx context.Context, name string) (firn.Definition, error) {
	return s.rebuildView(ctx, firn.NewID(), name, func() (string, error) { return s.actor, nil })
}

func (s Store) CheckView(ctx context.Context, source []byte) (firn.ViewCheck, error) {
	return s.viewCalls().check(ctx, source)
}

func (s Store) SuggestView(ctx context.Context, category string) ([]byte, error) {
	return s.viewCalls().suggest(ctx, category)
}
