package main

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/internal/connect/webhook"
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
		Short: "Deliver a group's events to standard output, a command, a webhook or Kafka",
		Long: `Consume the events of a consumer group until Ctrl-C. By default, each event is printed
and then acknowledged. You can instead run a command for each event (--exec), or send
each event to a webhook (--post) or to Kafka (--kafka). Any number of consumers can
share the work.

With --exec, the command receives the event on standard input, in the format of firn
read. Its environment includes FIRN_STREAM, FIRN_TYPE, FIRN_ID and FIRN_ATTEMPT, among
others. Exit status 0 acknowledges the event.

With --post, the webhook receives a CloudEvent in a POST request, and a 2xx status
acknowledges the event. To sign the requests, set ` + secretVariable + ` or use
--secret-file. To add headers such as Authorization, set ` + headersVariable + ` or use
--header-file.

If the command or webhook fails, the event is redelivered. After the group's last
attempt, it is parked in the group's dead letter queue. An event that cannot be upcast
is parked at once.

With --kafka, events are sent in batches, as CloudEvents keyed by stream. Each event is
acknowledged once the brokers have confirmed it.

Without --kafka, events are handled and acknowledged one at a time by default. To work
through a backlog, --batch 256 is much faster. Use --parallel if the handler itself is
slow.

If the cluster or Kafka is unreachable, even at startup, the consumer reports this and
waits. It gives up instead if you pass --until-caught-up or --timeout. With --post,
however, --timeout sets the timeout of each webhook request and does not end the wait.
If the cluster is restored or recovered, the consumer exits, and you start it again.

On SIGTERM or Ctrl-C, the consumer finishes the events that it has started and returns
the rest to the group. Delivery is at least once: unacknowledged events are redelivered,
even if this process dies.

See firn docs reference/groups, and firn docs guides/integrations for Kafka.`,
		Example: `  firn consume billing --exec './bill.sh' --parallel 4
  firn consume mirror --post https://example.com/hook
  firn consume outbox --kafka localhost:9092 --topic orders
  firn consume audit --until-caught-up > audit.ndjson`,
		Args: cmdline.Args("NAME"),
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
	f.IntVar(&o.parallel, "parallel", 1, "number of events to handle concurrently; in an ordered group, each stream's events are still handled one at a time")
	f.IntVar(&o.batch, "batch", 1, "maximum number of events to take and acknowledge together; slow handlers get fewer")
	f.StringVar(&o.exec, "exec", "", "shell command to run for each event")
	f.StringVar(&o.post, "post", "", "URL to send each event to, as a CloudEvent; --timeout applies to each request")
	f.BoolVar(&o.binary, "binary", false, "with --post: use CloudEvents binary mode instead of structured mode")
	f.StringVar(&o.secretFile, "secret-file", "", "with --post: file of secrets to sign requests with, one per line (environment: "+secretVariable+")")
	f.StringVar(&o.headerFile, "header-file", "", "with --post: file of extra headers to send, one NAME: VALUE per line (environment: "+headersVariable+")")
	f.BoolVar(&o.untilCaughtUp, "until-caught-up", false, "exit once the group has passed every event that was committed when the command started, including redeliveries; the status is 1 if one of them is parked")
	o.kafka.add(f)
	return cmd
}

func (o *consumeOptions) check(exec, post bool) error {
	switch {
	case exec && post:
		return usage("--exec cannot be combined with --post")
	case post:
		return webhook.CheckURL(o.post)
	case o.binary || o.secretFile != "" || o.headerFile != "":
		return usage("--binary, --secret-file and --header-file require --post")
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
		defer context.AfterFunc(s.ctx, func() { fmt.Fprintln(errs, "firn: stopping after the deliveries in progress finish") })()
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
			parked, err := s.db.WaitGroup(ctx, o.group, head)
			stop(errors.Join(err, errParked(o.group, parked)))
		})
	}
	err = consume(ctx)
	stopped := context.Cause(ctx)
	stop(nil)
	waiting.Wait()
	if err == nil && s.ctx.Err() == nil && stopped != context.Canceled {
		err = stopped // events are parked, or the group could not be waited for
	}
	if err != nil {
		return s.followed(err)
	}
	return nil
}
