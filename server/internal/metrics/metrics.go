// Package metrics has what a node tells Prometheus: what it counts as it happens
// (metrics.go), and what it computes at each scrape (figures.go).
// table.go declares them all, and docs/generated/metrics.md is generated from it.
package metrics

import (
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promauto"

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
	registry := prometheus.NewRegistry()
	registry.MustRegister(gauges{figures}, collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	with := promauto.With(registry)
	m := &Metrics{
		registry:  registry,
		append:    with.NewHistogramVec(appendSeconds.histogramOpts(), appendSeconds.labels),
		events:    with.NewCounter(appendedEvents.counterOpts()),
		sync:      with.NewHistogram(syncSeconds.histogramOpts()),
		requests:  with.NewCounterVec(httpRequests.counterOpts(), httpRequests.labels),
		answer:    with.NewHistogramVec(httpSeconds.histogramOpts(), httpSeconds.labels),
		refused:   with.NewCounterVec(refused.counterOpts(), refused.labels),
		damaged:   with.NewGauge(damaged.gaugeOpts()),
		scrubbed:  with.NewCounter(scrubbed.counterOpts()),
		followers: with.NewGauge(httpSubscriptions.gaugeOpts()),
		sql:       newSQLMetrics(with),

		constraintRefusals: with.NewCounterVec(constraintRefusals.counterOpts(), constraintRefusals.labels),
		constraintLoads:    with.NewCounter(constraintLoads.counterOpts()),
	}
	with.NewCounterFunc(logDropped.counterOpts(), m.dropped)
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
