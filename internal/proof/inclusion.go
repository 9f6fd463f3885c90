package proof

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/codec"
)

// An inclusion proof is in the format c2sp.org/tlog-proof. Its extra data is:
//
//	entry, with its length · salt, 16 bytes · identity · content
const proofHeader = "c2sp.org/tlog-proof@v1"

// ProofBytesMax is above the size of the largest event's proof.
const ProofBytesMax = 4 * firn.EventBytesMax

// Prove returns the inclusion proof of an event in the newest checkpoint. It contains the event.
func (d Directory) Prove(ctx context.Context, db firn.Store, stream string, revision firn.Revision) ([]byte, error) {
	r, err := d.openReader()
	if err != nil {
		return nil, err
	}
	defer r.Close()
	e, err := readRevision(ctx, db, stream, revision)
	if err != nil {
		return nil, err
	}
	name := fmt.Sprintf("revision %d of the stream %q, at position %d,", revision, stream, e.Position)
	if e.Position > r.through {
		return nil, firn.Errorf(firn.ErrNotFound, "%s is not sealed yet; try again after the next seal: %s", name, d.command("seal"))
	}
	sealed, ok, err := r.eventAt(e.Position)
	if err != nil {
		return nil, err
	}
	f := new(fingerprinter).of(&e)
	switch differs := sealed.compare(&f); {
	case !ok:
		return nil, firn.Errorf(firn.ErrDamaged, "%s was not in the store when that position was sealed; see %s", name, d.command("check"))
	case e.Erased && differs.onlyContent():
		return nil, firn.Errorf(firn.ErrDamaged, "%s is marked as erased, and is not what was sealed. If the erasure came after the last seal, first run: %s", name, d.command("seal"))
	case differs != 0:
		return nil, firn.Errorf(firn.ErrDamaged, "%s is not what was sealed: %v; see %s", name, differs, d.command("check"))
	}
	path, err := tlog.ProveRecord(r.tree.size, sealed.index, r.tree)
	if err != nil {
		return nil, err
	}
	extra := append(codec.AppendBytes(nil, sealed.appendTo(nil)), sealed.salt[:]...)
	extra = appendContent(appendIdentity(extra, &e), &e)
	text := fmt.Appendf(nil, "%s\nextra %s\nindex %d\n", proofHeader, base64.StdEncoding.EncodeToString(extra), sealed.index)
	for _, hash := range path {
		text = fmt.Appendln(text, hash)
	}
	return append(append(text, '\n'), r.checkpoint.signed...), nil
}

// readRevision reads as of the event itself, so it also finds one that is deleted or has expired.
func readRevision(ctx context.Context, db firn.Store, stream string, revision firn.Revision) (firn.Event, error) {
	at := firn.RevisionPoint(revision)
	for e, err := range db.Read(ctx, firn.Query{Stream: stream, From: at, Bound: at, Limit: 1, Raw: true}) {
		if errors.Is(err, firn.ErrTombstoned) {
			return e, firn.Errorf(firn.ErrTombstoned, "the stream %q is tombstoned or erased, so none of its events can be proved any longer", stream)
		}
		if err != nil || e.Stream == stream && e.Revision == revision {
			return e, err
		}
	}
	return firn.Event{}, firn.Errorf(firn.ErrNotFound, "the stream %q has no revision %d: it was removed, or never written", stream, revision)
}

// Verify checks an inclusion proof, and returns its event and its checkpoint. The error is an
// ErrInvalid if the text is no proof, and an ErrDamaged if it does not prove its event.
func Verify(text []byte, key note.Verifier) (firn.Event, Checkpoint, error) {
	p, err := parseProof(normalizeLines(text))
	if err != nil {
		return firn.Event{}, Checkpoint{}, err
	}
	checkpoint, err := parseCheckpoint(p.checkpoint, key)
	if err != nil {
		return firn.Event{}, Checkpoint{}, err
	}
	r := codec.Reader{Rest: p.extra}
	leaf := r.Bytes()
	if tlog.CheckRecord(p.path, checkpoint.Tree.N, checkpoint.Tree.Hash, p.index, tlog.RecordHash(leaf)) != nil {
		return firn.Event{}, Checkpoint{}, firn.Errorf(firn.ErrDamaged, "the proof is invalid: its entry is not in the signed tree")
	}
	// The entry is authentic now. The salt and the event are not, until they give its hashes.
	sealed, ok := sealedEvent{hasSalt: true}, false
	sealed.entry, ok = parseEntry(leaf)
	copy(sealed.salt[:], r.Take(saltBytes))
	e := readEvent(&r, sealed.event)
	if f := new(fingerprinter).of(&e); !ok || !sealed.hasEvent() || !r.Done() || sealed.compare(&f) != 0 {
		return firn.Event{}, Checkpoint{}, firn.Errorf(firn.ErrDamaged, "the proof is invalid: its event is not the one that was sealed")
	}
	return e, checkpoint, nil
}

type inclusionProof struct {
	extra      []byte
	index      int64
	path       tlog.RecordProof
	checkpoint []byte
}

func parseProof(text []byte) (p inclusionProof, err error) {
	head, checkpoint, complete := bytes.Cut(text, []byte("\n\n"))
	lines := strings.Split(string(head), "\n")
	if lines[0] != proofHeader {
		return p, firn.Errorf(firn.ErrInvalid, "it begins with %.40q, but a proof begins with %s; create one with firn proof event", lines[0], proofHeader)
	}
	if !complete || len(lines) < 3 {
		return p, firn.Errorf(firn.ErrInvalid, "the proof is incomplete: it needs the lines extra and index, the hashes, an empty line, and a checkpoint")
	}
	badLine := func(i int, want string) error {
		return firn.Errorf(firn.ErrInvalid, "line %d of the proof, %.40q, is not %s; were its lines wrapped or edited?", i+1, lines[i], want)
	}
	extra, hasExtra := strings.CutPrefix(lines[1], "extra ")
	if p.extra, err = base64.StdEncoding.Strict().DecodeString(extra); err != nil || !hasExtra {
		return p, badLine(1, "extra and the event in base64")
	}
	index, hasIndex := strings.CutPrefix(lines[2], "index ")
	var isNumber bool
	if p.index, isNumber = parseIndex(index); !isNumber || !hasIndex {
		return p, badLine(2, "index and a number")
	}
	for i := 3; i < len(lines); i++ {
		hash, err := tlog.ParseHash(lines[i])
		if err != nil {
			return p, badLine(i, "a hash in base64")
		}
		p.path = append(p.path, hash)
	}
	p.checkpoint = checkpoint
	return p, nil
}

// checkpointIn returns the checkpoint of a text that is one, or is an inclusion proof.
func checkpointIn(text []byte) []byte {
	text = normalizeLines(text)
	if p, err := parseProof(text); err == nil {
		return p.checkpoint
	}
	return text
}
