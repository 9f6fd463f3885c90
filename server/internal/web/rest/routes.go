// Package rest says what the routes under /v1 do: it turns their parameters and JSON
// bodies into calls of the service, and the results into JSON. Package web reads and
// writes the bytes, and passes requests to the leader.
//
// Names of streams are never part of a path. Browsers and proxies rewrite paths, and
// would change names like ".." and "a/b".
package rest

import (
	"context"

	"github.com/firndb/firn"
)

// Route is one operation of openapi.yaml.
type Route struct {
	Pattern string // method and path
	Params  string // in the query, besides timeout
	Traits  Trait

	// Handle returns what is sent as JSON, or nil if it has written to c.Out itself.
	Handle func(ctx context.Context, c *Call) (any, error)
}

// Trait is something that package web has to know about a route.
type Trait uint8

const (
	Leader Trait = 1 << iota // only the leader can answer
	Once                     // must not be repeated if its outcome is unknown
	Waits                    // a long poll, which changes nothing for good and ends when the node stops
	Large                    // its body may be as large as an append
	Query                    // a POST that only reads, with a time limit of its own and a large answer
	Long                     // may take any time, unless the caller sets a timeout
	Member                   // the node that the parameter node names answers
	Shared                   // each line of the body is a call of its own; see [Call.Split]
)

// SmallBodyBytes limits the bodies of routes that are not Large.
const SmallBodyBytes = 512 << 10

// Is reports whether the route has a trait.
func (r *Route) Is(t Trait) bool { return r.Traits&t != 0 }

// BodyBytes returns the limit of the route's body, given the node's.
func (r *Route) BodyBytes(most int) int {
	if r.Is(Large) {
		return most
	}
	return min(most, SmallBodyBytes)
}

const (
	fresh     = " local wait-for"
	selection = "stream category from history limit types tag query type-prefix stream-prefix raw base64 system" + fresh
	past      = "stream fold at" + fresh
)

