package jsonapi

// AdvanceRequest moves the test clock.
type AdvanceRequest struct {
	By   string `json:"by"`            // A duration, such as 90s or 14d
	Jump bool   `json:"jump,omitzero"` // Move in one step, as after an outage, and then fire what is due
	// The clock also stops at the retries of these groups, and moves only while they are idle
	Groups []string `json:"groups,omitzero"`
}
