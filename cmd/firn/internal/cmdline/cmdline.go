// Package cmdline says what is wrong with a command line, and what was probably meant.
package cmdline

import (
	"cmp"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/spelling"
)

// Parent is a command that only has subcommands. Alone it prints its
// help; an unknown word after it is refused with what was probably meant.
func Parent(use, short string) *cobra.Command {
	cmd := &cobra.Command{
		Use: use, Short: short,
		SuggestionsMinimumDistance: 2,
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 0 {
				return cmd.Help()
			}
			return unknownCommand(cmd, args[0])
		},
	}
	cmd.Args = cobra.ArbitraryArgs
	return cmd
}

func unknownCommand(group *cobra.Command, word string) error {
	hint := "; see " + group.CommandPath() + " --help"
	if similar := group.SuggestionsFor(word); len(similar) > 0 {
		hint = "; did you mean " + strings.Join(similar, " or ") + "?"
	} else if word == "status" { // no other top-level command: firn delete, for one, would delete a stream
		hint = "; did you mean firn status?"
	}
	return firn.Errorf(firn.ErrInvalid, "there is no command %q in %s%s", word, group.CommandPath(), hint)
}

// Args makes a check of how many words a command takes. names says what they
// are; words in brackets may be left out.
func Args(names ...string) cobra.PositionalArgs {
	least := 0
	for _, n := range names {
		if !strings.HasPrefix(n, "[") {
			least++
		}
	}
	return func(cmd *cobra.Command, given []string) error {
		switch {
		case len(given) < least:
			return firn.Errorf(firn.ErrInvalid, "%s is required; usage: %s", names[len(given)], cmd.UseLine())
		case len(given) > len(names):
			return firn.Errorf(firn.ErrInvalid, "unexpected argument %q (a name with spaces needs quotes); usage: %s", given[len(names)], cmd.UseLine())
		}
		return nil
	}
}

// ArgsWithHint is like [Args], for a command whose flags are often mistaken for arguments.
func ArgsWithHint(hint string, names ...string) cobra.PositionalArgs {
	return func(cmd *cobra.Command, given []string) error {
		if len(given) > len(names) {
			return firn.Errorf(firn.ErrInvalid, "unexpected argument %q; %s", given[len(names)], hint)
		}
		return Args(names...)(cmd, given)
	}
}

// FlagError says which flag was probably meant. A group of commands is only
// asked to parse flags of others where the word before them is no command.
func FlagError(cmd *cobra.Command, err error, line []string) error {
	if cmd.HasSubCommands() && len(cmd.ValidArgs) == 0 {
		if word := firstWord(cmd, line); word != "" {
			return unknownCommand(cmd, word)
		}
	}
	message := err.Error()
	if name, ok := strings.CutPrefix(message, "unknown flag: --"); ok {
		if best := NearestFlag(cmd.Flags(), name); best != "" {
			return firn.Errorf(firn.ErrInvalid, "%s has no flag --%s; did you mean --%s?", cmd.CommandPath(), name, best)
		}
		return firn.Errorf(firn.ErrInvalid, "%s has no flag --%s; see %s --help", cmd.CommandPath(), name, cmd.CommandPath())
	}
	return firn.Errorf(firn.ErrInvalid, "%s; see %s --help", message, cmd.CommandPath())
}

// NearestFlag returns the flag that was probably meant by a name, or "": one with a similar
// spelling, one that begins with the name, or the longest one that the name adds words to.
func NearestFlag(flags *pflag.FlagSet, name string) string {
	best, distance, shorter := "", 3, ""
	if len(name) <= 3 { // two edits would turn dir into addr
		distance = 2
	}
	flags.VisitAll(func(f *pflag.Flag) {
		if d := spelling.Edits(distance, name, f.Name); d < distance || strings.HasPrefix(f.Name, name) && best == "" {
			best, distance = f.Name, min(d, distance)
		}
		addsWords := strings.HasPrefix(name, f.Name+"-") || strings.HasSuffix(name, "-"+f.Name)
		if addsWords && len(f.Name) > len(shorter) {
			shorter = f.Name
		}
	})
	return cmp.Or(best, shorter)
}

// firstWord is the first word of a command line after the path to a group that
// is neither a flag nor a flag's value.
func firstWord(group *cobra.Command, line []string) string {
	path := strings.Fields(group.CommandPath())[1:]
	for i := 0; i < len(line); i++ {
		switch word := line[i]; {
		case strings.HasPrefix(word, "-") && mayTakeValue(group, word):
			i++
		case strings.HasPrefix(word, "-"):
		case len(path) > 0 && path[0] == word:
			path = path[1:]
		default:
			return word
		}
	}
	return ""
}

// mayTakeValue reports whether the word after a flag may be its value. Cobra takes it for that
// after an unknown flag too, when it looks for the command.
func mayTakeValue(cmd *cobra.Command, word string) bool {
	if strings.Contains(word, "=") || !strings.HasPrefix(word, "--") && len(word) != len("-o") {
		return false
	}
	return findFlag(cmd, word) == nil || takesValue(cmd, word)
}
