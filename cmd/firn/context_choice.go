package main

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn/cmd/firn/internal/contexts"
	"github.com/firndb/firn/internal/shell"
)

const contextVariable = "FIRN_CONTEXT"

// contextChoice is the context of one command. It is chosen when the command first connects, so a
// node, or a cluster that the command starts, never gets a context's settings.
type contextChoice struct {
	flags *pflag.FlagSet // the global ones
	named string         // by --context

	chosen     bool
	inUse      string   // "": none
	overrides  []string // the variables that apply beside it
	confirm    bool     // of the context in use
	protecting string   // the context for which this command must ask; "": none
}

func (o *contextChoice) add(f *pflag.FlagSet) {
	*o = contextChoice{flags: f}
	f.StringVar(&o.named, "context", "", "saved connection settings to use; see firn context (environment: "+contextVariable+")")
}

// refuseUnused keeps a command such as firn health from seeming to report on a context's cluster.
func (o *contextChoice) refuseUnused(cmd *cobra.Command) error {
	if o.named == "" || o.chosen || cmd.Name() == "version" {
		return nil
	}
	return usage("--context %.64q has no effect here, because this use of %s does not connect to a context's cluster; remove the flag", o.named, cmd.CommandPath())
}

// targetVariables keep a firn that this command starts from reaching the current context instead.
func (c *console) targetVariables() []string {
	if c.contexts.inUse != "" {
		return []string{contextVariable + "=" + c.contexts.inUse}
	}
	if standing, _ := c.standingContext(); standing != nil && c.env("FIRN_ADDR") == "" {
		return []string{contextVariable + "=", "FIRN_ADDR=" + c.addr}
	}
	return nil
}

var firstCommand = regexp.MustCompile(`(^|\s)firn `)

// withTarget names this command's cluster in the command that a text advises. Otherwise, pasting
// it would reach the current context.
func (c *console) withTarget(text string) string {
	at := firstCommand.FindStringIndex(text)
	if at == nil {
		return text
	}
	flag, value := "--context", c.contexts.inUse
	if value == "" {
		if standing, _ := c.standingContext(); standing == nil { // a faulty one reaches no cluster
			return text
		}
		flag, value = "--addr", c.addr
	}
	if strings.Contains(text, " "+flag+" "+value) || strings.Contains(text, " "+flag+"="+value) {
		return text
	}
	return text[:at[1]] + flag + " " + shell.Quote(value) + " " + text[at[1]:]
}

// chooseContext returns nil if the command uses none.
func (c *console) chooseContext() (*contexts.Context, error) {
	dir, flags := contexts.UserDir(c.env), c.contexts.flags
	if flags.Changed("context") {
		return dir.Load(c.contexts.named)
	}
	standing, err := c.standingContext()
	if !flags.Changed("addr") && c.env("FIRN_ADDR") == "" {
		return standing, err
	}
	// A context's token goes only to its own nodes.
	if standing != nil && !slices.ContainsFunc(contexts.Addresses(c.addr), func(a string) bool { return !standing.Has(a) }) {
		return standing, nil
	}
	if name := c.env(contextVariable); name != "" && !flags.Changed("addr") {
		return nil, cmp.Or(err, usage("FIRN_ADDR is %q, which is not in the context %s that %s names; unset one of them", c.addr, name, contextVariable))
	}
	return nil, nil
}

// standingContext returns the context of the variable, or else the current one, or nil.
func (c *console) standingContext() (*contexts.Context, error) {
	dir := contexts.UserDir(c.env)
	if name := c.env(contextVariable); name != "" {
		return dir.Load(name)
	}
	name, err := dir.Current()
	if err != nil || name == "" {
		return nil, err
	}
	return dir.Load(name)
}

// useContext fills in the settings that no flag has set.
func (c *console) useContext() error {
	if c.contexts.chosen {
		return nil
	}
	chosen, err := c.chooseContext()
	c.contexts.chosen = err == nil
	if chosen == nil {
		return err
	}
	c.contexts.inUse, c.contexts.confirm = chosen.Name, chosen.Confirm
	env, variables := c.env, c.variablesWith(chosen)
	for _, name := range slices.Sorted(maps.Keys(variables)) {
		if env(name) != "" && env(name) == variables[name] {
			c.contexts.overrides = append(c.contexts.overrides, name)
		}
	}
	c.env = func(name string) string {
		if value, ok := variables[name]; ok {
			return value
		}
		return env(name)
	}
	for _, s := range contexts.Settings {
		// FIRN_TOKEN_FILE is read when it is needed, because it gives way to a token.
		if f := c.contexts.flags.Lookup(s.Flag); !f.Changed && s.Flag != "token-file" {
			if err := f.Value.Set(variables[s.Variable]); err != nil {
				return err
			}
		}
	}
	return nil
}

// variablesWith merges a context with the environment. Variables win, except against --context.
func (c *console) variablesWith(chosen *contexts.Context) map[string]string {
	byFlag, env := c.contexts.named != "", c.env
	if byFlag && env("FIRN_ADDR") != "" { // the other variables belong to that cluster too
		env = func(string) string { return "" }
	}
	variables := map[string]string{"FIRN_TOKEN": env("FIRN_TOKEN")}
	for _, s := range contexts.Settings {
		variables[s.Variable] = cmp.Or(env(s.Variable), chosen.Values[s.Flag])
		if byFlag {
			variables[s.Variable] = cmp.Or(chosen.Values[s.Flag], env(s.Variable))
		}
	}
	if byFlag && chosen.Values["token-file"] != "" {
		variables["FIRN_TOKEN"] = ""
	}
	// A node prefers a token to a certificate, so the context's token would override a chosen identity.
	flags := c.contexts.flags
	certificateByVariable := !byFlag && env("FIRN_TLS_CERT") != ""
	if certificateByVariable || slices.ContainsFunc([]string{"tls-cert", "token", "token-file"}, flags.Changed) {
		variables["FIRN_TOKEN_FILE"] = env("FIRN_TOKEN_FILE")
	}
	return variables
}

// describeContext names the context in use, and the variables that may be why it does not connect.
func (c *console) describeContext() string {
	if len(c.contexts.overrides) == 0 {
		return "context " + c.contexts.inUse
	}
	return fmt.Sprintf("context %s, with %s from the environment", c.contexts.inUse, strings.Join(c.contexts.overrides, " and "))
}

// warnOfContext is for firn up, whose examples would otherwise be pasted into another cluster.
func (c *console) warnOfContext() {
	if standing, _ := c.standingContext(); standing != nil && c.env("FIRN_ADDR") == "" { // a faulty one reaches no cluster
		c.warn(fmt.Sprintf("other commands connect to the context %s at %s; pass --addr to use the cluster that starts here", standing.Name, standing.Values["addr"]))
	}
}