// Routes are all routes under /v1.
var Routes = []Route{
	{appendPattern, "", Leader | Large, appendEvents},
	{"POST /v1/appends", "", Leader | Large | Once | Shared, appendEvents},
	{"GET /v1/events", selection + " id target input correlation causation at backwards pin", 0, readEvents},
	{"GET /v1/follow", selection + " wait erasures", Waits, followEvents},
	{"GET /v1/head", "at" + fresh, 0, getHead},

	{"GET /v1/streams", "prefix category tag query after bytes at limit system" + fresh, 0, listStreams},
	{"GET /v1/names", "contains category after limit budget" + fresh, 0, searchNames},
	{"GET /v1/categories", "category after limit budget" + fresh, 0, countCategories},
	{"GET /v1/types", "category from limit budget" + fresh, 0, countTypes},
	{"GET /v1/stream", "stream at" + fresh, 0, getStream},
	{"GET /v1/outstanding", "stream from count", Leader, getOutstanding},
	{"POST /v1/stream/delete", "", Leader, withBody(deleteStream)},
	{"POST /v1/stream/tombstone", "", Leader, withBody(tombstoneStream)},
	{"POST /v1/stream/truncate", "", Leader, withBody(truncateStream)},
	{"PUT /v1/stream/metadata", "", Leader | Large, withBody(setMetadata)},
	{"GET /v1/limits", "stream category" + fresh, 0, getLimits},
	{"PUT /v1/limits", "", Leader, withBody(setLimits)},

	{"POST /v1/erase", "", Leader | Long, withBody(erase)},
	{"GET /v1/erasures", "after limit" + fresh, 0, listErasures},

	{"GET /v1/schedule", "key", 0, getSchedule},
	{"PUT /v1/schedule", "", Leader | Large, changeSchedule(firn.ScheduleSet)},
	{"POST /v1/schedule/move", "", Leader, changeSchedule(firn.ScheduleMove)},
	{"POST /v1/schedule/cancel", "", Leader, changeSchedule(firn.ScheduleCancel)},
	{"POST /v1/schedule/retry", "", Leader | Once, withBody(retrySchedule)},
	{"GET /v1/schedules", "state prefix due-by by-key after limit" + fresh, 0, listSchedules},
	{"GET /v1/schedules/status", "", 0, getScheduleStatus},
	{"POST /v1/schedules/cancel", "", Leader | Once, withBody(cancelSchedules)},
	{"POST /v1/schedules/retry", "", Leader | Once, withBody(retrySchedules)},
	{"POST /v1/schedules/take-over", "", Leader | Once, withBody(takeOverSchedules)},
	{"POST /v1/schedules/pause", "", Leader, pauseSchedules},
	{"POST /v1/schedules/resume", "", Leader, resumeSchedules},

	{"GET /v1/state", past + " occurred", 0, getState},
	{"GET /v1/log", past + " from limit base64", 0, getLog},
	{"GET /v1/diff", "stream fold from to" + fresh, 0, getDiff},
	{"GET /v1/blame", past + " path", 0, getBlame},
	{"GET /v1/bisect", past + " where scan", 0, bisect},
	{"GET /v1/snapshots", "stream", 0, listSnapshots},

	{"GET /v1/groups", "", Leader, listGroups},
	{"POST /v1/groups", "", Leader, withBody(createGroup)},
	{"GET /v1/groups/{name}", "", Leader, getGroup},
	{"PATCH /v1/groups/{name}", "", Leader, withBody(updateGroup)},
	{"DELETE /v1/groups/{name}", "", Leader, deleteGroup},
	{"GET /v1/groups/{name}/versions", "", 0, listGroupVersions},
	{"POST /v1/groups/{name}/take", "limit prefetch wait base64", Leader | Waits, takeDeliveries},
	{"POST /v1/groups/{name}/answer", "", Leader, withBody(answerDeliveries)},
	{"POST /v1/groups/{name}/extend", "", Leader, withBody(extendLeases)},
	{"POST /v1/groups/{name}/due", "", Leader, withBody(confirmDeliveries)},
	{"GET /v1/groups/{name}/parked", "stream after limit", 0, listParked},
	{"GET /v1/groups/{name}/unsettled", "", Leader, listUnsettled},
	{"GET /v1/groups/{name}/consumers", "", Leader, listConsumers},
	{"POST /v1/groups/{name}/redeliver", "", Leader | Once | Large | Long, withBody(redeliverEvents)},
	{"POST /v1/groups/{name}/replay", "", Leader | Once, withBody(replayParked)},
	{"POST /v1/groups/{name}/drop", "", Leader | Once, withBody(dropParked)},
	{"POST /v1/groups/{name}/rewind", "", Leader | Once, withBody(rewindGroup)},
	{"POST /v1/groups/{name}/pause", "", Leader, pauseGroup},
	{"POST /v1/groups/{name}/resume", "", Leader, resumeGroup},
	{"GET /v1/groups/{name}/wait", "position", Leader | Waits, waitForGroup},
	{"GET /v1/idle", "group wait", Leader | Waits, waitUntilIdle},

	{"GET /v1/clock", "", 0, getClock},
	{"POST /v1/clock/advance", "", Leader | Long, withBody(advanceClock)},

	{"GET /v1/definitions/{kind}", "at" + fresh, 0, listDefinitions},
	{"GET /v1/definitions/{kind}/{name}", "version" + fresh, 0, getDefinition},
	{"PUT /v1/definitions/{kind}/{name}", "", Leader | Large, withBody(putDefinition)},
	{"DELETE /v1/definitions/{kind}/{name}", "expect weaken", Leader, deleteDefinition},
	{"GET /v1/definitions/{kind}/{name}/versions", fresh, 0, listVersions},
	{"POST /v1/checks/fold", "", 0, withBody(checkFold)},
	{"POST /v1/checks/upcaster", "", 0, withBody(checkUpcaster)},
	{"POST /v1/checks/view", "", Query, withBody(checkView)},
	{"POST /v1/checks/plan", "", Leader, withBody(checkPlan)},

	{"POST /v1/sql", "", Query, querySQL},
	{"GET /v1/sql/slow", "node", Member, listSlowQueries},
	{"GET /v1/views", fresh, 0, listViews},
	{"GET /v1/views/suggestion", "category", 0, suggestView},
	{"GET /v1/views/{name}/failures", "after limit" + fresh, 0, listViewFailures},
	{"GET /v1/views/{name}/feed", "checkpoint limit wait" + fresh, Waits, readViewFeed},
	{"POST /v1/views/{name}/rebuild", "", Leader, rebuildView},

	{"GET /v1/cluster", "", 0, getCluster},
	{"GET /v1/stats", "", 0, getStats},
	{"GET /v1/trends", "node", Member, getTrends},
	{"GET /v1/whoami", "", 0, whoAmI},
}
