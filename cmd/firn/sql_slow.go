package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/server/wire"
)

// nodeQuery is a slow query with the node that ran it.
type nodeQuery struct {
	firn.SlowQuery
	node string
}

// runSlowQueries lists the slow queries of all members, the newest last. It fails if one of them
// could not be asked, after it has printed those of the others.
func runSlowQueries(s *session) error {
	status, err := s.db.Status(s.ctx, s.address())
	if err != nil {
		return err
	}
	var all []nodeQuery
	var missing []string
	for i := range status.Nodes {
		n := &status.Nodes[i]
		list, err := s.slowQueriesOf(n)
		if s.patience.Moved(); err != nil {
			if kind := statusOf(err); kind == exitForbidden || len(status.Nodes) == 1 {
				return err
			}
			missing = append(missing, fmt.Sprintf("%s (%v)", n.ID, err))
			continue
		}
		if dropped := list.Total - uint64(len(list.Latest)); dropped > 0 {
			_, _ = fmt.Fprintf(s.err, "firn: node %s has %d earlier ones, which are only in its log\n", escape.Cell(n.ID), dropped)
		}
		for _, q := range list.Latest {
			all = append(all, nodeQuery{q, n.ID})
		}
	}
	slices.SortStableFunc(all, func(a, b nodeQuery) int { return a.Time.Compare(b.Time) })
	for _, q := range all {
		fields := slices.Insert(output.Fields(q.SlowQuery), 1, output.Text("node", q.node))
		if s.print.Fits() {
			output.Replace(fields, output.Elapsed(jsonapi.Milliseconds(q.Elapsed)))
		}
		if err := s.print.As(output.SlowQueries).Row(fields...); err != nil {
			return err
		}
	}
	if len(missing) > 0 {
		return firn.Errorf(firn.ErrUnavailable, "the list lacks the slow queries of %s; each node's log has its own", strings.Join(missing, ", "))
	}
	if len(all) == 0 && s.print.Format == "table" {
		_, _ = fmt.Fprintln(s.err, "firn: no slow queries since the nodes started")
	}
	return nil
}

// changedBeside reports whether another flag than the named one is given.
func changedBeside(flags *pflag.FlagSet, name string) (changed bool) {
	flags.VisitAll(func(f *pflag.Flag) { changed = changed || f.Changed && f.Name != name })
	return changed
}

func (s *session) slowQueriesOf(n *wire.NodeStatus) (firn.SlowQueries, error) {
	if !n.Up {
		return firn.SlowQueries{}, firn.Errorf(firn.ErrUnavailable, "it is down")
	}
	return s.db.SlowQueries(s.ctx, n.Address)
}
