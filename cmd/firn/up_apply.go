package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/dirwatch"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/internal/deploy"
	"github.com/firndb/firn/internal/shell"
)

// upDeployer deploys the files of --apply to the cluster that firn up has started.
type upDeployer struct {
	up       *console
	options  *upOptions
	addr     string
	terminal *terminalAnswers  // nil: nobody can be asked
	watcher  *dirwatch.Watcher // nil without --watch
	previous *deploy.Set       // the files as last loaded; nil before the first time
}

// errSuperseded ends a deployment whose files were saved again.
var errSuperseded = errors.New("the files have changed again")

// checkApply reports what is wrong before a cluster is started or a backup is restored.
func (o *upOptions) checkApply() error {
	if o.apply == "" {
		return nil
	}
	if _, err := o.types.generator(); err != nil && o.types != (moduleFile{}) {
		return err
	}
	definitions, err := os.Stat(o.apply)
	if err != nil && (o.watch || o.example) { // it may be created later
		return nil
	}
	if err != nil {
		return usage("--apply: %v", err)
	}
	dir, err := filepath.Abs(o.dir)
	for below := ""; err == nil && dir != below; below, dir = dir, filepath.Dir(dir) {
		if info, err := os.Stat(dir); err == nil && os.SameFile(info, definitions) {
			return usage("the data directory %s is inside --apply %s, where it would be read as definitions; move the definitions to a directory of their own, or choose another --dir", o.dir, o.apply)
		}
		if strings.HasPrefix(filepath.Base(dir), ".") { // which is not read
			break
		}
	}
	return err
}

// startDeploying deploys the files. With --watch it continues to do so until stop is called.
func (s *session) startDeploying(o *upOptions, addr string) (stop func(), err error) {
	d := &upDeployer{up: s.console, options: o, addr: addr}
	if s.terminalIn && s.terminalErr && !o.stopOnEOF {
		d.terminal = &terminalAnswers{in: s.in}
	}
	if o.watch {
		return d.startWatching(s.ctx), nil
	}
	return func() {}, d.deploy(s.ctx)
}

// console returns one that reaches only this cluster: no context and no variable applies to it. It
// prints plans to standard error, because standard output has the nodes' addresses.
func (d *upDeployer) console() *console {
	up := d.up
	c := &console{
		out: escape.Raw(up.err), err: up.err, now: up.now, terminalOut: up.terminalErr, terminalErr: up.terminalErr, width: up.width,
		output: "table", clientName: "firn up", watcher: d.watcher,
		connection: connection{addr: d.addr, tokens: up.tokens, timeout: up.timeout, contexts: contextChoice{chosen: true}},
		env: func(name string) string {
			if strings.HasPrefix(name, "FIRN_") {
				return ""
			}
			return up.env(name)
		},
	}
	c.dial = c.dialCluster
	return c
}

// deploy does what firn apply does, once.
func (d *upDeployer) deploy(ctx context.Context) error {
	c := d.console()
	o := applyOptions{decide: d.decide, brief: d.previous != nil}
	o.accepted, o.examples = d.options.accepted, examplesFor(c.terminalOut)
	set, err := d.load(c, &o)
	if err != nil {
		return err
	}
	if err := d.writeTypes(ctx, c); err != nil {
		return err
	}
	cmd := &cobra.Command{Use: "up"}
	cmd.SetContext(ctx)
	err = c.connected(cmd, func(s *session) error {
		plan, err := o.deploy(s, set)
		if err != nil {
			return err
		}
		defer s.eraseBar()
		return d.untilSave(s, func(s *session) error { return o.await(s, plan) })
	})
	if errors.Is(err, firn.ErrUnauthenticated) {
		return fmt.Errorf("%w; for a store with users, give firn up a --token-file, because --apply takes no token from the environment or a context", err)
	}
	return err
}

// load reads the files, and names the definitions that they have lost.
func (d *upDeployer) load(c *console, o *applyOptions) (*deploy.Set, error) {
	set, err := o.load(c, d.options.apply)
	if err != nil && d.watcher != nil { // an editor's temporary file may have vanished while the directory was read
		set, err = o.load(c, d.options.apply)
	}
	if err != nil {
		return nil, err
	}
	if d.previous != nil {
		for _, item := range d.previous.Items {
			isSame := func(other *deploy.Item) bool { return other.Kind == item.Kind && other.Name == item.Name }
			if wasAbsent := item.Text == nil; !wasAbsent && !slices.ContainsFunc(set.Items, isSame) {
				fmt.Fprintf(c.err, "the %s is no longer in a file, which deletes nothing; to delete it, mark it with absent: true\n", item)
			}
		}
	}
	d.previous = set
	return set, nil
}

// writeTypes lets a watch continue after an error, so that a broken query keeps no definition from being deployed.
func (d *upDeployer) writeTypes(ctx context.Context, c *console) error {
	if d.options.types.path == "" {
		return nil
	}
	err := c.writeTypes(ctx, d.options.apply, d.options.types)
	if err == nil || d.watcher == nil || ctx.Err() != nil {
		return err
	}
	fmt.Fprintf(c.err, "firn: %s was not updated: %s\n", d.options.types.path, errorText(err))
	return nil
}

// decide returns nil if a plan is to be applied.
func (d *upDeployer) decide(s *session, review deploy.Review) error {
	if d.options.temp { // its data is disposable
		review.Harms = nil
	}
	if review.Err() != nil {
		if err := d.confirm(s, review); err != nil {
			return err
		}
	}
	if d.watcher != nil && d.watcher.Changed() { // the plan may be of a half-written file
		return errSuperseded
	}
	return nil
}

func (d *upDeployer) confirm(s *session, review deploy.Review) error {
	if d.terminal != nil {
		s.patience.Rest()
		defer s.patience.Moved()
		d.up.flushLog() // which has the plan
		err := d.untilSave(s, func(s *session) error {
			return d.terminal.ask(s.ctx, s.err, "The plan has "+review.String()+". Apply it?")
		})
		if !errors.Is(err, errDeclined) {
			return err
		}
	}
	words := []string{"up"}
	if d.watcher != nil { // the cluster keeps running
		words = []string{"apply", d.options.apply, "--addr", d.addr}
	}
	return fmt.Errorf("%w to %s", review.Err(), shell.Command(words))
}
