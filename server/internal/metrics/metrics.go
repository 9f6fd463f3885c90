// Package metrics has what a node tells Prometheus: what it counts as it happens
// (metrics.go), and what it computes at each scrape (figures.go).
// docs/reference/metrics.md lists the names.
package metrics

import (
	"net/http"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/firndb/firn"
)

// Metrics has a node's metrics. All methods are safe for concurrent use.
type Metrics struct {
	registry *prometheus.Registry
	append   *prometheus.HistogramVec
	events   prometheus.Counter
	sync     prometheus.Histogram
	requests *prometheus.CounterVec
	answer   *prometheus.HistogramVec
	refused  *prometheus.CounterVec
	damaged  prometheus.Gauge
	scrubbed prometheus.Counter

	followers prometheus.Gauge
	sql       sqlMetrics

	constraintRefusals *prometheus.CounterVec
	constraintLoads    prometheus.Counter

	droppedLines atomic.Pointer[func() uint64]
}

// latencies range from a write to memory to a hanging disk.
var latencies = prometheus.ExponentialBucketsRange(50e-6, 10, 24)

// New returns metrics that call figures whenever they are read. figures
// may return false while the node has no replica.
func New(figures func() (Figures, bool)) *Metrics {
	m := &Metrics{
		registry: prometheus.NewRegistry(),
		append: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "firn_append_seconds", Buckets: latencies,
			Help: "Time from an append's arrival to its answer, by result (ok, or the kind of error).",
		}, []string{"result"}),
		events: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "firn_appended_events_total", Help: "Events that callers of this node appended.",
		}),
		sync: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: "firn_sync_seconds", Buckets: latencies,
			Help: "Time that a synced write of the Raft log took on this node's disk.",
		}),
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "firn_http_requests_total", Help: "HTTP requests that were answered, by route, method and status.",
		}, []string{"route", "method", "status"}),
		answer: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name: "firn_http_answer_seconds", Buckets: latencies,
			Help: "Time from an HTTP request's arrival to the first byte of its answer, by route.",
		}, []string{"route"}),
		refused: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "firn_refused_total", Help: "Calls that their callers may not make, by kind: unauthenticated (nobody that is known) or forbidden.",
		}, []string{"kind"}),
		damaged: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "firn_damaged", Help: "1 where damage was found in this node's store, else 0.",
		}),
		scrubbed: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "firn_scrubbed_bytes_total", Help: "Bytes of this node's data that were read for damage in the background.",
		}),
		followers: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "firn_http_subscriptions", Help: "Subscriptions over HTTP that are being followed.",
		}),
		constraintRefusals: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "firn_constraint_refusals_total",
			Help: "Appends and schedules that a fold with constraints has refused, by fold and constraint. The constraint is empty if the fold itself failed.",
		}, []string{"fold", "constraint"}),
		constraintLoads: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "firn_constraint_loads_total", Help: "States that were loaded to check constraints, because they were not in memory.",
		}),
	}
	m.registry.MustRegister(m.constraintRefusals, m.constraintLoads)
	m.sql = newSQLMetrics(m.registry)
	m.registry.MustRegister(prometheus.NewCounterFunc(prometheus.CounterOpts{
		Name: "firn_log_dropped_lines_total", Help: "Log lines that were dropped, because the log was not read fast enough.",
	}, m.dropped))
	m.registry.MustRegister(m.append, m.events, m.sync, m.requests, m.answer, m.refused, m.damaged, m.scrubbed, m.followers, gauges{figures},
		collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return m
}

// CountDroppedLines says where the number of dropped log lines comes from.
func (m *Metrics) CountDroppedLines(dropped func() uint64) { m.droppedLines.Store(&dropped) }

func (m *Metrics) dropped() float64 {
	if dropped := m.droppedLines.Load(); dropped != nil {
		return float64((*dropped)())
	}
	return 0
}

// Appended records a finished append.
func (m *Metrics) Appended(events int, took time.Duration, err *firn.Error) {
	result := "ok"
	if err != nil {
		result = err.Kind.String()
	} else {
		m.events.Add(float64(events))
	}
	m.append.WithLabelValues(result).Observe(took.Seconds())
}

// Synced records a synced write of the Raft log.
func (m *Metrics) Synced(took time.Duration) { m.sync.Observe(took.Seconds()) }

// Refused records a refused call.
func (m *Metrics) Refused(k firn.Kind) { m.refused.WithLabelValues(k.String()).Inc() }

// ConstraintRefused records an append or a schedule that a fold with constraints has refused.
func (m *Metrics) ConstraintRefused(fold, constraint string) {
	m.constraintRefusals.WithLabelValues(fold, constraint).Inc()
}

// ConstraintLoaded records the load of a state for its constraints.
func (m *Metrics) ConstraintLoaded() { m.constraintLoads.Inc() }

// Damaged records whether the store has known damage.
func (m *Metrics) Damaged(is bool) {
	m.damaged.Set(0)
	if is {
		m.damaged.Set(1)
	}
}

// Scrubbed records bytes that were checked for damage.
func (m *Metrics) Scrubbed(bytes int) { m.scrubbed.Add(float64(bytes)) }

// Answered records an HTTP request, and the time to the first byte of its answer.
// Code 0 means that the client had disconnected.
func (m *Metrics) Answered(route, method string, code int, took time.Duration) {
	status := "none"
	if code != 0 {
		status = strconv.Itoa(code)
		m.answer.WithLabelValues(route).Observe(took.Seconds())
	}
	if !slices.Contains([]string{"GET", "HEAD", "POST"}, method) {
		method = "other" // a client could invent any number of methods
	}
	m.requests.WithLabelValues(route, method, status).Inc()
}

// Following records that subscriptions over HTTP have begun (1) or ended (-1).
func (m *Metrics) Following(change int) { m.followers.Add(float64(change)) }

// Handler answers a scrape.
func (m *Metrics) Handler() http.Handler {
	return promhttp.HandlerFor(m.registry, promhttp.HandlerOpts{})
}
