package main

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/cmd/firn/internal/patience"
	"github.com/firndb/firn/internal/deploy"
)

func newParkedCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use:   "parked NAME",
		Short: "List a group's parked events (its dead letter queue) and why they failed",
		Args:  cmdline.Args("NAME"),
		RunE: func(cmd *cobra.Command, words []string) error {
			return c.connected(cmd, func(s *session) error {
				return patience.Each(s.patience, s.db.Parked(s.ctx, words[0]), func(e *firn.ParkedEvent) error {
					return s.print.As(output.Parked).Row(output.Fields(e)...)
				})
			})
		},
	}
}

// parkedFlags select parked events.
type parkedFlags struct {
	stream, id string
	all        bool
}

func (o *parkedFlags) add(f *pflag.FlagSet) {
	f.StringVar(&o.stream, "stream", "", "select the parked events of this stream")
	f.StringVar(&o.id, "id", "", "select the parked event with this id")
	f.BoolVar(&o.all, "all", false, "select all of the group's parked events")
}

func (o *parkedFlags) selection() (which firn.ParkedSelection, err error) {
	given := 0
	for _, set := range []bool{o.stream != "", o.id != "", o.all} {
		if set {
			given++
		}
	}
	const choices = "--stream S, --id UUID, --all"
	if given == 0 {
		return which, usage("no parked events are selected; specify one of %s", choices)
	}
	if given > 1 {
		return which, usage("specify only one of %s", choices)
	}
	which = firn.ParkedSelection{Stream: o.stream, All: o.all}
	if o.id != "" {
		if which.ID, err = firn.ParseID(o.id); err == nil && which.ID.IsZero() {
			err = usage("--id %s: the zero UUID is not a valid event id", o.id)
		}
		if err != nil {
			return which, usage("--id %v", err)
		}
	}
	return which, nil
}

func newReplayCommand(c *console) *cobra.Command {
	var o parkedFlags
	cmd := &cobra.Command{
		Use:   "replay NAME [--stream S | --id UUID | --all]",
		Short: "Redeliver parked events, then the events that they were blocking, in order",
		Args:  cmdline.Args("NAME"),
		RunE: func(cmd *cobra.Command, words []string) error {
			which, err := o.selection()
			if err != nil {
				return err
			}
			return c.connected(cmd, func(s *session) error {
				n, err := s.db.Replay(s.ctx, words[0], which)
				if err != nil {
					return err
				}
				return s.print.Object(output.Text("group", words[0]), output.Number("replayed", n))
			})
		},
	}
	o.add(cmd.Flags())
	return cmd
}

func newDropCommand(c *console) *cobra.Command {
	var o parkedFlags
	var preview previewFlags
	cmd := &cobra.Command{
		Use:   "drop NAME [--stream S | --id UUID | --all]",
		Short: "Discard parked events, and deliver the events that they were blocking",
		Args:  cmdline.Args("NAME"),
		RunE: func(cmd *cobra.Command, words []string) error {
			which, err := o.selection()
			if err != nil {
				return err
			}
			return c.connected(cmd, func(s *session) error { return runDrop(s, words[0], which, &preview) })
		},
	}
	o.add(cmd.Flags())
	preview.add(cmd.Flags())
	return cmd
}

func runDrop(s *session, group string, which firn.ParkedSelection, preview *previewFlags) error {
	return s.change(preview, previewedChange{
		question: "These parked events of the group " + group + " will not be handled. Continue?",
		fields:   []output.Field{output.Text("group", group)},
		preview:  func(v *deploy.Previewer) *deploy.Preview { return v.DropParked(s.ctx, group, which) },
		commit: func(*deploy.Preview) error {
			n, err := s.db.Drop(s.ctx, group, which)
			if err != nil {
				return err
			}
			return s.print.Object(output.Text("group", group), output.Number("dropped", n))
		},
	})
}
