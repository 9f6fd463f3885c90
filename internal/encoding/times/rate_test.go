package times

import (
	"errors"
	"testing"

	"github.com/firndb/firn"
)

func TestRates(t *testing.T) {
	for text, want := range map[string]string{
		"5/s": "5/s", "5/1s": "5/s", "100/60s": "100/m", "1000/h": "1000/h", "30/10s": "30/10s", "1/24h": "1/d",
		"7/ms": "7/1ms", "2/1.5s": "2/1.5s", "3/90m": "3/90m", "none": "none",
	} {
		r, err := ParseRate(text)
		if back, _ := ParseRate(want); err != nil || FormatRate(r) != want || back != r {
			t.Errorf("%s is %s (%v), want %s", text, FormatRate(r), err, want)
		}
	}
	for _, text := range []string{"", "5", "5/", "/s", "0/s", "-1/s", "1.5/s", "5/0s", "5/1", "5/-1s", "5/sec", "5/s/s", "4294967296/s"} {
		if r, err := ParseRate(text); !errors.Is(err, firn.ErrInvalid) {
			t.Errorf("%q is %v (%v)", text, r, err)
		}
	}
}
