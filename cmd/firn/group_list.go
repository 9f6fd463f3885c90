package main

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/engine/group"
	"github.com/firndb/firn/internal/deploy"
)

func newGroupListCommand(c *console) *cobra.Command {
	var progress bool
	cmd := &cobra.Command{
		Use: "list", Short: "List consumer groups", Args: cmdline.Args(),
		Long: `List consumer groups and their settings. A table on a terminal, and -o wide,
also show each group's lag and parked events. ~ marks an estimate, and ? a number
that is not known. Scripts get these numbers with --progress.`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return c.connected(cmd, func(s *session) error { return runGroupList(s, progress) })
		},
	}
	cmd.Flags().BoolVar(&progress, "progress", false, "show each group's progress in every format; JSON then has the counts of firn group show")
	return cmd
}

func runGroupList(s *session, withProgress bool) error {
	const callsMax = 16
	all, err := s.db.Groups(s.ctx)
	if err != nil {
		return err
	}
	rows := make([][]output.Field, len(all))
	var calls errgroup.Group
	calls.SetLimit(callsMax)
	for i := range all {
		rows[i] = append(groupFields(&all[i]), output.Bool("paused", all[i].Paused), list("bypass_types", all[i].BypassTypes))
		rows[i] = append(rows[i], paceAndHoldFields(&all[i])...)
		if all[i].Lost != "" {
			s.warn(group.Stopped(&all[i]).Error())
		}
		if withProgress || s.print.Extended() {
			calls.Go(func() (err error) {
				rows[i], err = s.withGroupProgress(rows[i], all[i].Name)
				return err
			})
		}
	}
	if err := calls.Wait(); err != nil {
		_, _ = fmt.Fprintln(s.err, "firn: warning:", escape.Line(err.Error()))
	}
	return s.print.As(output.Groups).Rows(rows)
}

// withGroupProgress returns a row even with an error.
func (s *session) withGroupProgress(row []output.Field, name string) ([]output.Field, error) {
	info, err := deploy.ExactGroupInfo(s.ctx, s.db, name)
	if err != nil {
		row = slices.Insert(row, 1, output.Unknown("lag"), output.Unknown("parked"), output.Unknown("waiting_events"), output.Unknown("consumers"))
		return row, fmt.Errorf("the progress of the group %s is not known: %w", name, err)
	}
	if s.print.Format == "json" { // whose numbers have no ~
		return s.groupInfoFields(&info), nil
	}
	return slices.Insert(row, 1,
		output.Estimate("lag", info.Lag, info.LagExact), output.Number("parked", info.Parked),
		output.Estimate("waiting_events", info.WaitingEvents, !info.WaitingEstimated), output.Number("consumers", info.Consumers),
	), nil
}
