package command

// Protection is the part of a fold's body that apply enforces, so that apply parses no YAML. It is
// zero for a fold that protects nothing, and before VersionConstraints.
type Protection struct {
	Category    string `json:"category,omitempty"`
	Permanent   bool   `json:"permanent,omitempty"`   // nothing deletes, truncates or expires the category's events
	Constrained bool   `json:"constrained,omitempty"` // the leader checks the category's appends
	Unique      bool   `json:"unique,omitempty"`      // its streams hold unique values; since VersionInvariants
}
