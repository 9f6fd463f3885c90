package main

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"

	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/deploy"
)

func newGroupListCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use: "list", Short: "List consumer groups", Args: cmdline.Args(),
		Long: `List consumer groups and their settings. A table on a terminal, and -o wide,
also show each group's lag and parked events. ~ marks an estimate, and ? a number
that is not known. Scripts get these numbers from firn group show.`,
		RunE: func(cmd *cobra.Command, _ []string) error { return c.connected(cmd, runGroupList) },
	}
}

func runGroupList(s *session) error {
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
		if s.print.Extended() {
			calls.Go(func() error {
				progress, err := s.groupProgress(all[i].Name)
				rows[i] = slices.Insert(rows[i], 1, progress...)
				return err
			})
		}
	}
	if err := calls.Wait(); err != nil {
		_, _ = fmt.Fprintln(s.err, "firn: warning:", escape.Line(err.Error()))
	}
	return s.print.As(output.Groups).Rows(rows)
}

// groupProgress returns its fields even with an error.
func (s *session) groupProgress(name string) ([]output.Field, error) {
	info, err := deploy.ExactGroupInfo(s.ctx, s.db, name)
	if err != nil {
		unknown := []output.Field{output.Unknown("lag"), output.Unknown("parked"), output.Unknown("waiting_events"), output.Unknown("consumers")}
		return unknown, fmt.Errorf("the progress of the group %s is not known: %w", name, err)
	}
	return []output.Field{
		output.Estimate("lag", info.Lag, info.LagExact), output.Number("parked", info.Parked),
		output.Estimate("waiting_events", info.WaitingEvents, !info.WaitingEstimated), output.Number("consumers", info.Consumers),
	}, nil
}
