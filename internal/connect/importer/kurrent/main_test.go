//go:build integration

package kurrent

import (
	"testing"

	"github.com/firndb/firn/internal/testing/testenv"
)

func TestMain(m *testing.M) {
	testenv.Parallel(8)
	m.Run()
}
