package metrics

import (
	"net/http"
	"strconv"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/firndb/firn/server/internal/usage"
)

// Load by user
//
// The `slot` label is `1` to `20` for the users who [cause the most load](../guides/stuck-processes.md#who-causes-the-load),
// and `other` for all others together.
var (
	userRequests     = counter("firn_user_requests_total", "Requests from the slot's users.", "slot")
	userReceived     = counter("firn_user_received_bytes_total", "Bytes received from the slot's users.", "slot")
	userSent         = counter("firn_user_sent_bytes_total", "Bytes sent to the slot's users.", "slot")
	userQuerySeconds = counter("firn_user_query_seconds_total", "Time taken by the SQL queries of the slot's users.", "slot")
	userInfo         = gauge("firn_user_info", "Always 1. The `user` label names who holds the slot. Only a caller with the `operate` permission gets it.", "slot", "user")
)

// HandlerWith answers one scrape, and adds the load by user as its caller may see it.
func (m *Metrics) HandlerWith(r *usage.Report) http.Handler {
	byUser := prometheus.NewRegistry()
	byUser.MustRegister(userLoads{r})
	return promhttp.HandlerFor(prometheus.Gatherers{m.registry, byUser}, promhttp.HandlerOpts{})
}

type userLoads struct{ report *usage.Report }

func (userLoads) Describe(chan<- *prometheus.Desc) {}

// Collect also reports free slots, so that a rate includes the first load of a new holder.
func (u userLoads) Collect(values chan<- prometheus.Metric) {
	out := scrape(values)
	for i, load := range u.report.Slots {
		slot := strconv.Itoa(i + 1)
		out.addLoad(slot, load.Total)
		if load.User != "" {
			out.add(userInfo, 1, slot, load.User)
		}
	}
	out.addLoad("other", u.report.Others.Total)
}

func (s scrape) addLoad(slot string, c usage.Counts) {
	s.add(userRequests, float64(c.Requests), slot)
	s.add(userReceived, float64(c.ReceivedBytes), slot)
	s.add(userSent, float64(c.SentBytes), slot)
	s.add(userQuerySeconds, c.QuerySeconds, slot)
}
