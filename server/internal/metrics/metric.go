package metrics

import "github.com/prometheus/client_golang/prometheus"

// metric is a row of table.go.
type metric struct {
	name, help string
	labels     []string
	valueType  prometheus.ValueType
	desc       *prometheus.Desc
}

func describe(t prometheus.ValueType, name, help string, labels []string) *metric {
	return &metric{name, help, labels, t, prometheus.NewDesc(name, help, labels, nil)}
}

func gauge(name, help string, labels ...string) *metric {
	return describe(prometheus.GaugeValue, name, help, labels)
}

func counter(name, help string, labels ...string) *metric {
	return describe(prometheus.CounterValue, name, help, labels)
}

func histogram(name, help string, labels ...string) *metric {
	return describe(prometheus.UntypedValue, name, help, labels)
}

func (m *metric) counterOpts() prometheus.CounterOpts {
	return prometheus.CounterOpts{Name: m.name, Help: m.help}
}

func (m *metric) gaugeOpts() prometheus.GaugeOpts {
	return prometheus.GaugeOpts{Name: m.name, Help: m.help}
}

func (m *metric) histogramOpts() prometheus.HistogramOpts {
	return prometheus.HistogramOpts{Name: m.name, Help: m.help, Buckets: latencies}
}

// scrape receives the values that are computed for one scrape.
type scrape chan<- prometheus.Metric

func (s scrape) add(m *metric, value float64, labels ...string) {
	s <- prometheus.MustNewConstMetric(m.desc, m.valueType, value, labels...)
}
