package metrics

import (
	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"

	"github.com/firndb/firn/server/internal/trends"
)

// SuccessfulAppends returns firn_append_seconds for the result ok, without the cost of a scrape.
// It is empty if the histogram cannot be read.
func (m *Metrics) SuccessfulAppends() (h trends.Histogram) {
	var written dto.Metric
	metric, ok := m.append.WithLabelValues("ok").(prometheus.Metric)
	if !ok || metric.Write(&written) != nil {
		return h
	}
	h.Bounds, h.Count = latencies, written.GetHistogram().GetSampleCount()
	for _, bucket := range written.GetHistogram().GetBucket() {
		h.AtMost = append(h.AtMost, bucket.GetCumulativeCount())
	}
	return h
}
