package rest

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/times"
	"github.com/firndb/firn/internal/planned"
	"github.com/firndb/firn/server/internal/service"
)

var onPark = []string{firn.ParkStops: "stop", firn.ParkContinues: "continue"}

func groupOf(g *firn.Group) jsonapi.Group {
	var erasures *bool
	if g.Erasures {
		erasures = &g.Erasures
	}
	var bypassTypes *[]string
	if len(g.BypassTypes) > 0 {
		bypassTypes = &g.BypassTypes
	}
	shown := jsonapi.Group{
		Name: g.Name, Stream: g.Stream, Category: g.Category, All: g.All,
		Types: g.Types, TypePrefixes: g.TypePrefixes, StreamPrefixes: g.StreamPrefixes, From: g.From.String(),
		Query: jsonapi.Query(g.Match),
		DeliverySettings: jsonapi.DeliverySettings{
			Ordered: new(!g.Unordered), OnPark: onPark[g.OnPark], MaxAttempts: g.MaxAttempts, InFlightMax: g.InFlight,
			Lease: g.Lease, RetryMin: g.RetryMin, RetryMax: g.RetryMax, Erasures: erasures,
			BypassTypes: bypassTypes, Hidden: "deliver", Hold: service.GroupHold(g),
		},
	}
	if g.Rate.Events > 0 {
		shown.Rate = times.FormatRate(g.Rate)
	}
	if g.Concurrency > 0 {
		shown.Concurrency = &g.Concurrency
	}
	if g.SkipHidden {
		shown.Hidden = "skip"
	}
	return shown
}

func (c *Call) groupInfoOf(ctx context.Context, i *firn.GroupInfo) jsonapi.GroupInfo {
	return jsonapi.GroupInfo{
		Group: groupOf(&i.Group), GroupInfo: *i, MayConsume: c.Guard.MayConsume(ctx, &i.Group), Hidden: i.Hidden, Paused: i.Group.Paused, Lost: i.Group.Lost, Checkpoint: i.Checkpoint,
		WaitingEvents: i.WaitingEvents, WaitingEstimated: i.WaitingEstimated,
	}
}

// applySettings changes those settings of a group that are given.
func applySettings(g *firn.Group, s *jsonapi.DeliverySettings) (err error) {
	if s.Ordered != nil {
		g.Unordered = !*s.Ordered
	}
	if s.Erasures != nil {
		g.Erasures = *s.Erasures
	}
	if s.BypassTypes != nil {
		g.BypassTypes = *s.BypassTypes
	}
	if i := slices.Index(onPark, s.OnPark); i >= 0 {
		g.OnPark = firn.OnPark(i)
	} else if s.OnPark != "" {
		return invalid("on_park is %.40q; it must be stop or continue", s.OnPark)
	}
	g.MaxAttempts, g.InFlight = cmp.Or(s.MaxAttempts, g.MaxAttempts), cmp.Or(s.InFlightMax, g.InFlight)
	g.Lease = cmp.Or(s.Lease, g.Lease)
	g.RetryMin, g.RetryMax = cmp.Or(s.RetryMin, g.RetryMin), cmp.Or(s.RetryMax, g.RetryMax)
	switch s.Hidden {
	case "":
	case "deliver":
		g.SkipHidden = false
	case "skip":
		g.SkipHidden, g.Hold = true, 0
	default:
		return invalid("hidden is %.40q; it must be deliver or skip", s.Hidden)
	}
	g.Hold, g.Concurrency = cmp.Or(s.Hold, g.Hold), *cmp.Or(s.Concurrency, &g.Concurrency)
	if s.Rate != "" {
		g.Rate, err = times.ParseRate(s.Rate)
	}
	return err
}

// List the consumer groups with their progress.
func listGroups(ctx context.Context, c *Call) (*jsonapi.GroupList, error) {
	groups, err := c.Guard.Groups(ctx)
	var all jsonapi.GroupList
	for i := range groups {
		info, progressHidden, err := c.Guard.ListedGroupInfo(ctx, &groups[i])
		if errors.Is(err, firn.ErrNotFound) { // it was deleted just now
			continue
		} else if err != nil {
			return nil, err
		}
		listed := c.groupInfoOf(ctx, &info)
		listed.ProgressHidden = progressHidden
		all.Groups = append(all.Groups, listed)
	}
	return &all, err
}

// List the events that are in flight or waiting for a retry, up to 50 of each.
func listUnsettled(ctx context.Context, c *Call) (*jsonapi.Unsettled, error) {
	all, err := c.Guard.Unsettled(ctx, c.name())
	return new(jsonapi.UnsettledOf(&all)), err
}

// List a group's consumers.
func listConsumers(ctx context.Context, c *Call) (*jsonapi.ConsumerList, error) {
	all, err := c.Guard.Consumers(ctx, c.name())
	list := jsonapi.ConsumerList{Consumers: make([]jsonapi.Consumer, len(all))}
	for i, u := range all {
		list.Consumers[i] = jsonapi.Consumer{Protocol: u.Protocol, User: u.User, Address: u.Address, Since: u.Since, InFlight: u.InFlight, Silent: u.Silent}
	}
	return &list, err
}

// List a stream's open schedules, and its unhandled events in each consumer group.
//
//   - from {type: integer}: With `count`, the first revision
//   - count {type: integer}: List the events of this many revisions instead, handled or not. At most 1000
func getOutstanding(ctx context.Context, c *Call) (*jsonapi.Outstanding, error) {
	q := firn.OutstandingQuery{Stream: c.required("stream"), From: firn.Revision(c.Number("from")), Count: c.Number("count")}
	if c.Err != nil {
		return nil, c.Err
	}
	all, err := c.Guard.Outstanding(ctx, q)
	return new(jsonapi.OutstandingOf(&all)), err
}

