package upcaster

import (
	"fmt"
	"math/big"
	"strings"
	"time"

	"github.com/firndb/firn/internal/encoding/rawjson"
)

var nanosPerSecond = big.NewInt(1e9)

// toTime converts a number of units since 1970 to a time in RFC 3339, in UTC. A
// unit is 10^-places seconds.
func toTime(v *rawjson.Value, places int) error {
	switch v.Kind() {
	case rawjson.String:
		_, err := timeOf(v)
		return err
	case rawjson.Number:
	default:
		return wrongKind(v, "a number")
	}
	d, err := decimalOf(string(v.Bytes()))
	if err != nil {
		return err
	}
	d.exponent += 9 - places
	if d = d.trimmed(); d.exponent < 0 {
		return fmt.Errorf("%s is finer than a nanosecond", shown(v))
	}
	text, err := d.text()
	if err != nil {
		return err
	}
	nanos, _ := new(big.Int).SetString(text, 10) // only digits
	second, rest := new(big.Int).DivMod(nanos, nanosPerSecond, new(big.Int))
	if !second.IsInt64() || second.Int64() < minSecond || second.Int64() > maxSecond {
		return fmt.Errorf("%s is outside the years 1 to 9999; check the unit", shown(v))
	}
	*v = rawjson.Text(time.Unix(second.Int64(), rest.Int64()).UTC().Format(time.RFC3339Nano))
	return nil
}

var (
	minSecond = time.Date(1, 1, 1, 0, 0, 0, 0, time.UTC).Unix()
	maxSecond = time.Date(9999, 12, 31, 23, 59, 59, 0, time.UTC).Unix()
)

// fromTime converts a time in RFC 3339 to a number of units since 1970. A unit
// is 10^-places seconds. Only a number of seconds may have a fraction.
func fromTime(v *rawjson.Value, places int) error {
	switch v.Kind() {
	case rawjson.Number:
		return nil
	case rawjson.String:
	default:
		return wrongKind(v, "a string")
	}
	t, err := timeOf(v)
	if err != nil {
		return err
	}
	nanos := new(big.Int).Mul(big.NewInt(t.Unix()), nanosPerSecond)
	nanos.Add(nanos, big.NewInt(int64(t.Nanosecond())))
	d, err := decimalOf(nanos.String())
	if err != nil {
		return err
	}
	d.exponent -= 9 - places
	if d = d.trimmed(); d.exponent < 0 && places > 0 {
		return fmt.Errorf("%s is finer than the unit", shown(v))
	}
	text, err := d.text()
	if err != nil {
		return err
	}
	*v = rawjson.Literal(text)
	return nil
}

// timeOf parses a string as RFC 3339 requires.
func timeOf(v *rawjson.Value) (time.Time, error) {
	text := v.Text()
	var t time.Time
	err := t.UnmarshalText([]byte(text))
	if err != nil || strings.Contains(text, ",") { // package time accepts a comma as decimal point
		return t, fmt.Errorf("%s is not a valid RFC 3339 time, such as 2026-03-01T14:32:07Z", shown(v))
	}
	if _, fraction, found := strings.Cut(text, "."); found {
		if digits := len(fraction) - len(strings.TrimLeft(fraction, "0123456789")); digits > 9 {
			return t, fmt.Errorf("%s is finer than a nanosecond", shown(v))
		}
	}
	return t, nil
}
