package replication

// Access is what a node tells the other members about who can use it. It is only passed on, in each
// report, so it must be small.
type Access struct {
	Open bool `json:"open,omitempty"` // it admits callers who are not users

	// These are about its identity providers, and may name them.
	ReloadError     string   `json:"reload_error,omitempty"` // "": the last reload succeeded
	Warnings        []string `json:"warnings,omitempty"`     // must not be changed
	WarningsOmitted int      `json:"warnings_omitted,omitempty"`
}

func (s *Self) access() Access {
	if s.Access == nil {
		return Access{}
	}
	return s.Access()
}
