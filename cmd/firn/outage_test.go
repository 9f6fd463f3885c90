//go:build integration

package main

import (
	"bytes"
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn"
)

// TestWhoOutlastsAnOutage holds that what runs until Ctrl-C waits for a lost cluster,
// unless its user asks for something else.
func TestWhoOutlastsAnOutage(t *testing.T) {
	t.Parallel()
	for line, waits := range map[string]bool{
		"subscribe --all":                                true,
		"subscribe --all --timeout 5s":                   false,
		"subscribe --all --until-caught-up":              false,
		"consume g":                                      true,
		"consume g --exec true":                          true,
		"consume g --timeout 5s":                         false,
		"consume g --until-caught-up":                    false,
		"consume g --post http://127.0.0.1 --timeout 2s": true, // of a request
		"group wait g 1":                                 true,
		"group wait g 1 --timeout 5s":                    false,
		"read --all":                                     false,
	} {
		var errs bytes.Buffer
		c := newCLI(t).console("", new(bytes.Buffer), &errs)
		asked := false
		c.dial = func(context.Context, string) (store, error) {
			asked = c.outage != nil && c.outage(errors.New("away"))
			return nil, errors.New("enough")
		}
		run(t.Context(), strings.Fields(line), c)
		if asked != waits {
			t.Errorf("firn %s waits on: %v", line, asked)
		}
		if said := strings.Contains(errs.String(), "waiting for the cluster"); said != waits {
			t.Errorf("firn %s says %s", line, &errs)
		}
	}
}

// slowGroup passes a position after a minute.
type slowGroup struct {
	store
	passes time.Time
}

func (g slowGroup) WaitGroup(ctx context.Context, _ string, _ firn.Position) (uint64, error) {
	select {
	case <-time.After(time.Until(g.passes)):
		return 0, nil
	case <-ctx.Done():
		return 0, ctx.Err()
	}
}

func (g slowGroup) GroupInfo(context.Context, string) (firn.GroupInfo, error) {
	return firn.GroupInfo{Passed: 3}, nil
}

func TestWaitTakesAsLongAsItTakes(t *testing.T) {
	t.Parallel()
	for _, args := range [][]string{{"group", "wait", "g", "5"}, {"group", "wait", "g", "5", "--timeout", "10s"}} {
		synctest.Test(t, func(t *testing.T) {
			cli := newCLI(t)
			var out, errs bytes.Buffer
			c := cli.console("", &out, &errs)
			c.dial = func(context.Context, string) (store, error) {
				return slowGroup{cli.db, time.Now().Add(time.Minute)}, nil
			}
			status := run(t.Context(), args, c)
			patient := len(args) == 4
			if patient != (status == exitDone) || !strings.Contains(errs.String(), "it has passed 3") || strings.Count(errs.String(), "\n") != 1 {
				t.Errorf("firn %s: exit %d: %s%s", strings.Join(args, " "), status, &out, &errs)
			}
		})
	}
}

// TestFollowersStartBeforeTheirCluster lets a cluster appear after a minute, or never
// until Ctrl-C.
func TestFollowersStartBeforeTheirCluster(t *testing.T) {
	t.Parallel()
	for line, want := range map[string]int{"group wait g end": exitDone, "group wait g end --timeout 10s": exitUnavailable, "subscribe --all": exitDone, "consume g": exitDone} {
		synctest.Test(t, func(t *testing.T) {
			cli := newCLI(t)
			var errs bytes.Buffer
			c := cli.console("", new(bytes.Buffer), &errs)
			ctx, interrupt := context.WithCancel(t.Context())
			defer interrupt()
			c.dial = func(ctx context.Context, _ string) (store, error) {
				if !strings.HasPrefix(line, "group wait") {
					time.AfterFunc(time.Hour, interrupt)
					<-ctx.Done()
				}
				select {
				case <-time.After(time.Minute):
					return slowGroup{cli.db, time.Now()}, nil
				case <-ctx.Done():
					return nil, firn.Errorf(firn.ErrUnavailable, "no node could be reached: %v", ctx.Err())
				}
			}
			if status := run(ctx, strings.Fields(line), c); status != want {
				t.Errorf("firn %s: exit %d, want %d: %s", line, status, want, &errs)
			}
		})
	}
}
