package main

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/deploy"
)

type deleteOptions struct {
	stream    string
	expect    string
	tombstone bool
	preview   previewFlags
}

func newDeleteCommand(c *console) *cobra.Command {
	var o deleteOptions
	cmd := &cobra.Command{
		Use:   "delete STREAM",
		Short: "Delete or tombstone a stream",
		Long: `Delete a stream. Reads then report the stream as deleted. A later append starts it
again, and its revisions continue from where they stopped.

With --tombstone, the deletion is permanent: nobody can read the stream's events or use
its name again. The events can remain in the data files until you run
firn scavenge --purge.

See firn docs guides/retention.`,
		Args: cmdline.Args("STREAM"),
		RunE: func(cmd *cobra.Command, words []string) error {
			o.stream = words[0]
			return c.connected(cmd, func(s *session) error { return runDelete(s, o) })
		},
	}
	f := cmd.Flags()
	f.BoolVar(&o.tombstone, "tombstone", false, "delete the stream permanently, so that its name can never be used again")
	f.StringVar(&o.expect, "expect", "any", "expected revision: any, exists or the stream's last revision")
	o.preview.add(f)
	o.preview.addExamples(f)
	return cmd
}

func runDelete(s *session, o deleteOptions) error {
	expect, err := firn.ParseExpectation(o.expect)
	if err != nil {
		return err
	}
	info, err := s.db.Stream(s.ctx, o.stream, firn.Point{})
	if err != nil {
		return err
	}
	life, name, question := firn.Life(firn.Delete{}), "deleted", ""
	if o.tombstone {
		life, name = firn.Tombstone{}, "tombstoned"
		question = fmt.Sprintf("This permanently removes %s of %q, and the stream name cannot be reused. Continue?", plural(info.Events, "event"), o.stream)
	}
	fields := []output.Field{output.Text("stream", o.stream), output.Text("life", name), output.Number("events", info.Events)}
	return s.change(&o.preview, previewedChange{
		question: question, fields: fields,
		preview: func(v *deploy.Previewer) *deploy.Preview { return v.Delete(s.ctx, &info, life, expect) },
		commit: func(p *deploy.Preview) error {
			at, err := s.db.Change(s.ctx, o.stream, expect, life)
			if err != nil {
				return err
			}
			if !o.tombstone {
				p.Undo = deploy.UndoDelete(o.stream, at-1) // with what was appended since the preview
			}
			return s.print.Object(append(fields, output.Number("position", at))...)
		},
	})
}
