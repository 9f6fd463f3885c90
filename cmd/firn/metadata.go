package main

import (
	"errors"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/internal/encoding/jsonline"
)

func newMetadataCommand(c *console) *cobra.Command {
	var set string
	cmd := &cobra.Command{
		Use:   "metadata STREAM [--set JSON]",
		Short: "Show or set a stream's custom metadata",
		Long: `Show or set a stream's custom metadata. The output also includes the stream's retention
policy, which you set with firn limit.`,
		Example: `  firn metadata order-42 --set '{"owner":"shop"}'`,
		Args:    cmdline.Args("STREAM"),
		RunE: func(cmd *cobra.Command, words []string) error {
			if set != "" && !jsonline.Valid([]byte(set)) {
				return flags.NotJSON("--set", set)
			}
			return c.connected(cmd, func(s *session) error {
				if cmd.Flags().Changed("set") {
					return setMetadata(s, words[0], []byte(set))
				}
				info, err := s.db.Stream(s.ctx, words[0], firn.Point{})
				if err != nil {
					return err
				}
				return printMetadata(s, &info)
			})
		},
	}
	cmd.Flags().StringVar(&set, "set", "", "replace the custom metadata with this JSON; an empty string removes it")
	return cmd
}

func setMetadata(s *session, stream string, metadata []byte) error {
	info, err := s.db.Stream(s.ctx, stream, firn.Point{})
	if err != nil && !errors.Is(err, firn.ErrNotFound) { // metadata may be set before the first event
		return err
	}
	if _, err := s.db.Change(s.ctx, stream, firn.Any, firn.Metadata{Data: metadata}); err != nil {
		return err
	}
	info.Name, info.Metadata = stream, metadata
	return printMetadata(s, &info)
}

func printMetadata(s *session, info *firn.StreamInfo) error {
	metadata := output.JSON("metadata", []byte("null"))
	if jsonline.Valid(info.Metadata) {
		metadata = output.JSON("metadata", info.Metadata)
	} else if len(info.Metadata) > 0 {
		metadata = output.Text("metadata", string(info.Metadata))
	}
	limits := firn.Limits{MaxAge: info.MaxAge, MaxCount: info.MaxCount}
	return s.print.Object(append(limitFields(info.Name, limits), metadata)...)
}
