package flags

import (
	"fmt"
	"math"
	"strconv"
	"strings"
)

// ByteSize is a flag that takes a number of bytes with a unit: 512MiB.
type ByteSize uint64

var byteUnits = []struct {
	name  string
	shift uint
}{{"TiB", 40}, {"GiB", 30}, {"MiB", 20}, {"KiB", 10}, {"B", 0}, {"", 0}}

func (b *ByteSize) Set(text string) error {
	for _, unit := range byteUnits {
		digits, ok := strings.CutSuffix(text, unit.name)
		if !ok {
			continue
		}
		n, err := strconv.ParseUint(strings.TrimSpace(digits), 10, 64)
		if err != nil || n > math.MaxInt64>>unit.shift {
			break
		}
		*b = ByteSize(n << unit.shift)
		return nil
	}
	return fmt.Errorf("%q is not a valid size; use a number with KiB, MiB or GiB, such as 512MiB", text)
}

func (b *ByteSize) String() string {
	if *b == 0 {
		return ""
	}
	for _, unit := range byteUnits {
		if n := uint64(*b); n>>unit.shift<<unit.shift == n {
			return strconv.FormatUint(n>>unit.shift, 10) + unit.name
		}
	}
	return ""
}

func (*ByteSize) Type() string { return "size" }

// ByteRate is a flag that takes a number of bytes a second: 64MiB/s, or 64MiB.
type ByteRate struct{ ByteSize }

func (r *ByteRate) Set(text string) error { return r.ByteSize.Set(strings.TrimSuffix(text, "/s")) }
