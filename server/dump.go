package server

import (
	"context"
	"errors"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine"
	"github.com/firndb/firn/internal/dump"
	"github.com/firndb/firn/replication/raftlog"
)

// DumpOptions select what [DumpDir] prints.
type DumpOptions struct {
	Engine, Raft bool
	FromKey      []byte // the first key of the store to print; nil: all
	Keys         []byte // print only keys of the store with one of these prefixes; nil: all
	FromIndex    uint64 // the first entry of the log to print
	PayloadMax   int    // bytes to print of each payload
}

// DumpKeys returns the prefixes that [DumpOptions.Keys] can name, one letter each.
func DumpKeys() string { return engine.KeyPrefixes() }

// DumpDir prints the content of the data directory of a stopped node. It
// changes nothing. If the store or the log cannot be opened, it still prints
// the other one, and the error says why (ErrDamaged). Other errors: ErrInvalid
// if the directory does not belong to a node, ErrUnavailable if the node runs,
// and any error that print returns.
func DumpDir(ctx context.Context, dir string, o DumpOptions, print func(*dump.Line) error) error {
	d := &dataDir{fs: vfs.Default, path: dir}
	if err := d.isNode(""); err != nil && !errors.Is(err, firn.ErrDamaged) {
		return err
	}
	lock, err := d.hold("stop the node first, or dump a backup or a copy")
	if err != nil {
		return err
	}
	defer lock.Close()
	var failed error
	if o.Engine {
		err := engine.Dump(ctx, d.sub(engineDir), engine.DumpOptions{FS: d.fs, From: o.FromKey, Keys: o.Keys, Max: o.PayloadMax}, print)
		if failed = damaged("the store", err); failed != nil && !errors.Is(failed, firn.ErrDamaged) {
			return failed
		}
	}
	if o.Raft {
		err := raftlog.Dump(ctx, d.sub(raftDir), d.fs, o.FromIndex, print, func(index uint64, data []byte) error {
			return engine.DumpEntry(data, o.PayloadMax, func(kind string) *dump.Line {
				l := &dump.Line{Part: "raft", Kind: kind}
				l.Uint("index", index)
				return l
			}, print)
		})
		failed = errors.Join(failed, damaged("the Raft log", err))
	}
	return failed
}
