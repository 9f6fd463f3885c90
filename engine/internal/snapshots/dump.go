package snapshots

import (
	"bytes"
	"encoding/binary"

	"github.com/firndb/firn"
	"github.com/firndb/firn/engine/command"
	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/internal/dump"
)

// DumpList describes an n key and its value.
func DumpList(l *dump.Line, key, value []byte) error {
	if len(key) < 3 || key[len(key)-1] != keys.NameEnd {
		return keys.DamagedKey(key)
	}
	list, err := ParseList(key, value)
	if err != nil {
		return err
	}
	l.Text("stream", string(key[1:len(key)-1]))
	var folds, versions []string
	var kept []uint64
	for i := range list.Folds {
		folds = append(folds, list.Folds[i].Name)
		versions = append(versions, list.Folds[i].Version.String())
		kept = append(kept, uint64(len(list.Folds[i].Kept)))
	}
	l.Texts("folds", folds)
	l.Texts("versions", versions)
	l.Uints("kept", kept)
	return nil
}

// Dump describes a v key and its value, with at most payloadMax bytes of the state.
func Dump(l *dump.Line, key, value []byte, payloadMax int) error {
	stream, rest, ok := bytes.Cut(key[1:], []byte{keys.NameEnd})
	var version firn.FoldVersion
	if !ok || len(rest) != len(version)+8 {
		return keys.DamagedKey(key)
	}
	state, marks, err := ParseValue(key, value)
	if err != nil {
		return err
	}
	copy(version[:], rest)
	DumpState(l, string(stream), version, binary.BigEndian.Uint64(rest[len(version):]), marks, state, payloadMax)
	return nil
}

// DumpState shows a snapshot.
func DumpState(l *dump.Line, stream string, version firn.FoldVersion, revision uint64, marks command.SnapshotMarks, state []byte, payloadMax int) {
	l.Text("stream", stream)
	l.Text("version", version.String())
	l.Uint("revision", revision)
	l.Flag("partial", marks.Has(command.MarkPartial))
	if marks.Has(command.MarkExact) {
		l.Flag("exact", true)
	}
	if marks.Has(command.MarkCheckedRules | command.MarkCheckedSteps) {
		l.Flag("checked", true)
	}
	if marks.Has(command.MarkRounded) {
		l.Flag("rounded", true)
	}
	if stream == firn.DefinitionsStream {
		state = dump.HideHashes(state)
	}
	l.Payload("state", state, payloadMax)
}
