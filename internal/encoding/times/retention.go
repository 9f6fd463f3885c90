package times

import (
	"strconv"
	"strings"
	"time"

	"github.com/firndb/firn"
)

// CheckRetention refuses a time to keep data for that is only a count and "m". Whoever means months
// by it would lose the data within minutes.
func CheckRetention(text string) error {
	const monthDays = 30
	digits, isMinutes := strings.CutSuffix(text, "m")
	count, notNumber := strconv.ParseFloat(digits, 64)
	span, err := time.ParseDuration(text)
	if !isMinutes || notNumber != nil || err != nil || span <= 0 {
		return nil
	}
	return firn.Errorf(firn.ErrInvalid, "%s could mean minutes or months; for months write %.0fd, and for minutes %v", text, count*monthDays, span)
}
