package main

import (
	"github.com/spf13/cobra"

	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
)

func newStatsCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use:   "stats",
		Short: "Show store statistics, such as event count and disk usage",
		Args:  cmdline.Args(),
		RunE:  func(cmd *cobra.Command, _ []string) error { return c.connected(cmd, runStats) },
	}
}

func runStats(s *session) error {
	stats, err := s.db.Stats(s.ctx, s.address())
	if err != nil {
		return err
	}
	fields := []output.Field{
		output.Number("events", stats.Events), output.Number("streams", stats.Streams), output.Number("bytes", stats.Bytes),
		output.Number("head", stats.Head), output.Time("head_time", stats.HeadTime),
		output.Number("layers", stats.Layers), output.Number("disk_bytes", stats.DiskBytes),
	}
	for _, f := range stats.Figures {
		fields = append(fields, output.Number(f.Name, f.Value))
	}
	return s.print.Object(fields...)
}
