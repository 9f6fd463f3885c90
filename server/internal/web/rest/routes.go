// Package rest says what the routes under /v1 do: it turns their parameters and JSON
// bodies into calls of the service, and the results into JSON. Package web reads and
// writes the bytes, and passes requests to the leader.
//
// Names of streams are never part of a path. Browsers and proxies rewrite paths, and
// would change names like ".." and "a/b".
package rest

import "context"

// Route is one operation of openapi.yaml.
type Route struct {
	Pattern string // method and path
	Params  string // in the query, besides timeout
	Traits  Trait
	Handle  Handler
}

// Handler returns what is sent as JSON, or nil if it has written to c.Out itself.
type Handler func(ctx context.Context, c *Call) (any, error)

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
	selection = "stream category from history checkpoint-time limit types tag query type-prefix stream-prefix raw base64 system" + fresh
	past      = "stream fold at" + fresh
)

// Routes are all routes under /v1. Their OpenAPI description is generated from this table, in which
// a comment names the tag of the rows below it, and from the signatures and comments of the handlers.
// docs/internals/recipes.md has the form of these comments.
var Routes = []Route{
	// events
	{appendPattern, "", Leader | Large, withoutBody(appendEvents)},
	{"POST /v1/appends", "", Leader | Large | Once | Shared, withoutBody(appendIndependently)},
	{"GET /v1/events", selection + " id target input correlation causation at backwards pin", 0, withoutBody(readEvents)},
	{"GET /v1/follow", selection + " wait erasures began accept-missed", Waits, withoutBody(followEvents)},
	{"GET /v1/head", "at" + fresh, 0, withoutBody(getHead)},

	// streams
	{"GET /v1/streams", "prefix category tag query after bytes at limit system" + fresh, 0, withoutBody(listStreams)},
	{"GET /v1/names", "contains category after limit budget" + fresh, 0, withoutBody(searchNames)},
	{"GET /v1/categories", "category after limit budget" + fresh, 0, withoutBody(countCategories)},
	{"GET /v1/types", "category from limit budget" + fresh, 0, withoutBody(countTypes)},
	{"GET /v1/stream", "stream at" + fresh, 0, withoutBody(getStream)},
	{"GET /v1/outstanding", "stream from count", Leader, withoutBody(getOutstanding)},
	{"POST /v1/stream/delete", "", Leader, withBody(deleteStream)},
	{"POST /v1/stream/tombstone", "", Leader, withBody(tombstoneStream)},
	{"POST /v1/stream/truncate", "", Leader, withBody(truncateStream)},
	{"PUT /v1/stream/metadata", "", Leader | Large, withBody(setMetadata)},
	{"GET /v1/limits", "stream category" + fresh, 0, withoutBody(getLimits)},
	{"PUT /v1/limits", "", Leader, withBody(setLimits)},

	// erasures
	{"POST /v1/erase", "", Leader | Long, withBody(erase)},
	{"GET /v1/erasures", "after limit" + fresh, 0, withoutBody(listErasures)},

	// schedules
	{"GET /v1/schedule", "key", 0, withoutBody(getSchedule)},
	{"PUT /v1/schedule", "", Leader | Large, withoutBody(setSchedule)},
	{"POST /v1/schedule/move", "", Leader, withoutBody(moveSchedule)},
	{"POST /v1/schedule/cancel", "", Leader, withoutBody(cancelSchedule)},
	{"POST /v1/schedule/retry", "", Leader | Once, withBody(retrySchedule)},
	{"POST /v1/schedule/edit", "", Leader | Once, withBody(editSchedule)},
	{"POST /v1/schedule/preview", "action", Leader, withBody(previewSchedule)},
	{"GET /v1/schedules", "state prefix due-by by-key after limit" + fresh, 0, withoutBody(listSchedules)},
	{"GET /v1/schedules/status", "", 0, withoutBody(getScheduleStatus)},
	{"POST /v1/schedules/cancel", "", Leader | Once, withBody(cancelSchedules)},
	{"POST /v1/schedules/retry", "", Leader | Once, withBody(retrySchedules)},
	{"POST /v1/schedules/take-over", "", Leader | Once, withBody(takeOverSchedules)},
	{"POST /v1/schedules/pause", "", Leader, withoutBody(pauseSchedules)},
	{"POST /v1/schedules/resume", "", Leader, withoutBody(resumeSchedules)},

	// states
	{"GET /v1/state", past + " occurred", 0, withoutBody(getState)},
	{"GET /v1/log", past + " from limit base64", 0, withoutBody(getLog)},
	{"GET /v1/diff", "stream fold from to" + fresh, 0, withoutBody(getDiff)},
	{"GET /v1/blame", past + " path", 0, withoutBody(getBlame)},
	{"GET /v1/bisect", past + " where", 0, withoutBody(bisect)},
	{"GET /v1/snapshots", "stream", 0, withoutBody(listSnapshots)},

	// groups
	{"GET /v1/groups", "", Leader, withoutBody(listGroups)},
	{"POST /v1/groups", "", Leader, withBody(createGroup)},
	{"GET /v1/groups/{name}", "", Leader, withoutBody(getGroup)},
	{"PATCH /v1/groups/{name}", "", Leader, withBody(updateGroup)},
	{"DELETE /v1/groups/{name}", "", Leader, withoutBody(deleteGroup)},
	{"GET /v1/groups/{name}/versions", "", 0, withoutBody(listGroupVersions)},
	{"POST /v1/groups/{name}/take", "limit prefetch wait base64", Leader | Waits, withoutBody(takeDeliveries)},
	{"POST /v1/groups/{name}/answer", "", Leader, withBody(answerDeliveries)},
	{"POST /v1/groups/{name}/extend", "", Leader, withBody(extendLeases)},
	{"POST /v1/groups/{name}/due", "", Leader, withBody(confirmDeliveries)},
	{"GET /v1/groups/{name}/parked", "stream after limit", 0, withoutBody(listParked)},
	{"GET /v1/groups/{name}/unsettled", "", Leader, withoutBody(listUnsettled)},
	{"GET /v1/groups/{name}/consumers", "", Leader, withoutBody(listConsumers)},
	{"POST /v1/groups/{name}/redeliver", "", Leader | Once | Large | Long, withBody(redeliverEvents)},
	{"POST /v1/groups/{name}/replay", "", Leader | Once, withBody(replayParked)},
	{"POST /v1/groups/{name}/drop", "", Leader | Once, withBody(dropParked)},
	{"POST /v1/groups/{name}/rewind", "", Leader | Once, withBody(rewindGroup)},
	{"POST /v1/groups/{name}/pause", "", Leader, withoutBody(pauseGroup)},
	{"POST /v1/groups/{name}/resume", "plan", Leader, withoutBody(resumeGroup)},
	{"GET /v1/groups/{name}/wait", "position", Leader | Waits, withoutBody(waitForGroup)},
	{"GET /v1/idle", "group wait", Leader | Waits, withoutBody(waitUntilIdle)},

	// node
	{"GET /v1/clock", "", 0, withoutBody(getClock)},
	{"POST /v1/clock/advance", "", Leader | Long, withBody(advanceClock)},

	// definitions
	{"GET /v1/definitions/{kind}", "at" + fresh, 0, withoutBody(listDefinitions)},
	{"GET /v1/definitions/{kind}/{name}", "version" + fresh, 0, withoutBody(getDefinition)},
	{"PUT /v1/definitions/{kind}/{name}", "", Leader | Large | Long, withBody(putDefinition)},
	{"DELETE /v1/definitions/{kind}/{name}", "expect accept", Leader | Long, withoutBody(deleteDefinition)},
	{"GET /v1/definitions/{kind}/{name}/versions", fresh, 0, withoutBody(listVersions)},
	{"POST /v1/checks/fold", "", 0, withBody(checkFold)},
	{"POST /v1/checks/upcaster", "", 0, withBody(checkUpcaster)},
	{"POST /v1/checks/view", "", Query, withBody(checkView)},
	{"POST /v1/checks/types", "", 0, withBody(checkTypes)},
	{"POST /v1/checks/plan", "", Leader | Long, withBody(checkPlan)},

	// views
	{"POST /v1/sql", "", Query, withoutBody(querySQL)},
	{"GET /v1/sql/slow", "node", Member, withoutBody(listSlowQueries)},
	{"GET /v1/views", fresh, 0, withoutBody(listViews)},
	{"GET /v1/views/suggestion", "category", 0, withoutBody(suggestView)},
	{"GET /v1/views/{name}/failures", "after limit" + fresh, 0, withoutBody(listViewFailures)},
	{"GET /v1/views/{name}/feed", "checkpoint limit wait allow-incomplete" + fresh, Waits, withoutBody(readViewFeed)},
	{"POST /v1/views/{name}/rebuild", "", Leader, withoutBody(rebuildView)},

	// node
	{"GET /v1/cluster", "", 0, withoutBody(getCluster)},
	{"GET /v1/stats", "", 0, withoutBody(getStats)},
	{"GET /v1/trends", "node", Member, withoutBody(getTrends)},
	{"GET /v1/usage", "node", Member, withoutBody(getUsage)},
	{"GET /v1/whoami", "", 0, withoutBody(whoAmI)},
}
