// Package fixedtext has the sentences that are a FORMAT. Do not reword them, not even a comma.
//
// Apply stores those of the package reasons, and the hash chain covers what it stores: a node with another wording
// would be stopped as corrupt. Others are recognised by nodes or clients of other releases.
// testdata/texts.json has a vector for each. To change a stored text, add another function and
// choose between the two by a new cluster version.
//
// The errors that callers get often read the same, but are separate, and may be reworded freely.
package fixedtext

// Texts that code recognises.
const (
	// NotMember is in a peer's refusal of a node that it does not count among the members.
	NotMember = " is no member of the cluster"

	// ArchiveChanged is the whole message of an item whose findings are missing or outdated.
	ArchiveChanged = "the archive has changed while it was searched for this call; nothing was done, try again"

	// StoreBegins starts the message of a read as of a time before the first event.
	StoreBegins = "the store begins"

	// SchedulesPaused starts the warning in a cluster's status.
	SchedulesPaused = "schedules are paused"

	// SchedulesFailed starts the warning in a cluster's status.
	SchedulesFailed = "schedules have failed"

	// IssuersNotReloaded follows the names of the nodes in a warning in a cluster's status.
	IssuersNotReloaded = "the last reload of the issuers failed"

	// ServerIsFirn starts the refusal of a part of KurrentDB's protocol that Firn lacks.
	ServerIsFirn = "this server is Firn"
)
