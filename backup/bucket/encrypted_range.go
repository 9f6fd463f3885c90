package bucket

import (
	"bytes"
	"context"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"io"
	"sync"

	"filippo.io/age"
	"golang.org/x/crypto/chacha20poly1305"

	"github.com/firndb/firn"
)

// An encrypted object (https://age-encryption.org/v1):
//
//	header | nonce 16 | chunk | chunk | … | last chunk
//	chunk = up to 64 KiB of content | tag 16
//
// The library reads the header. The chunks of a range are opened here, because age.DecryptReaderAt
// first needs the object's size and its last chunk, and then makes a request for each chunk.
const (
	chunkBytes       = 64 << 10
	sealedChunkBytes = chunkBytes + chacha20poly1305.Overhead
	nonceBytes       = 16
	headBytesMax     = 4 << 10 // of header and nonce; a post-quantum key needs 1,643
	payloadsMax      = 4096
)

// payload is what an object's header says about its chunks.
type payload struct {
	offset int64
	cipher cipher.AEAD
}

// payloadCache saves a request and a key exchange for each range of an object but the first.
type payloadCache struct {
	mu     sync.Mutex
	byName map[string]payload
}

func (c *payloadCache) get(name string) (payload, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	p, ok := c.byName[name]
	return p, ok
}

func (c *payloadCache) put(name string, p payload) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byName == nil || len(c.byName) >= payloadsMax {
		c.byName = map[string]payload{}
	}
	c.byName[name] = p
}

func (k *keyed) GetRange(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error) {
	if k.recipient == nil {
		return k.Bucket.GetRange(ctx, name, offset, length)
	}
	if err := CheckRange(name, offset, length); err != nil {
		return nil, err
	}
	if p, known := k.payloads.get(name); known {
		r, err := k.openRange(ctx, name, offset, length, func() (payload, error) { return p, nil })
		if !errors.Is(err, firn.ErrDamaged) { // else the object may have been replaced
			return r, err
		}
	}
	var p payload
	var err error
	var head sync.WaitGroup
	defer head.Wait()
	head.Go(func() { p, err = k.readHead(ctx, name) })
	return k.openRange(ctx, name, offset, length, func() (payload, error) { head.Wait(); return p, err })
}

func (k *keyed) readHead(ctx context.Context, name string) (p payload, err error) {
	object, err := k.Bucket.GetRange(ctx, name, 0, headBytesMax)
	if err != nil {
		return p, err
	}
	defer object.Close()
	head, err := io.ReadAll(object)
	if err != nil {
		return p, err
	}
	if !resemblesIntro(head[:min(len(head), len(ageIntro))]) {
		return p, k.errPlain(name)
	}
	header, err := age.ExtractHeader(bytes.NewReader(head))
	if err != nil || len(head) < len(header)+nonceBytes+chacha20poly1305.Overhead {
		return p, k.errDamaged(name)
	}
	fileKey, err := age.DecryptHeader(header, k.identities...)
	if _, ok := errors.AsType[*age.NoIdentityMatchError](err); ok {
		return p, k.errOtherKey(name)
	} else if err != nil {
		return p, k.errDamaged(name)
	}
	p.offset = int64(len(header) + nonceBytes)
	key, err := hkdf.Key(sha256.New, fileKey, head[len(header):p.offset], "payload", chacha20poly1305.KeySize)
	if err == nil {
		p.cipher, err = chacha20poly1305.New(key)
	}
	if err != nil {
		return p, firn.Errorf(firn.ErrUnavailable, "cannot decrypt %s: %v", name, err)
	}
	k.payloads.put(name, p)
	return p, nil
}

// openRange asks for enough bytes to have the range's chunks after a header of any length, and
// only then waits for the header. It opens the first chunk.
func (k *keyed) openRange(ctx context.Context, name string, offset, length int64, awaitHead func() (payload, error)) (io.ReadCloser, error) {
	first, last := offset/chunkBytes, (offset+length-1)/chunkBytes
	object, err := k.Bucket.GetRange(ctx, name, first*sealedChunkBytes, (last-first+1)*sealedChunkBytes+headBytesMax)
	if err != nil {
		return nil, err
	}
	p, err := awaitHead()
	r := &chunkReader{object: object, cipher: p.cipher, next: uint64(first), errDamaged: func() error { return k.errDamaged(name) }}
	if err == nil {
		err = r.begin(p.offset, offset%chunkBytes)
	}
	if err != nil {
		_ = object.Close()
		return nil, err
	}
	return &objectReader{io.LimitReader(r, length), r, func(err error) error { return err }}, nil
}

// chunkReader decrypts consecutive chunks.
type chunkReader struct {
	object     io.ReadCloser
	cipher     cipher.AEAD
	errDamaged func() error

	next          uint64 // the number of the next chunk
	sealed, plain []byte // buffers
	unread        []byte // of plain
	err           error  // follows unread
}

// begin skips stored bytes up to the first chunk, and content within it.
func (r *chunkReader) begin(stored, content int64) error {
	r.sealed = make([]byte, sealedChunkBytes)
	n, err := r.fill(r.sealed[:stored])
	if err == nil && int64(n) == stored {
		n, err = r.fill(r.sealed)
	} else {
		n = 0
	}
	switch {
	case err != nil:
		return err
	case n == 0 && r.next > 0: // the object ends before the range
		r.err = io.EOF
		return nil
	}
	if r.err = r.open(r.sealed[:n]); r.err != nil && !errors.Is(r.err, io.EOF) {
		return r.err
	}
	r.unread = r.unread[min(content, int64(len(r.unread))):]
	return nil
}

// fill reads until a buffer is full or the object ends.
func (r *chunkReader) fill(buffer []byte) (int, error) {
	n, err := io.ReadFull(r.object, buffer)
	if _, failed := errors.AsType[*firn.Error](err); failed {
		return n, err
	}
	return n, nil
}

// open decrypts the next chunk, and returns io.EOF if it is the object's last. Its nonce is its
// number in 11 bytes, and a byte that says whether it is the last.
func (r *chunkReader) open(sealed []byte) error {
	var nonce [chacha20poly1305.NonceSize]byte
	binary.BigEndian.PutUint64(nonce[3:], r.next)
	r.next++
	for isLast, end := range []error{nil, io.EOF} {
		nonce[len(nonce)-1] = byte(isLast)
		if plain, err := r.cipher.Open(r.plain[:0], nonce[:], sealed, nil); err == nil {
			r.plain, r.unread = plain, plain
			return end
		}
	}
	return r.errDamaged()
}

func (r *chunkReader) Read(p []byte) (int, error) {
	for len(r.unread) == 0 {
		if r.err != nil {
			return 0, r.err
		}
		var n int
		if n, r.err = r.fill(r.sealed); r.err == nil {
			r.err = r.open(r.sealed[:n])
		}
	}
	n := copy(p, r.unread)
	r.unread = r.unread[n:]
	return n, nil
}

// Close reads the few bytes that were asked for in excess, so that the connection can be used again.
func (r *chunkReader) Close() error {
	if r.err == nil {
		_, _ = io.CopyN(io.Discard, r.object, headBytesMax)
	}
	return r.object.Close()
}
