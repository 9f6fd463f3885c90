# The OpenAPI schemas that no struct of this package gives.
components:
  schemas:
    # Objects and values that are encoded by hand.
    Event:
      type: object
      description: An event, as firn read -o json prints it.
      required: [stream, revision, position, id, type, schema, time]
      properties:
        stream: {type: string}
        revision: {type: integer, minimum: 0, description: "The event's number in its stream, from 0"}
        position: {type: integer, minimum: 1, description: "The event's number in the whole store, from 1"}
        id: {type: string, format: uuid}
        type: {type: string}
        schema: {type: integer, minimum: 0, description: "The schema version. 0 means that the event was appended without a version, and counts as 1"}
        time: {type: string, format: date-time, description: When it was recorded}
        data: {description: "The data, if the content type is JSON"}
        data_base64: {type: string, contentEncoding: base64, description: "The data, if it has any other content type or is JSON that does not parse, or the request has `base64`"}
        invalid: {type: boolean, description: "The content type is JSON, but the data does not parse"}
        metadata: {description: "The metadata, or null"}
        metadata_base64: {type: string, contentEncoding: base64, description: "The metadata, if it is not JSON or the request has `base64`"}
        tags: {type: array, items: {type: string}, description: Omitted if there are none}
        content_type: {type: string, description: Omitted if it is application/json}
        correlation_id: {type: string}
        causation_id: {type: string}
        erased: {type: boolean, description: An erasure has replaced personal fields. Omitted otherwise}
        stored_type: {type: string, description: "The type under which the event is stored, if an upcaster has renamed it"}
        fault:
          type: object
          description: Why the event could not be upcast. The event is then returned as stored.
          properties:
            kind: {type: string}
            message: {type: string}
        occurred: {type: string, format: date-time, description: "When the event happened, if the writer specified it"}
        actor: {type: string, description: "The authenticated user who appended the event, if the store has users"}
    Appended:
      type: object
      description: What was appended, as firn append -o json prints it.
      required: [stream, first_revision, last_revision, first_position, last_position, time, ids, repeated]
      properties:
        stream: {type: string}
        first_revision: {type: integer, minimum: 0}
        last_revision: {type: integer, minimum: 0}
        first_position: {type: integer, minimum: 1}
        last_position: {type: integer, minimum: 1}
        time: {type: string, format: date-time}
        ids: {type: array, items: {type: string, format: uuid}}
        repeated: {type: boolean}
        hidden: {type: boolean, description: Some events of the original append can no longer be read}
    Error:
      type: object
      required: [error]
      properties:
        error:
          type: object
          required: [kind, message, retry]
          properties:
            kind: {type: string, description: One of the error kinds that `firn docs errors` lists}
            message: {type: string}
            retry: {enum: [safe, "no", same-ids], description: Whether it is safe to retry the request}
            final: {type: boolean, description: "The same request would fail again, even though its kind and status normally allow a retry. `retry` is then `no`"}
            stream: {type: string}
            expected: {type: [string, integer]}
            actual: {type: [string, integer], description: "The stream's last revision, or none"}
            deleted: {type: boolean}
            condition: {$ref: FailedCondition}
            constraint: {$ref: FailedConstraint}
            erasure: {$ref: Erasure}
            leader: {type: string, description: The leader's address for clients over TCP}
            positions: {type: array, items: {type: integer}}
            ids: {type: array, items: {type: string, format: uuid}}
    Expectation:
      description: The expected revision of a stream, or the expected version of a definition. It can also be `any` (the default), `none` or `exists`.
      type: [integer, string]
    Duration:
      description: A length of time, like `500ms`, `30s` or `7d`.
      type: string
    Query:
      type: object
      description: Selects the events that match at least one item.
      required: [items]
      properties:
        items: {type: array, minItems: 1, maxItems: 256, items: {$ref: QueryItem}}
    QueryItem:
      type: object
      properties:
        types: {type: array, items: {type: string}, description: The event has one of these}
        tags: {type: array, items: {type: string}, description: The event has all of these}
        all: {type: boolean, description: "Instead of `types` and `tags`: every event matches"}

    # Strings that several fields refer to in their openapi tags.
    Kind:
      description: The error kind, such as `conflict` or `stale`. `firn docs errors` lists the kinds, and later releases may add more.
      type: string
    OnPark:
      description: Whether a stream's later events wait while one of its events is parked. The default is `stop`.
      type: string
      enum: [stop, continue]
    Outcome:
      description: |
        `ack`: the event is done. `retry`: redeliver it after `delay`, or after the group's backoff. `park`: move it to the dead letter queue.
        `skip`: the event is not wanted. `release`: work has not started, so redeliver it without counting an attempt.
        `not-now`: like `retry`, but it does not count as an attempt.
      type: string
      enum: [ack, retry, park, skip, release, not-now]
    ScheduleState:
      type: string
      enum: [none, pending, fired, cancelled, skipped, failed]
      description: "`none` means that there is no such schedule. `skipped` means that a condition was not met, and `failed` that it could not fire for any other reason"

    # Additions to generated schemas.
    PlanRequest: {additionalProperties: false}
    Archive: {description: "The layers that are archived in the bucket, and what is on the disk of the node that served the request"}
    Bucket: {description: "The continuous backup. `url`, `endpoint` and the details in `trouble`, `advice` and `loss` require the `backup` or `operate` permission."}
    BucketSpan: {description: A range of positions in which every point can be restored}
    Schedule:
      properties:
        events: {type: array, items: {$ref: NewEvent}, description: Without `id` and `causation_id`}
        conditions: {type: array, items: {$ref: Condition}, description: A match at any time after the schedule was set prevents it from firing}

    # The descriptions of fields whose structs are in other packages. Their types are generated.
    StreamChange:
      properties:
        subject: {description: Omitted if the whole stream was erased}
        first_revision: {description: "The changed events are between this revision and `last_revision`. Both are 0 if the whole stream was erased"}
    Erasure:
      properties:
        id: {format: null, description: A UUID; all zeros in a dry run}
        rules: {description: The rules that applied to the subject when it was erased. A restore applies them again}
        actor: {description: The user who requested the erasure}
        finished: {description: "Omitted while the erasure is in progress, and in a dry run"}
        through: {description: Events after this position are not erased}
        events: {description: The number of events that were changed}
        schedules: {description: The number of schedules whose events were changed}
        unruled: {description: "Types of the subject's events that are unchanged, because no rule covers them"}
        findings: {description: "Up to 100 signs that personal data remains. They do not affect `purged`"}
        checked: {description: The store has looked for findings. Earlier releases do not look for them}
        streams: {description: "In a dry run: the first 100 streams whose stored or scheduled events would change"}
        stream_count: {description: "In a dry run: the number of all such streams. Otherwise the number of streams that `stream_prefixes` has erased"}
        shared_events: {description: "In a dry run: how many of these events also have another subject with the same key. With `stream_prefixes`, the events for other streams in the schedules that would be cancelled"}
        needs_force: {description: "In a dry run: up to 100 streams that need `force`"}
        unattributed: {description: Up to 100 streams whose snapshots cover scavenged events and cannot be linked to the subject. These snapshots are kept}
        repeated: {description: "The erasure already existed, and this request changed nothing"}
        nodes: {description: The cluster's current nodes}
        backups_until: {description: "When the last continuous backup that contains the values expires, or 9999-12-31 if that is unknown"}
        other_histories: {description: "Other histories in the bucket. They may contain the values, and never expire"}
        matches: {description: "In a dry run: the streams under each of `stream_prefixes`"}
        near_misses: {description: "In a dry run: streams with similar names that would stay, under up to 100 prefixes"}
        unhandled: {description: "In a dry run: the consumer groups that have yet to handle some of the events"}
        groups_checked: {description: The store has looked for such groups. Earlier releases do not look for them}
    ErasureGroup:
      properties:
        group: {description: Omitted if you may not see the group}
        parked: {description: How many of these events are parked}
    ErasureType:
      properties:
        fields: {description: The fields that were replaced in any of these events}
    ErasureFinding:
      properties:
        kind: {description: "`value_remains`, `value_in_actor`, `address_in_actor`, `still_read`, `unfollowed_step`, `unmatched_path`, `unchanged_type`, `no_rule`, `similar_subject`, `no_events`, `new_streams`, `delivered` or `unchecked`. Later releases may add kinds"}
        type: {description: As stored}
        path: {description: "For example `/note`, `metadata /imported/name` or `tag mail`. A `*` stands for an array item, or for a key that may itself be data"}
        detail: {description: "The step, the version, the similar subject, what to do about an actor, or why the check is incomplete"}
        events: {description: The number of stored or scheduled events}
        positions: {description: The positions of the first 10 stored events}
    ErasureNode:
      properties:
        purged: {description: When the node confirmed that its files are clean. Omitted if it has not}
    Plan:
      properties:
        harmful: {description: At least one finding is harmful}
        sampled: {description: "Some findings are based on a sample, which can miss a change"}
        rebuilt: {description: The views that would be built}
        refolded: {description: The folds whose states would be computed again}
        unlisted: {description: Definitions in the store that the source does not mention}
        warnings: {description: "The notes on likely mistakes, with their names for `firn apply --accept`"}
        fingerprint: {description: "For `firn apply --plan`, if there are changes"}
    PlanChange:
      properties:
        action: {description: "`create`, `update`, `delete` or `adopt`"}
        file: {description: Where it is in the source}
        drift: {description: Who changed it since it was last applied}
        diff: {description: "In the unified format, without a header"}
    PlanFinding:
      properties:
        name: {description: "Of a harmful finding, for `firn apply --accept`"}
        since: {description: The first event after which the answers about the past differ}
        roll_forward:
          description: "In the last finding on the rollback of an upcaster: the steps to add instead, for all its types"
          properties:
            steps: {description: Each is one line of YAML}
            versions: {description: The schema version that readers then get for each type}
            missing: {description: The types whose steps you must write}
