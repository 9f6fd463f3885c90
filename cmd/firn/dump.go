package main

import (
	"encoding/hex"
	"errors"
	"math"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/firndb/firn"
	"github.com/firndb/firn/cmd/firn/internal/escape"
	"github.com/firndb/firn/cmd/firn/internal/flags"
	"github.com/firndb/firn/internal/dump"
	"github.com/firndb/firn/server"
)

type dumpOptions struct {
	engine, raft, whole bool
	keys                []string
	from                string
	limit               uint64
}

// dumpPayloadMax is how many bytes of a payload are shown without --whole.
const dumpPayloadMax = 256

func newDumpCommand(c *console) *cobra.Command {
	var o dumpOptions
	cmd := &cobra.Command{
		Use:   "dump DIR [--engine | --raft] [--from KEY|INDEX]",
		Short: "Print the keys and Raft entries of a stopped node",
		Long: `Print the contents of a stopped node's data directory, without modifying it: first every
key in the store, then every Raft log entry with its commands.

Each item is one line that has the part (engine or raft), the kind of item, name=value
pairs with JSON values, and the key in hexadecimal. The output is text, even when piped,
unless you pass -o json. Payloads are truncated to 256 bytes unless you pass --whole.

A corrupt item is printed as a line with damage="…", and the dump continues with the
next item. The exit status is then 7.

The hashes of users' tokens are omitted, but all other payloads are printed. Protect a
dump as carefully as the node itself.

See the formats that firn docs internals lists for the meaning of each item.`,
		Example: `  firn dump /var/lib/firn/n1 --engine --keys l,m
  firn dump /var/lib/firn/n1 --raft --from 1234 --limit 20
  firn dump /var/lib/firn/n1 --engine --from 6500000000 --whole -o json`,
		Args: flags.DirectoryArg,
		RunE: func(cmd *cobra.Command, words []string) error {
			return c.local(cmd, func(s *session) error { return runDump(s, words[0], &o) })
		},
	}
	f := cmd.Flags()
	f.BoolVar(&o.engine, "engine", false, "print only the store")
	f.BoolVar(&o.raft, "raft", false, "print only the Raft log")
	flags.AddList(f, &o.keys, "keys", "print only the store keys that begin with these letters; see firn docs internals/formats/keys")
	f.StringVar(&o.from, "from", "", "where to start: with --engine, a key in hexadecimal, such as one that firn verify reports; with --raft, a log index")
	f.Uint64Var(&o.limit, "limit", 0, "maximum number of lines to print (default: all)")
	f.BoolVar(&o.whole, "whole", false, "print payloads in full")
	return cmd
}

var errDumpLimit = errors.New("enough")

func runDump(s *session, dir string, o *dumpOptions) error {
	what, err := o.parse()
	if err != nil {
		return err
	}
	asJSON := s.output == "json" // text is for diff and grep, in a pipe too
	if !asJSON {
		s.print.W.Reset(escape.Controls(s.out))
	}
	var line []byte
	printed, faults := uint64(0), uint64(0)
	err = server.DumpDir(s.ctx, dir, what, func(l *dump.Line) error {
		if o.limit > 0 && printed == o.limit {
			return errDumpLimit
		}
		printed++
		if l.Damage != "" {
			faults++
		}
		if line = line[:0]; asJSON {
			line = l.AppendJSON(line)
		} else {
			line = l.AppendText(line)
		}
		_, err := s.print.W.Write(append(line, '\n'))
		return err
	})
	if errors.Is(err, errDumpLimit) {
		err = nil
	}
	if err == nil && faults > 0 {
		err = firn.Errorf(firn.ErrDamaged, "%s cannot be read; look for \"damage\" in what was printed", plural(faults, "item"))
	}
	return err
}

func (o *dumpOptions) parse() (d server.DumpOptions, err error) {
	d = server.DumpOptions{Engine: o.engine, Raft: o.raft, PayloadMax: dumpPayloadMax}
	if o.whole {
		d.PayloadMax = math.MaxInt
	}
	switch {
	case o.engine && o.raft:
		return d, usage("--engine cannot be combined with --raft; omit both to print both")
	case !o.engine && !o.raft && o.from != "":
		return d, usage("--from needs --engine (a key in hexadecimal) or --raft (an index)")
	case o.raft && len(o.keys) > 0:
		return d, usage("--keys applies only to the store, not to the Raft log")
	case o.engine && o.from != "":
		if d.FromKey, err = hex.DecodeString(o.from); err != nil {
			return d, usage("--from %.80q is not a key in hexadecimal", o.from)
		}
	case o.raft && o.from != "":
		if d.FromIndex, err = strconv.ParseUint(o.from, 10, 64); err != nil {
			return d, usage("--from %.80q is not an index", o.from)
		}
	case !o.engine && !o.raft:
		d.Engine, d.Raft = true, len(o.keys) == 0
	}
	for _, k := range o.keys {
		if len(k) != 1 || !strings.Contains(server.DumpKeys(), k) {
			return d, usage("--keys %.80q is not valid; use single letters from %s, as in e,l", strings.Join(o.keys, ","), server.DumpKeys())
		}
		d.Keys = append(d.Keys, k[0])
	}
	return d, nil
}
