package jsonapi

// NamePage is the answer to GET /v1/names.
type NamePage struct {
	Names   []string `json:"names"`
	Checked uint64   `json:"checked"`
	Next    string   `json:"next"`
	More    bool     `json:"more"`
}

// CountPage is the answer to GET /v1/categories and /v1/types.
type CountPage struct {
	Counts []NameCount `json:"counts"`
	Total  uint64      `json:"total"`
	Next   string      `json:"next"`
	More   bool        `json:"more"`
}

// NameCount is the number of streams in a category, or of events of a type.
type NameCount struct {
	Name  string `json:"name"`
	Count uint64 `json:"count"`
}
