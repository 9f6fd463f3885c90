package main

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
	logged "github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/deploy/dryrun"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/encoding/tagjson"
	"github.com/firndb/firn/internal/encoding/times"
)

func newConsumerGroupCommand(c *console) *cobra.Command {
	cmd := cmdline.Parent("group", "Manage consumer groups")
	cmd.SuggestFor = []string{"wait"}
	cmd.Long = `Manage consumer groups. A group is a subscription that several consumers share (see firn
consume). The cluster stores the group's progress.

Groups are ordered by default: a stream's next event is delivered only after the
previous one has been acknowledged. An event that fails too many times is parked in the
group's dead letter queue. By default it blocks its own stream, but no others.

See firn docs guides/groups.`
	cmd.AddCommand(
		newGroupCreateCommand(c), newGroupUpdateCommand(c), newGroupDeleteCommand(c),
		newGroupListCommand(c), newGroupShowCommand(c), newGroupPauseCommand(c), newGroupResumeCommand(c),
		newParkedCommand(c), newReplayCommand(c), newDropCommand(c), newRedeliverCommand(c), newRewindCommand(c), newWaitCommand(c),
	)
	return cmd
}

func newGroupCreateCommand(c *console) *cobra.Command {
	var o flags.Group
	var preview previewFlags
	cmd := &cobra.Command{
		Use:   "create NAME [--all | --category C | --stream S | --tag T]",
		Short: "Create a consumer group",
		Example: `  firn group create billing --category order --types OrderPlaced,OrderPaid
  firn group create mirror --all --from end --unordered --lease 2m
  firn group create charges --category invoice --rate 5/s --concurrency 3`,
		Args: cmdline.Args("NAME"),
		RunE: func(cmd *cobra.Command, words []string) error {
			g, err := o.Group(c.nowFor(cmd.Flag("from").Value.String()), words[0])
			if err != nil {
				return err
			}
			return c.connected(cmd, func(s *session) error { return createGroup(s, g, &preview) })
		},
	}
	o.AddTarget(cmd.Flags())
	o.AddSettings(cmd.Flags())
	preview.add(cmd.Flags())
	return cmd
}

func createGroup(s *session, g firn.Group, preview *previewFlags) error {
	err := s.change(preview, previewedChange{
		fields:  []output.Field{output.Text("group", g.Name)},
		preview: func(v *deploy.Previewer) *deploy.Preview { return v.CreateGroup(s.ctx, g) },
		commit: func(*deploy.Preview) error {
			at, err := s.db.CreateGroup(s.ctx, g)
			return s.groupChanged(g.Name, at, err)
		},
	})
	if err == nil {
		s.noteUnmatched(dryrun.GroupFilter(&g))
	}
	return err
}

func newGroupUpdateCommand(c *console) *cobra.Command {
	var o flags.Group
	var preview previewFlags
	cmd := &cobra.Command{
		Use:   "update NAME",
		Short: "Change a consumer group's settings or filter",
		Long: `Change a consumer group's settings or filter. Anything that you do not specify stays the
same.

The group keeps its progress. A new filter applies after the position that firn group
show gives as checkpoint, or else as passed. To deliver earlier events of a newly added
type, use firn group rewind afterwards.

To change the group's stream or category, use firn apply.`,
		Example: `  firn group update billing --lease 2m --max-attempts 20
  firn group update billing --types OrderPlaced,OrderPaid,OrderRefunded`,
		Args: cmdline.Args("NAME"),
		RunE: func(cmd *cobra.Command, words []string) error {
			var given firn.Group
			if err := o.Settings(&given); err != nil {
				return err
			}
			edit := func(g *firn.Group) bool { return o.Change(cmd.Flags(), g, &given) }
			return c.connected(cmd, func(s *session) error { return updateGroup(s, words[0], edit, &preview) })
		},
	}
	o.AddSettings(cmd.Flags())
	preview.add(cmd.Flags())
	return cmd
}

