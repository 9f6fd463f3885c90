//go:build integration

package layers

import (
	"encoding/binary"
	"testing"

	"github.com/firndb/firn/engine/internal/keys"
	"github.com/firndb/firn/internal/encoding/codec"
)

func FuzzLayerPage(f *testing.F) {
	page := codec.AppendBytes(nil, keys.AppendEventKey(nil, 1, "order-1", 3))
	f.Add(append(binary.AppendUvarint(page, 5), "whole"...))
	f.Add(append(binary.AppendUvarint(page, 500), "cut off"...))
	f.Fuzz(func(t *testing.T, page []byte) {
		pages, bytes := 0, 0
		_ = Fetch(t.Context(), 1, func(question []byte) ([]byte, error) {
			if pages++; pages > 3 {
				return nil, nil
			}
			return page, nil
		}, func(key, stored []byte) error {
			bytes += len(key) + len(stored)
			return nil
		})
		if bytes > 3*len(page) {
			t.Errorf("three pages of %d bytes held %d", len(page), bytes)
		}
	})
}
