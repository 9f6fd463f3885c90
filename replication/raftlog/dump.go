package raftlog

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"unicode/utf8"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/hashicorp/raft"

	"github.com/firndb/firn/internal/dump"
)

// Dump prints the records of a log in the order in which they were written,
// starting with the entry of an index. Nobody else may use the log, and Dump
// does not change it. For a part that cannot be read, it prints a line with the
// reason and continues. It calls command for each command, after the entry's
// line. The error is that of print or command, or the reason why the log cannot
// be opened ([firn.ErrDamaged], [firn.ErrUnavailable]).
func Dump(ctx context.Context, dir string, fs vfs.FS, from uint64, print func(*dump.Line) error, command func(index uint64, data []byte) error) (err error) {
	l, err := newLog(dir, Options{FS: fs, ReadOnly: true, OnFatal: func(error) {}})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, l.shut()) }()
	numbers, _, err := l.list()
	if err != nil {
		return l.word(err)
	}
	if len(numbers) == 0 {
		return l.damaged("there is none in its directory")
	}
	d := &dumper{ctx: ctx, from: from, print: print, command: command}
	for _, number := range numbers {
		s, err := l.openSegment(number)
		if err != nil {
			if err := d.unreadable(number, 0, err); err != nil {
				return err
			}
			continue
		}
		l.segments = append(l.segments, s)
		if err := d.segment(s); err != nil {
			return err
		}
	}
	return nil
}

type dumper struct {
	ctx     context.Context
	from    uint64
	begun   bool // the first of these entries was found
	print   func(*dump.Line) error
	command func(index uint64, data []byte) error
}

func (d *dumper) unreadable(number uint64, at int64, reason error) error {
	return d.print(&dump.Line{Part: dumpPart, Kind: "unreadable", Damage: fmt.Sprintf("%s, at %d: %v", segmentName(number), at, reason)})
}

// segment prints a segment. Of a damaged frame it prints the readable records.
// Bytes after the last valid frame are not reported as damage, because they may
// be from an earlier use of the file.
func (d *dumper) segment(s *segment) error {
	r, err := newReader(s.file, s.mark)
	if err != nil {
		return d.unreadable(s.number, 0, err)
	}
	for at := int64(firstFrame); ; {
		if err := d.ctx.Err(); err != nil {
			return err
		}
		_, records, next, err := r.frame(at)
		if err != nil {
			return d.unreadable(s.number, at, err)
		}
		if next == 0 {
			found, ok, err := r.find(at)
			if err != nil || !ok {
				return err
			}
			if err := d.unreadable(s.number, at, errCRC); err != nil {
				return err
			}
			if records, err = r.read(at+frameHeader, found-at-frameHeader); err != nil {
				return err
			}
			next = found
		}
		err = eachRecord(records, func(key, value []byte, _, _ int) error { return d.record(key, value) })
		if err != nil && !errors.Is(err, errShort) && !errors.Is(err, errLengths) { // as far as the records can be separated
			return err
		}
		at = next
	}
}

func (d *dumper) record(key, value []byte) error {
	later := key[0] == prefixEntry && bytes.Compare(key, entryKey(d.from)) >= 0
	if d.begun = d.begun || later || d.from == 0; !d.begun || key[0] == prefixEntry && !later {
		return nil
	}
	line := &dump.Line{Part: dumpPart, Key: bytes.Clone(key)}
	var e raft.Log
	if err := dumped(line, key, value, &e); err != nil {
		line.Damage = err.Error()
	}
	if err := d.print(line); err != nil || line.Damage != "" || e.Type != raft.LogCommand || e.Index == 0 {
		return err
	}
	return d.command(e.Index, e.Data)
}

const dumpPart = "raft"

// dumped fills a line with the content of a record.
func dumped(line *dump.Line, key, value []byte, e *raft.Log) error {
	switch key[0] {
	case prefixEntry:
		line.Kind = "entry"
		if len(key) != entryKeyBytes {
			return errLengths
		}
		line.Uint("index", binary.BigEndian.Uint64(key[1:]))
		if err := getEntry(key, value, e); err != nil {
			return err
		}
		line.Uint("term", e.Term)
		line.Text("type", entryType(e.Type))
		line.Time("appended", e.AppendedAt)
		line.Uint("bytes", uint64(len(e.Data)))
		if e.Type == raft.LogConfiguration {
			return configuration(line, e.Data)
		}
		return nil
	case prefixBegin:
		line.Kind = "begin"
		b, err := parseBeginning(value)
		line.Uint("first", b.first)
		line.Uint("last", b.last)
		return err
	case prefixRemoved:
		line.Kind = "removed"
		min, max, err := parseRemoved(value)
		line.Uint("first", min)
		line.Uint("last", max)
		return err
	case prefixRecord:
		line.Kind = string(key[1:])
	case prefixStable:
		line.Kind = "stable"
		line.Text("name", string(key[1:]))
	default:
		line.Kind = "unknown"
		return errors.New("unrecognised key prefix")
	}
	if len(value) == 0 {
		line.Flag("removed", true)
		return nil
	}
	payload, err := unseal(key, value)
	if err != nil {
		return err
	}
	if key[0] == prefixRecord {
		meta, err := parseRecord(payload)
		if err != nil {
			return err
		}
		line.Uint("index", meta.Index)
		line.Uint("term", meta.Term)
		line.Uint("configuration_index", meta.ConfigurationIndex)
		members(line, meta.Configuration)
		return nil
	}
	switch {
	case len(payload) == 8 && payload[0] == 0: // terms
		line.Uint("value", binary.BigEndian.Uint64(payload))
	case utf8.Valid(payload):
		line.Text("value", string(payload))
	default:
		line.Hex("value", payload)
	}
	return nil
}

// configuration prints an entry's configuration. It recovers from a panic,
// because the library panics for invalid data.
func configuration(line *dump.Line, data []byte) (err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("%v", p)
		}
	}()
	members(line, raft.DecodeConfiguration(data))
	return nil
}

func members(line *dump.Line, c raft.Configuration) {
	list := make([]string, len(c.Servers))
	for i, s := range c.Servers {
		list[i] = fmt.Sprintf("%s=%s %s", s.ID, s.Address, s.Suffrage)
	}
	line.Texts("members", list)
}

func entryType(t raft.LogType) string {
	switch t {
	case raft.LogCommand:
		return "command"
	case raft.LogNoop:
		return "no-op"
	case raft.LogBarrier:
		return "barrier"
	case raft.LogConfiguration:
		return "configuration"
	}
	return fmt.Sprint(uint8(t))
}
