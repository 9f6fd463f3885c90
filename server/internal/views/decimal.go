package views

import (
	"encoding/json"
	"strings"
)

// withPlaces adds zeros until a decimal has so many digits after the point.
func withPlaces(text string, places int) json.Number {
	whole, fraction, _ := strings.Cut(text, ".")
	if len(fraction) >= places {
		return json.Number(text)
	}
	return json.Number(whole + "." + fraction + strings.Repeat("0", places-len(fraction)))
}
