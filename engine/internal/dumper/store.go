package dumper

import (
	"bytes"
	"context"
	"errors"
	"os"
	"slices"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/internal/groups"
	"github.com/firndb/firn/engine/internal/image"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/engine/internal/pebbledb"
	"github.com/firndb/firn/engine/internal/snapshots"
	"github.com/firndb/firn/engine/record"
	"github.com/firndb/firn/internal/dump"
)

// Options select what Dump prints.
type Options struct {
	FS   vfs.FS // nil: vfs.Default
	From []byte // the first key; nil: all
	Keys []byte // the prefixes of the keys to print; nil: all
	Max  int    // maximum number of bytes of a payload; the rest is cut off
}

// Store prints every key of the store in an engine's directory. Nobody else may
// use the store, and Dump does not change it. For a key that cannot be read, it
// prints a line with the reason and continues. The error is that of print, or
// ErrDamaged if the store cannot be opened.
func Store(ctx context.Context, dir string, o Options, print func(*dump.Line) error) error {
	if o.FS == nil {
		o.FS = vfs.Default
	}
	data, err := image.ReadableDir(o.FS, dir)
	if err != nil { // the waiting image is incomplete
		data = o.FS.PathJoin(dir, image.DataDir)
	}
	if _, err := o.FS.Stat(data); errors.Is(err, os.ErrNotExist) {
		return firn.Errorf(firn.ErrDamaged, "the directory %s of the store is missing", data)
	}
	db, err := pebbledb.OpenCopy(o.FS, data)
	if err != nil {
		return err
	}
	defer db.Close()
	d := newPrinter(o.Max)
	return pebbledb.Walk(db, o.From, func(key, value []byte) error {
		if err := ctx.Err(); err != nil {
			return err
		}
		if o.Keys != nil && (len(key) == 0 || !slices.Contains(o.Keys, key[0])) {
			return nil
		}
		return print(d.line(key, value))
	}, func(after []byte, reason error) error {
		return print(&dump.Line{Part: dumpPart, Kind: "unreadable", Damage: "what lies behind this key: " + pebbledb.DamageDetails(reason), Key: bytes.Clone(after)})
	})
}

// dumpPart is the first field of all lines.
const dumpPart = "engine"

// printer converts keys and values to lines.
type printer struct {
	max     int
	shows   map[byte]show // by the first byte of the key
	decoder record.Decoder
}

// line returns the line for a key and its value. If the value is damaged, the
// line has only the key and the reason.
func (d *printer) line(key, value []byte) *dump.Line {
	l := &dump.Line{Part: dumpPart, Key: bytes.Clone(key)}
	prefix, ok := keys.FindPrefix(key[0])
	if !ok {
		l.Kind, l.Damage = "unknown", "no key of this release begins so"
		return l
	}
	l.Kind = prefix.Name
	if err := d.shows[prefix.Byte](l, key, value); err != nil {
		return &dump.Line{Part: dumpPart, Kind: prefix.Name, Key: l.Key, Damage: err.Error()}
	}
	return l
}

// show adds the fields of a key and its value to a line.
type show func(l *dump.Line, key, value []byte) error

func newPrinter(max int) *printer {
	d := &printer{max: max}
	d.shows = map[byte]show{
		keys.PrefixEvent:     d.event,
		keys.PrefixIndex:     d.index,
		keys.PrefixLayer:     d.layer,
		keys.PrefixLife:      d.life,
		keys.PrefixChunk:     d.chunk,
		keys.PrefixIDs:       d.ids,
		keys.PrefixTerm:      d.postings,
		keys.PrefixIndexed:   d.indexed,
		keys.PrefixRemoved:   d.removed,
		keys.PrefixMeta:      d.meta,
		keys.PrefixDefined:   d.definition,
		keys.PrefixSchedule:  d.schedule,
		keys.PrefixErased:    d.erased,
		keys.PrefixOutline:   outline,
		keys.PrefixObject:    objectKey,
		keys.PrefixGroup:     groups.Dump,
		keys.PrefixSnapshots: snapshots.DumpList,
		keys.PrefixSnapshot:  d.snapshot,
	}
	return d
}

func (d *printer) snapshot(l *dump.Line, key, value []byte) error {
	return snapshots.Dump(l, key, value, d.max)
}
