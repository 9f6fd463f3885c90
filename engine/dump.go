package engine

import (
	"cmp"
	"context"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn/engine/internal/dumper"
	"github.com/firndb/firn/engine/internal/hashindex"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/store"
	"github.com/firndb/firn/internal/dump"
)

// DumpOptions select what Dump prints.
type DumpOptions = dumper.Options

// Dump prints every key of a store that nobody uses, then its index files. See [dumper.Store].
func Dump(ctx context.Context, dir string, o DumpOptions, print func(*dump.Line) error) error {
	if err := dumper.Store(ctx, dir, o, print); err != nil || o.From != nil || o.Keys != nil {
		return err
	}
	fs := cmp.Or(o.FS, vfs.Default)
	return hashindex.Dump(fs, fs.PathJoin(dir, store.IDIndexDir), print)
}

// DumpEntry prints the content of a Raft entry. See [dumper.Entry].
func DumpEntry(data []byte, max int, head func(kind string) *dump.Line, print func(*dump.Line) error) error {
	return dumper.Entry(data, max, head, print)
}

// KeyPrefixes returns the letters that keys begin with, for [DumpOptions].
func KeyPrefixes() string {
	var letters []byte
	for _, p := range keys.Prefixes {
		letters = append(letters, p.Byte)
	}
	return string(letters)
}
