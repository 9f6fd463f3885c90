//go:build integration

package web_test

import (
	"testing"

	"github.com/firndb/firn/internal/testing/testenv"
)

func TestMain(m *testing.M) {
	testenv.Parallel(6)
	m.Run()
}
