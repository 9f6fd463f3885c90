// Package webhook lets programs in any language handle the events of a
// consumer group: as a command ([Exec]) or as a webhook ([Post]). The Handle
// method of each is a handler for [client.Handle], which settles the event as
// the result says.
//
// docs/reference/groups.md is the contract with the authors of such commands and
// webhooks.
package webhook
