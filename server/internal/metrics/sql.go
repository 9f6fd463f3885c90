package metrics

import (
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/firndb/firn"
)

type sqlMetrics struct {
	seconds    *prometheus.HistogramVec
	rows, slow prometheus.Counter
}

func newSQLMetrics(with promauto.Factory) sqlMetrics {
	m := sqlMetrics{
		seconds: with.NewHistogramVec(sqlSeconds.histogramOpts(), sqlSeconds.labels),
		rows:    with.NewCounter(sqlRows.counterOpts()),
		slow:    with.NewCounter(sqlSlow.counterOpts()),
	}
	m.seconds.WithLabelValues("query", "ok") // so that a rate counts the first queries
	return m
}

// Queried records a query that has ended.
func (m *Metrics) Queried(q *firn.SlowQuery, slow bool) {
	kind := "query"
	if q.Watch {
		kind = "watch"
	}
	m.sql.seconds.WithLabelValues(kind, q.Result).Observe(q.Elapsed.Seconds())
	m.sql.rows.Add(float64(q.Rows))
	if slow {
		m.sql.slow.Inc()
	}
}
