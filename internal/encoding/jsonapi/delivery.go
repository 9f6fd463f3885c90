package jsonapi

// Deliveries answers POST /v1/groups/{name}/take.
type Deliveries struct {
	Deliveries   []Delivery `json:"deliveries"`
	LeaseSeconds float64    `json:"lease_seconds"` // How long the worker has to handle all of the deliveries
}

// Delivery is an event that a worker holds until it answers or the lease ends.
type Delivery struct {
	Token   Token  `json:"token"`
	Attempt uint32 `json:"attempt"` // From 1
	Replay  bool   `json:"replay"`  // The event was parked before or is redelivered, or the group was rewound
	Event   Event  `json:"event"`
	// The event is parked if this attempt fails
	LastAttempt bool `json:"last_attempt" openapi:"required: false"`
}

// AnswerRequest is the body of POST /v1/groups/{name}/answer.
type AnswerRequest struct {
	Answers []Answer `json:"answers"`
}

// Answer is a worker's answer to one delivery.
type Answer struct {
	Token   Token    `json:"token"`
	Outcome string   `json:"outcome" openapi:"$ref: Outcome"`
	Delay   Duration `json:"delay,omitzero"`
	Reason  string   `json:"reason,omitzero"` // With `retry`, `not-now` and `park`; shown with parked events
}

// ExtendRequest is the body of POST /v1/groups/{name}/extend.
type ExtendRequest struct {
	Tokens []Token `json:"tokens"`
}

// Extended answers an [ExtendRequest].
type Extended struct {
	LeaseSeconds float64 `json:"lease_seconds"` // How long the leases last from now
}

// DueRequest is the body of POST /v1/groups/{name}/due.
type DueRequest struct {
	Tokens []Token `json:"tokens"`
}

// StillDue answers a [DueRequest].
type StillDue struct {
	Due []Token `json:"due"` // The tokens of the deliveries that may be started
}
