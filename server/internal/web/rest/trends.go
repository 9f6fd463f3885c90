package rest

import (
	"context"

	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/server/internal/trends"
)

func getTrends(ctx context.Context, c *Call) (any, error) {
	samples, err := c.Guard.Trends(ctx)
	return jsonapi.Trends{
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
