package main

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/encoding/times"
)

type clockCalls interface {
	Clock(ctx context.Context) (firn.ClockStatus, error)
	AdvanceClock(ctx context.Context, a firn.Advance) (firn.ClockStatus, error)
}

func newClockCommand(c *console) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "clock",
		Short: "Show or advance the clock of a test server",
		Long: `Show the time of a server that was started with firn up --temp --test-clock, and how far
it is ahead of the machine's clock. Any other server refuses this command.`,
		Example: `  firn clock
  firn clock advance 14d`,
		Args: cmdline.Args(),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return c.connected(cmd, func(s *session) error { return s.printClock(s.db.Clock(s.ctx)) })
		},
	}
	cmd.AddCommand(newClockAdvanceCommand(c))
	return cmd
}

func newClockAdvanceCommand(c *console) *cobra.Command {
	var a firn.Advance
	cmd := &cobra.Command{
		Use:   "advance DURATION",
		Short: "Move the test clock forward",
		Long: `Move the clock of firn up --temp --test-clock forward. The clock stops at each due time
on the way, so schedules fire in order and their events get the right times. The command
returns once everything that is due has fired.`,
		Example: `  firn clock advance 14d
  firn clock advance 14d --group payouts
  firn clock advance 3h --jump`,
		Args: cmdline.Args("DURATION"),
		RunE: func(cmd *cobra.Command, words []string) (err error) {
			if a.By, err = times.ParseAdvance(words[0]); err != nil {
				return err
			}
			return c.connected(cmd, func(s *session) error {
				if !c.timeoutFlag.Changed {
					s.patience.Rest() // the server gives up by itself
				}
				return s.printClock(s.db.AdvanceClock(s.ctx, a))
			})
		},
	}
	cmd.Flags().BoolVar(&a.Jump, "jump", false, "move in one step, as after an outage, and then fire what is due")
	flags.AddList(cmd.Flags(), &a.Groups, "group", "consumer groups that keep up: the clock also stops at their retries, and moves only while they are idle")
	return cmd
}

func (s *session) printClock(status firn.ClockStatus, err error) error {
	if err != nil {
		return err
	}
	return s.print.Object(output.Fields(status)...)
}
