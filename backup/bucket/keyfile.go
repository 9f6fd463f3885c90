package bucket

import (
	"io"
	"os"
	"strings"

	"filippo.io/age"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/firndb/firn"
)

const (
	textBytesMax = 1 << 20
	makeKey      = "make one with `age-keygen -o FILE`"
)

// readKeys returns the identities of a key file, and the recipient of the first. It takes what
// editors and PowerShell add: a byte order mark, UTF-16, CRLF and spaces. No error quotes the file.
func readKeys(file string) ([]age.Identity, age.Recipient, error) {
	if strings.Contains(strings.ToUpper(file), "AGE-SECRET-KEY-") {
		return nil, nil, firn.Errorf(firn.ErrInvalid, "--bucket-key takes the path of a key file, not the key itself")
	}
	text, err := readText(file)
	if err != nil {
		return nil, nil, firn.Errorf(firn.ErrInvalid, "cannot read the bucket's key: %v", err)
	}
	var identities []age.Identity
	var first age.Recipient
	for i, line := range strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text), "\n") {
		line, _, _ = strings.Cut(line, "#")
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		identity, recipient := parseKey(line)
		if identity == nil {
			return nil, nil, firn.Errorf(firn.ErrInvalid, "line %d of the key file %s %s", i+1, file, whyNoKey(line))
		}
		if identities = append(identities, identity); first == nil {
			first = recipient
		}
	}
	if first == nil {
		return nil, nil, firn.Errorf(firn.ErrInvalid, "the key file %s holds no key; %s", file, makeKey)
	}
	return identities, first, nil
}

func readText(file string) (string, error) {
	f, err := os.Open(file)
	if err != nil {
		return "", err
	}
	defer f.Close()
	text, err := io.ReadAll(transform.NewReader(io.LimitReader(f, textBytesMax), unicode.BOMOverride(transform.Nop)))
	return string(text), err
}

func parseKey(line string) (age.Identity, age.Recipient) {
	if key, err := age.ParseX25519Identity(line); err == nil {
		return key, key.Recipient()
	}
	if key, err := age.ParseHybridIdentity(line); err == nil {
		return key, key.Recipient()
	}
	return nil, nil
}

func whyNoKey(line string) string {
	switch {
	case strings.HasPrefix(line, "age1"):
		return "is a public key; Firn also reads the bucket, and needs the line that begins with AGE-SECRET-KEY-"
	case strings.HasPrefix(line, "AGE-SECRET-KEY-"):
		return "is an incomplete or mistyped key; copy it again, one key per line"
	case strings.HasPrefix(line, "age-encryption.org/"), strings.HasPrefix(line, "-----BEGIN AGE"):
		return "begins an encrypted file; decrypt it with `age -d` first"
	}
	return "is not a key that begins with AGE-SECRET-KEY- (SSH keys, plugins and passphrases are not supported); " + makeKey
}
