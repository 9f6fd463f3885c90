package main

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/internal/sleep"
)

const viewWaitHelp = `With --wait, the command waits until every reachable node serves queries from the new
version, and lists the nodes that it could not reach. It waits indefinitely, unless you
pass --timeout to limit the time without progress. Ctrl-C stops the wait, but not the
build.`

// viewWait is the flag --wait of the commands that make nodes build a view.
type viewWait struct{ wanted bool }

func (o *viewWait) add(f *pflag.FlagSet) {
	f.BoolVar(&o.wanted, "wait", false, "wait until the nodes have built the view")
}

// after runs a command that changes a view, and then waits if that is wanted.
func (o *viewWait) after(c *console, cmd *cobra.Command, view string, change func(*session) error) error {
	return c.connected(cmd, func(s *session) error {
		dryRun, _ := cmd.Flags().GetBool("dry-run") // a rebuild has none
		if err := change(s); err != nil || !o.wanted || dryRun {
			return err
		}
		if err := s.print.Flush(); err != nil {
			return err
		}
		s.patience.Moved()
		b, err := s.newViewBuild(view)
		if err != nil {
			return err
		}
		s.patience.Rest()
		return b.await(cmd.Flags().Changed("timeout"))
	})
}

// viewBuild follows the nodes that build a version of a view.
type viewBuild struct {
	*session
	definition *firn.Definition
	defined    firn.Position // which a node must have reached
	nodes      []*buildingNode
}

// buildingNode is what one node has last said.
type buildingNode struct {
	name, address string

	done, total uint64 // positions
	ready       bool
	view        *firn.View // once it is ready
	trouble     string
	stuck       bool  // it has named trouble twice: the first may have been about the old version
	skipped     error // why it is not waited for
}

func (n *buildingNode) settled() bool { return n.ready || n.skipped != nil }

func (s *session) newViewBuild(view string) (*viewBuild, error) {
	all, err := s.definitionVersions(firn.ViewDefinition, view)
	if err != nil {
		return nil, err
	}
	d, err := pickVersion(all, 0)
	if err != nil {
		return nil, err
	}
	return s.followViewBuild(d, d.Position)
}

// followViewBuild follows the build for all definitions up to a position.
func (s *session) followViewBuild(d *firn.Definition, defined firn.Position) (*viewBuild, error) {
	b := &viewBuild{session: s, definition: d, defined: defined}
	status, err := s.db.Status(s.ctx, "")
	for _, member := range status.Nodes {
		n := &buildingNode{name: "node " + member.ID, address: member.Address}
		if !member.Up || member.Address == "" {
			n.skipped = errors.New("it is down")
		}
		b.nodes = append(b.nodes, n)
	}
	return b, err
}

// await returns once no node is left to wait for. If timed, --timeout limits the time without
// progress.
func (b *viewBuild) await(timed bool) error {
	err := b.follow(timed)
	if err == nil && !b.anyReady() {
		// The members' own addresses may be unreachable from here, unlike that of --addr.
		b.nodes = append(b.nodes, &buildingNode{name: "the node at --addr"})
		err = b.follow(timed)
	}
	furthest := &firn.View{}
	for _, n := range b.nodes {
		if n.ready && n.view.Position >= furthest.Position {
			furthest = n.view
		}
		if n.skipped != nil {
			fmt.Fprintf(b.err, "firn: did not wait for %s: %v\n", n.name, n.skipped)
		}
	}
	if err == nil && !b.anyReady() {
		err = firn.Errorf(firn.ErrUnavailable, "the view %s is defined, but no node that maintains views responded", b.definition.Name)
	}
	b.warnAll(furthest.Gaps().Warnings(b.definition.Name))
	return err
}

func (b *viewBuild) anyReady() bool {
	return slices.ContainsFunc(b.nodes, func(n *buildingNode) bool { return n.ready })
}

// buildBackoff is the pause between two rounds of questions.
var buildBackoff = sleep.Backoff{Min: 10 * time.Millisecond, Max: 250 * time.Millisecond}

// follow asks the nodes in rounds, and shows the progress of the slowest.
func (b *viewBuild) follow(timed bool) error {
	show := b.progress("building "+b.definition.Name, func() {})
	defer b.eraseBar()
	moved, before := time.Now(), uint64(0)
	for round := 1; ; round++ {
		if err := b.askAll(); err != nil {
			return err
		}
		var slowest *buildingNode
		var sum uint64
		for _, n := range b.nodes {
			if n.stuck {
				return fmt.Errorf("%s cannot build the view %s: %s", n.name, b.definition.Name, escape.Line(n.trouble))
			}
			if sum += n.done; !n.settled() && (slowest == nil || n.done < slowest.done) {
				slowest = n
			}
		}
		switch {
		case slowest == nil:
			return nil
		case sum != before:
			moved, before = time.Now(), sum
		case timed && time.Since(moved) > b.timeout:
			return firn.Errorf(firn.ErrTimeout, "the view %s is defined, but %s has made no progress with it within %s; firn view list shows the build", b.definition.Name, slowest.name, b.timeout)
		}
		if slowest.done < slowest.total { // a full bar would end
			show(slowest.done, slowest.total)
		}
		select {
		case <-time.After(buildBackoff.Pause(round)):
		case <-b.ctx.Done():
			return b.ctx.Err()
		}
	}
}

// askAll asks each node that is still waited for, all at once.
func (b *viewBuild) askAll() error {
	errs := make([]error, len(b.nodes))
	var asking sync.WaitGroup
	for i, n := range b.nodes {
		if !n.settled() {
			asking.Go(func() { errs[i] = b.ask(n) })
		}
	}
	asking.Wait()
	return cmp.Or(b.ctx.Err(), cmp.Or(errs...))
}

func (b *viewBuild) ask(n *buildingNode) error {
	ctx, d := b.ctx, b.definition
	all, err := b.db.NodeViews(ctx, n.address, firn.Consistency{Local: true, AtLeast: b.defined})
	switch {
	case ctx.Err() != nil || errors.Is(err, firn.ErrTimeout): // it does not have the definition yet
		return nil
	case err != nil:
		n.skipped = err
		return nil
	}
	v := findView(all, d.Name)
	if v == nil {
		versions, err := b.db.DefinitionVersions(ctx, d.Class, d.Name)
		if err == nil {
			_, err = pickVersion(versions, 0) // fails if the view was deleted meanwhile
		}
		return err
	}
	if n.ready = v.Version >= d.Version && v.Building == nil; n.ready {
		n.view = v
		return nil
	}
	if v.Building != nil {
		n.done, n.total = uint64(v.Building.Position), uint64(v.Building.Head)
	}
	n.stuck, n.trouble = n.trouble != "" && v.Trouble != "", v.Trouble
	return nil
}
