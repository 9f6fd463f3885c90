package flags

import (
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn/internal/encoding/times"
)

// AcceptDays lets every duration flag of a command take days: 7d, 1d12h.
func AcceptDays(cmd *cobra.Command) {
	for _, set := range []*pflag.FlagSet{cmd.Flags(), cmd.PersistentFlags()} {
		set.VisitAll(func(f *pflag.Flag) {
			if f.Value.Type() != "duration" {
				return
			}
			f.Value = withDays{f.Value, slices.Contains(retentions, f.Name)}
			if f.DefValue == "0s" {
				f.DefValue = "0" // which help leaves out, for a type that it does not know
			}
		})
	}
}

// retentions are the flags that say how long data stays where it is.
var retentions = []string{"bucket-keep", "bucket-provider-keeps", "archive-after"}

type withDays struct {
	pflag.Value
	isRetention bool
}

func (v withDays) Set(text string) error {
	if err := times.CheckRetention(text); err != nil && v.isRetention {
		return err
	}
	if d, err := times.ParseSpan(text); err == nil {
		text = d.String()
	}
	return v.Value.Set(text)
}
