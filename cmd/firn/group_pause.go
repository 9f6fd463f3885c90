package main

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/shell"
)

type pauseCalls interface {
	PauseGroup(ctx context.Context, name string) (firn.Position, error)
	ResumeGroup(ctx context.Context, name string) (firn.Position, error)
}

func newGroupPauseCommand(c *console) *cobra.Command {
	return completePauseCommand(c, true, &cobra.Command{
		Use:   "pause NAME|--all",
		Short: "Pause delivery for a consumer group",
		Long: `Pause delivery for a consumer group until you run firn group resume. Its consumers stay
connected, and can still acknowledge the events that they have already received.`,
	})
}

func newGroupResumeCommand(c *console) *cobra.Command {
	return completePauseCommand(c, false, &cobra.Command{
		Use:   "resume NAME|--all",
		Short: "Resume delivery for a paused consumer group",
		Long: `Resume delivery for a paused consumer group, from where it stopped. A group
that has lost events continues without them, and --all leaves it out. To skip the
backlog, first run firn group rewind NAME --to end.`,
	})
}

func completePauseCommand(c *console, paused bool, cmd *cobra.Command) *cobra.Command {
	all := cmd.Flags().Bool("all", false, "apply to all groups that you have permission to see")
	cmd.Args = cmdline.Args("[NAME]")
	cmd.RunE = func(cmd *cobra.Command, names []string) error {
		if *all == (len(names) > 0) {
			return usage("specify either a group NAME or --all")
		}
		return c.connected(cmd, func(s *session) error { return s.setPaused(names, paused) })
	}
	return cmd
}

// setPaused pauses or resumes some groups; without names, all.
func (s *session) setPaused(names []string, paused bool) error {
	if len(names) == 0 {
		groups, err := s.db.Groups(s.ctx)
		if err != nil {
			return err
		}
		for _, g := range groups {
			if g.Lost == "" || paused {
				names = append(names, g.Name)
			} else {
				s.warn(fmt.Sprintf("the group %s has lost events, and is resumed only by name; see firn group show %[1]s", g.Name))
			}
		}
	}
	change := s.db.ResumeGroup
	if paused {
		change = s.db.PauseGroup
	}
	for _, name := range names {
		at, err := change(s.ctx, name)
		if err != nil {
			return err
		}
		s.patience.Moved()
		if err := s.print.Row(output.Text("group", name), output.Number("position", at), output.Bool("paused", paused)); err != nil {
			return err
		}
	}
	return nil
}

// notePausedGroup says why a consumer will get nothing. An error is left to the consumer, which knows
// whether to wait.
func (s *session) notePausedGroup(group string) {
	ctx, cancel := context.WithTimeout(s.ctx, time.Second)
	defer cancel()
	s.patience.Rest()
	defer s.patience.Moved()
	if info, err := s.db.GroupInfo(ctx, group); err == nil && info.Group.Paused {
		fmt.Fprintf(s.err, "the group is paused, and delivers nothing until you run: firn group resume %s\n", shell.Quote(group))
	}
}