// Show a group and its progress.
func getGroup(ctx context.Context, c *Call) (*jsonapi.GroupInfo, error) {
	ctx, plan := planned.With(ctx, "")
	info, err := c.Guard.GroupInfo(ctx, c.name())
	shown := c.groupInfoOf(ctx, &info)
	shown.Plan = plan.Found()
	return &shown, err
}

// Create a consumer group.
//
//   - Idempotency-Key
func createGroup(ctx context.Context, c *Call, r *jsonapi.Group) (*jsonapi.Changed, error) {
	from, err := times.ParsePoint("from", r.From, r.Stream != "", c.Guard.Now())
	g := firn.Group{
		Name: r.Name, Stream: r.Stream, Category: r.Category, All: r.All,
		Types: r.Types, TypePrefixes: r.TypePrefixes, StreamPrefixes: r.StreamPrefixes, From: from, Match: firn.Match(r.Query),
	}
	if g.Stream == "" && g.Category == "" && !g.All && g.Match == nil {
		return nil, invalid(`the group %.128q selects no events; set "stream", "category", "query" or "all"`, g.Name)
	}
	if err := cmp.Or(err, applySettings(&g, &r.DeliverySettings)); err != nil {
		return nil, err
	}
	return changed(c.Guard.CreateGroup(ctx, c.changeID(), g))
}

// Change a group's settings or filter. The group keeps its progress, and omitted settings are unchanged.
func updateGroup(ctx context.Context, c *Call, change *jsonapi.GroupSettings) (*jsonapi.Changed, error) {
	return changed(c.Guard.ChangeGroup(ctx, c.changeID(), c.name(), func(g firn.Group) (firn.Group, error) {
		g.Types = *cmp.Or(change.Types, &g.Types)
		g.TypePrefixes = *cmp.Or(change.TypePrefixes, &g.TypePrefixes)
		g.StreamPrefixes = *cmp.Or(change.StreamPrefixes, &g.StreamPrefixes)
		if change.Query != nil {
			g.Match = firn.Match(change.Query)
		}
		err := applySettings(&g, &change.DeliverySettings)
		return g, err
	}))
}

// List all versions of a group's settings, oldest first. Each source is JSON in the stored format.
func listGroupVersions(ctx context.Context, c *Call) (*jsonapi.DefinitionList, error) {
	all, err := c.Guard.DefinitionVersions(ctx, firn.GroupDefinition, c.name(), firn.Consistency{})
	list := versionList(all)
	for i := range list.Definitions {
		if g, err := service.GroupOf(&all[i]); err == nil { // else it is a deletion
			list.Definitions[i].Group = new(groupOf(&g))
		}
	}
	return &list, err
}

// Delete a group.
//
//   - Idempotency-Key
func deleteGroup(ctx context.Context, c *Call) (*jsonapi.Changed, error) {
	return changed(c.Guard.DeleteGroup(ctx, c.changeID(), c.name()))
}

// Pause a group's deliveries.
func pauseGroup(ctx context.Context, c *Call) (*jsonapi.Changed, error) {
	return changed(c.Guard.PauseGroup(ctx, c.name(), true))
}

// Resume a paused group, or one that has stopped because it has lost events.
//
//   - plan: Resume the group only if it still has this `plan`, so that no further loss is accepted unseen
func resumeGroup(ctx context.Context, c *Call) (*jsonapi.Changed, error) {
	ctx, _ = planned.With(ctx, c.Values.Get("plan"))
	return changed(c.Guard.PauseGroup(ctx, c.name(), false))
}

// Rewind a group, so that it continues after a point in time.
func rewindGroup(ctx context.Context, c *Call, r *jsonapi.RewindRequest) (*jsonapi.Rewound, error) {
	to, err := times.ParsePoint("to", r.To, false, c.Guard.Now())
	if err != nil {
		return nil, err
	}
	ctx, plan := planned.With(ctx, r.Plan)
	done, err := c.Guard.Rewind(ctx, c.name(), to, r.DryRun)
	shown := jsonapi.Rewound{Rewound: done}
	if r.DryRun {
		shown.Plan = plan.FoundWith(uint64(done.From))
	}
	return &shown, err
}

// Wait until a group has passed a position, for at most `timeout`.
//
//   - position {type: integer}: The default is the head position
func waitForGroup(ctx context.Context, c *Call) (*jsonapi.Waited, error) {
	w := jsonapi.Waited{Position: firn.Position(c.Number("position"))}
	err := c.Err
	if !c.Values.Has("position") {
		w.Position, _, err = c.Guard.Head(ctx, firn.Consistency{})
	}
	if err == nil {
		w.Parked, err = c.Guard.WaitGroup(ctx, c.name(), w.Position)
	}
	return &w, err
}

// Wait until groups have nothing to deliver and nothing in flight.
//
// Returns when all of the groups are idle at the same time, so it covers the events that their handlers
// append meanwhile. It does not wait for parked events, or for retries that are more than a second away.
// After `wait`, a final `timeout` problem says what is outstanding.
//
//   - group {type: array, items: {type: string}, required: true}: Up to 256 groups
func waitUntilIdle(ctx context.Context, c *Call) (*firn.Idle, error) {
	groups := c.List("group")
	if c.Err != nil {
		return nil, c.Err
	}
	left, err := c.Guard.WaitUntilIdle(ctx, groups, c.Wait())
	return &left, err
}
