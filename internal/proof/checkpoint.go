package proof

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"github.com/firndb/firn"
)

// Checkpoint is a signed size and root hash of the tree, in the format c2sp.org/tlog-checkpoint.
type Checkpoint struct {
	Name string
	Tree tlog.Tree

	signed []byte
}

const nameBytesMax = 255

var (
	namePattern = regexp.MustCompile(`^[\w.~/:@-]+$`)
	keyPattern  = regexp.MustCompile(`[\w.~/:@-]+\+[0-9a-f]{8}\+[A-Za-z0-9+/]{44}`)
)

func checkName(name string) error {
	if !namePattern.MatchString(name) || len(name) > nameBytesMax {
		return firn.Errorf(firn.ErrInvalid, "%.64q is not a valid name; use up to %d ASCII letters, digits and . _ ~ / : @ -, as in shop.example/firn", name, nameBytesMax)
	}
	return nil
}

// IsKey reports whether text is a key, and not the path of a file.
func IsKey(text string) bool { return keyPattern.MatchString(text) }

// ParseKey finds the public key in a text, which may also be what "firn proof create" has printed.
func ParseKey(text []byte) (note.Verifier, error) {
	if bytes.Contains(text, []byte("PRIVATE+KEY+")) {
		return nil, firn.Errorf(firn.ErrInvalid, "it is the private key, which must stay in its directory; use the public key, %s", publicKeyFile)
	}
	found := keyPattern.FindAll(text, 2)
	if len(found) != 1 {
		return nil, firn.Errorf(firn.ErrInvalid, "it must have one public key of the form NAME+HASH+KEY; the directory has it in %s", publicKeyFile)
	}
	key, err := note.NewVerifier(string(found[0]))
	if err != nil {
		return nil, firn.Errorf(firn.ErrInvalid, "the public key %.80q was changed or truncated: %v", found[0], err)
	}
	return key, nil
}

func signCheckpoint(tree tlog.Tree, signer note.Signer) ([]byte, error) {
	return note.Sign(&note.Note{Text: fmt.Sprintf("%s\n%d\n%s\n", signer.Name(), tree.N, tree.Hash)}, signer)
}

// parseCheckpoint verifies a checkpoint's signature. The error is an ErrInvalid if the text is no
// checkpoint, and an ErrDamaged if the key has not signed it.
func parseCheckpoint(signed []byte, key note.Verifier) (Checkpoint, error) {
	opened, err := note.Open(signed, note.VerifierList(key))
	if other, ok := errors.AsType[*note.UnverifiedNoteError](err); ok {
		by := other.Note.UnverifiedSigs[0]
		return Checkpoint{}, firn.Errorf(firn.ErrDamaged, "the checkpoint is signed by the key %.255s+%08x, and not by %s+%08x; is it from another directory?", by.Name, by.Hash, key.Name(), key.KeyHash())
	}
	if _, forged := errors.AsType[*note.InvalidSignatureError](err); forged {
		return Checkpoint{}, firn.Errorf(firn.ErrDamaged, "the checkpoint does not match its signature, so it was changed after it was signed")
	}
	if err != nil {
		return Checkpoint{}, errNoCheckpoint
	}
	lines := strings.Split(opened.Text, "\n")
	if len(lines) < 4 || lines[0] != key.Name() {
		return Checkpoint{}, errNoCheckpoint
	}
	tree, ok := parseTree(lines[1], lines[2])
	if !ok {
		return Checkpoint{}, errNoCheckpoint
	}
	return Checkpoint{Name: key.Name(), Tree: tree, signed: signed}, nil
}

var errNoCheckpoint = firn.Errorf(firn.ErrInvalid, "it has no signed checkpoint: a name, a size, a root hash, an empty line, and a signature that begins with “— ”, in UTF-8")

func parseTree(size, root string) (_ tlog.Tree, ok bool) {
	n, ok := parseIndex(size)
	hash, err := tlog.ParseHash(root)
	return tlog.Tree{N: n, Hash: hash}, ok && err == nil
}

// parseIndex reads a decimal without sign or leading zeros. Up to 62 bits, tlog cannot overflow.
func parseIndex(text string) (_ int64, ok bool) {
	n, err := strconv.ParseUint(text, 10, 62)
	return int64(n), err == nil && strconv.FormatUint(n, 10) == text
}

// normalizeLines undoes what editors and mail do to a text: other line endings, and blanks or
// empty lines around it.
func normalizeLines(text []byte) []byte {
	var out []byte
	text = bytes.ReplaceAll(bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n")), []byte("\r"), []byte("\n"))
	for line := range bytes.Lines(bytes.TrimSpace(text)) {
		out = append(append(out, bytes.TrimSpace(line)...), '\n')
	}
	return out
}
