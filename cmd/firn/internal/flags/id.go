package flags

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/encoding/appendline"
)

// ParseNewID reads the id that the caller gives to something new.
func ParseNewID(text string) (firn.ID, error) {
	return appendline.ParseID(text)
}
