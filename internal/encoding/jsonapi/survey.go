package jsonapi

// NamePage is the answer to GET /v1/names.
type NamePage struct {
	Names   []string `json:"names"`
	Checked uint64   `json:"checked"` // How many names were compared
	Next    string   `json:"next"`    // Send it as `after` for the next page
	More    bool     `json:"more"`    // The search is not finished
}

// CountPage is the answer to GET /v1/categories and /v1/types.
type CountPage struct {
	Counts []NameCount `json:"counts"` // Sorted by name
	Total  uint64      `json:"total"`  // The sum of these counts
	Next   string      `json:"next"`   // Where the next page begins
	More   bool        `json:"more"`   // The counts are partial. Add the counts from the following pages
}

// NameCount is the number of streams in a category, or of events of a type.
type NameCount struct {
	Name  string `json:"name"`
	Count uint64 `json:"count"`
}
