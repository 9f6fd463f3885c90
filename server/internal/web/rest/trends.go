package rest

import (
	"context"

	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/server/internal/trends"
)

// Get a node's throughput, latency and lag for the last hour. This works without a leader.
//
// A node takes a sample every 5 seconds, and keeps it in memory for an hour. It has no samples from before it
// started. All nodes sample at the same times, according to their own clocks. Requires the `metrics`
// permission.
//
//   - node: The id of the node whose samples to return. The default is the node that receives the request
func getTrends(ctx context.Context, c *Call) (*jsonapi.Trends, error) {
	samples, err := c.Guard.Trends(ctx)
	return &jsonapi.Trends{
		Node: c.Guard.Identity().Node, IntervalSeconds: trends.Interval.Seconds(), Samples: mapped(samples, sampleOf),
	}, err
}

func sampleOf(s *trends.Sample) jsonapi.TrendSample {
	sample := jsonapi.TrendSample{
		Time: s.Time, Leader: s.Leads, EventsPerSecond: s.EventsPerSecond, ReadsPerSecond: s.ReadsPerSecond,
		GroupLag: lagsOf(s.Groups), ViewLag: lagsOf(s.Views), NodeLag: lagsOf(s.Nodes),
	}
	if l := s.Latency; l != nil {
		sample.Appends = &jsonapi.Latency{Count: l.Appends, MedianSeconds: l.Median.Seconds(), P99Seconds: l.P99.Seconds()}
	}
	return sample
}

func lagsOf(lags trends.Lags) map[string]uint64 {
	byName := make(map[string]uint64, len(lags))
	for _, lag := range lags {
		byName[lag.Name] = lag.Behind
	}
	return byName
}
