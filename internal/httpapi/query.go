package httpapi

import (
	"github.com/firndb/firn"
	"github.com/firndb/firn/internal/tagjson"
)

// Query is [firn.Match].
type Query firn.Match

func (q Query) MarshalJSON() ([]byte, error) { return tagjson.Query(firn.Match(q)), nil }

func (q *Query) UnmarshalJSON(text []byte) error {
	match, err := tagjson.ParseQuery(text)
	*q = Query(match)
	return err
}
