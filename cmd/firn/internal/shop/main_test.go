//go:build integration

package shop

import (
	"testing"

	"github.com/firndb/firn/internal/testing/testenv"
)

func TestMain(m *testing.M) {
	testenv.Parallel(8)
	testenv.RelaxGC()
	m.Run()
}
