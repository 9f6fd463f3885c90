package proof

import (
	"errors"
	"io"
	"os"
	"slices"
	"strings"

	"golang.org/x/mod/sumdb/note"

	"github.com/firndb/firn"
)

// writer appends entries. It holds the directory's lock. After an error it can only be closed.
type writer struct {
	dir    Directory
	lock   io.Closer
	signer note.Signer

	committed  *sealedLog // without the entries since the last commit
	checkpoint Checkpoint // of those

	tiles   *treeWriter
	through firn.Position
	history firn.ID
}

func (d Directory) openWriter() (*writer, error) {
	if _, err := d.publicKey(); err != nil {
		return nil, err
	}
	lock, err := d.FS.Lock(d.file(lockFile))
	if errors.Is(err, os.ErrNotExist) {
		return nil, d.errNoPrivate(privateDir)
	}
	if _, isFileError := errors.AsType[*os.PathError](err); isFileError {
		return nil, err
	}
	if err != nil {
		return nil, firn.Errorf(firn.ErrBusy, "another command is sealing %s", d.Path)
	}
	w := &writer{dir: d, lock: lock}
	if err := w.recover(); err != nil {
		w.Close()
		return nil, err
	}
	return w, nil
}

// recover verifies the end of the tree, and signs it if the last sealer was killed before that.
func (w *writer) recover() error {
	published, key, err := w.dir.checkpoint()
	isPublished := err == nil
	if !isPublished && !errors.Is(err, errUnpublished) {
		return err
	}
	if err := w.loadSigner(key); err != nil {
		return err
	}
	decided, err := w.dir.readState()
	if err != nil {
		return err
	}
	t, err := openTree(w.dir, decided.tree)
	if err != nil {
		return err
	}
	if isPublished {
		if ok, err := t.extends(published.Tree); err != nil {
			return err
		} else if !ok {
			return w.dir.damaged("%s does not continue the checkpoint; were they copied at different times?", stateFile)
		}
	}
	if w.committed, err = openLog(w.dir, t, true); err != nil {
		return err
	}
	w.checkpoint, w.tiles, w.through, w.history = published, t.extend(), w.committed.through, decided.history
	if published.Tree == decided.tree {
		return nil
	}
	return w.decideAndSign(decided) // again: the state may not be durable yet
}

func (w *writer) loadSigner(key note.Verifier) error {
	text, err := w.dir.readFile(privateKeyFile)
	if err != nil {
		return err
	}
	signer, err := note.NewSigner(strings.TrimSpace(string(text)))
	if err != nil || signer.Name() != key.Name() || signer.KeyHash() != key.KeyHash() {
		return w.dir.damaged("%s is not the private key of %s", privateKeyFile, publicKeyFile)
	}
	w.signer = signer
	return nil
}

func (w *writer) Close() {
	if w.committed != nil {
		w.tiles.abandon()
		w.committed.Close()
	}
	w.lock.Close()
}

func (w *writer) salts() *salts { return w.committed.salts }

// appendMarker appends an entry that seals no position.
func (w *writer) appendMarker(e entry) {
	e.through = w.through
	w.salts().appendEmpty()
	w.tiles.append(&e)
}

// appendUnseen seals all open positions up to one as unseen.
func (w *writer) appendUnseen(through firn.Position) {
	if through <= w.through {
		return
	}
	w.salts().appendEmpty()
	w.tiles.append(&entry{kind: kindUnseen, first: w.through + 1, through: through})
	w.through = through
}

// appendEvent seals an event. Open positions before it are unseen.
func (w *writer) appendEvent(f *fingerprint) {
	w.appendUnseen(f.position - 1)
	w.through = f.position
	w.appendCommitment(kindEvent, f)
}

// replace seals what an erasure has made of an event, and destroys the salt of what it was.
func (w *writer) replace(was *sealedEvent, f *fingerprint) error {
	index := w.tiles.size
	w.appendCommitment(kindReplacement, f)
	return w.salts().point(was.index, index)
}

func (w *writer) appendCommitment(kind entryKind, f *fingerprint) {
	s := w.salts().appendSalt()
	w.tiles.append(&entry{kind: kind, through: w.through, event: f.place, identity: f.identity, commitment: commit(&s, &f.content)})
}

// commit makes the new entries durable, and publishes their checkpoint. The order is: salts and
// tiles, the state, the checkpoint.
func (w *writer) commit() error {
	if w.tiles.size == w.checkpoint.Tree.N {
		return nil
	}
	if err := w.salts().sync(); err != nil {
		return err
	}
	tree, obsolete, err := w.tiles.sync()
	if err != nil {
		return err
	}
	if err := w.decideAndSign(state{tree: tree, history: w.history}); err != nil {
		return err
	}
	w.committed = &sealedLog{tree: w.tiles.clone(), salts: w.salts(), through: w.through}
	for _, dir := range obsolete {
		if err := w.dir.FS.RemoveAll(w.dir.file(dir)); err != nil {
			return err
		}
	}
	return nil
}

func (w *writer) decideAndSign(s state) error {
	if err := w.dir.replaceFile(stateFile, []byte(s.String())); err != nil {
		return err
	}
	signed, err := signCheckpoint(s.tree, w.signer)
	if err != nil {
		return err
	}
	w.checkpoint = Checkpoint{Name: w.signer.Name(), Tree: s.tree, signed: signed}
	return w.dir.replaceFile(checkpointFile, slices.Clone(signed))
}
