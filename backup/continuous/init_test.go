//go:build integration

package continuous

// The shared encoder and decoder have channels, which must not belong to one test's synctest bubble.
func init() {
	encoder().EncodeAll([]byte{0}, nil)
	decoder()
}
