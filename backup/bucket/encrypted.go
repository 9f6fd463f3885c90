package bucket

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"

	"filippo.io/age"

	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/diskfs"
)

// ageIntro begins every encrypted object.
const ageIntro = "age-encryption.org/v1\n"

// WithKey returns b with every object encrypted for the first key in a file. With "" objects are
// plain. Either way an object of the other sort is refused.
func WithKey(b Bucket, keyFile string) (Bucket, error) {
	k := &keyed{Bucket: b, keyFile: keyFile}
	if keyFile == "" {
		return k, nil
	}
	var err error
	if k.identities, k.recipient, err = readKeys(keyFile); err != nil {
		return nil, err
	}
	return k, nil
}

type keyed struct {
	Bucket
	keyFile    string
	identities []age.Identity
	recipient  age.Recipient // nil: no encryption
	payloads   payloadCache

	acceptsPlain bool
}

func (k *keyed) Put(ctx context.Context, name string, body io.ReaderAt, size int64) error {
	if k.recipient == nil {
		return k.Bucket.Put(ctx, name, body, size)
	}
	// An upload reads its body twice, and the library encrypts differently each time. So the result
	// is kept: beside a body that is a file, and else in memory like the body.
	from, isFile := body.(*os.File)
	if !isFile {
		var sealed bytes.Buffer
		if err := k.encrypt(ctx, &sealed, name, body, size); err != nil {
			return err
		}
		return k.Bucket.Put(ctx, name, bytes.NewReader(sealed.Bytes()), int64(sealed.Len()))
	}
	sealed, err := diskfs.NewScratch(filepath.Dir(from.Name()))
	if err != nil {
		return errEncrypting(name, err)
	}
	defer sealed.Close()
	if err := k.encrypt(ctx, sealed, name, body, size); err != nil {
		return err
	}
	if size, err = sealed.Seek(0, io.SeekCurrent); err != nil {
		return errEncrypting(name, err)
	}
	return k.Bucket.Put(ctx, name, sealed, size)
}

func (k *keyed) encrypt(ctx context.Context, to io.Writer, name string, body io.ReaderAt, size int64) error {
	w, err := age.Encrypt(to, k.recipient)
	if err == nil {
		_, err = io.CopyN(w, &contextReader{ctx, io.NewSectionReader(body, 0, size)}, size)
	}
	if err == nil {
		err = w.Close()
	}
	if err != nil {
		return errEncrypting(name, err)
	}
	return nil
}

func errEncrypting(name string, err error) error {
	return firn.Errorf(firn.ErrUnavailable, "cannot encrypt %s: %v", name, err)
}

func (k *keyed) Get(ctx context.Context, name string) (io.ReadCloser, error) {
	object, err := k.Bucket.Get(ctx, name)
	if err != nil {
		return nil, err
	}
	source := &sourceReader{from: object}
	explain := func(err error) error {
		if source.err != nil {
			return source.err
		}
		if IsKeyError(err) {
			return err
		}
		if known, ok := errors.AsType[*firn.Error](err); ok {
			return known
		}
		return k.errDamaged(name)
	}
	content, err := k.content(name, bufio.NewReader(source))
	if err != nil {
		_ = object.Close()
		return nil, explain(err)
	}
	return &objectReader{content, object, explain}, nil
}

func (k *keyed) errDamaged(name string) error {
	return firn.Errorf(firn.ErrDamaged, "%s/%s is corrupt: it cannot be decrypted to its end", k, name)
}

func (k *keyed) errPlain(name string) error {
	return keyErrorf(ErrPlain, "%s/%s is not encrypted, but a key was given; leave out --bucket-key, or encrypt the prefix with firn bucket rekey --encrypt", k, name)
}

func (k *keyed) errOtherKey(name string) error {
	return keyErrorf(ErrOtherKey, "%s/%s is encrypted for another key, or its header is corrupt; add the key that wrote it to %s", k, name, k.keyFile)
}

// content returns what was put, given what is stored.
func (k *keyed) content(name string, stored *bufio.Reader) (io.Reader, error) {
	start, err := stored.Peek(len(ageIntro))
	switch {
	case err != nil && !errors.Is(err, io.EOF):
		return nil, err
	case k.recipient == nil && string(start) == ageIntro:
		return nil, keyErrorf(ErrNoKey, "%s/%s is encrypted; pass its key with --bucket-key FILE", k, name)
	case k.recipient == nil, k.acceptsPlain && (len(start) == 0 || !resemblesIntro(start)):
		return stored, nil
	case !resemblesIntro(start):
		return nil, k.errPlain(name)
	}
	plain, err := age.Decrypt(stored, k.identities...)
	if _, ok := errors.AsType[*age.NoIdentityMatchError](err); ok {
		return nil, k.errOtherKey(name)
	}
	return plain, err
}

// resemblesIntro tells an encrypted object whose first line is cut or has a few wrong bytes from
// a plain object.
func resemblesIntro(start []byte) bool {
	wrong := 0
	for i, b := range start {
		if b != ageIntro[i] {
			wrong++
		}
	}
	return wrong <= len(start)/4
}
