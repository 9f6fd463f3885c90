//go:build integration

package server

import (
	"runtime/debug"
	"syscall"
	"testing"
)

func TestMappedMemoryLowersTheLimitOfTheHeap(t *testing.T) {
	const budget, mappedBytes = 1 << 40, 64 << 20
	const ceiling = 2 * budget // so that it hides no change
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(ceiling))
	job := (&Node{config: Config{MemoryBytes: budget}}).memoryTask()
	step := func() int64 {
		debug.FreeOSMemory() // or earlier tests' garbage could be released between two steps
		if _, err := job.Step(t.Context()); err != nil {
			t.Fatal(err)
		}
		return debug.SetMemoryLimit(-1)
	}
	mapped, err := syscall.Mmap(-1, 0, mappedBytes, syscall.PROT_WRITE, syscall.MAP_ANON|syscall.MAP_PRIVATE|syscall.MAP_POPULATE)
	if err != nil {
		t.Fatal(err)
	}
	with := step()
	if err := syscall.Munmap(mapped); err != nil {
		t.Fatal(err)
	}
	if without := step(); without-with < mappedBytes/4 {
		t.Errorf("the limit is %d with %d mapped bytes, and %d without", with, mappedBytes, without)
	}
	job.Close()
	if got := debug.SetMemoryLimit(-1); got != ceiling {
		t.Errorf("after the task the limit is %d, want %d", got, int64(ceiling))
	}
}
