// Package settings fills a command's flags from the environment and from a file. The command
// line wins over the environment, and the environment over the file.
package settings

import (
	"strings"

	"github.com/spf13/pflag"

	"github.com/firndb/firn"
)

// Source is where a setting got its value.
type Source string

// The sources, from the strongest to the weakest.
const (
	Flag        Source = "flag"
	Environment Source = "environment"
	File        Source = "file"
	Default     Source = "default"
)

// Settings are flags that can also be set in the environment and in a file.
type Settings struct {
	flags   *pflag.FlagSet
	prefix  string // of the variables
	sources map[string]Source
}

// New returns the settings of flags that were parsed already.
func New(flags *pflag.FlagSet, prefix string) *Settings {
	s := &Settings{flags, prefix, map[string]Source{}}
	flags.VisitAll(func(f *pflag.Flag) {
		if s.sources[f.Name] = Default; f.Changed {
			s.sources[f.Name] = Flag
		}
	})
	return s
}

// Source returns where a setting got its value.
func (s *Settings) Source(name string) Source { return s.sources[name] }

// Variable returns the name of a setting in the environment.
func (s *Settings) Variable(name string) string {
	return s.prefix + strings.ToUpper(strings.ReplaceAll(name, "-", "_"))
}

// ReadEnvironment sets the flags that the command line left alone. An empty variable counts as
// not set, because a shell makes one of every variable that it does not know.
func (s *Settings) ReadEnvironment(env func(string) string) (err error) {
	s.flags.VisitAll(func(f *pflag.Flag) {
		value := env(s.Variable(f.Name))
		if value == "" || f.Changed {
			return
		}
		s.sources[f.Name] = Environment
		if invalid := s.flags.Set(f.Name, value); invalid != nil && err == nil {
			err = firn.Errorf(firn.ErrInvalid, "%s: %v", s.Variable(f.Name), invalid)
		}
	})
	return err
}

// flagName spells a name as flags are spelled.
func flagName(name string) string {
	return strings.ToLower(strings.NewReplacer("_", "-", ".", "-", " ", "-").Replace(strings.TrimLeft(name, "-")))
}
