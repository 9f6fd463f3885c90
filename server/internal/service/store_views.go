package service

import (
	"context"
	"iter"

	"github.com/firndb/firn"
)

var _ firn.Views = Store{}

func (s Store) SQL(ctx context.Context, q firn.SQLQuery) (firn.SQLResult, error) {
	return s.viewCalls().sql(ctx, q)
}

func (s Store) WatchSQL(ctx context.Context, q firn.SQLQuery) iter.Seq2[firn.SQLResult, error] {
	return s.viewCalls().watch(ctx, q)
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
