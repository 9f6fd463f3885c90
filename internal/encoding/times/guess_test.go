package times

import (
	"fmt"
	"testing"
)

func TestGuessFormats(t *testing.T) {
	for text, want := range map[string]string{
		"13.03.2026 09:00":            "[%d.%m.%Y %H:%M]",
		"1/2/2026":                    "[%d/%m/%Y %m/%d/%Y]",
		"3/13/26 9:00:00.5 pm":        "[%m/%d/%y %I:%M:%S %p]",
		"30-12-2010:11.02":            "[%d-%m-%Y:%H.%M]",
		"Fri, 13-Mar-98 09:00 +01:00": "[%a, %d-%b-%y %H:%M %z]",
		"13031998 0900":               "[%d%m%Y %H%M]",
		"02JAN98:08:05:07":            "[%d%b%y:%H:%M:%S]",
		"08.05 13/01/2024":            "[%H.%M %d/%m/%Y]",
		"2012-03-13":                  "[%Y-%m-%d]",
		"30.02.2026":                  "[]",
		"12.50":                       "[]",
		"100%":                        "[]",
	} {
		if got := fmt.Sprint(GuessFormats(text)); got != want {
			t.Errorf("%s fits %s, want %s", text, got, want)
		}
	}
}
