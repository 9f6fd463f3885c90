package flags

import (
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn"
)

// mayBeEmpty are the flags of which an empty value says something: no actor though
// the environment names one, no metadata, and the beginning of what is read or listed.
var mayBeEmpty = map[string]bool{"actor": true, "set": true, "from": true, "after": true, "prefix": true}

// RefuseEmpty refuses flags that are given without a value, as by a variable of
// the shell that is not set: --id "$ID" would make each retry another event. The flags
// of every command may be empty, and those of serve, which checks what it needs.
func RefuseEmpty(cmd *cobra.Command, _ []string) (err error) {
	cmd.Flags().Visit(func(f *pflag.Flag) {
		isText := f.Value.Type() == "string" || f.Value.Type() == list{}.Type()
		if isText && f.Value.String() == "" && !mayBeEmpty[f.Name] && cmd.InheritedFlags().Lookup(f.Name) == nil && cmd.Name() != "serve" {
			err = firn.Errorf(firn.ErrInvalid, "--%s is empty; set a value, or omit the flag", f.Name)
		}
	})
	return err
}
