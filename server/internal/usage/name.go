package usage

import "github.com/firndb/firn/internal/access"

// NameOf returns the name under which an actor is counted. An identity provider's callers of one
// tenant share the actor without a subject, or a tenant's flood would be hidden among them.
func NameOf(actor string) string {
	if actor == "" {
		return "(no user)"
	}
	if a := access.ParseActor(actor); a.Tenant != "" {
		return actor[:min(len(actor), len(a.User)+len(a.Tenant)+len("::"))]
	}
	return actor
}
