//go:build integration

package promises

import (
	"testing"

	"github.com/firndb/firn/server/servertest"
)

func TestMain(m *testing.M) { servertest.Main(m) }
