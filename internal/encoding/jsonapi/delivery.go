package jsonapi

// Deliveries answers POST /v1/groups/{name}/take.
type Deliveries struct {
	Deliveries   []Delivery `json:"deliveries"`
	LeaseSeconds float64    `json:"lease_seconds"`
}

// Delivery is an event that a worker holds until it answers or the lease ends.
type Delivery struct {
	Token   Token  `json:"token"`
	Attempt uint32 `json:"attempt"`
	Replay  bool   `json:"replay"`
	Event   Event  `json:"event"`

	LastAttempt bool `json:"last_attempt"`
}

// AnswerRequest is the body of POST /v1/groups/{name}/answer.
type AnswerRequest struct {
	Answers []Answer `json:"answers"`
}

// Answer is a worker's answer to one delivery.
type Answer struct {
	Token   Token    `json:"token"`
	Outcome string   `json:"outcome"`
	Delay   Duration `json:"delay,omitzero"`
	Reason  string   `json:"reason,omitzero"`
}

// ExtendRequest is the body of POST /v1/groups/{name}/extend.
type ExtendRequest struct {
	Tokens []Token `json:"tokens"`
}

// Extended answers an [ExtendRequest].
type Extended struct {
	LeaseSeconds float64 `json:"lease_seconds"`
}

// DueRequest is the body of POST /v1/groups/{name}/due.
type DueRequest struct {
	Tokens []Token `json:"tokens"`
}

// StillDue answers a [DueRequest].
type StillDue struct {
	Due []Token `json:"due"`
}
