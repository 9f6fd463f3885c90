package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/output"
)

func newWaitCommand(c *console) *cobra.Command {
	return &cobra.Command{
		Use:   "wait NAME P",
		Short: "Wait until a group has processed all events up to a position",
		Long: `Wait until a consumer group has passed position P, which means that each of the group's
events up to P has been acknowledged, skipped or parked. P is a position, such as the
position printed by firn append, or end for all existing events. The exit status is 1 if
one of these events is parked.

The command waits indefinitely and reports that it is still waiting, unless --timeout is
given.`,
		Example: `  firn group wait orders-view end --timeout 1m`,
		Args:    cmdline.Args("NAME", "P"),
		RunE: func(cmd *cobra.Command, words []string) error {
			c.outlast(cmd)
			p, err := c.parsePoint("P", words[1], false)
			if err != nil {
				return err
			}
			return c.connected(cmd, func(s *session) error { return runWait(s, words[0], p) })
		},
	}
}

func runWait(s *session, group string, to firn.Point) error {
	patient := s.outage != nil
	if patient {
		s.patience.Rest()
	}
	p, err := s.position(to)
	for e := (*firn.Error)(nil); patient && s.ctx.Err() == nil && errors.As(err, &e) && e.Retry() == firn.RetrySafe && s.outage(err); {
		p, err = s.position(to) // nodes may answer before they have a leader
	}
	if err != nil {
		return err
	}
	s.patience.Rest() // it is for calls that answer at once
	for noted := false; ; noted = true {
		parked, late, err := s.waitFor(group, p)
		switch {
		case late && !patient:
			return s.notPassed(group, p, err)
		case late && !noted:
			fmt.Fprintf(s.err, "firn: still waiting (Ctrl-C to stop): %v\n", s.notPassed(group, p, err))
		case late:
		case err != nil:
			return err
		default:
			err = s.print.Object(output.Text("group", group), output.Number("position", p), output.Number("parked", parked))
			return errors.Join(err, errParked(group, parked))
		}
	}
}

// errParked returns an error if a group has passed events by parking them.
func errParked(group string, parked uint64) error {
	if parked == 0 {
		return nil
	}
	return fmt.Errorf("the group %s has %s; see what failed with firn group parked %[1]s, and then use firn group replay or firn group drop", group, plural(parked, "parked event"))
}

// waitFor waits for a group for as long as --timeout says.
func (s *session) waitFor(group string, p firn.Position) (parked uint64, late bool, err error) {
	ctx, cancel := context.WithTimeout(s.ctx, s.timeout)
	defer cancel()
	parked, err = s.db.WaitGroup(ctx, group, p)
	return parked, err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded), err
}

// position is the position that a point in time is.
func (s *session) position(p firn.Point) (firn.Position, error) {
	switch p.Kind() {
	case firn.PointPosition:
		return p.Position(), nil
	case firn.PointEnd:
		head, _, err := s.db.Head(s.ctx, firn.Consistency{})
		return head, err
	}
	at, _, err := s.db.Resolve(s.ctx, p, firn.Consistency{})
	return at, err
}

// notPassed says where a group stands that was waited for in vain.
func (s *session) notPassed(group string, p firn.Position, err error) error {
	ctx, cancel := context.WithTimeout(s.ctx, time.Second)
	defer cancel()
	info, infoErr := s.db.GroupInfo(ctx, group)
	if infoErr != nil {
		return firn.Errorf(firn.ErrTimeout, "the group %s has not passed position %d within %s: %v", group, p, s.timeout, err)
	}
	if info.Group.Paused {
		return firn.Errorf(firn.ErrTimeout, "the group %s has not passed position %d within %s: it is paused (firn group resume %[1]s)", group, p, s.timeout)
	}
	return firn.Errorf(firn.ErrTimeout, "the group %s has not passed position %d within %s: it has passed %d, and has %s (firn group show %s)",
		group, p, s.timeout, info.Passed, plural(uint64(info.Consumers), "consumer"), group)
}
