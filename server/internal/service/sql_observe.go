package service

import (
	"context"
	"errors"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/usage"
	"github.com/firndb/firn/server/internal/views/query"
)

// observeQuery counts a query that has ended, and logs it if it was slow.
func (s *Service) observeQuery(ended query.Ended) {
	caller, _ := ended.Caller.(sqlCaller)
	q := firn.SlowQuery{Elapsed: caller.waited + ended.Took, Result: resultName(ended.Err), Rows: uint64(ended.Rows), Watch: ended.Watch}
	slow := s.slow.IsSlow(q.Elapsed)
	s.options.Queried(&q, slow)
	if who := caller.who; who != nil && who.Account != nil {
		meter := s.usage.Meter(usage.NameOf(who.Name))
		meter.AddQuery(max(0, ended.Took-ended.Queued))
		meter.Release()
	}
	if !slow {
		return
	}
	q.Time, q.Statement = s.options.Now().UTC(), ended.SQL
	if who := caller.who; who != nil {
		if _, q.Client = who.caller.Addresses(); who.Account != nil {
			q.User = who.Name
		}
	}
	s.slow.Add(q, ended.Compiled)
}

// resultName leaves out the error's message, which may quote the statement or a row.
func resultName(err error) string {
	switch {
	case err == nil:
		return "ok"
	case errors.Is(err, context.Canceled):
		return "cancelled"
	case errors.Is(err, context.DeadlineExceeded):
		return firn.ErrTimeout.String()
	}
	return asError(err).Kind.String()
}

// SlowQueries returns this node's slow queries, with their users and addresses.
func (g Guard) SlowQueries(ctx context.Context) (firn.SlowQueries, error) {
	if _, err := g.require(ctx, firn.RightOperate, "list slow queries", ""); err != nil {
		return firn.SlowQueries{}, err
	}
	all := g.s.slow.List()
	all.Node = g.Identity().Node
	return all, nil
}
