//go:build integration

package layers

import (
	"context"
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/firndb/firn/internal/sleep"
)

// The cache of layers holds what was used last, up to its bytes, and reads a
// layer once.
func TestLayerCache(t *testing.T) {
	layer := func(n uint32) *View { return &View{Layer: n, blocks: [][]byte{make([]byte, 1000)}} }
	c := NewCache(2500)
	reads := 0
	get := func(n uint32) {
		t.Helper()
		v, err := c.Get(t.Context(), n, func() (*View, error) { reads++; return layer(n), nil })
		if err != nil || v.Layer != n {
			t.Fatalf("layer %d: %v, %v", n, v, err)
		}
	}
	get(1)
	get(2)
	get(1)
	get(3) // 2 was used least recently
	if reads != 3 || c.Peek(2) != nil || c.Peek(1) == nil || c.Peek(3) == nil {
		t.Errorf("after 3 layers, %d reads: 1 %v, 2 %v, 3 %v", reads, c.Peek(1), c.Peek(2), c.Peek(3))
	}
	c.Add(&Tail{View: *layer(9)})
	if c.Peek(9) == nil || c.bytes > c.bytesMax {
		t.Errorf("%d bytes of %d are held", c.bytes, c.bytesMax)
	}
	if _, err := c.Get(t.Context(), 5, func() (*View, error) { return nil, io.ErrUnexpectedEOF }); err == nil {
		t.Error("a layer that could not be read was given out")
	}
	get(5) // and is tried again
}

func TestLargeLayerIsCachedAlone(t *testing.T) {
	c := NewCache(1000)
	for layer, bytes := range []int{100, 2000, 100, 2001} {
		c.Add(&Tail{View: View{Layer: uint32(layer), blocks: [][]byte{make([]byte, bytes)}}})
		if want := []int64{100, 2000, 100, 0}[layer]; c.bytes != want {
			t.Errorf("after a layer of %d bytes the cache has %d, want %d", bytes, c.bytes, want)
		}
	}
}

// A call that waits for another one's read ends with its own context, and not with the other's.
func TestCacheWaitsByItsOwnContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := NewCache(1 << 20)
		get := func(patience time.Duration) <-chan error {
			ended := make(chan error, 1)
			go func() {
				ctx, cancel := context.WithTimeout(t.Context(), patience)
				defer cancel()
				_, err := c.Get(ctx, 1, func() (*View, error) {
					return &View{Layer: 1, Records: make([]Record, 1)}, sleep.For(ctx, time.Minute)
				})
				ended <- err
			}()
			synctest.Wait()
			return ended
		}
		reading, hasty, patient := get(10*time.Second), get(time.Second), get(time.Hour)
		if err := <-hasty; !errors.Is(err, context.DeadlineExceeded) || len(reading) > 0 {
			t.Errorf("the hasty call: %v, after %d others", err, len(reading))
		}
		if first, last := <-reading, <-patient; first == nil || last != nil || c.Peek(1) == nil {
			t.Errorf("the call that began to read: %v; the patient one: %v", first, last)
		}
	})
}
