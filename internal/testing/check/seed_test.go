//go:build integration

package check_test

import "math/rand/v2"

// dice returns a source of random choices of its own for each user of a seed.
func dice(seed, user uint64) *rand.Rand { return rand.New(rand.NewPCG(seed, user)) }
