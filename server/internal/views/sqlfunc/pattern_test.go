//go:build integration

package sqlfunc

import (
	"bytes"
	"math/rand/v2"
	"testing"
)

func TestPatternAgreesWithPackageBytes(t *testing.T) {
	const seed = 1
	random := rand.New(rand.NewPCG(seed, 0))
	repetitive := func(n int) []byte {
		text := bytes.Repeat([]byte("aab"), n)[:n]
		for range random.IntN(3) {
			text[random.IntN(n)] = 'b'
		}
		return text
	}
	for range 2000 {
		text, p := repetitive(1+random.IntN(2000)), newPattern(repetitive(1+random.IntN(3*shortPatternBytes)))
		replaced, fits := p.replaceIn(text, []byte("-"))
		if p.indexIn(text) != bytes.Index(text, p.text) || !fits || !bytes.Equal(replaced, bytes.ReplaceAll(text, p.text, []byte("-"))) {
			t.Fatalf("seed %d: %s in %s is found at %d, and replaced to %s", seed, p.text, text, p.indexIn(text), replaced)
		}
	}
}