func updateGroup(s *session, name string, edit func(*firn.Group) (newFilter bool), preview *previewFlags) error {
	info, err := deploy.ExactGroupInfo(s.ctx, s.db, name)
	if err != nil {
		return err
	}
	next := info.Group
	newFilter := edit(&next)
	err = s.change(preview, previewedChange{
		fields:  []output.Field{output.Text("group", name)},
		preview: func(v *deploy.Previewer) *deploy.Preview { return v.UpdateGroup(s.ctx, &info, next) },
		commit:  func(*deploy.Preview) error { return storeGroup(s, name, edit) },
	})
	mayBeOvertaken := info.InFlight > 0 || info.Checkpoint > info.Passed
	if becomesOrdered := info.Group.Unordered && !next.Unordered; err == nil && becomesOrdered && mayBeOvertaken {
		_, _ = fmt.Fprintf(s.err, "firn: note: the group %s has open events; if one fails once the group is ordered, the later events of its stream that were acknowledged come again, as replays. If the leader changes meanwhile, they are not marked as such\n", name)
	}
	if err == nil && (newFilter || !slices.Equal(next.BypassTypes, info.Group.BypassTypes)) {
		s.noteUnmatched(dryrun.GroupFilter(&next))
	}
	return err
}

// storeGroup reads the group again, because an update stores all settings, and others may have changed
// during a preview. It fails if one has changed in the moment that remains.
func storeGroup(s *session, name string, edit func(*firn.Group) (newFilter bool)) error {
	readAt, _, err := s.db.Head(s.ctx, firn.Consistency{})
	if err != nil {
		return err
	}
	info, err := deploy.ExactGroupInfo(s.ctx, s.db, name)
	if err != nil {
		return err
	}
	update := s.db.UpdateGroup
	if edit(&info.Group) {
		update = s.db.UpdateGroupFilter
	}
	updatedAt, err := update(s.ctx, info.Group)
	if err != nil || updatedAt <= readAt+1 {
		return s.groupChanged(name, updatedAt, err)
	}
	versions, err := s.db.DefinitionVersions(s.ctx, firn.GroupDefinition, name)
	if err != nil {
		return fmt.Errorf("the group %s is updated, but the check for a simultaneous change failed: %w", name, err)
	}
	for i := range versions {
		if at := versions[i].Position; readAt < at && at < updatedAt {
			return firn.Errorf(firn.ErrConflict, "the group %s is updated, but was also changed at position %d, and this update may have undone that; check it with firn group show", name, at)
		}
	}
	return s.groupChanged(name, updatedAt, nil)
}

func newGroupDeleteCommand(c *console) *cobra.Command {
	var preview previewFlags
	cmd := &cobra.Command{
		Use:        "delete NAME",
		SuggestFor: []string{"remove"},
		Short:      "Delete a consumer group, including its progress and parked events",
		Args:       cmdline.Args("NAME"),
		RunE: func(cmd *cobra.Command, words []string) error {
			return c.connected(cmd, func(s *session) error { return deleteGroup(s, words[0], &preview) })
		},
	}
	preview.add(cmd.Flags())
	return cmd
}

func deleteGroup(s *session, name string, preview *previewFlags) error {
	info, err := deploy.ExactGroupInfo(s.ctx, s.db, name)
	if err != nil {
		return err
	}
	return s.change(preview, previewedChange{
		question: "The group " + name + " will be deleted, with " + plural(info.Parked, "parked event") + ". Continue?",
		fields:   []output.Field{output.Text("group", name)},
		preview:  func(v *deploy.Previewer) *deploy.Preview { return v.DeleteGroup(s.ctx, &info) },
		commit: func(*deploy.Preview) error {
			at, err := s.db.DeleteGroup(s.ctx, name)
			return s.groupChanged(name, at, err)
		},
	})
}

func (s *session) groupChanged(name string, at firn.Position, err error) error {
	if err != nil {
		return err
	}
	return s.print.Object(output.Text("group", name), output.Number("position", at))
}

