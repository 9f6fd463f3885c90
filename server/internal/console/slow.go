package console

import (
	"errors"
	"fmt"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/statusjson"
)

// slowPage has the latest slow queries of all members.
type slowPage struct {
	Queries    []slowQuery // the newest first
	Thresholds []string    // of the members, each once
	Earlier    uint64      // that the nodes no longer keep
	Missing    []string    // why a member's queries are not known
}

type slowQuery struct {
	firn.SlowQuery
	Node string
}

func (q slowQuery) Elapsed() string { return elapsed(jsonapi.Milliseconds(q.SlowQuery.Elapsed)) }

func showSlowQueries(v *visit) (answer, error) {
	cluster, err := get[statusjson.Cluster](v, "/v1/cluster")
	if err != nil {
		return nil, err
	}
	var p slowPage
	for _, n := range cluster.Nodes {
		if !n.Up {
			p.Missing = append(p.Missing, fmt.Sprintf("Node %s is down", n.ID))
			continue
		}
		list, err := get[firn.SlowQueries](v, "/v1/sql/slow", params{"node": n.ID, "timeout": "2s"})
		if errors.Is(err, firn.ErrForbidden) {
			return nil, err
		}
		if err != nil {
			p.Missing = append(p.Missing, fmt.Sprintf("Node %s cannot be queried (%v)", n.ID, err))
			continue
		}
		p.add(&list)
	}
	slices.SortStableFunc(p.Queries, func(a, b slowQuery) int { return b.Time.Compare(a.Time) })
	return page{template: "slow", data: p, Title: "Slow queries", Section: "sql"}, nil
}

func (p *slowPage) add(list *firn.SlowQueries) {
	for _, q := range list.Latest {
		p.Queries = append(p.Queries, slowQuery{q, list.Node})
	}
	p.Earlier += list.Total - uint64(len(list.Latest))
	if threshold := elapsed(jsonapi.Milliseconds(list.Threshold)); !slices.Contains(p.Thresholds, threshold) {
		p.Thresholds = append(p.Thresholds, threshold)
	}
}
