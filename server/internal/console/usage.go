package console

import (
	"cmp"
	"net/http"
	"slices"
	"sync"

	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/statusjson"
	"github.com/firndb/firn/server/internal/usage"
)

const usageRowsMax = 8

// clusterUsage has the users who cause the most load, with a row for each user and node.
type clusterUsage struct {
	Rows    []usageRow // the heaviest first
	Others  usage.Counts
	Missing []string // the nodes whose load is not known
}

type usageRow struct {
	jsonapi.UserLoad
	Node string
}

// usage asks all nodes at once, and does not ask again: the page must not wait for a sick one.
func (v *visit) usage(cluster *statusjson.Cluster) *clusterUsage {
	answers := make([]*jsonapi.Usage, len(cluster.Nodes))
	var asking sync.WaitGroup
	for i, n := range cluster.Nodes {
		if n.Up || n.ID == cluster.Node {
			asking.Go(func() {
				if got, err := call[jsonapi.Usage](v, http.MethodGet, link("/v1/usage", params{"node": n.ID, "timeout": "1s"}), nil); err == nil {
					answers[i] = &got
				}
			})
		}
	}
	asking.Wait()
	u := new(clusterUsage)
	for i, got := range answers {
		if got == nil {
			u.Missing = append(u.Missing, cluster.Nodes[i].ID)
		} else {
			u.add(got)
		}
	}
	u.keepHeaviest()
	return u
}

func (u *clusterUsage) add(node *jsonapi.Usage) {
	u.Others.Add(usage.Counts(node.Others))
	for _, user := range node.Users {
		if user.Load != (jsonapi.Load{}) {
			u.Rows = append(u.Rows, usageRow{user, node.Node})
		}
	}
}

func (u *clusterUsage) keepHeaviest() {
	slices.SortStableFunc(u.Rows, func(a, b usageRow) int {
		return cmp.Compare(usage.Counts(b.Load).Weight(), usage.Counts(a.Load).Weight())
	})
	kept := min(len(u.Rows), usageRowsMax)
	for _, row := range u.Rows[kept:] {
		u.Others.Add(usage.Counts(row.Load))
	}
	u.Rows = u.Rows[:kept]
}
