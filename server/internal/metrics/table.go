package metrics

// These and those of usage.go are all metrics. docs/generated/metrics.md is generated from them: each
// block is a section, and the links after a metric replace the same words in its help.

// Appends and the store
var (
	appendSeconds  = histogram("firn_append_seconds", "Append latency, by `result` (`ok` or the error kind).", "result")
	appendedEvents = counter("firn_appended_events_total", "Events appended through this node.")
	syncSeconds    = histogram("firn_sync_seconds", "Latency of a synced write to the Raft log, which is the minimum latency of an append.")
	headPosition   = gauge("firn_head_position", "The last position visible to readers on this node.")
	storeEvents    = gauge("firn_events", "Events ever written, excluding system events.")
	storeStreams   = gauge("firn_streams", "Streams ever written to, excluding system streams.")
	storeLayers    = gauge("firn_layers", "Sealed layers (ranges of events that are stored together) in the store.") // [layers](../internals/architecture.md#what-a-layer-is)
)

// Replication
var (
	leader      = gauge("firn_leader", "1 on the leader. The sum over a healthy cluster is 1.")
	role        = gauge("firn_role", "Always 1. The `role` label is `voter`, `learner` or `replica`.", "role")
	raftTerm    = gauge("firn_raft_term", "The Raft term, which increases with each election.")
	raftCommit  = gauge("firn_raft_commit_index", "The last log entry known to be committed.")
	raftApplied = gauge("firn_raft_applied_index", "The last log entry applied.")
	raftLag     = gauge("firn_raft_applied_lag", "Log entries that are committed but not yet applied.")
)

// Disk and caches
var (
	diskFree           = gauge("firn_disk_free_bytes", "Free space on the data directory's file system.")
	diskReserve        = gauge("firn_disk_reserve_bytes", "The value of `--disk-reserve`. With less free space than this, the node stops storing appends.") // [stops storing appends](../guides/troubleshooting.md#the-disk-is-full)
	diskUsed           = gauge("firn_disk_used_bytes", "Size of the storage engine's files.")
	scavengeLayersLeft = gauge("firn_scavenge_layers_left", "Layers that this node has yet to check for scavenged events.")
	cacheHits          = counter("firn_cache_hits_total", "Cache hits, by `cache`: `blocks`, `layers` or `states` (stream states).", "cache")
	cacheMisses        = counter("firn_cache_misses_total", "Cache misses, by `cache`.", "cache")
)

// Schedules
var (
	schedulesPending = gauge("firn_schedules_pending", "Schedules that are waiting to fire.")
	schedulesLate    = gauge("firn_schedules_late_seconds", "How long the oldest pending schedule has been overdue, or 0 if none is overdue.")
	schedulesFailed  = gauge("firn_schedules_failed", "Schedules whose events could not be appended, and that have not been set again or cancelled.")
	schedulesPaused  = gauge("firn_schedules_paused", "1 while schedules are paused.")
)

// Views
//
// Each of these metrics has a `view` label.
var (
	viewLag     = gauge("firn_view_lag_positions", "Positions that the view has yet to process on this node.", "view") // [view](../guides/views.md)
	viewRows    = gauge("firn_view_rows", "Rows in the view.", "view")
	viewFailed  = gauge("firn_view_failed_rows", "Rows that are missing because a rule failed on an event.", "view")
	viewPartial = gauge("firn_view_partial_rows", "Rows that were computed without the beginning of a stream.", "view")
	viewRemoved = gauge("firn_view_lacks_events", "1 if a view with a `key` lacks truncated or expired events in rows that cannot be counted, else 0.", "view") // [lacks truncated or expired events](../reference/views.md#what-a-view-lacks)
	viewKeyless = gauge("firn_view_keyless_events", "Events that match a rule but have no key, and so belong to no row.", "view")
	viewBuild   = gauge("firn_view_build_positions_left", "Positions that the view's next version has yet to process.", "view")
	viewBytes   = gauge("firn_view_bytes", "The view's size on this node's disk, or 0 if it is not known.", "view")    // [not known](../reference/views.md#disk-space)
	viewRefold  = gauge("firn_view_refolding", "1 while the view folds rows again, so that its queries wait.", "view") // [folds rows again](../reference/views.md#deleted-and-expired-events)
	viewStuck   = gauge("firn_view_stuck", "1 while the view is stopped by an error, a full disk or an unreachable archive.", "view")
)

// Consumer groups
//
// Only the leader reports these metrics. Each has a `group` label.
var (
	groupLag    = gauge("firn_group_lag_events", "Consumer lag: events that the group has not settled yet.", "group")
	groupExact  = gauge("firn_group_lag_exact", "1 if the group's lag is a count, 0 if it is an estimate.", "group") // [an estimate](../reference/groups.md#lag)
	groupTime   = gauge("firn_group_lag_seconds", "Age of the oldest unsettled event.", "group")
	groupParked = gauge("firn_group_parked_events", "Parked events, which are the group's dead letter queue.", "group")
	groupWait   = gauge("firn_group_waiting_events", "Events that wait for a parked event of their stream. They are not part of the lag.", "group")
	groupHidden = counter("firn_group_hidden_events_total", "Hidden events that the group has passed without delivering them.", "group") // [Hidden events](../guides/groups.md#hidden-events)
	groupFlight = gauge("firn_group_in_flight", "Events that have been delivered but not yet settled.", "group")
	groupLost   = gauge("firn_group_stopped", "1 while the group is stopped, because a scavenge has removed events that it held.", "group")
)

