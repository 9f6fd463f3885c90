// Package kurrent is the door for KurrentDB's clients: their gRPC protocol on the
// service. docs/guides/kurrentdb.md describes it for users, and internal/connect/kurrentdb has the
// mapping of events, metadata and positions.
//
// A connection comes in through listener.go. Each call passes call.go, which finds
// its caller, sends writes on to the leader (forward.go), and translates its error
// (errors.go).
//
// Appends of all kinds are collected in a transaction. Reads, subscriptions and
// persistent subscriptions name a source, whose records a presenter turns into
// KurrentDB's events. A persistent subscription is a consumer group.
package kurrent
