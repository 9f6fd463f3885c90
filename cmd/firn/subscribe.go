package main

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/output"
	"github.com/firndb/firn/cmd/firn/internal/patience"
	"github.com/firndb/firn/internal/encoding/jsonapi"
	"github.com/firndb/firn/internal/encoding/jsonline"
	"github.com/firndb/firn/internal/encoding/times"
)

type subscribeOptions struct {
	flags.Target
	flags.Filter
	flags.Freshness
	missOptions
	from, history  string
	checkpointTime string
	untilCaughtUp  bool
	marks          bool
	raw            bool
	system         bool
	limit          uint64 // of events; 0: none
}

// missOptions say which removed events do not end a subscription.
type missOptions struct {
	began        string
	acceptMissed bool
}

func (o *missOptions) add(f *pflag.FlagSet) {
	f.StringVar(&o.began, "began", "", "when following, the value of began in the mark before --from, if it has one")
	f.BoolVar(&o.acceptMissed, "accept-missed", false, "when following, continue past events that were truncated or scavenged before they were read")
}

func newSubscribeCommand(c *console) *cobra.Command {
	var o subscribeOptions
	cmd := &cobra.Command{
		Use:   "subscribe [STREAM | --all | --category C | --tag T]",
		Short: "Follow events as they are appended",
		Long: `Print the existing events, then each new event as it is appended, until Ctrl-C.

If a node fails, the subscription continues on another node without missing or repeating
an event. If the whole cluster is unreachable, even at startup, the command reports this
and keeps waiting, unless --timeout is given.

--marks also prints the subscription's progress. To resume after a mark, add 1 to its
position and pass the result as --from @N, together with its history id as --history and
its time as --checkpoint-time. The command then fails if a restore or a rollback of all
disks has lost events up to the mark. If the mark has a began, pass it as --began.

Events that are deleted or expire before they are read are still printed. At one that was
truncated or scavenged, the command fails, unless --accept-missed is given.`,
		Example: `  firn subscribe --all --from end
  firn subscribe --category order --types OrderPlaced,OrderPaid --marks
  firn subscribe order-42 --until-caught-up`,
		Args: cmdline.Args("[STREAM]"),
		RunE: func(cmd *cobra.Command, words []string) error {
			if len(words) > 0 {
				o.Stream = words[0]
			}
			return o.run(c, cmd)
		},
	}
	f := cmd.Flags()
	o.Target.AddFollowed(f)
	o.Filter.Add(f)
	f.StringVar(&o.from, "from", "", "point in time to start from (default: start)")
	f.StringVar(&o.history, "history", "", "history id that the --from position belongs to, as printed in marks; fail if the store has a different history")
	f.StringVar(&o.checkpointTime, "checkpoint-time", "", "time of the event or mark before --from; fail if the store's event there has a different time")
	o.missOptions.add(f)
	f.BoolVar(&o.untilCaughtUp, "until-caught-up", false, "exit after printing all events that were committed when the command started")
	f.BoolVar(&o.marks, "marks", false, "also print marks for progress, for changes to a whole stream (such as a delete), and for erasures")
	f.BoolVar(&o.raw, "raw", false, "print events as stored, without upcasting")
	f.BoolVar(&o.system, "system", false, "include system streams, whose names start with $")
	o.Freshness.Add(f)
	return cmd
}

func (o *subscribeOptions) run(c *console, cmd *cobra.Command) error {
	if !o.untilCaughtUp {
		c.outlast(cmd)
	}
	q, err := o.query(c)
	if err != nil {
		return err
	}
	return stopped(c.connected(cmd, func(s *session) error { return runSubscribe(s, q, o) }))
}