// Holds
//
// Each node reports the [hidden events that are held](../guides/groups.md#hidden-events), by the holder's `kind` and `name`.
var (
	holdEvents = gauge("firn_hold_events", "Hidden events that scavenges leave for the holder.", "kind", "name")
	holdBytes  = gauge("firn_hold_bytes", "The size of those events.", "kind", "name")
	holdAge    = gauge("firn_hold_age_seconds", "Time since the first of them was hidden.", "kind", "name")
	holdLeft   = gauge("firn_hold_left_seconds", "Time until a scavenge may remove that event.", "kind", "name")
)

// Backups
//
// Only nodes with `--bucket` report the first two metrics.
var (
	bucketLag      = gauge("firn_bucket_lag_seconds", "Age of the oldest change that is not yet in the bucket, or 0 if the bucket is up to date.") // [bucket](../guides/backups.md)
	bucketTrouble  = gauge("firn_bucket_trouble", "1 while `firn bucket status` reports a problem.")
	bucketCheckAge = gauge("firn_bucket_check_age_seconds", "Time since the leader last checked the bucket. Absent if it never has.") // [checked the bucket](../guides/backups.md#verifying-backups)
	bucketLossAge  = gauge("firn_bucket_loss_age_seconds", "Time since a check last found missing or unreadable objects. Absent if no check has.")
	backupAge      = gauge("firn_backup_age_seconds", "Age of the last backup, whether continuous or taken with `firn backup create`. It is 0 while the bucket is up to date. While the bucket has a problem, it is at least the time since a check last found the bucket intact. Absent if the node has no record of a backup.")
)

// The archive
//
// Only nodes that have an [archive](../guides/archive.md) or archive flags report these metrics.
var (
	archiveLayers   = gauge("firn_archive_layers", "Archived layers.")
	archiveBytes    = gauge("firn_archive_bytes", "Size of the archived layers in the bucket.")
	archiveLocal    = gauge("firn_archive_local_layers", "Sealed layers whose events are on this node's disk.")
	archiveCached   = gauge("firn_archive_cached_bytes", "Archived bytes in this node's cache.")
	archiveTrouble  = gauge("firn_archive_trouble", "1 while layers cannot be moved. `firn bucket status` shows the reason.")
	archiveRequests = counter("firn_archive_requests_total", "Requests that this node has made for archived events.")
	archiveFetched  = counter("firn_archive_fetched_bytes_total", "Bytes downloaded by requests for archived events.")
	archiveFailures = counter("firn_archive_failures_total", "Requests for archived events that failed.")
	archiveLosses   = counter("firn_archive_losses_total", "Requests that encountered a corrupt or missing object.")
)

// Certificates and corruption
var (
	certDays       = gauge("firn_certificate_days_left", "Days until expiry, by `certificate` (`node`, or `authority` for the CA). Negative once the certificate has expired.", "certificate")
	certRefused    = gauge("firn_certificates_refused", "1 if new certificate files are unusable.")
	issuersRefused = gauge("firn_issuers_refused", "1 if the last reload of the issuers file failed. Missing without `--issuers`.") // [reload](../guides/configuration.md#reloading)
	damaged        = gauge("firn_damaged", "1 if this node's store is corrupt.")                                                    // [corrupt](../guides/troubleshooting.md#data-corruption)
	scrubbed       = counter("firn_scrubbed_bytes_total", "Bytes read while checking for corruption.")
	scrubAge       = gauge("firn_scrub_age_seconds", "Time since the last complete scrub or, before the first one, for how long the store has waited for it. Absent with `--scrub off`.") // [scrub](../guides/troubleshooting.md#the-scrub)
)

// The log
var (
	logDropped = counter("firn_log_dropped_lines_total", "Log lines that were dropped, because the log was not read fast enough.") // [dropped](../guides/troubleshooting.md#log-lines-are-missing)
)

// Clients
var (
	connections        = gauge("firn_connections", "Open client connections.")
	callsRunning       = gauge("firn_calls_running", "Client requests in flight.")
	subscriptions      = gauge("firn_subscriptions", "Open subscriptions, over TCP and HTTP.")
	sqlSeconds         = histogram("firn_sql_seconds", "SQL query latency, including time spent waiting, by `kind` (`query`, or `watch` for one run of a watched query) and `result` (`ok`, `cancelled` or the error kind).", "kind", "result")
	sqlRows            = counter("firn_sql_rows_total", "Rows returned by queries.")
	sqlSlow            = counter("firn_sql_slow_total", "Slow queries.") // [Slow queries](../guides/stuck-processes.md#the-slow-query-log)
	refused            = counter("firn_refused_total", "Refused requests, by `kind` (`unauthenticated` or `forbidden`).", "kind")
	constraintRefusals = counter("firn_constraint_refusals_total", "Appends and schedules that constraints have refused, by `fold` and `constraint`. The constraint is empty if the fold itself failed.", "fold", "constraint") // [constraints](../reference/constraints.md)
	constraintLoads    = counter("firn_constraint_loads_total", "States that the leader loaded to check constraints, because they were not in memory.")
	httpRequests       = counter("firn_http_requests_total", "HTTP requests, by `route`, `method` and `status`. The status is `none` if the client disconnected first.", "route", "method", "status")
	httpSeconds        = histogram("firn_http_answer_seconds", "Time to the first byte of the response, by `route`.", "route")
	httpSubscriptions  = gauge("firn_http_subscriptions", "Open subscriptions over HTTP.")
)
