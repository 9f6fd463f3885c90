package wire

import (
	"time"

	"github.com/firndb/firn"
)

// Head asks for the last position that readers may see.
type Head struct{ Consistency firn.Consistency }

func (*Head) Kind() Kind { return KindHead }

// HeadAt answers Head.
type HeadAt struct {
	Position firn.Position
	Time     time.Time
}

func (*HeadAt) Kind() Kind { return KindHeadAt }
