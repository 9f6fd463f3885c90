// Package testenv reads the settings of tests from the environment: their
// seeds, and how long they run. By default the seeds are random and the tests
// short. It also has small helpers that tests of several packages share.
package testenv

import (
	"math/rand/v2"
	"os"
	"strconv"
	"testing"
	"time"
)

// Seed returns a random test's seed: a new one each time, unless FIRN_SEED says
// which. It is printed with the command that runs the test with it again: the
// choices are then the same, and how they meet is up to the machine.
func Seed(t testing.TB) uint64 {
	t.Helper()
	seed := rand.Uint64()
	if text := os.Getenv("FIRN_SEED"); text != "" {
		var err error
		if seed, err = strconv.ParseUint(text, 10, 64); err != nil {
			t.Fatalf("FIRN_SEED=%s: %v", text, err)
		}
	}
	t.Logf("seed %d; to repeat, in this package's directory: FIRN_SEED=%d go test -tags integration -count=1 -run '^%s$' .", seed, seed, t.Name())
	return seed
}

// Count returns how often a test does a thing: as often as a variable says, at
// least once, or otherwise where that is not set.
func Count(t testing.TB, variable string, otherwise int) int {
	t.Helper()
	text := os.Getenv(variable)
	if text == "" {
		return otherwise
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 {
		t.Fatalf("%s=%s: give a number above 0", variable, text)
	}
	return n
}

// Long reports whether tests may take their time: FIRN_LONG is set.
func Long() bool { return os.Getenv("FIRN_LONG") != "" }

// Rounds is how often a test does a thing: few times, or many where it may take its
// time.
func Rounds(few, many int) int {
	if Long() {
		return many
	}
	return few
}

// Sample is for a test that has a fault strike at each step of something, one step
// after the other. It returns the first step, from 0, and how far the next one is from
// it: every step where the test may take its time, and otherwise one of n, from one
// that [Seed] chooses, so that runs with many seeds have had them all.
func Sample(t testing.TB, n int) (first, stride int) {
	t.Helper()
	if Long() {
		return 0, 1
	}
	first = int(Seed(t) % uint64(n))
	t.Logf("one step of %d, from step %d on; FIRN_LONG=1 takes all of them", n, first)
	return first, n
}

// Duration returns how long something takes: as a variable says (2m, 8h),
// or otherwise where that is not set.
func Duration(t testing.TB, variable string, otherwise time.Duration) time.Duration {
	t.Helper()
	text := os.Getenv(variable)
	if text == "" {
		return otherwise
	}
	d, err := time.ParseDuration(text)
	if err != nil {
		t.Fatalf("%s=%s: %v", variable, text, err)
	}
	return d
}
