package flags

import (
	"fmt"
	"regexp"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn"
)

// Selectors has, for each command, the flags that select what it removes or delivers again. Keeping
// only the last value would do a part of the job, or the wrong one, and report success.
var Selectors = map[string][]string{
	"firn erase":           {"subject", "stream", "prefix"},
	"firn truncate":        {"before"},
	"firn limit":           {"category", "max-age", "max-count"},
	"firn group drop":      {"id", "stream"},
	"firn group replay":    {"id", "stream"},
	"firn group redeliver": {"from", "to", "where"},
	"firn group rewind":    {"to"},
	"firn schedule delete": {"prefix"},
	"firn schedule retry":  {"prefix"},
	"firn snapshot delete": {"fold"},
}

// TakesAll reports whether a flag collects its values.
func TakesAll(f *pflag.Flag) bool {
	switch f.Value.(type) {
	case pflag.SliceValue, list, repeatable, *roleList:
		return true
	}
	return false
}

// CheckRepeated finds the flags of a command line that take one value and were given different ones. It
// refuses [Selectors], and returns a warning for each of the others.
func CheckRepeated(cmd *cobra.Command, line []string) (warnings []string, _ error) {
	if cmd.DisableFlagParsing { // a shell asks for completions
		return nil, nil
	}
	var names []string
	given := map[string][]string{}
	set := pflag.NewFlagSet(cmd.Name(), pflag.ContinueOnError)
	set.AddFlagSet(cmd.Flags())
	err := set.ParseAll(line, func(f *pflag.Flag, value string) error {
		if given[f.Name] == nil && !TakesAll(f) {
			names = append(names, f.Name)
		}
		given[f.Name] = append(given[f.Name], value)
		return nil
	})
	if err != nil {
		return nil, firn.Errorf(firn.ErrInvalid, "%v", err)
	}
	for _, name := range names {
		values := slices.Compact(given[name])
		switch last := values[len(values)-1]; {
		case len(values) == 1:
		case slices.Contains(Selectors[cmd.CommandPath()], name):
			return nil, firn.Errorf(firn.ErrInvalid, "--%s is given more than once, as %.64q and %.64q; nothing was done. Give one value each time you run %s", name, values[0], values[1], cmd.CommandPath())
		case secretName.MatchString(name) || !plainValue.MatchString(last):
			warnings = append(warnings, fmt.Sprintf("--%s is given more than once, with different values; only the last is used", name))
		default:
			warnings = append(warnings, fmt.Sprintf("--%s is given more than once, with different values; only the last, %q, is used", name, last))
		}
	}
	return warnings, nil
}

// A warning ends up in logs, so it shows only a short word. URLs, commands and data may hold secrets.
var (
	secretName = regexp.MustCompile(`token|secret|password|key|data|header`)
	plainValue = regexp.MustCompile(`^@?[\w.,:+-]{0,40}$`)
)
