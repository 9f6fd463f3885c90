package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/firndb/firn/cmd/firn/internal/contexts"
	"github.com/firndb/firn/internal/shell"
)

// disruptive lists the commands that a context must confirm, but that have no question of their own.
// A value is the flag that makes the command disruptive. Every other destructive command has --yes
// already, and asks after showing its effect.
var disruptive = map[string]string{
	"bench": "", "import": "", "clock advance": "", "metadata": "set", "verify": "repair", "view rebuild": "",
	"cluster add": "", "cluster dismiss": "", "cluster promote": "", "cluster remove": "", "cluster transfer": "",
	"consume": "", "group pause": "", "group replay": "", "group resume": "",
	"schedule create": "", "schedule move": "", "schedule pause": "", "schedule resume": "", "schedule retry": "", "schedule take-over": "",
	"user create": "", "user resume": "", "user rotate": "", "user suspend": "", "user update": "",
}

func addYesFlag(cmd *cobra.Command) {
	if _, listed := disruptive[commandName(cmd)]; listed && cmd.Flags().Lookup("yes") == nil {
		cmd.Flags().Bool("yes", false, "skip the confirmation that a context demands")
	}
}

// protect makes a destructive command ask, if a context demands that for its cluster.
func (s *session) protect(cmd *cobra.Command) (err error) {
	f := cmd.Flags()
	yes, _ := f.GetBool("yes")
	dryRun, _ := f.GetBool("dry-run") // not every command has it
	if f.Lookup("yes") == nil || yes || dryRun {
		return nil
	}
	if s.contexts.confirm {
		s.contexts.protecting = s.contexts.inUse
	} else if s.contexts.protecting, err = contexts.UserDir(s.env).Protecting(s.addr); err != nil {
		return fmt.Errorf("cannot check whether a context demands confirmation; repair its file, or pass --yes: %w", err)
	}
	flag, listed := disruptive[commandName(cmd)]
	if !listed || s.contexts.protecting == "" {
		return nil
	}
	if flag != "" && !f.Changed(flag) {
		return nil
	}
	return s.ask("Run " + shell.Command(append(strings.Fields(commandName(cmd)), f.Args()...)) + "?")
}
