package main

import (
	"cmp"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/connect/pgsink"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/server/wire"
)

func newViewFollowCommand(c *console) *cobra.Command {
	var checkpoint string
	var untilCaughtUp, allowIncomplete bool
	cmd := &cobra.Command{
		Use:   "follow NAME",
		Short: "Print a view's rows, then follow changes to them",
		Long: `Print a view's rows, then each change and removal, until Ctrl-C. Each line is a JSON
object whose first field gives the kind of message:

  start       discard your copy of the rows, because all rows follow; the value is
              the reason
  row         a new or changed row
  removed     the key of a row that was removed
  checkpoint  save this value together with the preceding changes, and pass it as
              --checkpoint to resume; it has the field stopped while a failure
              holds up the feed`,
		Example: `  firn view follow permits
  firn view follow permits --checkpoint "$(cat permits.checkpoint)" --until-caught-up`,
		Args: cmdline.Args("NAME"),
		RunE: func(cmd *cobra.Command, words []string) error {
			c.outlast(cmd)
			err := c.connected(cmd, func(s *session) error {
				return runViewFollow(s, s.feed(allowIncomplete), words[0], checkpoint, untilCaughtUp)
			})
			if untilCaughtUp {
				return err
			}
			return stopped(err)
		},
	}
	cmd.Flags().StringVar(&checkpoint, "checkpoint", "", "resume after the line that has this `CHECKPOINT`")
	cmd.Flags().BoolVar(&untilCaughtUp, "until-caught-up", false, "exit once there are no more changes")
	cmd.Flags().BoolVar(&allowIncomplete, "allow-incomplete", false, allowIncompleteFeed)
	return cmd
}

const allowIncompleteFeed = "do not stop at a failure, but remove the failed rows"

func (s *session) feed(allowIncomplete bool) pgsink.Feed {
	if allowIncomplete {
		return s.db.FollowIncompleteView
	}
	return s.db.FollowView
}

func runViewFollow(s *session, feed pgsink.Feed, view, checkpoint string, untilCaughtUp bool) error {
	s.patience.Rest() // the client says when the cluster is lost
	var last wire.FeedPage
	for page, err := range feed(s.ctx, view, checkpoint) {
		if err != nil && !untilCaughtUp {
			return s.followed(err)
		}
		if err != nil {
			return err
		}
		if page.Start != "" && page.Start != wire.FeedNew {
			fmt.Fprintf(s.err, "firn: starting again with all rows, because %s\n", page.Start.Explain())
		}
		if page.Stopped == "" {
			s.warnNew(page.Gaps().Warnings(view), last.Gaps().Warnings(view))
		} else if page.Stopped != last.Stopped && !untilCaughtUp {
			fmt.Fprintln(s.err, "firn:", escape.Line(page.Stopped))
		}
		if !page.IsEmpty() || page.CaughtUp != last.CaughtUp || page.Stopped != last.Stopped {
			err = printFeedPage(s.print, &page)
		}
		isLast := untilCaughtUp && (page.CaughtUp || page.Err() != nil)
		if last = page; err != nil || isLast {
			return cmp.Or(err, page.Err())
		}
	}
	return nil
}

func printFeedPage(p *output.Printer, page *wire.FeedPage) (err error) {
	line := func(fields ...output.Field) {
		if err == nil {
			err = p.Line(output.ObjectLine(fields))
		}
	}
	if page.Start != "" {
		columns := make([][]byte, len(page.Columns))
		for i, c := range page.Columns {
			columns[i] = output.ObjectLine(output.Fields(c))
		}
		line(output.Text("start", string(page.Start)), output.Number("version", page.Version), output.Value("columns", "", jsonline.List(columns)))
	}
	fields := make([]output.Field, len(page.Columns))
	for _, row := range page.Rows {
		for i, value := range row {
			fields[i] = output.Value(page.Columns[i].Name, "", jsonapi.AppendSQLValue(nil, value))
		}
		line(output.Value("row", "", output.ObjectLine(fields)))
	}
	for _, key := range page.Removed {
		line(output.Text("removed", key))
	}
	end := []output.Field{output.Text("checkpoint", page.Checkpoint), output.Bool("caught_up", page.CaughtUp), output.Number("pending", page.Pending), output.Number("position", page.Position)}
	if page.Stopped != "" {
		end = append(end, output.Text("stopped", page.Stopped))
	}
	line(end...)
	if err != nil {
		return err
	}
	return p.Flush()
}