// followsField is the one of stream, category and all that is set, and the group's query.
func followsField(g *firn.Group) output.Field {
	var o jsonline.Object
	text := "all"
	switch {
	case g.Stream != "":
		text = "stream " + g.Stream
		o.String("stream", g.Stream)
	case g.Category != "":
		text = "category " + g.Category
		o.String("category", g.Category)
	default:
		o.Bool("all", true)
	}
	if g.Match != nil {
		query := tagjson.Query(g.Match)
		text += " matching " + string(query)
		o.JSON("query", query)
	}
	return output.Value("follows", text, o.Bytes())
}

// groupFields are a group's settings.
func groupFields(g *firn.Group) []output.Field {
	onPark := "stop"
	if g.OnPark == firn.ParkContinues {
		onPark = "continue"
	}
	from := g.From.String()
	if g.From.IsZero() {
		from = "start"
	}
	return []output.Field{
		output.Text("group", g.Name), followsField(g), list("types", g.Types), list("type_prefixes", g.TypePrefixes), list("stream_prefixes", g.StreamPrefixes),
		output.Text("from", from), output.Bool("ordered", !g.Unordered), output.Text("on_park", onPark), output.Number("max_attempts", g.MaxAttempts),
		output.Text("lease", g.Lease.String()), output.Number("in_flight_max", g.InFlight), output.Text("retry_min", g.RetryMin.String()), output.Text("retry_max", g.RetryMax.String()),
		output.Bool("erasures", g.Erasures),
	}
}

// paceAndHoldFields are further settings. The field hidden is a count, so that setting is on_hidden.
func paceAndHoldFields(g *firn.Group) []output.Field {
	onHidden := "deliver"
	if g.SkipHidden {
		onHidden = "skip"
	}
	return []output.Field{
		output.Text("rate", times.FormatRate(g.Rate)), output.Number("concurrency", g.Concurrency),
		output.Text("on_hidden", onHidden), output.Text("hold", logged.HoldOf(g).String()),
	}
}

func list(name string, all []string) output.Field {
	return output.Value(name, strings.Join(all, ","), tagjson.List(all)).SeparatedBy(",")
}

// groupInfoFields are a group's settings and where it stands.
func (s *session) groupInfoFields(i *firn.GroupInfo) []output.Field {
	lag := append(groupFields(&i.Group),
		output.Number("passed", i.Passed), output.Number("head", i.Head), output.Number("lag", i.Lag), output.Bool("lag_exact", i.LagExact), decimal("lag_seconds", i.LagTime.Seconds()),
	)
	rest := []output.Field{
		output.Number("in_flight", i.InFlight), output.Number("retrying", i.Retrying), output.Number("parked", i.Parked), output.Number("waiting_streams", i.Waiting), output.Number("consumers", i.Consumers),
		decimal("delivered_per_s", i.Delivered), decimal("settled_per_s", i.Settled), output.Number("hidden", i.Hidden), output.Bool("paused", i.Group.Paused),
	}
	if i.Checkpoint > 0 {
		rest = append(rest, output.Number("checkpoint", i.Checkpoint))
	}
	rest = append(rest, list("bypass_types", i.Group.BypassTypes))
	if i.Held != nil {
		rest = append(rest, output.Value("held", describeHold(i.Held), holdJSON(i.Held)))
	}
	if i.Group.Lost != "" {
		rest = append(rest, output.Text("lost", i.Group.Lost))
	}
	waiting := []output.Field{output.Number("waiting_events", i.WaitingEvents)}
	if i.WaitingEstimated {
		waiting = append(waiting, output.Bool("waiting_estimated", true))
	}
	if s.print.Format == "table" {
		return slices.Concat(lag, waiting, rest, paceAndHoldFields(&i.Group))
	}
	// Programs may rely on the order of the older fields, and on the shorter names of the rates.
	return s.print.WithOthers(slices.Concat(lag, rest, waiting, paceAndHoldFields(&i.Group)), i, "delivered_per_second", "settled_per_second")
}

// decimal prints a number to the third digit behind the point.
func decimal(name string, v float64) output.Field {
	text := strconv.FormatFloat(math.Round(v*1000)/1000, 'f', -1, 64)
	return output.Value(name, text, []byte(text))
}
