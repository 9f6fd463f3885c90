package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn/cmd/firn/internal/cmdline"
	"github.com/firndb/firn/cmd/firn/internal/contexts"
	"github.com/firndb/firn/cmd/firn/internal/output"
)

func newContextCommand(c *console) *cobra.Command {
	cmd := cmdline.Parent("context", "Save and switch between connections to clusters")
	cmd.Long = `A context saves --addr, --cluster-id, --token-file and the TLS flags under a name. Choose
one with --context, with FIRN_CONTEXT, or with firn context use. A context with --confirm
makes destructive commands ask first. See firn docs guides/command-line.`
	cmd.Example = `  firn context create production --addr db1:7400 --tls-ca ca.crt --confirm
  firn status --context production
  firn context use production`
	add := func(use, short string, run func(s *session, dir contexts.Dir, f *pflag.FlagSet) error) *cobra.Command {
		sub := &cobra.Command{
			Use: use, Short: short, Args: cmdline.Args(strings.Fields(use)[1:]...), ValidArgsFunction: cobra.NoFileCompletions,
			RunE: func(sub *cobra.Command, _ []string) error {
				return c.local(sub, func(s *session) error { return run(s, contexts.UserDir(c.env), sub.Flags()) })
			},
		}
		if placeholder(sub) == "NAME" && sub.Name() != "create" {
			sub.ValidArgsFunction = firstArgument(c.completeContexts)
		}
		cmd.AddCommand(sub)
		return sub
	}
	const confirmHelp = "make destructive commands ask for confirmation, unless they have --yes"
	add("create NAME", "Save --addr and the other connection flags under a name", saveContext(contexts.Dir.Create)).Flags().Bool("confirm", false, confirmHelp)
	add("update NAME", "Change a context; an empty value removes a setting", saveContext(contexts.Dir.Update)).Flags().Bool("confirm", false, confirmHelp)
	add("list", "List the contexts", runContextList)
	add("show [NAME]", "Show a context, by default the one in use", runContextShow)
	add("use NAME", "Use a context for later commands", func(s *session, dir contexts.Dir, f *pflag.FlagSet) error {
		if err := dir.Use(f.Arg(0)); err != nil {
			return err
		}
		return s.printCurrentContext(f.Arg(0))
	})
	add("unset", "Use no context for later commands", func(s *session, dir contexts.Dir, _ *pflag.FlagSet) error {
		if err := dir.Unset(); err != nil {
			return err
		}
		return s.printCurrentContext("")
	})
	add("delete NAME", "Delete a context, but not its token or certificates", func(s *session, dir contexts.Dir, f *pflag.FlagSet) error {
		if err := dir.Delete(f.Arg(0)); err != nil {
			return err
		}
		return s.print.Object(output.Text("name", f.Arg(0)), output.Bool("deleted", true))
	})
	return cmd
}

func saveContext(save func(contexts.Dir, string, map[string]string) error) func(*session, contexts.Dir, *pflag.FlagSet) error {
	return func(s *session, dir contexts.Dir, f *pflag.FlagSet) error {
		values, err := contextValues(f)
		if err != nil {
			return err
		}
		if err := save(dir, f.Arg(0), values); err != nil {
			return err
		}
		return runContextShow(s, dir, f)
	}
}

// contextValues returns the flags that were typed. The environment may be meant for another cluster.
func contextValues(f *pflag.FlagSet) (map[string]string, error) {
	if f.Changed("token") || looksLikeToken(f.Lookup("token-file").Value.String()) {
		return nil, usage("a context does not store a token; %s", contexts.TokenAdvice)
	}
	if f.Changed("timeout") {
		return nil, usage("a context does not store --timeout; pass it to the command that needs it")
	}
	values := map[string]string{}
	for _, s := range append([]contexts.Setting{{Flag: "confirm"}}, contexts.Settings...) {
		if !f.Changed(s.Flag) {
			continue
		}
		value := f.Lookup(s.Flag).Value.String()
		if s.IsPath && value != "" {
			info, err := os.Stat(value)
			if err != nil || !info.Mode().IsRegular() {
				return nil, usage("--%s %q is not a file; a context needs one that later commands can read", s.Flag, value)
			}
			if value, err = filepath.Abs(value); err != nil {
				return nil, err
			}
		}
		values[s.Flag] = value
	}
	return values, nil
}

func (s *session) printCurrentContext(name string) error {
	for _, variable := range []string{contextVariable, "FIRN_ADDR"} {
		if value := s.env(variable); value != "" && value != name {
			s.warn(fmt.Sprintf("%s is %q, which takes precedence in this shell; run: unset %[1]s", variable, value))
		}
	}
	return s.print.Object(output.Text("current", name))
}

func runContextList(s *session, dir contexts.Dir, _ *pflag.FlagSet) error {
	names, err := dir.Names()
	if err != nil {
		return err
	}
	if len(names) == 0 && s.terminalErr {
		s.printNotes([]string{"there are no contexts; save one with firn context create"})
	}
	inUse, choiceErr := s.chooseContext()
	var faults []error
	for _, name := range names {
		c, err := dir.Load(name)
		if err != nil {
			faults = append(faults, err)
			continue
		}
		current := inUse != nil && inUse.Name == name
		if err := s.print.Row(output.Text("name", name), output.Bool("current", current), output.Bool("confirm", c.Confirm), output.Text("addr", c.Values["addr"])); err != nil {
			return err
		}
	}
	if faults == nil {
		return choiceErr
	}
	return errors.Join(faults...)
}

func runContextShow(s *session, dir contexts.Dir, f *pflag.FlagSet) error {
	load := s.chooseContext
	if f.NArg() > 0 {
		load = func() (*contexts.Context, error) { return dir.Load(f.Arg(0)) }
	}
	c, err := load()
	if err != nil {
		return err
	}
	if c == nil {
		return usage("no context is in use, so commands connect to %s; see firn context list", s.addr)
	}
	fields := []output.Field{output.Text("name", c.Name)}
	for _, setting := range contexts.Settings {
		if value := c.Values[setting.Flag]; value != "" {
			fields = append(fields, output.Text(strings.ReplaceAll(setting.Flag, "-", "_"), value))
		}
	}
	return s.print.Object(append(fields, output.Bool("confirm", c.Confirm), output.Text("file", dir.Path(c.Name)))...)
}

func (c *console) completeContexts(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	names, _ := contexts.UserDir(c.env).Names() // completion never fails
	return names, cobra.ShellCompDirectiveNoFileComp
}
