package proof

import (
	"crypto/rand"
	"errors"
	"fmt"
	"os"

	"github.com/cockroachdb/pebble/v2/vfs"
	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/dirkind"
	"github.com/firndb/firn/internal/diskfs"
	"github.com/firndb/firn/internal/shell"
)

// Directory is an auditor's directory.
type Directory struct {
	FS   vfs.FS
	Path string
}

func (d Directory) damaged(format string, args ...any) error {
	return firn.Errorf(firn.ErrDamaged, "the directory %s is corrupt or was changed: %s. This says nothing about the store", d.Path, fmt.Sprintf(format, args...))
}

func (d Directory) errNoPrivate(name string) error {
	return firn.Errorf(firn.ErrNotFound, "%s has no %s; without the private files, no event can be sealed, compared or proved", d.Path, name)
}

// command returns a command line for this directory, as a hint.
func (d Directory) command(verb string, flags ...string) string {
	return shell.Command(append([]string{"proof", verb, d.Path}, flags...))
}

// Create makes the directory with a new key and an empty tree, and returns the public key. If it
// has a predecessor, that directory's checkpoint is the first entry.
func (d Directory) Create(name string, predecessor *Directory) (publicKey string, err error) {
	if err := checkName(name); err != nil {
		return "", err
	}
	var earlier Checkpoint
	if predecessor != nil {
		if earlier, _, err = predecessor.checkpoint(); err != nil {
			return "", err
		}
	}
	if earlier.Name == name {
		return "", firn.Errorf(firn.ErrInvalid, "%s already has the name %s, and each tree needs its own; use another, such as %s/2", predecessor.Path, name, name)
	}
	if err := d.makeEmpty(); err != nil {
		return "", err
	}
	if publicKey, err = d.writeKeys(name); err != nil {
		return "", err
	}
	w, err := d.openWriter()
	if err != nil {
		return "", err
	}
	defer w.Close()
	if predecessor == nil {
		return publicKey, nil
	}
	w.appendMarker(entry{kind: kindPredecessor, checkpoint: earlier.signed})
	return publicKey, w.commit()
}

func (d Directory) makeEmpty() error {
	if err := diskfs.MakeDir(d.FS, d.Path); err != nil {
		return err
	}
	names, err := d.FS.List(d.Path)
	if err != nil {
		return err
	}
	for _, name := range names {
		if !dirkind.IsIncidental(name) {
			return firn.Errorf(firn.ErrAlreadyExists, "the directory %s is not empty: it contains %s; use a new or empty directory", d.Path, name)
		}
	}
	return diskfs.MakeDir(d.FS, d.file(privateDir))
}

// writeKeys writes the files of an empty directory. The public key is the last: it makes the
// directory one of proofs.
func (d Directory) writeKeys(name string) (publicKey string, err error) {
	privateKey, publicKey, err := note.GenerateKey(rand.Reader, name)
	if err != nil {
		return "", err
	}
	emptyRoot, err := tlog.TreeHash(0, nil)
	if err != nil {
		return "", err
	}
	for _, f := range []struct{ name, text string }{
		{privateKeyFile, privateKey + "\n"},
		{saltsFile, ""},
		{stateFile, state{tree: tlog.Tree{Hash: emptyRoot}}.String()},
		{publicKeyFile, publicKey + "\n"},
	} {
		if err := d.replaceFile(f.name, []byte(f.text)); err != nil {
			return "", err
		}
	}
	return publicKey, nil
}

func (d Directory) publicKey() (note.Verifier, error) {
	text, err := d.readFile(publicKeyFile)
	if errors.Is(err, os.ErrNotExist) {
		return nil, firn.Errorf(firn.ErrNotFound, "%s is not a proof directory: it has no %s. To create one: %s", d.Path, publicKeyFile, d.command("create", "--name", "NAME"))
	}
	if err != nil {
		return nil, err
	}
	key, err := ParseKey(text)
	if err != nil {
		return nil, d.damaged("%s: %v", publicKeyFile, err)
	}
	return key, nil
}

// errUnpublished is why a directory has no checkpoint.
var errUnpublished = errors.New(checkpointFile + " is missing")

// checkpoint returns the newest checkpoint, and the key that has signed it.
func (d Directory) checkpoint() (Checkpoint, note.Verifier, error) {
	key, err := d.publicKey()
	if err != nil {
		return Checkpoint{}, nil, err
	}
	signed, err := d.readFile(checkpointFile)
	if errors.Is(err, os.ErrNotExist) {
		return Checkpoint{}, key, fmt.Errorf("%s: %w; to sign it again: %s", d.Path, errUnpublished, d.command("seal"))
	}
	if err != nil {
		return Checkpoint{}, nil, err
	}
	checkpoint, err := parseCheckpoint(normalizeLines(signed), key)
	if err != nil {
		return Checkpoint{}, nil, d.damaged("%s: %v", checkpointFile, err)
	}
	return checkpoint, key, nil
}

// reader reads the directory as of its newest checkpoint. It needs no lock.
type reader struct {
	*sealedLog
	checkpoint Checkpoint
	key        note.Verifier
}

func (d Directory) openReader() (*reader, error) {
	checkpoint, key, err := d.checkpoint()
	if err != nil {
		return nil, err
	}
	t, err := openTree(d, checkpoint.Tree)
	if err != nil {
		return nil, err
	}
	log, err := openLog(d, t, false)
	if err != nil {
		return nil, err
	}
	return &reader{sealedLog: log, checkpoint: checkpoint, key: key}, nil
}
