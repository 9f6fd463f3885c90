package flags

import (
	"fmt"
	"regexp"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn"
)

// TakesAll reports whether a flag collects its values.
func TakesAll(f *pflag.Flag) bool {
	switch f.Value.(type) {
	case pflag.SliceValue, list, repeatable, *roleList:
		return true
	}
	return false
}

// RefuseRepeated refuses a command line that gives different values to a flag that takes one.
func RefuseRepeated(cmd *cobra.Command, line []string) error {
	if cmd.DisableFlagParsing { // a shell asks for completions
		return nil
	}
	given := map[string]string{}
	set := pflag.NewFlagSet(cmd.Name(), pflag.ContinueOnError)
	set.AddFlagSet(cmd.Flags())
	err := set.ParseAll(line, func(f *pflag.Flag, value string) error {
		before, isRepeated := given[f.Name]
		if given[f.Name] = value; !isRepeated || before == value || TakesAll(f) {
			return nil
		}
		values := "with different values"
		if !secretName.MatchString(f.Name) && plainValue.MatchString(before) && plainValue.MatchString(value) {
			values = fmt.Sprintf("as %q and %q", before, value)
		}
		return fmt.Errorf("--%s is given more than once, %s; nothing was done. Give one value each time you run %s", f.Name, values, cmd.CommandPath())
	})
	if err != nil {
		return firn.Errorf(firn.ErrInvalid, "%v", err)
	}
	return nil
}

// An error ends up in logs, so it shows only short words. URLs, commands and data may hold secrets.
var (
	secretName = regexp.MustCompile(`token|secret|password|key|data|header`)
	plainValue = regexp.MustCompile(`^@?[\w.,:+-]{0,40}$`)
)
