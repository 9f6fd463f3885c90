package testenv

import "bytes"

// HasRemnant reports whether a file holds a part of a secret from crypto/rand.Text.
// It looks for three parts, because compression now and then replaces a few letters
// even of a random text.
func HasRemnant(file []byte, secret string) bool {
	const part = 8 // letters, 40 bits
	for i := range 3 {
		if bytes.Contains(file, []byte(secret[i*part:][:part])) {
			return true
		}
	}
	return false
}
