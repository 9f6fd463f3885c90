package main

import (
	"context"
	"fmt"
	"log/slog"
	"sync"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/internal/function"
)

type consumeOptions struct {
	group           string
	parallel, batch int
	exec, post      string
	binary          bool
	secretFile      string
	headerFile      string
	untilCaughtUp   bool
	kafka           kafkaOptions
}

// These hold the secret of a webhook, and headers such as Authorization. There are
// no flags for them: every user of a machine can read the command lines of the
// others.
const (
	secretVariable  = "FIRN_WEBHOOK_SECRET"
	headersVariable = "FIRN_WEBHOOK_HEADERS"
)

func newConsumeCommand(c *console) *cobra.Command {
	var o consumeOptions
	cmd := &cobra.Command{
		Use:   "consume NAME [--exec CMD | --post URL | --kafka BROKERS --topic T]",
		Short: "Be a consumer of a group: print its events, or pass them to a command, a webhook or Kafka",
		Long: `Be a consumer of a group, until Ctrl-C: print its events and acknowledge what was
printed, run a command for each (--exec), or send each to a webhook (--post) or to
Kafka (--kafka). Any number of consumers share the work.

A command finds the event on its standard input, as firn read prints it, and
FIRN_STREAM, FIRN_TYPE, FIRN_ID, FIRN_ATTEMPT and others in its environment. Exit
status 0 acknowledges. A webhook gets a CloudEvent by POST; a status of 2xx
acknowledges. With ` + secretVariable + ` (or --secret-file) requests are
signed, and with ` + headersVariable + ` (or --header-file) they have headers such
as Authorization. What fails comes again, and is parked after the group's last attempt; see
docs/reference/groups.md.

Kafka gets CloudEvents keyed by stream, many at a time, and each is acknowledged once
the brokers have confirmed it; see docs/guides/integrations.md.

Otherwise one event is answered at a time by default. To catch up with many, --batch 256
is far faster, and --parallel where the work itself takes time.

Where the cluster or Kafka is away, also at the start, it waits, and says so; with --timeout,
unless that is for --post, and with --until-caught-up it gives up.

On SIGTERM or Ctrl-C what has begun is finished, and the rest given back. Whatever
is not answered, also where this process dies, is delivered again.`,
		Example: `  firn consume billing --exec './bill.sh' --parallel 4
  firn consume mirror --post https://example.com/hook
  firn consume outbox --kafka localhost:9092 --topic orders
  firn consume audit --until-caught-up > audit.ndjson`,
		Args:              cmdline.Args("NAME"),
		ValidArgsFunction: c.completeGroups,
		RunE: func(cmd *cobra.Command, words []string) error {
			o.group = words[0]
			if err := o.kafka.check(cmd.Flags()); err != nil {
				return err
			}
			if err := o.check(cmd.Flags().Changed("exec"), cmd.Flags().Changed("post")); err != nil {
				return err
			}
			switch {
			case o.untilCaughtUp:
			case o.post != "": // --timeout is that of a request
				c.waitOn()
			default:
				c.outlast(cmd)
			}
			return stopped(c.connected(cmd, func(s *session) error { return runConsume(s, &o) }))
		},
	}
	f := cmd.Flags()
	f.IntVar(&o.parallel, "parallel", 1, "events handled at a time; those of one stream come one after the other")
	f.IntVar(&o.batch, "batch", 1, "answers that may be sent together, and events taken ahead for it; their leases run meanwhile")
	f.StringVar(&o.exec, "exec", "", "run this command for each event, in a shell")
	f.StringVar(&o.post, "post", "", "send each event to this URL, as a CloudEvent; --timeout is that of one request")
	f.BoolVar(&o.binary, "binary", false, "with --post: in CloudEvents' binary mode instead of structured mode")
	f.StringVar(&o.secretFile, "secret-file", "", "with --post: sign with the secrets in this file, one a line (environment: "+secretVariable+")")
	f.StringVar(&o.headerFile, "header-file", "", "with --post: send the headers in this file too, one NAME: VALUE a line (environment: "+headersVariable+")")
	f.BoolVar(&o.untilCaughtUp, "until-caught-up", false, "end once the group has passed everything that was committed when the command began")
	o.kafka.add(f)
	return cmd
}

func (o *consumeOptions) check(exec, post bool) error {
	switch {
	case exec && post:
		return usage("both --exec and --post are given; choose one")
	case post:
		return function.CheckURL(o.post)
	case o.binary || o.secretFile != "" || o.headerFile != "":
		return usage("--binary, --secret-file and --header-file are for --post")
	}
	return nil
}

func runConsume(s *session, o *consumeOptions) error {
	errs := &shared{w: s.err}
	log := slog.New(slog.NewTextHandler(errs, &slog.HandlerOptions{Level: slog.LevelWarn}))
	newConsumer := s.functionConsumer
	if o.kafka.Brokers != "" {
		newConsumer = s.kafkaConsumer
	}
	s.notePausedGroup(o.group)
	consume, err := newConsumer(o, errs, log)
	if err != nil {
		return err
	}
	if o.exec != "" || o.post != "" || o.kafka.Brokers != "" {
		defer context.AfterFunc(s.ctx, func() { fmt.Fprintln(errs, "firn: stopping, once what has begun is finished") })()
	}
	ctx, stop := context.WithCancelCause(s.ctx)
	defer stop(nil)
	s.patience.Rest() // waiting for an event is no lack of progress; whether the cluster is lost, the client says
	var waiting sync.WaitGroup
	if o.untilCaughtUp {
		head, _, err := s.db.Head(ctx, firn.Consistency{})
		if err != nil {
			return err
		}
		waiting.Go(func() {
			_, err := s.db.WaitGroup(ctx, o.group, head)
			stop(err)
		})
	}
	err = consume(ctx)
	stopped := context.Cause(ctx)
	stop(nil)
	waiting.Wait()
	if err == nil && s.ctx.Err() == nil && stopped != context.Canceled {
		err = stopped // the group could not be waited for
	}
	if err != nil {
		return s.followed(err)
	}
	return nil
}