func (o *subscribeOptions) query(c *console) (firn.Query, error) {
	q, err := o.Select(o.Target)
	if err != nil {
		return q, err
	}
	q.Raw, q.System, q.Consistency = o.raw, o.system, o.Consistency()
	q.AcceptMissed = o.acceptMissed
	if err := q.Began.UnmarshalText([]byte(o.began)); err != nil {
		return q, err
	}
	if o.history != "" {
		if q.History, err = firn.ParseID(o.history); err != nil {
			return q, usage("--history %v", err)
		}
	}
	if o.checkpointTime != "" {
		if q.CheckpointTime, err = times.Parse("--checkpoint-time", o.checkpointTime); err != nil {
			return q, err
		}
	}
	if q.From, err = c.parsePoint("--from", o.from, q.Stream != ""); err != nil {
		return q, err
	}
	return q, q.CheckSubscribe()
}

// followedAhead is how many messages are taken while others are being printed.
const followedAhead = 1024

// message is one of a subscription's, or its end.
type message struct {
	firn.Message
	err error
}

func runSubscribe(s *session, q firn.Query, o *subscribeOptions) error {
	s.patience.Rest()
	s.patience.Endless = s.outage != nil
	ctx, cancel := context.WithCancel(s.ctx)
	defer cancel()
	messages := make(chan message, followedAhead)
	go func() {
		for m, err := range s.db.Subscribe(ctx, q) {
			select {
			case messages <- message{m, err}:
			case <-ctx.Done():
				return
			}
		}
	}()
	s.print.As(output.EventsOf(q.Stream)).Follows = !o.untilCaughtUp
	if o.marks {
		s.print.MinWidths = markWidths
	}
	caughtUp, printed := false, uint64(0)
	for {
		m, err := s.nextMessage(messages, caughtUp)
		if err == nil {
			err = m.err
		}
		if err != nil {
			return s.followed(err)
		}
		if m.Mark == nil {
			err = s.event(&m.Event)
			printed++
		} else if o.marks {
			err = printMark(s.print, m.Mark, markNote(m.Mark))
		}
		if err != nil {
			return err
		}
		if o.limit > 0 && printed == o.limit {
			return nil
		}
		if m.Mark != nil && m.Mark.Kind == firn.CaughtUp {
			if !caughtUp && printed == 0 {
				s.suggestFor(&q)
			}
			if o.untilCaughtUp {
				return nil
			}
			caughtUp = true
		}
	}
}

// nextMessage returns the next message. What was printed is shown before it is
// waited for. Once the subscription has caught up, waiting is no lack of
// progress: whether the cluster is lost, the client says.
func (s *session) nextMessage(messages <-chan message, caughtUp bool) (message, error) {
	defer s.patience.Rest()
	select {
	case m := <-messages:
		return m, nil
	default:
	}
	if err := s.print.Flush(); err != nil {
		return message{}, err
	}
	if !caughtUp {
		s.patience.Moved()
	}
	select {
	case m := <-messages:
		return m, nil
	case <-s.ctx.Done():
		return message{}, s.ctx.Err()
	}
}

// followed says how a command that follows has ended: by Ctrl-C is as it should
// be.
func (s *session) followed(err error) error {
	if s.ctx.Err() != nil && !errors.Is(context.Cause(s.ctx), patience.ErrExpired) {
		return nil
	}
	return err
}

// markNote says what has happened to a mark's stream.
func markNote(m *firn.Mark) string {
	switch e := m.Erased; {
	case e == nil && m.Life == nil && !m.Began.IsZero():
		return "began " + m.Began.String()
	case e == nil:
		return jsonapi.Change(m.Life)
	case e.Subject == "":
		return "the whole stream"
	default:
		return fmt.Sprintf("%s, revisions %d to %d", e.Subject, e.First, e.Last)
	}
}

// markWidths leave room for marks in a table, whose columns are settled before they come.
var markWidths = map[string]int{"type": len("(checkpoint)")}

// printMark prints a mark among events. In a table, note is in the place of the data.
func printMark(p *output.Printer, m *firn.Mark, note string) error {
	if p.Format == "json" {
		var o jsonline.Object
		jsonapi.AddMark(&o, m)
		return p.Line(o.Bytes())
	}
	return p.Mark(m, note)
}
