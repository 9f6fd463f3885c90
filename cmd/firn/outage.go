package main

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/firndb/firn/cmd/firn/internal/patience"
)

// outageNoted is how often a command says that it is still waiting.
const outageNoted = time.Minute

// outlast makes a command that runs until Ctrl-C wait for a cluster that is away as
// long as it takes, and say so. With --timeout its user has asked for something else.
func (c *console) outlast(cmd *cobra.Command) {
	if cmd.Flags().Changed("timeout") {
		return
	}
	c.waitOn()
}

// stopped makes Ctrl-C the regular end of a command, also while it connects.
func stopped(err error) error {
	if errors.Is(err, patience.ErrInterrupted) {
		return nil
	}
	return err
}

func (c *console) waitOn() {
	errs := &shared{w: c.err}
	c.err = errs // others write there at the same time
	var mu sync.Mutex
	var noted time.Time
	c.outage = func(err error) bool {
		mu.Lock()
		defer mu.Unlock()
		if now := c.now(); now.Sub(noted) >= outageNoted {
			noted = now
			fmt.Fprintf(errs, "firn: waiting for the cluster (Ctrl-C to stop): %v\n", err)
		}
		return true
	}
}
