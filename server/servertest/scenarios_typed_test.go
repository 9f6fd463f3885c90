//go:build integration

package servertest_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/client/aggregate"
	"github.com/firndb/firn/client/typed"
)

type creditedV1 struct {
	Amount int `json:"amount"`
}

type creditedV2 struct {
	Cents int `json:"cents"`
}

func (c creditedV1) String() string { return fmt.Sprint("amount ", c.Amount) }
func (c creditedV2) String() string { return fmt.Sprint("cents ", c.Cents) }

func (p *scenarioPlayer) typed(s *scenarioStep) (any, error) {
	all := map[int]typed.Declaration{1: typed.Declare[creditedV1]("Credited", 1), 2: typed.Declare[creditedV2]("Credited", 2)}
	var declared []typed.Declaration
	for _, version := range s.Versions {
		declared = append(declared, all[version])
	}
	events, seen := typed.MustSet[fmt.Stringer](declared...), []string{}
	see := func(e firn.Event) error {
		data, err := events.Decode(e)
		if err == nil {
			seen = append(seen, data.String())
		}
		return err
	}
	var done firn.Appended
	var err error
	if s.Write == 0 {
		err = p.readTyped(s, see)
	} else {
		done, err = p.writeTyped(s, events, see)
	}
	if failure, ok := errors.AsType[*typed.DecodeError](err); ok {
		return jsonObject{"undecoded": failure.Revision}, nil
	}
	return jsonObject{"seen": seen, "repeated": done.Repeated}, err
}

func (p *scenarioPlayer) writeTyped(s *scenarioStep, events *typed.Set[fmt.Stringer], see func(firn.Event) error) (firn.Appended, error) {
	draft, err := events.Draft(map[int]fmt.Stringer{1: creditedV1{s.Value}, 2: creditedV2{s.Value}}[s.Write])
	if err != nil {
		return firn.Appended{}, err
	}
	command := scenarioCommand(s.CommandID)
	switch s.Call {
	case "append":
		draft.ID = firn.DeriveID(command, 0)
		return typed.Append(p.ctx, p.db, firn.To(s.Stream, firn.Any, draft))
	case "schedule":
		return p.db.Append(p.ctx, firn.ScheduleIn(s.Key, time.Hour, firn.To(s.Stream, firn.Any, draft)))
	}
	category, id, _ := strings.Cut(s.Stream, "-")
	decided := false // Go also applies the decision's own events
	kind := aggregate.Type[int]{Category: category, Apply: func(_ int, e firn.Event) (int, error) {
		if decided {
			return 0, nil
		}
		return 0, see(e)
	}}
	_, done, err := aggregate.New(p.db, kind, aggregate.Options{Idempotent: true}).Decide(p.ctx, id, command, func(aggregate.Aggregate[int]) ([]firn.Draft, error) {
		decided = true
		return []firn.Draft{draft}, nil
	})
	return done, err
}

func (p *scenarioPlayer) readTyped(s *scenarioStep, see func(firn.Event) error) error {
	switch s.Call {
	case "work":
		ctx, stop := context.WithCancel(p.ctx)
		defer stop()
		left := s.Count
		return client.Handle(ctx, p.db, s.Group, client.HandleOptions{Parallel: 1}, func(_ context.Context, d firn.Delivery) error {
			if left--; left == 0 {
				stop()
			}
			return see(d.Event)
		})
	case "follow":
		for m, err := range p.db.Subscribe(p.ctx, firn.Query{Stream: s.Stream}) {
			if err == nil && m.Mark == nil {
				err = see(m.Event)
			}
			caughtUp := m.Mark != nil && m.Mark.Kind == firn.CaughtUp
			if err != nil || caughtUp {
				return err
			}
		}
		return errors.New("the subscription has ended")
	}
	failures, err := mapAll(p.db.Read(p.ctx, firn.Query{Stream: s.Stream, Raw: s.Raw}), see)
	return errors.Join(append(failures, err)...)
}
