//go:build integration

package server

import (
	"strings"
	"testing"
)

func TestMemoryDecidesTheCache(t *testing.T) {
	for _, c := range []struct {
		memoryMiB, cacheMiB, wantMiB int64
		refusal                      string
	}{
		{0, 5000, 5000, ""},
		{1024, 0, 256, ""},
		{8192, 0, 2048, ""},
		{2048, 768, 768, ""},
		{2048, 769, 0, "at most 768 MiB"},
		{1023, 0, 0, "at least 1 GiB"},
		{-1, 0, 0, "at least 1 GiB"},
	} {
		config := Config{MemoryBytes: c.memoryMiB << 20, CacheBytes: c.cacheMiB << 20}
		err := config.checkMemory()
		if err == nil && (c.refusal != "" || config.CacheBytes != c.wantMiB<<20) || err != nil && (c.refusal == "" || !strings.Contains(err.Error(), c.refusal)) {
			t.Errorf("%+v: a cache of %d MiB, %v", c, config.CacheBytes>>20, err)
		}
	}
}
