package bucket

import (
	"bytes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/binary"
	"io"
	"slices"
	"sync"

	"filippo.io/age"
	"golang.org/x/crypto/chacha20poly1305"
)

// An age file (c2sp.org/age):
//
//	header | nonce, 16 bytes | page | page | … | last page
//
// A page is 64 KiB of content and a tag. Only the last may be shorter, and only the first empty.
const (
	nonceBytes      = 16
	pageBytes       = 64 << 10
	sealedPageBytes = pageBytes + chacha20poly1305.Overhead
)

// sealedBody is a body as an age file that can be read more than once, with one page in memory.
//
// An upload reads its body twice: for the checksum, which is a header, and to send it. The library
// encrypts differently each time, so its output would have to be kept whole, in memory or on a
// disk. Therefore the library makes the keys and the header, and the pages are sealed here. Only
// the library decrypts. The body must not change meanwhile.
type sealedBody struct {
	head      []byte // header and nonce
	body      io.ReaderAt
	bodyBytes int64
	aead      cipher.AEAD

	mu     sync.Mutex
	number int64 // of page; -1: none
	page   []byte
}

// keyCatcher learns the file key that the library has chosen.
type keyCatcher struct {
	age.Recipient
	fileKey []byte
}

func (c *keyCatcher) Wrap(fileKey []byte) ([]*age.Stanza, error) {
	c.fileKey = slices.Clone(fileKey)
	return c.Recipient.Wrap(fileKey)
}

func seal(body io.ReaderAt, size int64, recipient age.Recipient) (*sealedBody, error) {
	var head bytes.Buffer
	catcher := &keyCatcher{Recipient: recipient}
	if _, err := age.Encrypt(&head, catcher); err != nil { // writes header and nonce at once
		return nil, err
	}
	nonce := head.Bytes()[head.Len()-nonceBytes:]
	key, err := hkdf.Key(sha256.New, catcher.fileKey, nonce, "payload", chacha20poly1305.KeySize)
	if err != nil {
		return nil, err
	}
	aead, err := chacha20poly1305.New(key)
	if err != nil {
		return nil, err
	}
	page := make([]byte, min(size, pageBytes)+chacha20poly1305.Overhead)
	return &sealedBody{head: head.Bytes(), body: body, bodyBytes: size, aead: aead, number: -1, page: page}, nil
}

func (s *sealedBody) pages() int64 { return max(1, (s.bodyBytes+pageBytes-1)/pageBytes) }

func (s *sealedBody) size() int64 {
	return int64(len(s.head)) + s.bodyBytes + s.pages()*chacha20poly1305.Overhead
}

func (s *sealedBody) ReadAt(p []byte, offset int64) (n int, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for n < len(p) {
		at := offset + int64(n)
		if at >= s.size() {
			return n, io.EOF
		}
		if at < int64(len(s.head)) {
			n += copy(p[n:], s.head[at:])
			continue
		}
		at -= int64(len(s.head))
		if err := s.load(at / sealedPageBytes); err != nil {
			return n, err
		}
		n += copy(p[n:], s.page[at%sealedPageBytes:])
	}
	return n, nil
}

func (s *sealedBody) load(number int64) error {
	if number == s.number {
		return nil
	}
	s.number = -1
	plain := s.page[:min(pageBytes, s.bodyBytes-number*pageBytes)]
	if _, err := io.ReadFull(io.NewSectionReader(s.body, number*pageBytes, pageBytes), plain); err != nil {
		return err
	}
	var nonce [chacha20poly1305.NonceSize]byte // the page's number in 11 bytes, and 1 for the last
	binary.BigEndian.PutUint64(nonce[3:], uint64(number))
	if number == s.pages()-1 {
		nonce[11] = 1
	}
	s.number, s.page = number, s.aead.Seal(plain[:0], nonce[:], plain, nil)
	return nil
}
