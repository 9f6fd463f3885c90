package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/cmd/firn/internal/contexts"
	"github.com/firndb/firn/internal/shell"
)

// disruptive lists the commands that a context must confirm, but that have no question of their own.
// A value is the flag that makes the command disruptive. Every other destructive command has --yes
// already, and asks after showing its effect.
var disruptive = map[string]string{
	"append": "stdin", // whose lines can cancel schedules
	"bench":  "", "import": "", "clock advance": "", "metadata": "set", "verify": "repair", "view rebuild": "",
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
	trigger, asksHere := disruptive[commandName(cmd)]
	if flag := f.Lookup(trigger); flag != nil {
		turnedOff := flag.Value.Type() == "bool" && flag.Value.String() == "false"
		asksHere = flag.Changed && !turnedOff
		if !asksHere {
			return nil
		}
	}
	if s.contexts.protecting, err = s.protectingContext(); err != nil {
		return fmt.Errorf("cannot check whether a context demands confirmation; repair its file, or pass --yes: %w", err)
	}
	if !asksHere || s.contexts.protecting == "" {
		return nil
	}
	return s.ask("Run " + typedCommand(cmd) + "?")
}

func (s *session) protectingContext() (string, error) {
	if s.contexts.confirm {
		return s.contexts.inUse, nil
	}
	var cluster firn.ID
	if db, ok := s.db.(*client.Client); ok {
		cluster = db.ClusterID()
	}
	return contexts.UserDir(s.env).Protecting(s.addr, cluster)
}

// typedCommand leaves out the global flags, and values that may contain a secret.
func typedCommand(cmd *cobra.Command) string {
	words := append(strings.Fields(commandName(cmd)), cmd.Flags().Args()...)
	cmd.LocalNonPersistentFlags().VisitAll(func(f *pflag.Flag) {
		if !f.Changed {
			return
		}
		value := f.Value.String()
		if list, ok := f.Value.(pflag.SliceValue); ok {
			value = strings.Join(list.GetSlice(), ",")
		}
		switch {
		case f.Value.Type() == "bool":
			words = append(words, strings.TrimSuffix("--"+f.Name+"="+value, "=true"))
		case slices.Contains([]string{"exec", "from", "post"}, f.Name):
			words = append(words, "--"+f.Name, "...")
		default:
			words = append(words, "--"+f.Name, value)
		}
	})
	return shell.Command(words)
}
