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
//
// The library checks the header's MAC. A chunk's nonce binds it to its place, and says whether it is
// the last. The object's size is not authenticated, so a range ends early only after a valid last
// chunk with nothing after it. Chunks outside of the range are not checked.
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
	r, err := k.openRangeWithHead(ctx, name, offset, length)
	if errors.Is(err, firn.ErrDamaged) { // it may have been replaced between the two requests
		return k.openRangeWithHead(ctx, name, offset, length)
	}
	return r, err
}

// openRangeWithHead asks for the header and the range at the same time.
func (k *keyed) openRangeWithHead(ctx context.Context, name string, offset, length int64) (io.ReadCloser, error) {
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

// openRange decrypts the first chunk before it returns, which shows whether the header is the object's.
func (k *keyed) openRange(ctx context.Context, name string, offset, length int64, awaitHead func() (payload, error)) (io.ReadCloser, error) {
	first, last := offset/chunkBytes, (offset+length-1)/chunkBytes
	r, err := k.openChunks(ctx, name, first, last, awaitHead)
	if errors.Is(err, errNoChunk) {
		if err := k.checkEndsBefore(ctx, name, first, awaitHead); err != nil {
			return nil, err
		}
		return io.NopCloser(bytes.NewReader(nil)), nil
	}
	if err != nil {
		return nil, err
	}
	r.unread = r.unread[min(offset%chunkBytes, int64(len(r.unread))):]
	return &objectReader{io.LimitReader(r, length), r, func(err error) error { return err }}, nil
}

var errNoChunk = errors.New("the object ends before the chunk")

// openChunks asks for enough bytes to have some chunks after a header of any length, and only then
// waits for the header. It decrypts the first chunk, or returns errNoChunk.
func (k *keyed) openChunks(ctx context.Context, name string, first, last int64, awaitHead func() (payload, error)) (*chunkReader, error) {
	offset, length := first*sealedChunkBytes, (last-first+1)*sealedChunkBytes+headBytesMax
	object, err := k.Bucket.GetRange(ctx, name, min(offset, rangeBytesMax), min(length, rangeBytesMax))
	if err != nil {
		return nil, err
	}
	p, err := awaitHead()
	r := &chunkReader{object: object, cipher: p.cipher, next: uint64(first), errDamaged: func() error { return k.errDamaged(name) }}
	if err == nil {
		err = r.begin(p.offset)
	}
	if err != nil {
		_ = object.Close()
		return nil, err
	}
	return r, nil
}

// checkEndsBefore tells a short object from a truncated one. It searches the chunks before an absent
// one for the last, by bisection.
func (k *keyed) checkEndsBefore(ctx context.Context, name string, absent int64, awaitHead func() (payload, error)) error {
	for low := int64(0); low < absent; {
		middle := low + (absent-low)/2
		r, err := k.openChunks(ctx, name, middle, middle, awaitHead)
		if errors.Is(err, errNoChunk) {
			absent = middle
			continue
		}
		if err != nil {
			return err
		}
		_ = r.Close()
		switch r.err {
		case nil:
			low = middle + 1
		case io.EOF:
			return nil
		default:
			return r.err
		}
	}
	return k.errDamaged(name)
}

// chunkReader decrypts consecutive chunks.
type chunkReader struct {
	object     io.ReadCloser
	cipher     cipher.AEAD
	errDamaged func() error

	next          uint64 // the number of the next chunk
	sealed, plain []byte // buffers
	unread        []byte // of plain
	err           error  // follows unread; io.EOF only at the authenticated end
}

// begin skips as many bytes as the header and the nonce have, and decrypts a chunk.
func (r *chunkReader) begin(headBytes int64) error {
	r.sealed = make([]byte, sealedChunkBytes)
	if _, err := r.fill(r.sealed[:headBytes]); err != nil {
		return err
	}
	return r.readChunk()
}

// fill reads until a buffer is full or the object ends.
func (r *chunkReader) fill(buffer []byte) (int, error) {
	n, err := io.ReadFull(r.object, buffer)
	if err == io.EOF || err == io.ErrUnexpectedEOF { // a lost connection is a *firn.Error
		return n, nil
	}
	return n, err
}

// readChunk decrypts the next chunk, or returns errNoChunk. After the last chunk it sets r.err.
func (r *chunkReader) readChunk() error {
	n, err := r.fill(r.sealed)
	if err != nil {
		return err
	}
	if n == 0 {
		return errNoChunk
	}
	// Only the last chunk may be short, and only the first may be empty.
	if n == chacha20poly1305.Overhead && r.next > 0 {
		return r.errDamaged()
	}
	isLast := n < sealedChunkBytes
	plain, err := r.decrypt(r.sealed[:n], isLast)
	if err != nil && !isLast {
		isLast = true
		plain, err = r.decrypt(r.sealed[:n], isLast)
	}
	if err != nil {
		return r.errDamaged()
	}
	r.plain, r.unread = plain, plain
	r.next++
	if isLast {
		r.err = r.readEnd()
	}
	return nil
}

// decrypt opens the next chunk. Its nonce is its number in 11 bytes, and a byte that marks the last.
func (r *chunkReader) decrypt(sealed []byte, isLast bool) ([]byte, error) {
	var nonce [chacha20poly1305.NonceSize]byte
	binary.BigEndian.PutUint64(nonce[3:], r.next)
	if isLast {
		nonce[11] = 1
	}
	return r.cipher.Open(r.plain[:0], nonce[:], sealed, nil)
}

// readEnd returns io.EOF if nothing follows the last chunk. The request reaches beyond that chunk,
// because readHead accepts only a head that is shorter than headBytesMax.
func (r *chunkReader) readEnd() error {
	switch n, err := r.fill(r.sealed[:1]); {
	case err != nil:
		return err
	case n > 0:
		return r.errDamaged()
	}
	return io.EOF
}

func (r *chunkReader) Read(p []byte) (int, error) {
	for len(r.unread) == 0 {
		if r.err != nil {
			return 0, r.err
		}
		if err := r.readChunk(); errors.Is(err, errNoChunk) {
			r.err = r.errDamaged()
		} else if err != nil {
			r.err = err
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
