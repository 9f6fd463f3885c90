package metrics

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/firndb/firn"
)

type sqlMetrics struct {
	seconds    *prometheus.HistogramVec
	rows, slow prometheus.Counter
}

func newSQLMetrics(registry *prometheus.Registry) sqlMetrics {
	m := sqlMetrics{
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "firn_sql_seconds", Buckets: latencies,
			Help: "Time that an SQL query took, waiting included, by kind (query, or one run of a watch) and result (ok, cancelled, or the kind of error).",
		}, []string{"kind", "result"}),
		rows: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "firn_sql_rows_total", Help: "Rows in the answers to SQL queries.",
		}),
		slow: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "firn_sql_slow_total", Help: "SQL queries that took at least --slow-query.",
		}),
	}
	m.seconds.WithLabelValues("query", "ok") // so that a rate counts the first queries
	registry.MustRegister(m.seconds, m.rows, m.slow)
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
