package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/firndb/firn/backup/bucket"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/cmd/firn/internal/local"
	"github.com/firndb/firn/internal/dirkind"
	"github.com/firndb/firn/internal/restore/target"
	"github.com/firndb/firn/internal/shell"
	"github.com/firndb/firn/server"
)

const (
	copyDir = "firn-copy"

	// copyFile has the flags with which the copy in a directory was made.
	copyFile = "from"
)

// upFrom is the backup of which firn up serves a copy.
type upFrom struct {
	backup  string // a directory or a URL; "": none
	restore restoreOptions
	choice  *pflag.FlagSet
}

func (u *upFrom) addFlags(f *pflag.FlagSet) {
	f.StringVar(&u.backup, "from", "", "start with a copy of the backup in this directory or bucket, stored in ./"+copyDir)
	u.choice = u.restore.choiceFlags()
	u.choice.VisitAll(func(flag *pflag.Flag) { flag.Usage = "with --from: " + flag.Usage })
	f.AddFlagSet(u.choice)
}

// chosen returns the given flags that say what is restored, with their values.
func (u *upFrom) chosen() (words []string) {
	u.choice.VisitAll(func(flag *pflag.Flag) {
		if !flag.Changed {
			return
		}
		values := []string{flag.Value.String()}
		if list, isList := flag.Value.(pflag.SliceValue); isList {
			values = list.GetSlice()
		}
		for _, value := range values {
			words = append(words, "--"+flag.Name, shell.Quote(value))
		}
	})
	return words
}

// checkFrom checks --from, and sets the defaults that it changes.
func (o *upOptions) checkFrom(cmd *cobra.Command) error {
	f := cmd.Flags()
	if !f.Changed("from") {
		if words := o.from.chosen(); len(words) > 0 {
			return usage("%s requires --from, the backup to copy", words[0])
		}
		return nil
	}
	switch {
	case o.from.backup == "":
		return usage("--from is empty; specify a backup directory or a bucket URL")
	case o.live:
		return usage("--from cannot be combined with --live, which applies only to the example shop")
	case o.example:
		return usage("--from cannot be combined with --example")
	case f.Changed("nodes") && o.nodes != 1:
		return usage("--nodes %d is not supported for a copy, which starts as a single node; add others with firn serve --join", o.nodes)
	case strings.TrimRight(o.bucket.URL, "/") == strings.TrimRight(o.from.backup, "/"):
		return usage("--bucket is the same as --from, but a copy must not write to the original's backups; use a different prefix, or omit --bucket")
	}
	o.nodes = 1
	if !f.Changed("dir") {
		o.dir = copyDir
	}
	o.from.restore.from.Endpoint, o.from.restore.from.KeyFile = o.bucket.Endpoint, o.bucket.KeyFile
	return flags.CheckDirectoryOrURL(cmd, o.from.backup)
}

// nodeFlags returns the flags without those that only --from uses.
func (o *upOptions) nodeFlags(all *pflag.FlagSet) *pflag.FlagSet {
	if o.bucket.URL != "" || !bucket.IsURL(o.from.backup) {
		return all
	}
	rest := pflag.NewFlagSet("", pflag.ContinueOnError)
	all.VisitAll(func(flag *pflag.Flag) {
		if flag.Name != "bucket-endpoint" && flag.Name != "bucket-key" {
			rest.AddFlag(flag)
		}
	})
	return rest
}

// source returns the content of [copyFile].
func (u *upFrom) source() (_ string, err error) {
	name := strings.TrimRight(u.backup, "/")
	if !bucket.IsURL(u.backup) {
		name, err = filepath.Abs(u.backup)
	}
	return strings.Join(append([]string{"--from", shell.Quote(name)}, u.chosen()...), " "), err
}

// copyOnce restores the first node of a new directory. It accepts a directory that the same flags have made.
func (u *upFrom) copyOnce(s *session, dir string) error {
	source, err := u.source()
	if err != nil {
		return err
	}
	marker, node := filepath.Join(dir, copyFile), filepath.Join(dir, local.NodeID(0))
	if _, err := os.Stat(node); err == nil {
		if made, err := os.ReadFile(marker); err == nil {
			return s.continueCopy(dir, string(made), source)
		}
	}
	if err := target.CheckFinished(dir); err != nil {
		return err
	}
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	for _, e := range entries {
		isEmptyNode := e.Name() == local.NodeID(0) && server.CheckRestore(node) == nil
		if !isEmptyNode && !dirkind.IsIncidental(e.Name()) && e.Name() != local.NodeID(0)+dirkind.Restoring {
			return usage("%s holds other data (%s), and a copy needs a directory of its own; choose another --dir, or --temp", dir, e.Name())
		}
	}
	u.restore.to, u.restore.copy = node, true
	plan, err := u.restore.plan(s, u.backup)
	if err != nil {
		return err
	}
	done, err := plan.Run(s.ctx)
	if err != nil {
		return err
	}
	s.noteReached(plan, &done.Store)
	u.restore.noteErasures(s, plan)
	s.noteRevocations(done.Store.Revocations)
	s.noteGroupsAhead(&done.Store)
	s.noteCopy(&done.Store)
	return os.WriteFile(marker, []byte(source), 0o600)
}

func (s *session) continueCopy(dir, made, wanted string) error {
	if made != wanted {
		return usage("%s contains a copy that was made with %.500s; use the same flags, remove the directory, or choose another --dir", dir, made)
	}
	fmt.Fprintf(s.err, "continuing with the copy in %s; the backup is not read again, nor are its erasures. For a fresh copy, remove that directory, or use --temp\n", dir)
	return nil
}
