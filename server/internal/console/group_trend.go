package console

import (
	"fmt"
	"time"

	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/statusjson"
)

// groupTrend is the chart of one group's lag.
type groupTrend struct {
	Chart   chart
	Missing []string // as in clusterTrends
}

// groupTrend returns nil if the browser has the chart already, or the viewer may not see it.
func (v *visit) groupTrend(name string, sampled time.Time) (*groupTrend, error) {
	if !v.viewer.SeesFigures || v.param("sampled") == fmt.Sprint(sampled.Unix()) {
		return nil, nil
	}
	cluster, err := get[statusjson.Cluster](v, "/v1/cluster")
	if err != nil {
		return nil, err
	}
	t := v.trends(&cluster, sampled)
	lag := t.largest(func(_ string, s *jsonapi.TrendSample, add func(string, float64)) {
		if lag, known := s.GroupLag[name]; known {
			add(name, float64(lag))
		}
	})
	c := chart{ID: "group", Title: "Lag over time", About: "in events; only the 8 groups furthest behind are sampled", Empty: "No samples of this group"}
	return &groupTrend{c.with(lag, t.period), t.Missing}, nil
}
