package security

import (
	"encoding/binary"
	"slices"
	"time"

	"github.com/firndb/firn"
	"github.com/firndb/firn/server/internal/issuers"
)

// Table has all users and roles as of one position of the log. It does not change.
type Table struct {
	At     firn.Position // of the latest change of a definition
	Access Access

	rules    Rules
	accounts map[string]*Account // nil: its definition cannot be read
	roles    map[string]firn.Rules
	byToken  map[uint64][]holder
	expiring map[string]*Account // with an end date, or a token that has one
	actors   actorAccounts
}

// Access says how callers are authenticated.
type Access string

// The values of [Access]. Nodes send them to clients.
const (
	Open         Access = "open"         // there are no users: everybody may do everything
	Certificates Access = "certificates" // there are no users: everybody with a certificate may do everything
	Users        Access = "users"
)

// Words returns a description for people.
func (a Access) Words() string {
	switch a {
	case Open:
		return "open; there are no users, so anyone who can reach the ports has full access until the first user is created (firn user create NAME --role admin)"
	case Certificates:
		return "there are no users, so anyone with a user certificate has full access until the first user is created (firn user create NAME --role admin)"
	}
	return "only authenticated users have access"
}

// holder is a user and one of its tokens.
type holder struct {
	account *Account
	token   *Token
}

// Rules are settings that a node was started with.
type Rules struct {
	Require      bool  // while there are no users, only the operator may do anything
	Certificates bool  // the node uses TLS: while there are no users, callers need a certificate
	Operator     *Hash // hash of the token with which the node's operator may do everything; nil: none

	Issuers *issuers.Issuers // whose tokens act as users; nil: none
}

// Decide reports whether the rules alone let a caller in or keep it out, whatever users there are.
func (r Rules) Decide(c Caller) bool {
	needsProof := r.Require || r.Certificates
	return r.isOperator(c) || needsProof && !c.Presents()
}

func (r Rules) isOperator(c Caller) bool {
	return c.hasToken && r.Operator != nil && r.Operator.Equal(&c.token)
}

// OperatorName is the actor of events that a node's operator causes. No user
// can have this name.
const OperatorName = "$operator"

// NewTable returns a table of all users. A user whose definition cannot be read
// is nil and may do nothing.
func NewTable(at firn.Position, users map[string]*User, roles map[string]firn.Rules, r Rules) *Table {
	empty := &Table{
		rules: r, accounts: map[string]*Account{}, roles: map[string]firn.Rules{},
		byToken: map[uint64][]holder{}, expiring: map[string]*Account{},
	}
	return empty.With(at, Changes{Users: users, Roles: roles})
}

func key(h *Hash) uint64 { return binary.BigEndian.Uint64(h[:]) }

// holds reports whether a user has a token, even an expired one.
func (t *Table) holds(token Hash) bool {
	return slices.ContainsFunc(t.byToken[key(&token)], func(h holder) bool { return h.token.Hash.Equal(&token) })
}

// NextEnd returns when the next user or token expires after now; zero: never.
func (t *Table) NextEnd(now time.Time) (next time.Time) {
	for _, a := range t.expiring {
		if a.Until.After(now) {
			next = earlier(next, a.Until)
		}
		for _, token := range a.Tokens {
			if token.Until.After(now) {
				next = earlier(next, token.Until)
			}
		}
	}
	return next
}
