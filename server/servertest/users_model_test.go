//go:build integration

package servertest_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/firndb/firn"
	"github.com/firndb/firn/client"
	"github.com/firndb/firn/server/wire"
)

// caller is one of those who call, with what it may do by the rules that
// docs/guides/users.md tells.
type caller struct {
	name    string
	known   bool
	role    firn.Role
	streams []string
	token   string

	// A caller with rules instead of a role has some rights on streams that begin with
	// order-, some on all other streams, and some on the store.
	rules                 string
	orders, others, store firn.Rights
}

func callers() []*caller {
	return []*caller{
		{name: "nobody"},
		{name: "stranger", token: firn.NewToken()},
		{name: "reader", known: true, role: firn.RoleRead},
		{name: "writer", known: true, role: firn.RoleWrite},
		{name: "order-reader", known: true, role: firn.RoleRead, streams: []string{"order-"}},
		{name: "order-writer", known: true, role: firn.RoleWrite, streams: []string{"order-"}},
		{name: "cart-reader", known: true, role: firn.RoleRead, streams: []string{"cart-", "other-"}},
		{name: "cart-writer", known: true, role: firn.RoleWrite, streams: []string{"cart-", "other-"}},
		{name: "appender", known: true, rules: `{"allow":["append:order-"]}`, orders: firn.RightAppend},
		{name: "consumer", known: true, rules: `{"allow":["consume:order-","backup"]}`, orders: firn.RightConsume, store: firn.RightBackup},
		{name: "cleaner", known: true, rules: `{"allow":["read","delete:order-","metrics"]}`, orders: firn.RightRead | firn.RightDelete, others: firn.RightRead, store: firn.RightMetrics},
		{name: "auditor", known: true, rules: `{"allow":["read","backup"]}`, orders: firn.RightRead, others: firn.RightRead, store: firn.RightBackup},
		{name: "order-auditor", known: true, rules: `{"allow":["read:order-","backup"]}`, orders: firn.RightRead, store: firn.RightBackup},
		{name: "no-orders-auditor", known: true, rules: `{"allow":["read","backup"],"roles":["no-orders"]}`, others: firn.RightRead, store: firn.RightBackup},
		{name: "operator", known: true, rules: `{"allow":["operate"]}`, store: firn.RightOperate},
		{name: "eraser", known: true, rules: `{"allow":["erase"]}`, store: firn.RightErase},
		{name: "no-orders", known: true, rules: `{"role":"write","roles":["no-orders"]}`, others: firn.StreamRights},
		{name: "suspended", rules: `{"role":"admin","suspended":true}`},
		{name: "boss", known: true, role: firn.RoleAdmin},
	}
}

// on returns the caller's rights on a stream, and on the store.
func (c *caller) on(stream string) firn.Rights {
	rights := map[firn.Role]firn.Rights{firn.RoleRead: firn.RightRead, firn.RoleWrite: firn.StreamRights}[c.role]
	switch {
	case c.rules != "" && firn.Category(stream) == "order":
		return c.orders | c.store
	case c.rules != "":
		return c.others | c.store
	case c.role == firn.RoleAdmin:
		return ^firn.Rights(0)
	case len(c.streams) == 0:
		return rights | firn.RightMetrics
	case slices.ContainsFunc(c.streams, func(p string) bool { return strings.HasPrefix(stream, p) }):
		return rights
	}
	return 0
}

// reach is what of the store an operation concerns.
type reach int

const (
	onNothing  reach = iota // no stream
	onStream                // order-1
	onBatch                 // order-1 and cart-1, at once
	onCategory              // the category order, as far as the caller sees it; who sees none of it is refused
	onVisible               // all streams, as far as the caller sees them
	onWhole                 // all streams
	onSystem                // a stream of the system that is for admins and auditors
	onGroup                 // a group that follows the category order: for others it is not there
)

// operation is a row of the table.
type operation struct {
	name string
	is   []wire.Kind // of the wire
	http string      // or a route: method and path
	role firn.Role   // that it takes; 0: none, everybody may
	of   reach

	// The rights of which it takes one; 0: those that follow from role and of.
	right firn.Rights

	// do does it on behalf of a caller, and tells of which streams it has seen
	// something.
	do func(o *doing) (seen []string, err error)
}

// doing is what an operation is done with.
type doing struct {
	ctx   context.Context
	db    *client.Client // the caller's
	boss  *client.Client
	http  string // address
	token string
	group string // follows the category order, and is this operation's own
	t     *testing.T
}

// needs returns the rights of which the operation takes one; 0 if it is for every user,
// or for admins.
func (o *operation) needs() firn.Rights {
	switch {
	case o.right != 0 || o.role == firn.RoleAdmin || o.of == onNothing:
		return o.right
	case o.of == onGroup && o.role == firn.RoleWrite:
		return firn.RightConsume
	case o.of == onGroup:
		return firn.RightRead | firn.RightConsume
	case o.role == firn.RoleWrite:
		return firn.RightAppend
	}
	return firn.RightRead
}

// want is what the rules say of an operation: the kind of the refusal, 0 for none.
func (o *operation) want(c *caller) firn.Kind {
	has := func(stream string) bool { return c.on(stream)&o.needs() != 0 }
	var allowed bool
	switch {
	case o.role == 0:
		return 0
	case !c.known:
		return firn.ErrUnauthenticated
	case o.of == onSystem:
		allowed = c.role == firn.RoleAdmin || c.name == "auditor"
	case o.needs() == 0 && o.role == firn.RoleAdmin:
		allowed = c.role == firn.RoleAdmin
	case o.of == onGroup && !has("order-1") && has("cart-1"):
		return firn.ErrNotFound
	case o.of == onNothing || o.of == onVisible:
		allowed = o.needs() == 0 || has("order-1") || has("cart-1")
	case o.of == onBatch:
		allowed = has("order-1") && has("cart-1")
	case o.of == onWhole:
		allowed = has("order-1") && has("plain")
	default:
		allowed = has("order-1")
	}
	if !allowed || o.name == "save a snapshot" && c.on("order-1")&firn.RightRead == 0 {
		return firn.ErrForbidden
	}
	return 0
}

// tableStreams are those of the table's store.
var tableStreams = []string{"cart-1", "order-1", "order-2", "plain"}

// wantSeen are the streams that a filtered operation tells of.
func (o *operation) wantSeen(c *caller) (seen []string) {
	for _, s := range tableStreams {
		if c.on(s)&firn.RightRead != 0 && (o.of != onCategory || firn.Category(s) == "order") {
			seen = append(seen, s)
		}
	}
	return seen
}
