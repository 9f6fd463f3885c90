package console

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/statusjson"
	"github.com/firndb/firn/server/internal/trends"
)

// clusterTrends has the samples of all nodes. No node knows everything, and the leader changes.
type clusterTrends struct {
	period  period
	nodes   []jsonapi.Trends
	Missing []string // why the samples of other nodes are not here
}

// samplingTime is how long after its time every node has a sample.
const samplingTime = 1500 * time.Millisecond

// lastSampled returns the time of the newest sample that the charts show.
func lastSampled(now time.Time) time.Time {
	return now.Add(-samplingTime).Truncate(trends.Interval).UTC()
}

// trends asks all nodes at once, and does not ask again: the page must not wait for a sick one.
func (v *visit) trends(cluster *statusjson.Cluster, end time.Time) *clusterTrends {
	answers, errs := make([]jsonapi.Trends, len(cluster.Nodes)), make([]error, len(cluster.Nodes))
	var asking sync.WaitGroup
	for i, n := range cluster.Nodes {
		if !n.Up && n.ID != cluster.Node {
			errs[i] = errors.New("it is not responding")
			continue
		}
		asking.Go(func() {
			answers[i], errs[i] = call[jsonapi.Trends](v, http.MethodGet, link("/v1/trends", params{"node": n.ID, "timeout": "1s"}), nil)
		})
	}
	asking.Wait()
	var answered []jsonapi.Trends
	var missing []string
	for i, err := range errs {
		if err != nil {
			missing = append(missing, fmt.Sprintf("The samples of node %s are missing from the charts: %v.", cluster.Nodes[i].ID, err))
		} else {
			answered = append(answered, answers[i])
		}
	}
	return newClusterTrends(answered, missing, end)
}

func newClusterTrends(nodes []jsonapi.Trends, missing []string, end time.Time) *clusterTrends {
	oldest := end
	for _, n := range nodes {
		if len(n.Samples) > 0 && n.Samples[0].Time.Before(oldest) {
			oldest = n.Samples[0].Time
		}
	}
	return &clusterTrends{period: periodOf(oldest, end), nodes: nodes, Missing: missing}
}

// Span is the length of the charts.
func (t *clusterTrends) Span() time.Duration { return t.period.span }

// source is the nodes whose samples begin at about the same time.
type source struct {
	Nodes []string
	Since time.Time
}

// Sources says whose samples these are.
func (t *clusterTrends) Sources() (all []source) {
	for _, n := range t.nodes {
		if len(n.Samples) == 0 {
			continue
		}
		since := n.Samples[0].Time
		i := slices.IndexFunc(all, func(s source) bool { return s.Since.Sub(since).Abs() <= trends.Interval })
		if i < 0 {
			i, all = len(all), append(all, source{Since: since})
		}
		all[i].Nodes = append(all[i].Nodes, n.Node)
	}
	return all
}

// largest makes lines of the values that pick finds in the samples. Where nodes differ, the
// largest value counts, so that no trouble is hidden.
func (t *clusterTrends) largest(pick func(node string, s *jsonapi.TrendSample, add func(line string, value float64))) lines {
	all := lines{}
	for _, n := range t.nodes {
		for i := range n.Samples {
			if slot, shown := t.period.slotOf(n.Samples[i].Time); shown {
				pick(n.Node, &n.Samples[i], func(line string, value float64) { all.raise(line, slot, value) })
			}
		}
	}
	return all
}

func (t *clusterTrends) lags(of func(*jsonapi.TrendSample) map[string]uint64) lines {
	return t.largest(func(_ string, s *jsonapi.TrendSample, add func(string, float64)) {
		for name, lag := range of(s) {
			add(name, float64(lag))
		}
	})
}

// events has the leader's count where there is one. Nodes count at slightly different moments, so
// the largest would have some events twice.
func (t *clusterTrends) events() lines {
	counted := func(byLeader bool) lines {
		return t.largest(func(_ string, s *jsonapi.TrendSample, add func(string, float64)) {
			if s.EventsPerSecond != nil && (s.Leader || !byLeader) {
				add("cluster", *s.EventsPerSecond)
			}
		})
	}
	return counted(false).replacedBy(counted(true))
}

// replication has each node's own lag, and the leader's knowledge where that is missing. Reports of
// others are up to a second old, so on a busy cluster every other node seems to lag.
func (t *clusterTrends) replication() lines {
	all := t.lags(func(s *jsonapi.TrendSample) map[string]uint64 {
		if !s.Leader {
			return nil
		}
		return s.NodeLag
	})
	return all.replacedBy(t.largest(func(node string, s *jsonapi.TrendSample, add func(string, float64)) {
		if lag, known := s.NodeLag[node]; known {
			add(node, float64(lag))
		}
	}))
}

// Charts returns the charts of the overview.
func (t *clusterTrends) Charts() []chart {
	latency := t.largest(func(_ string, s *jsonapi.TrendSample, add func(string, float64)) {
		if s.Appends != nil {
			add("median", 1000*s.Appends.MedianSeconds)
			add("p99", 1000*s.Appends.P99Seconds)
		}
	})
	reads := t.largest(func(node string, s *jsonapi.TrendSample, add func(string, float64)) {
		if s.ReadsPerSecond != nil {
			add(node, *s.ReadsPerSecond)
		}
	})
	groups := t.lags(func(s *jsonapi.TrendSample) map[string]uint64 { return s.GroupLag })
	views := t.lags(func(s *jsonapi.TrendSample) map[string]uint64 { return s.ViewLag })
	return []chart{
		chart{ID: "events", Title: "Events appended", Unit: "/s", About: "per second", Empty: "No node was up to date"}.with(t.events(), t.period),
		chart{ID: "latency", Title: "Append latency", Unit: " ms", Logarithmic: true, About: "of successful appends, on the leader", Empty: "No appends were measured"}.with(latency, t.period),
		chart{ID: "reads", Title: "Reads", Unit: "/s", About: "per second, with SQL and this console", Empty: "No samples"}.with(reads, t.period),
		chart{ID: "groups", Title: "Group lag", About: "events, on the leader", Empty: "No groups are known"}.with(groups, t.period),
		chart{ID: "views", Title: "View lag", About: "positions, on the slowest node", Empty: "No views are known"}.with(views, t.period),
		chart{ID: "replication", Title: "Replication lag", About: "log entries", Empty: "No leader is known"}.with(t.replication(), t.period),
	}
}
