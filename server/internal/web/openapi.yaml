openapi: 3.1.0
info:
  title: Firn over HTTP
  version: "1"
  summary: The REST API of the Firn event store, for events, states, views and consumer groups.
  description: |
    Firn is an event-sourcing database. docs/guides/http.md is the guide to this API.

    The endpoints under /v1 accept and return plain JSON objects, on any node. Use these endpoints from generated clients. Their
    errors are problem documents (RFC 9457). Status 503 or 507 means that the request had no effect, and 504 that it may have taken effect.

    /streams, /categories and /all are for CloudEvents, responses of any length and server-sent events. On these endpoints, only the
    leader accepts appends, and other nodes return 307. Their errors are `{"error":{…}}`, unless the request accepts application/problem+json.

    Any request can name the cluster that it is meant for, in the `cluster-id` query parameter or the `Firn-Cluster-Id` header. A node of
    another cluster returns 421 and does nothing. Responses to authenticated callers have the node's cluster id in `Firn-Cluster-Id`.
  license:
    name: Apache License 2.0
    identifier: Apache-2.0
servers:
  - url: http://127.0.0.1:7420
    description: The first node of `firn up`
security:
  - {}
  - token: []
  - certificate: []
tags:
  - name: events
  - name: streams
  - name: erasures
  - name: schedules
  - name: states
  - name: groups
  - name: definitions
  - name: views
  - name: node
    description: Status, statistics and health of a node
paths:
  /v1/append:
    post:
      operationId: appendEvents
      tags: [events]
      summary: Append events atomically to one or more streams
      description: |
        The events are stored in the order given, also across streams.

        An event's `expect` is the expected revision of its stream before the append (optimistic concurrency). If it does not match,
        the response is a `conflict` problem with `stream`, `expected` and `actual`. If an append condition fails, the problem has `condition`.

        With the application/x-ndjson content type, the body has the same format as the input of `firn append --stdin`.
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/AppendRequest"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/AppendResult"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/appends:
    post:
      operationId: appendIndependently
      tags: [events]
      summary: Make several independent appends in one request
      description: |
        Each line is an `AppendRequest`, and succeeds or fails by itself, as if it were sent to `/v1/append`. A request has up to
        1,024 lines that are not blank. They run concurrently, in no particular order. The content type may also be
        application/x-ndjson.

        The response has one `AppendOutcome` for each, in the order in which they finish. If an outcome is missing, that append may or
        may not have been made: retry it with the same event ids.
      parameters:
        - $ref: "#/components/parameters/timeout"
      requestBody: {required: true, content: {application/octet-stream: {schema: {type: string, format: binary}}}}
      responses:
        "200": {description: "Lines of the type application/x-ndjson, each an `AppendOutcome`"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/events:
    get:
      operationId: readEvents
      tags: [events]
      summary: Read a page of events
      description: |
        Pass at most one of `stream`, `category`, `id`, `correlation` and `causation`. If you pass none, all streams are read.
      parameters:
        - {name: stream, in: query, schema: {type: string}, description: Only this stream}
        - {name: category, in: query, schema: {type: string}, description: Only the streams of this category}
        - {name: id, in: query, schema: {type: string, format: uuid}, description: The events with this id}
        - {name: target, in: query, schema: {type: string, format: uuid}, description: "With `id`: the fingerprint of a command's stream or query. The request fails with `id-reused` if another command has the id"}
        - {name: input, in: query, schema: {type: string, format: uuid}, description: "With `target`: the fingerprint of the command's input"}
        - {name: correlation, in: query, schema: {type: string}, description: The events with this correlation id}
        - {name: causation, in: query, schema: {type: string}, description: The events with this causation id}
        - {name: pin, in: query, schema: {type: string}, description: "The `pin` of the previous page. This page then shows the store in the same state, or the request fails with `conflict`"}
        - $ref: "#/components/parameters/from"
        - $ref: "#/components/parameters/history"
        - $ref: "#/components/parameters/at"
        - $ref: "#/components/parameters/page-limit"
        - $ref: "#/components/parameters/backwards"
        - $ref: "#/components/parameters/types"
        - $ref: "#/components/parameters/tag"
        - $ref: "#/components/parameters/query"
        - $ref: "#/components/parameters/type-prefix"
        - $ref: "#/components/parameters/stream-prefix"
        - $ref: "#/components/parameters/raw"
        - $ref: "#/components/parameters/base64"
        - $ref: "#/components/parameters/system"
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200":
          description: OK
          headers:
            Firn-After: {$ref: "#/components/headers/Firn-After"}
            Firn-History: {$ref: "#/components/headers/Firn-History"}
          content: {application/json: {schema: {$ref: "#/components/schemas/EventPage"}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: readEventsByBody
      tags: [events]
      summary: Read a page of events, with the parameters in the body
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ReadParameters"}}}}
      responses:
        "200":
          description: OK
          headers:
            Firn-After: {$ref: "#/components/headers/Firn-After"}
            Firn-History: {$ref: "#/components/headers/Firn-History"}
          content: {application/json: {schema: {$ref: "#/components/schemas/EventPage"}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/follow:
    get:
      operationId: followEvents
      tags: [events]
      summary: Wait for events (long poll)
      description: |
        Returns as soon as there are events, or returns an empty page after `wait`. A page holds whole appends, so it can exceed `limit`.
        With `from=end`, it returns immediately, with the `next` value to continue from.
      parameters:
        - {name: stream, in: query, schema: {type: string}, description: Only this stream}
        - {name: category, in: query, schema: {type: string}, description: Only the streams of this category}
        - $ref: "#/components/parameters/from"
        - $ref: "#/components/parameters/history"
        - $ref: "#/components/parameters/wait"
        - $ref: "#/components/parameters/page-limit"
        - $ref: "#/components/parameters/types"
        - $ref: "#/components/parameters/tag"
        - $ref: "#/components/parameters/query"
        - $ref: "#/components/parameters/type-prefix"
        - $ref: "#/components/parameters/stream-prefix"
        - $ref: "#/components/parameters/raw"
        - $ref: "#/components/parameters/base64"
        - $ref: "#/components/parameters/system"
        - $ref: "#/components/parameters/erasures"
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200":
          description: OK
          headers:
            Firn-After: {$ref: "#/components/headers/Firn-After"}
            Firn-History: {$ref: "#/components/headers/Firn-History"}
          content: {application/json: {schema: {$ref: "#/components/schemas/FollowPage"}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: followEventsByBody
      tags: [events]
      summary: Wait for events, with the parameters in the body
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ReadParameters"}}}}
      responses:
        "200":
          description: OK
          headers:
            Firn-After: {$ref: "#/components/headers/Firn-After"}
            Firn-History: {$ref: "#/components/headers/Firn-History"}
          content: {application/json: {schema: {$ref: "#/components/schemas/FollowPage"}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/head:
    get:
      operationId: getHead
      tags: [events]
      summary: Get the head position, now or at a point in time
      parameters:
        - $ref: "#/components/parameters/at"
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Head"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/streams:
    get:
      operationId: listStreams
      tags: [streams]
      summary: List streams, sorted by name
      parameters:
        - {name: prefix, in: query, schema: {type: string}, description: Only names that begin with this}
        - {name: category, in: query, schema: {type: string}, description: Only the streams of this category}
        - {name: after, in: query, schema: {type: string}, description: Only names after this one}
        - {name: bytes, in: query, schema: {type: boolean}, description: Include each stream's size. This reads all of its events}
        - $ref: "#/components/parameters/tag"
        - $ref: "#/components/parameters/query"
        - $ref: "#/components/parameters/at"
        - $ref: "#/components/parameters/page-limit"
        - $ref: "#/components/parameters/system"
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/StreamPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: listStreamsByBody
      tags: [streams]
      summary: List streams, with the parameters in the body
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ReadParameters"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/StreamPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/names:
    get:
      operationId: searchNames
      tags: [streams]
      summary: Search stream names by substring
      description: Deleted streams are included. A page can be empty even if `more` is true.
      parameters:
        - {name: contains, in: query, schema: {type: string}, description: "Only names that contain this, ignoring case"}
        - {name: after, in: query, schema: {type: string}, description: The `next` of the previous page}
        - {name: category, in: query, schema: {type: string}, description: Only the streams of this category}
        - $ref: "#/components/parameters/budget"
        - $ref: "#/components/parameters/page-limit"
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/NamePage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/categories:
    get:
      operationId: countCategories
      tags: [streams]
      summary: Count the streams of each category
      description: Deleted streams are included. Streams without a category are counted under the empty name.
      parameters:
        - {name: after, in: query, schema: {type: string}, description: The `next` of the previous page}
        - {name: category, in: query, schema: {type: string}, description: Only the streams of this category}
        - $ref: "#/components/parameters/budget"
        - $ref: "#/components/parameters/page-limit"
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/CountPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/types:
    get:
      operationId: countTypes
      tags: [streams]
      summary: Count the events of each type
      description: Reads the visible events, newest first, and counts their types after upcasting.
      parameters:
        - {name: from, in: query, schema: {type: string}, description: The `next` of the previous page}
        - {name: category, in: query, schema: {type: string}, description: Only the streams of this category}
        - $ref: "#/components/parameters/budget"
        - $ref: "#/components/parameters/page-limit"
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/CountPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/stream:
    get:
      operationId: getStream
      tags: [streams]
      summary: Describe a stream, including its retention policy and metadata
      parameters:
        - $ref: "#/components/parameters/stream"
        - $ref: "#/components/parameters/at"
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Stream"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/outstanding:
    get:
      operationId: getOutstanding
      tags: [streams]
      summary: List a stream's open schedules, and its unhandled events in each consumer group
      parameters:
        - $ref: "#/components/parameters/stream"
        - {name: from, in: query, description: "With `count`, the first revision", schema: {type: integer}}
        - {name: count, in: query, description: "List the events of this many revisions instead, handled or not. At most 1000", schema: {type: integer}}
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Outstanding"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/stream/delete:
    post:
      operationId: deleteStream
      tags: [streams]
      summary: Delete a stream. It can still be read as of earlier points in time, and appended to again
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/DeleteRequest"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Changed"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/stream/tombstone:
    post:
      operationId: tombstoneStream
      tags: [streams]
      summary: Delete a stream and permanently retire its name
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/DeleteRequest"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Changed"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/stream/truncate:
    post:
      operationId: truncateStream
      tags: [streams]
      summary: Hide the events before a revision, even from reads of the past
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/TruncateRequest"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Changed"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/stream/metadata:
    put:
      operationId: setMetadata
      tags: [streams]
      summary: Replace the metadata of a stream
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/MetadataRequest"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Changed"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/limits:
    get:
      operationId: getLimits
      tags: [streams]
      summary: Get the retention policy of a stream or a category
      parameters:
        - {name: stream, in: query, schema: {type: string}, description: The stream}
        - {name: category, in: query, schema: {type: string}, description: "The category, instead of a stream"}
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Limits"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: setLimits
      tags: [streams]
      summary: Replace the retention policy of a stream or a category. An omitted setting is removed
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/Limits"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Changed"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/erase:
    post:
      operationId: erase
      tags: [erasures]
      summary: Erase a stream, all streams of a tenant, or the personal fields of a subject
      description: |
        After the response, only local reads can still show the values. An interrupted erasure finishes automatically, and repeating one is harmless.
        With `purge`, the request also waits until the nodes have cleaned their files. `purged` is false if any node has not.
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - {name: timeout, in: query, schema: {type: string}, description: "How long to wait for the response, at most 5 minutes. By default there is no time limit."}
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/EraseRequest"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Erasure"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/erasures:
    get:
      operationId: listErasures
      tags: [erasures]
      summary: List erasures, oldest first
      parameters:
        - {name: after, in: query, schema: {type: string, format: uuid}, description: Only erasures after the one with this id}
        - $ref: "#/components/parameters/page-limit"
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/ErasurePage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/schedule:
    get:
      operationId: getSchedule
      tags: [schedules]
      summary: Get the latest schedule with a key, including its events and conditions
      parameters:
        - {name: key, in: query, required: true, schema: {type: string}}
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Schedule"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: setSchedule
      tags: [schedules]
      summary: Set a schedule, or replace the pending one with this key
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/SetScheduleRequest"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/ScheduleResult"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/schedule/move:
    post:
      operationId: moveSchedule
      tags: [schedules]
      summary: Change a pending schedule's due time. If it was not moved, `state` shows why
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/MoveScheduleRequest"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/ScheduleResult"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/schedule/cancel:
    post:
      operationId: cancelSchedule
      tags: [schedules]
      summary: Cancel a schedule. `state` shows whether it had already fired
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/CancelScheduleRequest"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/ScheduleResult"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/schedule/retry:
    post:
      operationId: retrySchedule
      tags: [schedules]
      summary: Retry a failed or skipped schedule. By default it is due immediately
      parameters:
        - $ref: "#/components/parameters/timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/RetryScheduleRequest"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/ScheduleResult"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/schedules:
    get:
      operationId: listSchedules
      tags: [schedules]
      summary: List pending schedules by due time, or finished schedules in the order in which they ended
      parameters:
        - {name: state, in: query, schema: {$ref: "#/components/schemas/ScheduleState"}, description: The default is `pending`}
        - {name: prefix, in: query, schema: {type: string}, description: "Only keys that begin with this"}
        - {name: due-by, in: query, schema: {$ref: "#/components/schemas/Due"}, description: Only schedules that are due by this time}
        - {name: by-key, in: query, schema: {type: boolean}, description: "Sort by key"}
        - {name: after, in: query, schema: {type: string}, description: "The `next` of the previous page"}
        - $ref: "#/components/parameters/page-limit"
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/SchedulePage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/schedules/status:
    get:
      operationId: getScheduleStatus
      tags: [schedules]
      summary: Get the number of schedules, and whether they are paused
      parameters:
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/ScheduleStatus"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/schedules/cancel:
    post:
      operationId: cancelSchedules
      tags: [schedules]
      summary: Cancel the pending and failed schedules whose keys begin with a prefix. This is not atomic
      parameters:
        - $ref: "#/components/parameters/timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/CancelSchedulesRequest"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Count"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/schedules/retry:
    post:
      operationId: retrySchedules
      tags: [schedules]
      summary: Retry the failed schedules whose keys begin with a prefix
      description: The schedules keep their events, conditions and due times. This is not atomic. After an error, send the request again to continue.
      parameters:
        - $ref: "#/components/parameters/timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/RetrySchedulesRequest"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/SetAgain"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/schedules/take-over:
    post:
      operationId: takeOverSchedules
      tags: [schedules]
      summary: Transfer pending and failed schedules to the caller
      description: The schedules keep their events, conditions and due times. This is not atomic. After an error, send the request again to continue.
      parameters:
        - $ref: "#/components/parameters/timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/TakeOverSchedulesRequest"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/SetAgain"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/schedules/pause:
    post:
      operationId: pauseSchedules
      tags: [schedules]
      summary: Pause all schedules
      parameters:
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Paused"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/schedules/resume:
    post:
      operationId: resumeSchedules
      tags: [schedules]
      summary: Resume all schedules
      parameters:
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Paused"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/state:
    get:
      operationId: getState
      tags: [states]
      summary: Get a stream's state, now or at a point in time
      parameters:
        - {name: occurred, in: query, schema: {type: boolean}, description: "Fold the events that had occurred by `at`, whenever they were recorded"}
        - $ref: "#/components/parameters/stream"
        - $ref: "#/components/parameters/fold"
        - $ref: "#/components/parameters/at"
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/State"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/log:
    get:
      operationId: getLog
      tags: [states]
      summary: List a stream's events, each with the change that it made to the state
      parameters:
        - $ref: "#/components/parameters/stream"
        - $ref: "#/components/parameters/fold"
        - $ref: "#/components/parameters/from"
        - $ref: "#/components/parameters/at"
        - $ref: "#/components/parameters/page-limit"
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/base64"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/LogPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/diff:
    get:
      operationId: getDiff
      tags: [states]
      summary: Compare a stream's state at two points in time
      parameters:
        - {name: from, in: query, required: true, schema: {$ref: "#/components/schemas/Point"}, description: The first point in time}
        - {name: to, in: query, schema: {$ref: "#/components/schemas/Point"}, description: The second point in time. The default is now}
        - $ref: "#/components/parameters/stream"
        - $ref: "#/components/parameters/fold"
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Diff"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/snapshots:
    get:
      operationId: listSnapshots
      tags: [states]
      summary: List the snapshots of a stream, by fold version and revision
      parameters:
        - $ref: "#/components/parameters/stream"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/SnapshotList"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/blame:
    get:
      operationId: getBlame
      tags: [states]
      summary: Show which event set each field of the state
      parameters:
        - {name: path, in: query, schema: {type: string}, description: "Only this field and the fields nested in it, as a JSON Pointer"}
        - $ref: "#/components/parameters/stream"
        - $ref: "#/components/parameters/fold"
        - $ref: "#/components/parameters/at"
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Blame"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/bisect:
    get:
      operationId: bisect
      tags: [states]
      summary: Find the first event after which a condition on the state holds
      parameters:
        - {name: where, in: query, required: true, schema: {type: string}, description: A jq expression}
        - {name: scan, in: query, schema: {type: boolean}, description: Evaluate the condition after every event instead of using binary search}
        - $ref: "#/components/parameters/stream"
        - $ref: "#/components/parameters/fold"
        - $ref: "#/components/parameters/at"
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Bisection"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/groups:
    get:
      operationId: listGroups
      tags: [groups]
      summary: List the consumer groups with their progress
      parameters:
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/GroupList"}}}}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: createGroup
      tags: [groups]
      summary: Create a consumer group
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/Group"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Changed"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/groups/{name}:
    get:
      operationId: getGroup
      tags: [groups]
      summary: Show a group and its progress
      parameters:
        - $ref: "#/components/parameters/group"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/GroupInfo"}}}}
        default: {$ref: "#/components/responses/Problem"}
    patch:
      operationId: updateGroup
      tags: [groups]
      summary: Change a group's settings or filter. The group keeps its progress, and omitted settings are unchanged
      parameters:
        - $ref: "#/components/parameters/group"
        - $ref: "#/components/parameters/timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/GroupSettings"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Changed"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteGroup
      tags: [groups]
      summary: Delete a group
      parameters:
        - $ref: "#/components/parameters/group"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Changed"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/groups/{name}/versions:
    get:
      operationId: listGroupVersions
      tags: [groups]
      summary: List all versions of a group's settings, oldest first. Each source is JSON in the stored format
      parameters:
        - $ref: "#/components/parameters/group"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/DefinitionList"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/groups/{name}/take:
    post:
      operationId: takeDeliveries
      tags: [groups]
      summary: Take deliveries (long poll)
      description: |
        Returns as soon as there are deliveries, or returns none after `wait`. The worker holds each delivery until it reports an
        outcome or the lease expires, even if its connection is lost.
      parameters:
        - {name: limit, in: query, schema: {type: integer}, description: "The maximum number of deliveries, up to 4096. The default is 1"}
        - $ref: "#/components/parameters/group"
        - $ref: "#/components/parameters/wait"
        - $ref: "#/components/parameters/base64"
        - $ref: "#/components/parameters/timeout"
        - name: prefetch
          in: query
          schema: {type: integer}
          description: |
            How many further deliveries the worker wants for its buffer, up to 4096 together with `limit`. They are never retries or
            last attempts, and are left out if one of the first `limit` deliveries is.
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Deliveries"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/groups/{name}/answer:
    post:
      operationId: answerDeliveries
      tags: [groups]
      summary: Report the outcomes of deliveries, on any node
      description: |
        If a token is no longer valid, because its lease has expired or the leader has changed, the response is a `stale` problem.
        The other outcomes are still recorded. Continue to take deliveries.
      parameters:
        - $ref: "#/components/parameters/group"
        - $ref: "#/components/parameters/timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/AnswerRequest"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Count"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/groups/{name}/extend:
    post:
      operationId: extendLeases
      tags: [groups]
      summary: Renew the leases of deliveries
      description: |
        If a token is no longer valid, the response is a `stale` problem. The other leases are still renewed.
      parameters:
        - $ref: "#/components/parameters/group"
        - $ref: "#/components/parameters/timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ExtendRequest"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Extended"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/groups/{name}/due:
    post:
      operationId: confirmDeliveries
      tags: [groups]
      summary: Ask which buffered deliveries may still be started
      description: |
        Send only deliveries that have not been started. One that is not returned has ended, and needs no outcome: its event was
        hidden or erased, its lease has expired, or the leader has changed. If its event is still due, it is delivered again.
      parameters:
        - $ref: "#/components/parameters/group"
        - $ref: "#/components/parameters/timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/DueRequest"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/StillDue"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/groups/{name}/parked:
    get:
      operationId: listParked
      tags: [groups]
      summary: List parked events (the group's dead letter queue), by position
      parameters:
        - {name: after, in: query, schema: {type: integer}, description: Only events after this position}
        - {name: stream, in: query, schema: {type: string}, description: Only this stream}
        - $ref: "#/components/parameters/group"
        - $ref: "#/components/parameters/page-limit"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/ParkedPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/groups/{name}/unsettled:
    get:
      operationId: listUnsettled
      tags: [groups]
      summary: List the events that are in flight or waiting for a retry, up to 50 of each
      parameters:
        - $ref: "#/components/parameters/group"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Unsettled"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/groups/{name}/consumers:
    get:
      operationId: listConsumers
      tags: [groups]
      summary: List a group's consumers
      parameters:
        - $ref: "#/components/parameters/group"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/ConsumerList"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/groups/{name}/redeliver:
    post:
      operationId: redeliverEvents
      tags: [groups]
      summary: Deliver up to 10,000 selected events again, handled or not
      parameters:
        - $ref: "#/components/parameters/group"
        - $ref: "#/components/parameters/timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/Redelivery"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Redelivered"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/groups/{name}/replay:
    post:
      operationId: replayParked
      tags: [groups]
      summary: Deliver parked events again
      parameters:
        - $ref: "#/components/parameters/group"
        - $ref: "#/components/parameters/timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ParkedSelection"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Count"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/groups/{name}/drop:
    post:
      operationId: dropParked
      tags: [groups]
      summary: Discard parked events
      parameters:
        - $ref: "#/components/parameters/group"
        - $ref: "#/components/parameters/timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ParkedSelection"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Count"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/groups/{name}/rewind:
    post:
      operationId: rewindGroup
      tags: [groups]
      summary: Rewind a group, so that it continues after a point in time
      parameters:
        - $ref: "#/components/parameters/group"
        - $ref: "#/components/parameters/timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/RewindRequest"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Rewound"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/groups/{name}/pause:
    post:
      operationId: pauseGroup
      tags: [groups]
      summary: Pause a group's deliveries
      parameters:
        - $ref: "#/components/parameters/group"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Changed"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/groups/{name}/resume:
    post:
      operationId: resumeGroup
      tags: [groups]
      summary: Resume a paused group
      parameters:
        - $ref: "#/components/parameters/group"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Changed"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/groups/{name}/wait:
    get:
      operationId: waitForGroup
      tags: [groups]
      summary: Wait until a group has passed a position, for at most `timeout`
      parameters:
        - {name: position, in: query, schema: {type: integer}, description: The default is the head position}
        - $ref: "#/components/parameters/group"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Waited"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/idle:
    get:
      operationId: waitUntilIdle
      tags: [groups]
      summary: Wait until groups have nothing to deliver and nothing in flight
      description: |
        Returns when all of the groups are idle at the same time, so it covers the events that their handlers append meanwhile.
        It does not wait for parked events, or for retries that are more than a second away.
        After `wait`, a final `timeout` problem says what is outstanding.
      parameters:
        - {name: group, in: query, required: true, schema: {type: array, items: {type: string}}, description: Up to 256 groups}
        - $ref: "#/components/parameters/wait"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Idle"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/clock:
    get:
      operationId: getClock
      tags: [node]
      summary: Read the test clock
      description: Only `firn up --temp --test-clock` has one. Any other server responds with an `unsupported` problem.
      parameters:
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Clock"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/clock/advance:
    post:
      operationId: advanceClock
      tags: [node]
      summary: Move the test clock forward
      description: |
        The clock stops at each due time on the way. The response comes when every schedule that is due has fired.
        A request that is repeated with the same `Idempotency-Key` completes the first one, and moves the clock no further.
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - {name: timeout, in: query, schema: {type: string}, description: "How long to wait for the response, at most 5 minutes. By default there is no time limit."}
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/AdvanceRequest"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Clock"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/definitions/{kind}:
    get:
      operationId: listDefinitions
      tags: [definitions]
      summary: List the active folds, views, upcasters or schemas
      parameters:
        - $ref: "#/components/parameters/kind"
        - $ref: "#/components/parameters/at"
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/DefinitionList"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/definitions/{kind}/{name}:
    get:
      operationId: getDefinition
      tags: [definitions]
      summary: Show a definition
      parameters:
        - {name: version, in: query, schema: {type: integer}, description: The default is the active version}
        - $ref: "#/components/parameters/kind"
        - $ref: "#/components/parameters/definition"
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Definition"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: putDefinition
      tags: [definitions]
      summary: Create a new version of a definition. To roll back, send an older source
      parameters:
        - $ref: "#/components/parameters/kind"
        - $ref: "#/components/parameters/definition"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/DefineRequest"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Definition"}}}}
        default: {$ref: "#/components/responses/Problem"}
    delete:
      operationId: deleteDefinition
      tags: [definitions]
      summary: Delete a definition. Its version history is kept
      parameters:
        - {name: expect, in: query, schema: {type: integer}, description: Delete it only if this version is active}
        - {name: weaken, in: query, schema: {type: boolean}, description: "Delete a fold even if it is permanent or has constraints, or an upcaster even if constraints depend on it"}
        - $ref: "#/components/parameters/kind"
        - $ref: "#/components/parameters/definition"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Definition"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/definitions/{kind}/{name}/versions:
    get:
      operationId: listVersions
      tags: [definitions]
      summary: List all versions of a definition, oldest first
      parameters:
        - $ref: "#/components/parameters/kind"
        - $ref: "#/components/parameters/definition"
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/DefinitionList"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/checks/fold:
    post:
      operationId: checkFold
      tags: [definitions]
      summary: Dry-run a fold on every stream in its category
      parameters:
        - $ref: "#/components/parameters/timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/CheckRequest"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/FoldCheck"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/checks/upcaster:
    post:
      operationId: checkUpcaster
      tags: [definitions]
      summary: Dry-run an upcaster on all stored events
      parameters:
        - $ref: "#/components/parameters/timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/CheckRequest"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/UpcasterCheck"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/checks/view:
    post:
      operationId: checkView
      tags: [definitions]
      summary: Dry-run a view on the stored events for a few seconds
      parameters:
        - $ref: "#/components/parameters/query-timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/CheckRequest"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/ViewCheck"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/checks/plan:
    post:
      operationId: checkPlan
      tags: [definitions]
      summary: Get the `firn apply` plan for one file, without changing anything
      description: Requires the `define` permission, or `read` on all streams.
      parameters:
        - $ref: "#/components/parameters/timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/PlanRequest"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Plan"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/sql:
    post:
      operationId: querySql
      tags: [views]
      summary: Run one SELECT statement, now or as of a point in time
      description: The SQL dialect is SQLite's. The tables are the views, NAME_history for each view, and events. Queries are read-only and run on any node.
      parameters:
        - $ref: "#/components/parameters/query-timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/SQLRequest"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/SQLResult"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/sql/slow:
    get:
      operationId: listSlowQueries
      tags: [views]
      summary: List a node's latest slow queries, without their literals and arguments
      description: Requires the `operate` permission.
      parameters:
        - {name: node, in: query, description: The id of the node whose queries to list. The default is the node that receives the request, schema: {type: string}}
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/SlowQueries"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/sql/watch:
    get:
      operationId: watchSqlByGet
      tags: [views]
      summary: Watch a query, from a browser's EventSource
      parameters:
        - {name: sql, in: query, required: true, schema: {type: string}, description: One SELECT}
        - {name: args, in: query, schema: {type: string}, description: "The query's arguments as JSON, in the same form as in SQLRequest"}
        - {name: strict, in: query, schema: {type: boolean}, description: Fail the query if a view has failed rows}
        - {name: fail-on-warning, in: query, schema: {type: boolean}, description: Fail the query if the result would have a warning}
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/query-timeout"
      responses:
        "200": {$ref: "#/components/responses/Watched"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: watchSql
      tags: [views]
      summary: Watch a query, and receive its result again whenever it changes
      description: The request cannot have `at`.
      parameters:
        - $ref: "#/components/parameters/query-timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/SQLRequest"}}}}
      responses:
        "200": {$ref: "#/components/responses/Watched"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/views:
    get:
      operationId: listViews
      tags: [views]
      summary: List the views that you can query, with their status on this node
      parameters:
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/ViewList"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/views/suggestion:
    get:
      operationId: suggestView
      tags: [views]
      summary: Generate a view definition from a sample of a category, without changing anything
      parameters:
        - {name: category, in: query, required: true, schema: {type: string}}
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/ViewSuggestion"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/views/{name}/failures:
    get:
      operationId: listViewFailures
      tags: [views]
      summary: List the events that caused a view's rows to fail, by position
      parameters:
        - $ref: "#/components/parameters/definition"
        - {name: after, in: query, schema: {type: integer, minimum: 0}, description: The `next` of the previous page}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000}, description: "The default is 1000. A page can exceed this limit, because it includes all failures of its last event"}
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/ViewFailurePage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/views/{name}/feed:
    get:
      operationId: readViewFeed
      tags: [views]
      summary: Read a page of a view's change feed, which starts with all rows and continues with changed and removed rows
      parameters:
        - $ref: "#/components/parameters/definition"
        - {name: checkpoint, in: query, schema: {type: string}, description: The `checkpoint` of the previous page. It is valid on the node that returned it}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 4096}, description: The maximum number of rows and removed keys. The default is 4096. A page also ends at about 1 MiB}
        - {name: wait, in: query, schema: {type: string}, description: "How long to wait if there are no changes yet. The default is `20s`, and the node waits at most one minute"}
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/FeedPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/views/{name}/rebuild:
    post:
      operationId: rebuildView
      tags: [views]
      summary: Rebuild a view on every node. This adds a version with the same source
      parameters:
        - $ref: "#/components/parameters/definition"
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Definition"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/cluster:
    get:
      operationId: getCluster
      tags: [node]
      summary: Get the cluster status as this node sees it. This works without a leader
      parameters:
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Cluster"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/stats:
    get:
      operationId: getStats
      tags: [node]
      summary: Get this node's statistics. This works without a leader
      parameters:
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Stats"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/trends:
    get:
      operationId: getTrends
      tags: [node]
      summary: Get a node's throughput, latency and lag for the last hour. This works without a leader
      description: |
        A node takes a sample every 5 seconds, and keeps it in memory for an hour. It has no samples from before it started.
        All nodes sample at the same times, according to their own clocks. Requires the `metrics` permission.
      parameters:
        - {name: node, in: query, description: The id of the node whose samples to return. The default is the node that receives the request, schema: {type: string}}
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Trends"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/whoami:
    get:
      operationId: whoami
      tags: [node]
      summary: Get the caller's identity and permissions
      parameters:
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Caller"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /streams/{name}:
    parameters:
      - $ref: "#/components/parameters/name"
    post:
      operationId: append
      tags: [events]
      summary: Append CloudEvents to a stream. From generated code, use appendEvents instead
      description: |
        Accepts one CloudEvent in structured mode, several in batched mode, one in binary mode (any content type, attributes in `ce-` headers),
        or the JSON data of one event whose type is a query parameter. A CloudEvent's subject is optional, and must be the stream's name.

        A retry (the same ids with the same content) appends nothing and returns the first result.
      parameters:
        - name: If-Match
          in: header
          description: The expected revision in double quotes, as in the stream's ETag, or `*` to require that the stream exists. If the check fails, the response is 409.
          schema: {type: string, pattern: '^(\*|"[0-9]+")$'}
          example: '"7"'
        - name: If-None-Match
          in: header
          description: "`*` requires that the stream does not exist or has been deleted. If the check fails, the response is 409."
          schema: {type: string}
        - name: type
          in: query
          description: The event's type. Required with application/json, and allowed only there.
          schema: {type: string, minLength: 1, maxLength: 255}
        - name: id
          in: query
          description: The event's id, which is generated by default. With application/json only.
          schema: {type: string, format: uuid}
        - name: schema
          in: query
          description: The event's schema version. With application/json only.
          schema: {type: integer, minimum: 0, maximum: 4294967295}
        - name: metadata
          in: query
          description: The event's metadata, as JSON. With application/json only.
          schema: {type: string}
        - name: correlation
          in: query
          description: The event's correlation id. With application/json only.
          schema: {type: string, maxLength: 255}
        - name: causation
          in: query
          description: The id of the event or command that caused this event. With application/json only.
          schema: {type: string, maxLength: 255}
        - {name: tag, in: query, schema: {type: array, items: {type: string}}, description: The event's tags. With application/json only}
        - {name: unless-type, in: query, schema: {type: array, items: {type: string}}, description: Fail if an event has one of these types and all of unless-tag}
        - {name: unless-tag, in: query, schema: {type: array, items: {type: string}}, description: Fail if an event has all of these tags and one of unless-type}
        - {name: unless, in: query, schema: {type: string}, description: "Fail if an event matches this Query, given as JSON"}
        - {name: unless-has, in: query, schema: {type: array, items: {type: string}}, description: Fail if this stream has an event of one of these types}
        - {name: unless-stream, in: query, schema: {type: string}, description: Restrict the condition to this stream}
        - {name: unless-category, in: query, schema: {type: string}, description: Restrict the condition to this category}
        - {name: unless-prefix, in: query, schema: {type: string}, description: Restrict the condition to streams whose names begin with this prefix}
        - {name: after, in: query, schema: {type: integer, minimum: 0}, description: The condition ignores events up to this position}
        - {name: history, in: query, schema: {type: string, format: uuid}, description: The history id that `after` belongs to}
        - name: Idempotency-Key
          in: header
          description: A key from which the event id is derived, so that the request is safe to retry. Only with application/json, and not together with id.
          schema: {type: string}
        - name: ce-specversion
          in: header
          description: Must be 1.0. This header, ce-id, ce-source, ce-type and any other ce- headers describe an event in binary mode, whose data is the body.
          schema: {type: string}
        - name: ce-id
          in: header
          schema: {type: string}
        - name: ce-source
          in: header
          schema: {type: string}
        - name: ce-type
          in: header
          schema: {type: string}
        - $ref: "#/components/parameters/timeout"
      requestBody:
        content:
          application/cloudevents+json:
            schema: {$ref: "#/components/schemas/CloudEvent"}
          application/cloudevents-batch+json:
            schema:
              type: array
              maxItems: 4096
              items: {$ref: "#/components/schemas/CloudEvent"}
          application/json:
            schema: {description: The event's data. An empty body is an event without data}
          application/octet-stream:
            schema: {type: string, format: binary, description: The event's data in binary mode. Any other content type is also accepted}
      responses:
        "201":
          description: The events are on disk on a quorum of nodes.
          headers:
            ETag: {$ref: "#/components/headers/ETag"}
            Location: {description: Where the events can be read, schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Appended"}
        "204":
          description: The batch has no events.
        "200":
          description: The request is a duplicate of an earlier append. Nothing was appended.
          headers:
            ETag: {$ref: "#/components/headers/ETag"}
            Location: {description: Where the events can be read, schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Appended"}
        "307":
          description: Another node is the leader. Send the same request to the address in Location.
          headers:
            Location: {description: The same path on the leader, schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Error"}
        "400": {$ref: "#/components/responses/Error"}
        "408": {$ref: "#/components/responses/Error"}
        "409":
          description: The stream is not at the expected revision (see expected and actual), an event matches the append condition, or an id is already stored with different content.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Error"}
        "410": {$ref: "#/components/responses/Error"}
        "413": {$ref: "#/components/responses/Error"}
        "415": {$ref: "#/components/responses/Error"}
        "503": {$ref: "#/components/responses/Unavailable"}
        "504": {$ref: "#/components/responses/Error"}
        "507": {$ref: "#/components/responses/Unavailable"}
        default: {$ref: "#/components/responses/Error"}
    get:
      operationId: readStream
      tags: [events]
      summary: Read a stream, or follow it
      parameters:
        - name: If-None-Match
          in: header
          description: An ETag from an earlier response. If it is still the stream's ETag, the response is 304.
          schema: {type: string}
        - $ref: "#/components/parameters/Last-Event-ID"
        - $ref: "#/components/parameters/from"
        - $ref: "#/components/parameters/history"
        - $ref: "#/components/parameters/at"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/backwards"
        - $ref: "#/components/parameters/types"
        - $ref: "#/components/parameters/tag"
        - $ref: "#/components/parameters/query"
        - $ref: "#/components/parameters/type-prefix"
        - $ref: "#/components/parameters/raw"
        - $ref: "#/components/parameters/base64"
        - $ref: "#/components/parameters/system"
        - $ref: "#/components/parameters/erasures"
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200":
          description: |
            The events, in order. If there are none, the result is empty. With text/event-stream, the response continues with new events.
          headers:
            ETag: {$ref: "#/components/headers/ETag"}
            Firn-Position: {$ref: "#/components/headers/Firn-Position"}
            Firn-Open: {$ref: "#/components/headers/Firn-Open"}
            Firn-After: {$ref: "#/components/headers/Firn-After"}
            Firn-History: {$ref: "#/components/headers/Firn-History"}
          content: &events
            application/x-ndjson:
              schema: {$ref: "#/components/schemas/Event"}
            application/json:
              schema:
                type: array
                items: {$ref: "#/components/schemas/Event"}
            text/event-stream:
              schema:
                type: string
                description: |
                  Server-sent events. An unnamed message is an event, as firn read -o json prints it, and its id is its position and history id. Messages named
                  caught-up, checkpoint, life and erasure are marks, as firn subscribe --marks prints them. A message named failure is an Error, and ends the response.
        "304":
          description: The stream's ETag matches If-None-Match.
        "404": {$ref: "#/components/responses/Error"}
        "410": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /all:
    get:
      operationId: readAll
      tags: [events]
      summary: Read or follow all streams, in position order
      parameters: &several
        - $ref: "#/components/parameters/Last-Event-ID"
        - $ref: "#/components/parameters/history"
        - $ref: "#/components/parameters/stream-prefix"
        - $ref: "#/components/parameters/from"
        - $ref: "#/components/parameters/at"
        - $ref: "#/components/parameters/limit"
        - $ref: "#/components/parameters/backwards"
        - $ref: "#/components/parameters/types"
        - $ref: "#/components/parameters/tag"
        - $ref: "#/components/parameters/query"
        - $ref: "#/components/parameters/type-prefix"
        - $ref: "#/components/parameters/raw"
        - $ref: "#/components/parameters/base64"
        - $ref: "#/components/parameters/system"
        - $ref: "#/components/parameters/erasures"
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/timeout"
      responses: &read
        "200":
          description: |
            The events, in order. If there are none, the result is empty. With text/event-stream, the response continues with new events.
          headers:
            Firn-Position: {$ref: "#/components/headers/Firn-Position"}
            Firn-Open: {$ref: "#/components/headers/Firn-Open"}
            Firn-After: {$ref: "#/components/headers/Firn-After"}
            Firn-History: {$ref: "#/components/headers/Firn-History"}
          content: *events
        default: {$ref: "#/components/responses/Error"}
    post:
      operationId: readAllByBody
      tags: [events]
      summary: Read or follow all streams, with the parameters in the body
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ReadParameters"}}}}
      responses: *read
  /categories/{category}:
    parameters:
      - name: category
        in: path
        required: true
        description: The part of a stream's name before the first `-`.
        schema: {type: string, minLength: 1, maxLength: 512}
        example: order
    get:
      operationId: readCategory
      tags: [events]
      summary: Read or follow a category's streams, in position order
      parameters: *several
      responses: *read
    post:
      operationId: readCategoryByBody
      tags: [events]
      summary: Read or follow a category's streams, with the parameters in the body
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ReadParameters"}}}}
      responses: *read
  /openapi.json:
    get:
      security: []
      operationId: openapiJSON
      tags: [node]
      summary: This document as JSON
      responses:
        "200":
          description: OpenAPI 3.1
          content:
            application/json:
              schema: {type: object}
  /openapi.yaml:
    get:
      security: []
      operationId: openapiYAML
      tags: [node]
      summary: This document as YAML
      responses:
        "200":
          description: OpenAPI 3.1
          content:
            application/yaml:
              schema: {type: string}
            text/yaml:
              schema: {type: string}
  /health/live:
    get:
      security: []
      operationId: live
      tags: [node]
      summary: Check that the process is responding
      responses:
        "200": &said
          description: A plain-text response
          content:
            text/plain:
              schema: {type: string}
  /health/ready:
    get:
      security: []
      operationId: ready
      tags: [node]
      summary: Check that this node can serve linearizable requests
      responses:
        "200": *said
        "503": *said
  /metrics:
    get:
      operationId: metrics
      tags: [node]
      summary: Metrics in Prometheus's text format
      responses:
        "200": *said
components:
  securitySchemes:
    token:
      type: http
      scheme: bearer
      description: Used if the store has users; docs/guides/users.md explains their permissions. The token can be a JWT from an identity provider. A missing or unknown token gets 401, and a user without the required permission gets 403.
    certificate:
      type: mutualTLS
      description: A client certificate that names a user.
  parameters:
    stream: {name: stream, in: query, required: true, schema: {type: string}, description: The stream's name}
    group: {name: name, in: path, required: true, schema: {type: string}, description: The group's name}
    kind: {name: kind, in: path, required: true, schema: {$ref: "#/components/schemas/DefinitionKind"}}
    definition: {name: name, in: path, required: true, schema: {type: string}, description: The definition's name}
    fold:
      name: fold
      in: query
      description: The default is the fold of the stream's category, or `merge` if it has none.
      schema: {type: string}
    budget: {name: budget, in: query, schema: {type: string, default: 1s}, description: "How long to scan before returning a response with `more` set, at most 5s"}
    page-limit:
      name: limit
      in: query
      description: The page size. The default is 1000. A page of events also ends when it reaches 1 MiB.
      schema: {type: integer, minimum: 1, maximum: 4096}
    wait:
      name: wait
      in: query
      description: How long to wait if there is nothing yet, from `0s` to `5m`. The default is `20s`.
      schema: {type: string}
    Idempotency-Key:
      name: Idempotency-Key
      in: header
      description: Any string that identifies this change. A retry with the same key is applied only once, and returns the first result. Reusing a key with different events returns 409 (id-reused), which must not be retried.
      schema: {type: string}
    name:
      name: name
      in: path
      required: true
      description: The stream's name, percent-encoded; a slash is `%2F`.
      schema: {type: string, minLength: 1, maxLength: 512}
      example: order-42
    from:
      name: from
      in: query
      description: The point in time of the first event to read. The default is `start`, or `end` with backwards. If it is beyond where the next event would be, the response is 409 instead of an empty result. Reads with at, backwards, local or wait-for skip this check.
      schema: {$ref: "#/components/schemas/Point"}
    history:
      name: history
      in: query
      description: The history id that from or Last-Event-ID belongs to, as reported in marks. If the store has a different history id, the response is 409.
      schema: {type: string, format: uuid}
    Last-Event-ID:
      name: Last-Event-ID
      in: header
      description: With text/event-stream, the last id that was received, or a position. The subscription continues after it, and ignores from. If the store has a different history id or ends before that position, the response is 409.
      schema: {type: [integer, string], minimum: 0}
    at:
      name: at
      in: query
      description: Read the past as of this point in time.
      schema: {$ref: "#/components/schemas/Point"}
    limit:
      name: limit
      in: query
      description: The maximum number of events. The default, 0, means no limit.
      schema: {type: integer, minimum: 0}
    backwards:
      name: backwards
      in: query
      allowEmptyValue: true
      description: Newest first.
      schema: {type: boolean, default: false}
    types:
      name: types
      in: query
      explode: false
      description: Only events of these types. Put a type that contains a comma in double quotes. May be repeated.
      schema: {type: array, items: {type: string}}
    tag:
      name: tag
      in: query
      description: Only events that have all of these tags. May be repeated. When listing streams, only streams that have such an event.
      schema: {type: array, items: {type: string, minLength: 1}}
    query:
      name: query
      in: query
      description: A Query as JSON, instead of `tag`.
      schema: {type: string}
      example: '{"items":[{"types":["Booked"],"tags":["room:1"]},{"tags":["guest:7"]}]}'
    type-prefix:
      name: type-prefix
      in: query
      description: Only events whose type begins with this prefix, in addition to those selected by types. May be repeated.
      schema: {type: array, items: {type: string, minLength: 1}}
    stream-prefix:
      name: stream-prefix
      in: query
      description: Only streams whose name begins with this prefix. May be repeated.
      schema: {type: array, items: {type: string, minLength: 1}}
    raw:
      name: raw
      in: query
      allowEmptyValue: true
      description: Return events as stored, without upcasting.
      schema: {type: boolean, default: false}
    base64:
      name: base64
      in: query
      allowEmptyValue: true
      description: Return all data and metadata byte for byte, as `data_base64` and `metadata_base64`. Add `raw` to get the bytes before upcasting.
      schema: {type: boolean, default: false}
    erasures:
      name: erasures
      in: query
      allowEmptyValue: true
      description: While following, also report when events in a followed stream are erased.
      schema: {type: boolean, default: false}
    system:
      name: system
      in: query
      allowEmptyValue: true
      description: Include system streams, whose names begin with `$`.
      schema: {type: boolean, default: false}
    local:
      name: local
      in: query
      allowEmptyValue: true
      description: Serve the request from this node without contacting the leader. The result may be stale.
      schema: {type: boolean, default: false}
    wait-for:
      name: wait-for
      in: query
      description: Serve the request from this node once it has applied this position.
      schema: {type: integer, minimum: 0}
    timeout:
      name: timeout
      in: query
      description: How long to wait for the response to begin, at most 5 minutes.
      schema: {type: string, default: 10s}
      example: 30s
    query-timeout:
      name: timeout
      in: query
      description: How long to wait for the response to begin, at most 5 minutes. The query itself never runs for more than 10 seconds.
      schema: {type: string, default: 20s}
  headers:
    ETag:
      description: In double quotes, the stream's last revision, followed by anything else that the response depends on. If-Match accepts the whole ETag or only the revision.
      schema: {type: string}
      example: '"7"'
    Firn-Cluster-Id:
      description: The id of the node's cluster. A caller who is not authenticated gets only the id that it has named, or `other`.
      schema: {type: string}
    Firn-Position:
      description: The position that `at` resolved to.
      schema: {type: integer}
    Firn-After:
      description: With `tag`, `query` or `types`, the position to pass as `after` in an append condition.
      schema: {type: integer}
    Firn-History:
      description: The history id that Firn-After belongs to.
      schema: {type: string, format: uuid}
    Firn-Open:
      description: Whether events with a timestamp up to the requested time could still be appended.
      schema: {type: boolean}
  responses:
    Watched:
      description: Server-sent events, at most five per second. An unnamed message is a complete SQLResult. A message named failure is an Error, and ends the response.
      content:
        text/event-stream:
          schema: {type: string}
    Problem:
      description: The request was rejected or failed (RFC 9457).
      headers:
        Firn-Cluster-Id: {$ref: "#/components/headers/Firn-Cluster-Id"}
      content:
        application/problem+json:
          schema: {$ref: "#/components/schemas/Problem"}
    Error:
      description: What went wrong, the values involved, and what to do.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
    Unavailable:
      description: The request had no effect. Try again, or try another node.
      headers:
        Retry-After:
          description: Seconds
          schema: {type: integer}
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
  schemas:
    Point:
      type: string
      description: |
        A point in time: `start`, `end`, a position (`@120`, or the bare number for /all and categories), a revision of a stream (`5`),
        a timestamp (`2026-03-01T14:32:07Z`, or `2026-03-01` for the start of that day in UTC), or a duration ago (`2h30m`, `30d`). Points are inclusive.
      examples: ["5", "@120", "2026-03-01", 2h30m]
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
    CloudEvent:
      type: object
      description: A CloudEvent 1.0 in the JSON format. Attributes that are not listed here are kept with the event.
      required: [specversion, id, source, type]
      properties:
        specversion: {type: string, const: "1.0"}
        id: {type: string, minLength: 1, description: "The event's id. An id that is not a UUID is kept, and the stored event gets the UUIDv5 of source and id"}
        source: {type: string, minLength: 1}
        type: {type: string, minLength: 1, maxLength: 255}
        subject: {type: [string, "null"], description: "The stream's name, which is optional"}
        time: {type: [string, "null"], format: date-time, description: When it happened}
        datacontenttype: {type: [string, "null"]}
        dataschema: {type: [string, "null"]}
        data: {}
        data_base64: {type: [string, "null"], contentEncoding: base64}
        firnschema: {type: integer, minimum: 0, description: The event's schema version}
        firnmetadata: {type: string, description: "Metadata, as JSON in a string"}
        firntags: {type: string, description: "The tags, as a string that contains a JSON array or a comma-separated list"}
        correlationid: {type: string}
        causationid: {type: string}
        traceparent: {type: string}
        tracestate: {type: string}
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
            kind: {type: string, description: One of the error kinds in docs/errors.md}
            message: {type: string}
            retry: {enum: [safe, "no", same-ids], description: Whether it is safe to retry the request}
            final: {type: boolean, description: "The same request would fail again, even though its kind and status normally allow a retry. `retry` is then `no`"}
            stream: {type: string}
            expected: {type: [string, integer]}
            actual: {type: [string, integer], description: "The stream's last revision, or none"}
            deleted: {type: boolean}
            condition: {$ref: "#/components/schemas/FailedCondition"}
            constraint: {$ref: "#/components/schemas/FailedConstraint"}
            leader: {type: string, description: The leader's address for clients over TCP}
            positions: {type: array, items: {type: integer}}
            ids: {type: array, items: {type: string, format: uuid}}
    Expectation:
      description: The expected revision of a stream, or the expected version of a definition. It can also be `any` (the default), `none` or `exists`.
      type: [integer, string]
    Duration:
      description: A length of time, like `500ms`, `30s` or `7d`.
      type: string
    DefinitionKind:
      description: "`tags` can only be listed. It returns the keys of the derived tags whose rules are active."
      type: string
      enum: [folds, views, upcasters, schemas, tags]
    OnPark:
      description: Whether a stream's later events wait while one of its events is parked. The default is `stop`.
      type: string
      enum: [stop, continue]
    Outcome:
      description: |
        `ack`: the event is done. `retry`: redeliver it after `delay`, or after the group's backoff. `park`: move it to the dead letter queue.
        `skip`: the event is not wanted. `release`: work has not started, so redeliver it without counting an attempt.
      type: string
      enum: [ack, retry, park, skip, release]
    Kind:
      description: The error kind, such as `conflict` or `stale`. docs/errors.md lists the kinds, and later releases may add more.
      type: string
    EventPage:
      type: object
      required: [events, next, more, history]
      properties:
        events: {type: array, items: {$ref: "#/components/schemas/Event"}}
        next: {type: string, description: Send it as `from` for the next page}
        more: {type: boolean, description: More events are available}
        pin: {type: string, description: Present with `more`. Send it with `next` if all pages must show the store in the same state}
        head: {type: integer, description: Present with `pin`. The last position of the store when the first page was read}
        partial: {type: boolean, description: "With `stream`: the stream's first events are truncated or have expired"}
        command:
          type: object
          description: "With `target`: present if that command is stored and visible"
          required: [position, has_input, plain]
          properties:
            position: {type: integer, description: "Of its first event, or of its append if it only changed schedules"}
            has_input: {type: boolean, description: It was stored with an input}
            plain: {type: boolean, description: "A plain append has the id. It is this command only if it has the same events"}
            last_unchecked: {type: string, description: As in the result of its append}
        history: {type: string, format: uuid, description: "The history id. Store it with a checkpoint, and send it with `from`"}
        after: {type: integer, description: "With `tag`, `query` or `types`: the position for an append condition. Use the last page's value. When reading backwards, use the lowest value of all pages, and only if the read started at the end: the value also covers events that `from` skipped"}
    FollowPage:
      type: object
      required: [events, changes, next, caught_up, history]
      properties:
        events: {type: array, items: {$ref: "#/components/schemas/Event"}}
        changes: {type: array, items: {$ref: "#/components/schemas/StreamChange"}, description: "Changes to followed streams, such as deletions, that happened after these events"}
        next: {type: string, description: Send it as `from` to continue. It never falls in the middle of an append}
        caught_up: {type: boolean, description: No more events were available}
        history: {type: string, format: uuid, description: "The history id. Store it with a checkpoint, and send it with `from`"}
        after: {type: integer, description: "With `tag`, `query` or `types`: the position for an append condition. Use the last page's value"}
    StreamChange:
      type: object
      required: [stream, change, position, time]
      properties:
        stream: {type: string}
        change: {type: string, enum: [delete, tombstone, truncate, limits, metadata, erasure], description: "`erasure` appears only with `erasures=true`. The fields after `time` apply only to erasures"}
        position: {type: integer}
        time: {type: string, format: date-time}
        erasure: {type: string, format: uuid}
        subject: {type: string, description: Omitted if the whole stream was erased}
        first_revision: {type: integer, description: The changed events are between this revision and `last_revision`. Both are 0 if the whole stream was erased}
        last_revision: {type: integer}
    Head:
      type: object
      required: [position, open, history]
      properties:
        position: {type: integer}
        open: {type: boolean, description: Events with a timestamp up to the requested time could still be appended}
        history: {type: string, format: uuid}
    AppendRequest:
      type: object
      required: [events]
      properties:
        events: {type: array, items: {$ref: "#/components/schemas/NewEvent"}}
        conditions: {type: array, items: {$ref: "#/components/schemas/Condition"}, description: "Conditions on types and tags, or on streams that the append does not have to write"}
        schedules: {type: array, items: {$ref: "#/components/schemas/ScheduleChange"}}
        command:
          type: object
          description: The command that the append carries out. The append fails with `id-reused` if another command has its id
          properties:
            id: {type: string, format: uuid, description: The id of its first event}
            target: {type: string, format: uuid, description: The fingerprint of the stream or query that was decided on}
            input: {type: string, format: uuid, description: The fingerprint of its input}
            last: {$ref: "#/components/schemas/Condition"}
    NewEvent:
      type: object
      required: [stream, type]
      properties:
        stream: {type: string}
        type: {type: string}
        data: {description: "Any JSON value, including null. If both this and `data_base64` are omitted, the event has no data"}
        data_base64: {type: string}
        content_type: {type: string}
        metadata: {}
        metadata_base64: {type: string}
        tags: {type: array, items: {type: string}, maxItems: 128, description: "Each tag has 1 to 255 bytes, such as `course:c1`"}
        expect: {$ref: "#/components/schemas/Expectation"}
        unless_has: {type: array, items: {type: string}, description: Fail if the stream has an event of one of these types}
        id: {type: string, format: uuid, description: Cannot be combined with an Idempotency-Key}
        schema: {type: integer, description: The event's schema version}
        correlation_id: {type: string}
        causation_id: {type: string}
        occurred: {type: string, format: date-time}
    Condition:
      type: object
      description: >-
        Either `stream` with `expect` or `unless_has`, or `failIfEventsMatch`. `failIfEventsMatch` applies to all streams, unless you
        restrict it with one of `stream`, `category` and `prefix`. `after` and `history` apply to `failIfEventsMatch` and `unless_has`.
      properties:
        stream: {type: string}
        category: {type: string}
        prefix: {type: string, description: A prefix of stream names}
        unless_has: {type: array, items: {type: string}, description: Fail if the stream has an event of one of these types}
        expect: {$ref: "#/components/schemas/Expectation"}
        check: {type: boolean, description: "True in responses, so that the condition is a valid line for `firn append --stdin`"}
        failIfEventsMatch: {$ref: "#/components/schemas/Query"}
        after: {type: integer, description: "Events up to this position are ignored. A read by `tag`, `query` or `types` returns it"}
        history: {type: string, format: uuid, description: The history id from the same read}
    ReadParameters:
      type: object
      description: |
        The query parameters of the GET with the same path, for a query that is too long for a URL. Each field has the name of its
        parameter, and an array stands for a repeated one. Parameters in the URL count too. `cluster-id` must be in the URL.
      properties:
        query: {$ref: "#/components/schemas/Query"}
      additionalProperties: true
    Query:
      type: object
      description: Selects the events that match at least one item.
      required: [items]
      properties:
        items: {type: array, minItems: 1, maxItems: 256, items: {$ref: "#/components/schemas/QueryItem"}}
    QueryItem:
      type: object
      properties:
        types: {type: array, items: {type: string}, description: The event has one of these}
        tags: {type: array, items: {type: string}, description: The event has all of these}
        all: {type: boolean, description: "Instead of `types` and `tags`: every event matches"}
    FailedCondition:
      type: object
      description: The first event that matches a `failIfEventsMatch`.
      required: [index, head, position, stream, revision, type, id]
      properties:
        index: {type: integer, description: "The index of the failed `failIfEventsMatch` in the append, from 0"}
        head: {type: integer, description: The head position at the time of the check}
        position: {type: integer}
        stream: {type: string}
        revision: {type: integer}
        type: {type: string, description: As stored}
        id: {type: string, format: uuid}
    FailedConstraint:
      type: object
      description: The constraint of a fold that has refused an append. The error's kind is `invalid`.
      required: [name, fold, stream, index]
      properties:
        name: {type: string, description: "Empty if the fold's rule has failed on the event, as for a missing field"}
        fold: {type: string}
        stream: {type: string}
        index: {type: integer, description: "The index of the refused event among all events of the append, from 0"}
    AppendResult:
      type: object
      required: [writes, position, repeated]
      properties:
        writes: {type: array, items: {$ref: "#/components/schemas/Written"}, description: One for each stream that was written}
        position: {type: integer, description: "The position of the last event, or the position at which the conditions held"}
        time: {type: string, format: date-time}
        repeated: {type: boolean, description: "An earlier attempt stored the events, and this is its result"}
        hidden: {type: boolean, description: Some events of that attempt can no longer be read}
        last_unchecked: {type: string, description: A stream or a pattern of streams whose removed or renamed events could not be compared with the command's `last`}
        schedules: {type: array, items: {$ref: "#/components/schemas/ScheduleResult"}, description: One result for each schedule change in the request}
    AppendOutcome:
      type: object
      required: [index]
      description: Has either `result` or `problem`
      properties:
        index: {type: integer, description: "Which append of the request this is, from 0"}
        result: {$ref: "#/components/schemas/AppendResult"}
        problem: {$ref: "#/components/schemas/Problem"}
    Written:
      type: object
      description: The events of one stream. Events of the append's other streams can be between its first and its last position.
      required: [stream, first_revision, last_revision, first_position, last_position, ids]
      properties:
        stream: {type: string}
        first_revision: {type: integer}
        last_revision: {type: integer}
        first_position: {type: integer}
        last_position: {type: integer}
        ids: {type: array, items: {type: string, format: uuid}}
    Problem:
      type: object
      required: [type, title, status, detail, kind, retry]
      properties:
        type: {type: string}
        title: {type: string}
        status: {type: integer}
        detail: {type: string, description: "What went wrong, the values involved, and what to do"}
        kind: {$ref: "#/components/schemas/Kind"}
        retry: {type: string, enum: [safe, "no", same-ids], description: Whether it is safe to retry the request}
        final: {type: boolean, description: "The same request would fail again, even though its kind and status normally allow a retry. `retry` is then `no`"}
        stream: {type: string}
        expected: {$ref: "#/components/schemas/Expectation"}
        actual: {$ref: "#/components/schemas/Expectation"}
        deleted: {type: boolean}
        positions: {type: array, items: {type: integer}}
        ids: {type: array, items: {type: string, format: uuid}}
        condition: {$ref: "#/components/schemas/FailedCondition"}
        constraint: {$ref: "#/components/schemas/FailedConstraint"}
    Stream:
      type: object
      required: [stream, category, life, revision, first_revision, events]
      properties:
        stream: {type: string}
        category: {type: string}
        life: {type: string, enum: [live, deleted, tombstoned]}
        revision: {type: integer, description: "The last revision, whether or not that event is visible"}
        first_revision: {type: integer, description: "The first visible revision, if there are events"}
        events: {type: integer, description: The number of visible events}
        bytes: {type: integer, description: "The stored size of the events, if requested"}
        first_time: {type: string, format: date-time}
        last_time: {type: string, format: date-time}
        max_age: {$ref: "#/components/schemas/Duration"}
        max_count: {type: integer}
        metadata: {description: Omitted in lists. Metadata that is not JSON is returned as a string}
        expires: {type: boolean, description: "Omitted in lists, and if false. The stream or its category has a retention policy"}
    StreamPage:
      type: object
      required: [streams, next, more]
      properties:
        streams: {type: array, items: {$ref: "#/components/schemas/Stream"}}
        next: {type: string, description: Send it as `after` for the next page}
        more: {type: boolean}
    NamePage:
      type: object
      required: [names, checked, next, more]
      properties:
        names: {type: array, items: {type: string}}
        checked: {type: integer, description: How many names were compared}
        next: {type: string, description: Send it as `after` for the next page}
        more: {type: boolean, description: The search is not finished}
    CountPage:
      type: object
      required: [counts, total, next, more]
      properties:
        counts:
          type: array
          description: Sorted by name
          items:
            type: object
            required: [name, count]
            properties:
              name: {type: string}
              count: {type: integer}
        total: {type: integer, description: The sum of these counts}
        next: {type: string, description: Where the next page begins}
        more: {type: boolean, description: The counts are partial. Add the counts from the following pages}
    DeleteRequest:
      type: object
      required: [stream]
      properties:
        stream: {type: string}
        expect: {$ref: "#/components/schemas/Expectation"}
    TruncateRequest:
      type: object
      required: [stream, before]
      properties:
        stream: {type: string}
        before: {type: integer, description: The first revision to keep}
        expect: {$ref: "#/components/schemas/Expectation"}
    MetadataRequest:
      type: object
      required: [stream, metadata]
      properties:
        stream: {type: string}
        metadata: {description: Any JSON; null removes the metadata}
        expect: {$ref: "#/components/schemas/Expectation"}
    Limits:
      type: object
      properties:
        stream: {type: string}
        category: {type: string, description: Instead of a stream. The category's settings apply to streams that do not have their own}
        max_age: {$ref: "#/components/schemas/Duration"}
        max_count: {type: integer}
    Changed:
      type: object
      required: [position]
      properties:
        position: {type: integer, description: The position of the event that records the change}
    EraseRequest:
      type: object
      description: Give one of `stream`, `subject` and `stream_prefixes`.
      properties:
        stream: {type: string, description: "The stream to erase. It is tombstoned, its events lose their content, and its schedules are cancelled"}
        subject: {type: string, description: "A tag, like `customer:78`. Its events lose the fields that upcasters declare as personal"}
        prefix: {type: string, minLength: 1, description: "Erase the subject only in streams whose names begin with this. Requires cluster version 5, and is rejected by earlier releases"}
        id: {type: string, format: uuid, description: A request with a known id returns that erasure}
        dry_run: {type: boolean, description: Only report what would change}
        purge: {type: boolean, description: "Remove the data from the nodes' files immediately, and wait until that is done"}
        force: {type: boolean, description: "Also delete snapshots that cannot be recomputed because they cover hidden events. With `stream_prefixes`, accept a prefix that matches nothing, is a whole category, or ends in a letter or digit"}
        stream_prefixes: {type: array, minItems: 1, maxItems: 256, items: {type: string}, description: "Erase every stream that begins with one of these, with its metadata and schedules. Requires cluster version 6"}
    Erasure:
      type: object
      required: [id, events, schedules, purged]
      properties:
        id: {type: string, description: "A UUID; all zeros in a dry run"}
        stream: {type: string}
        subject: {type: string}
        prefix: {type: string}
        rules: {description: The rules that applied to the subject when it was erased. A restore applies them again}
        actor: {type: string, description: The user who requested the erasure}
        requested: {type: string, format: date-time}
        finished: {type: string, format: date-time, description: "Omitted while the erasure is in progress, and in a dry run"}
        through: {type: integer, description: Events after this position are not erased}
        events: {type: integer, description: The number of events that were changed}
        schedules: {type: integer, description: The number of schedules whose events were changed}
        types: {type: array, items: {$ref: "#/components/schemas/ErasureType"}}
        unruled: {type: array, items: {$ref: "#/components/schemas/ErasureType"}, description: "Types of the subject's events that are unchanged, because no rule covers them"}
        findings: {type: array, items: {$ref: "#/components/schemas/ErasureFinding"}, description: Up to 100 signs that personal data remains. They do not affect `purged`}
        checked: {type: boolean, description: The store has looked for findings. Earlier releases do not look for them}
        streams: {type: array, items: {type: string}, description: "In a dry run: the first 100 streams whose stored or scheduled events would change"}
        stream_count: {type: integer, description: "In a dry run: the number of all such streams. Otherwise the number of streams that `stream_prefixes` has erased"}
        shared_events: {type: integer, description: "In a dry run: how many of these events also have another subject with the same key. With `stream_prefixes`, the events for other streams in the schedules that would be cancelled"}
        needs_force: {type: array, items: {type: string}, description: "In a dry run: up to 100 streams that need `force`"}
        unattributed: {type: array, items: {type: string}, description: Up to 100 streams whose snapshots cover scavenged events and cannot be linked to the subject. These snapshots are kept}
        repeated: {type: boolean, description: "The erasure already existed, and this request changed nothing"}
        nodes: {type: array, items: {$ref: "#/components/schemas/ErasureNode"}, description: The cluster's current nodes}
        purged: {type: boolean, description: Every node has confirmed that none of its files holds the values}
        backups_until: {type: string, format: date-time, description: "When the last continuous backup that contains the values expires, or 9999-12-31 if that is unknown"}
        other_histories: {type: array, items: {type: string, format: uuid}, description: "Other histories in the bucket. They may contain the values, and never expire"}
        stream_prefixes: {type: array, items: {type: string}}
        matches: {type: array, items: {$ref: "#/components/schemas/ErasureMatch"}, description: "In a dry run: the streams under each of `stream_prefixes`"}
        near_misses: {type: array, items: {$ref: "#/components/schemas/ErasureMatch"}, description: "In a dry run: streams with similar names that would stay, under up to 100 prefixes"}
        unhandled: {type: array, items: {$ref: "#/components/schemas/ErasureGroup"}, description: "In a dry run: the consumer groups that have yet to handle some of the events"}
        groups_checked: {type: boolean, description: The store has looked for such groups. Earlier releases do not look for them}
    ErasureMatch:
      type: object
      required: [prefix, streams]
      properties:
        prefix: {type: string}
        streams: {type: integer}
    ErasureGroup:
      type: object
      required: [events, parked]
      properties:
        group: {type: string, description: Omitted if you may not see the group}
        events: {type: integer}
        parked: {type: integer, description: How many of these events are parked}
    ErasureType:
      type: object
      required: [type, events]
      properties:
        type: {type: string}
        events: {type: integer}
        fields: {type: array, items: {type: string}, description: The fields that were replaced in any of these events}
    ErasureFinding:
      type: object
      required: [kind]
      properties:
        kind: {type: string, description: "`value_remains`, `value_in_actor`, `address_in_actor`, `still_read`, `unfollowed_step`, `unmatched_path`, `unchanged_type`, `no_rule`, `similar_subject`, `no_events`, `new_streams` or `unchecked`. Later releases may add kinds"}
        type: {type: string, description: As stored}
        path: {type: string, description: "For example `/note`, `metadata /imported/name` or `tag mail`. A `*` stands for an array item, or for a key that may itself be data"}
        detail: {type: string, description: "The step, the version, the similar subject, what to do about an actor, or why the check is incomplete"}
        events: {type: integer, description: The number of stored or scheduled events}
        positions: {type: array, items: {type: integer}, description: The positions of the first 10 stored events}
    ErasureNode:
      type: object
      required: [id]
      properties:
        id: {type: string}
        purged: {type: string, format: date-time, description: When the node confirmed that its files are clean. Omitted if it has not}
    ErasurePage:
      type: object
      required: [erasures, more]
      properties:
        erasures: {type: array, items: {$ref: "#/components/schemas/Erasure"}}
        next: {type: string, format: uuid, description: Send it as `after` for the next page}
        more: {type: boolean}
    Due:
      type: string
      description: A duration from now (90s, 14d, P14D), a timestamp (2027-03-01T09:00:00Z, 2027-03-01 09:00 Europe/Zurich), or `now`
    Every:
      type: string
      description: The interval of a recurring schedule (90s, 1h, 14d), at least 1s
    Cron:
      type: string
      description: "The times of a recurring schedule as minute, hour, day of month, month and weekday, such as `0 9 1 * *`"
    CatchUp:
      type: string
      enum: [once, all]
      description: "When several occurrences are due, `once` (the default) fires once for all of them, and `all` for each. The field `$occurrence` of an event's metadata has `due`, `missed` and `first_due`"
    ScheduleState:
      type: string
      enum: [none, pending, fired, cancelled, skipped, failed]
      description: "`none` means that there is no such schedule. `skipped` means that a condition was not met, and `failed` that it could not fire for any other reason"
    ScheduleChange:
      type: object
      description: Put the schedule's key in `schedule` to set it (with `events`, and `due`, `every` or `cron`), in `reschedule` to move it (with `due`), or in `cancel` to cancel it.
      properties:
        schedule: {type: string}
        reschedule: {type: string}
        cancel: {type: string}
        due: {$ref: "#/components/schemas/Due"}
        withheld: {type: boolean, description: Events or conditions that the caller is not allowed to read are omitted}
        events: {type: array, items: {$ref: "#/components/schemas/NewEvent"}, description: Without `id` and `causation_id`}
        conditions: {type: array, items: {$ref: "#/components/schemas/Condition"}, description: A match at any time after the schedule was set prevents it from firing}
        id: {type: string, format: uuid, description: A retry with the same id changes nothing. Cannot be combined with an Idempotency-Key}
        require_pending: {type: boolean, description: Fail with `conflict` unless the key has a pending schedule}
        correlation_id: {type: string}
        causation_id: {type: string}
        every: {$ref: "#/components/schemas/Every"}
        cron: {$ref: "#/components/schemas/Cron"}
        time_zone: {type: string, description: "Required with `cron`, such as Europe/Zurich or UTC"}
        catch_up: {$ref: "#/components/schemas/CatchUp"}
        until: {type: string, description: A timestamp after which a recurring schedule has no occurrence}
    SetScheduleRequest:
      type: object
      description: Give `due`, `every` or `cron`. For a recurring schedule, `due` is an optional start.
      required: [key, events]
      properties:
        key: {type: string}
        due: {$ref: "#/components/schemas/Due"}
        events: {type: array, items: {$ref: "#/components/schemas/NewEvent"}, description: Without `id` and `causation_id`}
        conditions: {type: array, items: {$ref: "#/components/schemas/Condition"}, description: A match at any time after the schedule was set prevents it from firing}
        id: {type: string, format: uuid, description: A retry with the same id changes nothing. Cannot be combined with an Idempotency-Key}
        require_pending: {type: boolean, description: Fail with `conflict` unless the key has a pending schedule}
        correlation_id: {type: string}
        causation_id: {type: string}
        every: {$ref: "#/components/schemas/Every"}
        cron: {$ref: "#/components/schemas/Cron"}
        time_zone: {type: string, description: "Required with `cron`, such as Europe/Zurich or UTC"}
        catch_up: {$ref: "#/components/schemas/CatchUp"}
        until: {type: string, description: A timestamp after which a recurring schedule has no occurrence}
    MoveScheduleRequest:
      type: object
      required: [key, due]
      properties:
        key: {type: string}
        due: {$ref: "#/components/schemas/Due"}
        id: {type: string, format: uuid, description: A retry with the same id changes nothing. Cannot be combined with an Idempotency-Key}
        require_pending: {type: boolean, description: Fail with `conflict` unless the key has a pending schedule}
        correlation_id: {type: string}
        causation_id: {type: string}
    CancelScheduleRequest:
      type: object
      required: [key]
      properties:
        key: {type: string}
        id: {type: string, format: uuid, description: A retry with the same id changes nothing. Cannot be combined with an Idempotency-Key}
        require_pending: {type: boolean, description: Fail with `conflict` unless the key has a pending schedule}
        correlation_id: {type: string}
        causation_id: {type: string}
    RetryScheduleRequest:
      type: object
      required: [key]
      properties:
        key: {type: string}
        due: {$ref: "#/components/schemas/Due"}
    RetrySchedulesRequest:
      type: object
      required: [prefix]
      properties:
        prefix: {type: string}
    TakeOverSchedulesRequest:
      type: object
      description: Pass `prefix`, `user` or both.
      properties:
        prefix: {type: string}
        user: {type: string, description: Only schedules that this user has set}
    SetAgain:
      type: object
      required: [set, left, reasons]
      properties:
        set: {type: integer}
        left: {type: integer, description: The number of schedules that are unchanged}
        reasons: {type: array, items: {$ref: "#/components/schemas/LeftSchedule"}, description: The reasons for the first 100 unchanged schedules}
    LeftSchedule:
      type: object
      required: [key, reason_kind, reason]
      properties:
        key: {type: string}
        reason_kind: {type: string}
        reason: {type: string}
    CancelSchedulesRequest:
      type: object
      required: [prefix]
      properties:
        prefix: {type: string}
    ScheduleResult:
      type: object
      required: [key, state, overdue, repeated]
      properties:
        key: {type: string}
        state: {$ref: "#/components/schemas/ScheduleState"}
        due: {type: string, format: date-time}
        position: {type: integer, description: "The position of the schedule's last change, or of the last event that it appended"}
        id: {type: string, format: uuid, description: The id of the change that set the schedule. It is the causation id of the scheduled events}
        overdue: {type: boolean, description: "The due time has passed, so the schedule fires immediately unless schedules are paused"}
        repeated: {type: boolean, description: An earlier attempt made the change}
        doomed: {type: string, description: "Why the schedule that was set will be skipped, if that is already certain"}
    Schedule:
      type: object
      description: Lists omit `events` and `conditions`. Both are empty after a scavenge has removed them.
      required: [key, state, due, streams, event_count, position, id]
      properties:
        key: {type: string}
        state: {$ref: "#/components/schemas/ScheduleState"}
        due: {type: string, format: date-time}
        streams: {type: array, items: {type: string}}
        event_count: {type: integer}
        position: {type: integer, description: "The position of the schedule's last change, or of the last event that it appended"}
        id: {type: string, format: uuid, description: The id of the change that set the schedule. It is the causation id of the scheduled events}
        actor: {type: string, description: The user who set it}
        reason_kind: {$ref: "#/components/schemas/Kind"}
        reason: {type: string, description: Why the schedule was skipped or failed}
        events: {type: array, items: {$ref: "#/components/schemas/NewEvent"}, description: Without `id` and `causation_id`}
        conditions: {type: array, items: {$ref: "#/components/schemas/Condition"}, description: A match at any time after the schedule was set prevents it from firing}
        every: {$ref: "#/components/schemas/Every"}
        cron: {$ref: "#/components/schemas/Cron"}
        time_zone: {type: string, description: "Required with `cron`, such as Europe/Zurich or UTC"}
        catch_up: {$ref: "#/components/schemas/CatchUp"}
        until: {type: string, format: date-time}
        fired: {type: integer, description: How often a recurring schedule has fired}
        last_due: {type: string, format: date-time, description: The latest occurrence for which it has fired}
    SchedulePage:
      type: object
      required: [schedules, next, more]
      properties:
        schedules: {type: array, items: {$ref: "#/components/schemas/Schedule"}}
        next: {type: string, description: "Send it as `after` for the next page, or later to get the schedules that have ended since"}
        more: {type: boolean}
    ScheduleStatus:
      type: object
      description: The counts are 0 unless the caller is allowed to see metrics or to append to every stream.
      required: [paused, time, pending, skipped, failed]
      properties:
        paused: {type: boolean}
        time: {type: string, format: date-time, description: The current time on the node}
        next_due: {type: string, format: date-time}
        pending: {type: integer}
        skipped: {type: integer}
        failed: {type: integer}
    Paused:
      type: object
      required: [paused]
      properties:
        paused: {type: boolean}
    State:
      type: object
      required: [stream, fold, as_of, open, partial]
      properties:
        stream: {type: string}
        fold: {type: string}
        state: {description: Omitted in responses that only identify a state}
        revision: {type: integer, description: The revision of the last event in the state. Omitted before the first event}
        position: {type: integer}
        time: {type: string, format: date-time}
        as_of: {type: integer, description: The position that `at` resolved to}
        open: {type: boolean, description: Events with a timestamp up to the requested time could still be appended}
        partial: {type: boolean, description: "The stream's first events are hidden, and are not in the state"}
        rounded: {type: boolean, description: "A rule or an upcaster has lost digits on the way to this state. Omitted if false"}
        warnings: {type: array, items: {type: string}, description: "With `occurred`: why the state may differ from what was true at that time"}
    PatchOperation:
      type: object
      required: [op, path]
      properties:
        op: {type: string, enum: [add, remove, replace]}
        path: {type: string, description: A JSON Pointer}
        value: {}
        was: {description: The previous value}
    Diff:
      type: object
      required: [from, to, patch]
      properties:
        from: {$ref: "#/components/schemas/State"}
        to: {$ref: "#/components/schemas/State"}
        patch: {type: array, items: {$ref: "#/components/schemas/PatchOperation"}, description: A JSON Patch (RFC 6902)}
    LogPage:
      type: object
      required: [entries, next, more]
      properties:
        entries: {type: array, items: {$ref: "#/components/schemas/LogEntry"}}
        next: {type: string, description: Send it as `from` for the next page}
        more: {type: boolean}
    LogEntry:
      type: object
      required: [event, change]
      properties:
        event: {$ref: "#/components/schemas/Event"}
        claimed_actor: {type: string, description: "The name in the event's metadata, which is not verified"}
        change: {type: array, items: {$ref: "#/components/schemas/PatchOperation"}}
        partial: {type: boolean, description: "The change is computed without the stream's hidden first events"}
    EventInfo:
      type: object
      required: [revision, position, time, id, type]
      properties:
        revision: {type: integer}
        position: {type: integer}
        time: {type: string, format: date-time}
        id: {type: string, format: uuid}
        type: {type: string}
        actor: {type: string, description: The authenticated user}
        claimed_actor: {type: string, description: "The name in the event's metadata, which is not verified"}
    SnapshotList:
      type: object
      required: [snapshots]
      properties:
        snapshots: {type: array, items: {$ref: "#/components/schemas/Snapshot"}}
    Snapshot:
      type: object
      required: [fold, version, revision, bytes, needed, partial, whole]
      properties:
        fold: {type: string}
        version: {type: string, description: A hash of the fold and its upcasters}
        revision: {type: integer, description: The revision of the last event in the state}
        bytes: {type: integer}
        needed: {type: boolean, description: "It covers truncated or expired events, so it cannot be recomputed"}
        partial: {type: boolean, description: It lacks events that were hidden when it was saved}
        whole: {type: boolean, description: It lacks no events. A corrupt snapshot is neither whole nor partial}
    Blame:
      type: object
      required: [at, fields]
      properties:
        at: {$ref: "#/components/schemas/State"}
        fields: {type: array, items: {$ref: "#/components/schemas/BlamedField"}}
    BlamedField:
      type: object
      required: [path, value]
      properties:
        path: {type: string, description: A JSON Pointer}
        value: {}
        event: {$ref: "#/components/schemas/EventInfo"}
    Bisection:
      type: object
      required: [at, found, at_start, at_end, doubtful, exact]
      properties:
        at: {$ref: "#/components/schemas/State"}
        found: {type: boolean}
        event: {$ref: "#/components/schemas/EventInfo"}
        state: {description: The state after the event}
        had: {description: The state before the event}
        at_start: {type: boolean, description: The condition already holds after the first event}
        at_end: {type: boolean, description: The condition holds after the last event}
        doubtful: {type: boolean, description: "The condition changes more than once, so an earlier event may be the first match. Repeat the request with `scan`"}
        exact: {type: boolean, description: Every event was checked}
        skipped: {type: integer, description: "The number of events skipped at the start, because their states would lack hidden events that a later snapshot covers"}
    Group:
      type: object
      required: [name]
      properties:
        name: {type: string}
        stream: {type: string, description: "A group follows exactly one of `stream`, `category` and `all`; `query` alone implies `all`"}
        category: {type: string}
        all: {type: boolean}
        types: {type: array, items: {type: string}}
        type_prefixes: {type: array, items: {type: string}}
        stream_prefixes: {type: array, items: {type: string}}
        query: {$ref: "#/components/schemas/Query"}
        from: {type: string, description: The point in time of the first event to deliver. The default is `start`}
        ordered: {type: boolean, description: Deliver a stream's next event only after the previous event is settled. The default is true}
        on_park: {$ref: "#/components/schemas/OnPark"}
        max_attempts: {type: integer, description: How many times an event is delivered before it is parked. The default is 10}
        lease: {$ref: "#/components/schemas/Duration"}
        in_flight_max: {type: integer, description: The maximum number of deliveries that one request can take. The default is 256}
        retry_min: {$ref: "#/components/schemas/Duration"}
        retry_max: {$ref: "#/components/schemas/Duration"}
        erasures: {type: boolean, description: "Also deliver the `$erased` events of the streams that the group follows. The default is false"}
        bypass_types: {type: array, items: {type: string}, description: Types that are delivered even while their stream waits for a parked event}
    GroupSettings:
      type: object
      properties:
        types: {type: array, items: {type: string}, description: "This field, `type_prefixes` and `stream_prefixes` each replace one part of the filter. An empty array removes that part"}
        type_prefixes: {type: array, items: {type: string}}
        stream_prefixes: {type: array, items: {type: string}}
        query: {$ref: "#/components/schemas/Query"}
        ordered: {type: boolean, description: Deliver a stream's next event only after the previous event is settled. The default is true}
        on_park: {$ref: "#/components/schemas/OnPark"}
        max_attempts: {type: integer, description: How many times an event is delivered before it is parked. The default is 10}
        lease: {$ref: "#/components/schemas/Duration"}
        in_flight_max: {type: integer, description: The maximum number of deliveries that one request can take. The default is 256}
        retry_min: {$ref: "#/components/schemas/Duration"}
        retry_max: {$ref: "#/components/schemas/Duration"}
        erasures: {type: boolean, description: "Also deliver the `$erased` events of the streams that the group follows. The default is false"}
        bypass_types: {type: array, items: {type: string}, description: Types that are delivered even while their stream waits for a parked event}
    GroupList:
      type: object
      required: [groups]
      properties:
        groups: {type: array, items: {$ref: "#/components/schemas/GroupInfo"}}
    GroupInfo:
      type: object
      required: [group, passed, head, lag, lag_exact, lag_seconds, in_flight, retrying, parked, waiting_streams, consumers, delivered_per_second, settled_per_second, may_consume, hidden]
      properties:
        group: {$ref: "#/components/schemas/Group"}
        passed: {type: integer, description: "Every event up to this position is done, parked, or waiting for a parked event"}
        head: {type: integer}
        lag: {type: integer, description: The number of events that are not done yet}
        lag_exact: {type: boolean, description: "If false, `lag` is an estimate"}
        lag_seconds: {type: number, description: The age of the oldest event that is not done yet}
        in_flight: {type: integer}
        retrying: {type: integer}
        parked: {type: integer}
        waiting_streams: {type: integer, description: The number of streams that are waiting for a parked event}
        waiting_events: {type: integer, description: "The number of events that are waiting for a parked event. They are not part of `lag`"}
        waiting_estimated: {type: boolean, description: "`waiting_events` is from an earlier or incomplete count"}
        consumers: {type: integer, description: An HTTP worker is counted while it is waiting for deliveries or holds any}
        delivered_per_second: {type: number}
        settled_per_second: {type: number}
        may_consume: {type: boolean, description: "The caller may take deliveries, replay, drop and rewind"}
        hidden: {type: integer, description: "Events that were deleted, truncated or expired before the group handled them"}
        paused: {type: boolean, description: The group delivers nothing until it is resumed}
        progress_hidden: {type: boolean, description: "The caller has `define`, but may neither read nor consume the group's streams. All positions, counts and rates are then 0, and mean nothing"}
        checkpoint: {type: integer, description: "The position after which a new filter applies. It is left out if it equals `passed`"}
    ParkedPage:
      type: object
      required: [parked, next, more]
      properties:
        parked: {type: array, items: {$ref: "#/components/schemas/ParkedEvent"}}
        next: {type: integer, description: Send it as `after` for the next page}
        more: {type: boolean}
    ParkedEvent:
      type: object
      required: [stream, revision, position, id, type, attempts, reason, time, behind]
      properties:
        stream: {type: string}
        revision: {type: integer}
        position: {type: integer}
        id: {type: string, format: uuid}
        type: {type: string}
        attempts: {type: integer}
        reason: {type: string}
        time: {type: string, format: date-time, description: When it was parked}
        behind: {type: integer, description: The number of events in its stream that are waiting for it}
    ParkedSelection:
      type: object
      properties:
        stream: {type: string, description: "Give exactly one of `stream`, `id`, `position` and `all`"}
        position: {type: integer}
        id: {type: string, format: uuid}
        all: {type: boolean}
        dry_run: {type: boolean, description: Only count the events}
    Count:
      type: object
      required: [count]
      properties:
        count: {type: integer}
    RewindRequest:
      type: object
      required: [to]
      properties:
        to: {type: string, description: "The group continues after this position or timestamp, or at `start` or `end`"}
        dry_run: {type: boolean, description: Only report what would be redelivered}
    Rewound:
      type: object
      required: [from, to, redelivered]
      properties:
        from: {type: integer}
        to: {type: integer}
        redelivered: {type: integer}
    Redelivery:
      type: object
      description: An event must match the group's filter and every field that is given.
      properties:
        ids: {type: array, items: {type: string, format: uuid}}
        streams: {type: array, items: {type: string}}
        types: {type: array, items: {type: string}}
        from: {type: string, description: The first position or time}
        to: {type: string, description: The last position or time}
        where: {type: string, description: "A jq condition on the event's data. `$event` is the whole event"}
        through: {type: integer, description: "That of a dry run, to leave out the events that were appended since"}
        dry_run: {type: boolean, description: Only count the events}
    Redelivered:
      type: object
      description: The selected events, by the state that they had.
      required: [count, handled, parked, retrying, waiting, pending, through]
      properties:
        count: {type: integer}
        handled: {type: integer, description: "Handled, dropped or passed. They are delivered again"}
        parked: {type: integer, description: They are replayed}
        retrying: {type: integer, description: They are delivered at once}
        waiting: {type: integer, description: They are delivered ahead of the parked event that they wait for}
        pending: {type: integer, description: In flight or yet to come. They are delivered only once}
        through: {type: integer, description: The position up to which events were selected}
        estimated: {type: boolean, description: "Fewer may arrive, because a KurrentDB subscription skips the events outside its own filter"}
    ConsumerList:
      type: object
      required: [consumers]
      properties:
        consumers: {type: array, items: {$ref: "#/components/schemas/Consumer"}}
    Consumer:
      type: object
      description: The HTTP requests of one user from one host count as one consumer, and so does a connection.
      required: [protocol, since, in_flight, silent]
      properties:
        protocol: {type: string, description: "`tcp`, `http`, `kurrentdb` or `embedded`"}
        user: {type: string, description: "Shown to operators, and to that user"}
        address: {type: string, description: "Shown to operators, and to that user"}
        since: {type: string, format: date-time}
        in_flight: {type: integer}
        silent: {type: boolean, description: "It has let a lease expire, and has not answered since"}
    Outstanding:
      type: object
      required: [schedules, more_schedules, schedules_paused, groups, restricted]
      properties:
        schedules: {type: array, items: {$ref: "#/components/schemas/StreamSchedule"}, description: "The first 100 that are pending or have failed, by due time"}
        more_schedules: {type: boolean}
        schedules_paused: {type: boolean}
        groups: {type: array, items: {$ref: "#/components/schemas/StreamGroup"}}
        restricted: {type: boolean, description: The caller's permissions may hide schedules or groups}
    StreamSchedule:
      type: object
      required: [key, state, due, streams, event_count, position, id, types]
      properties:
        key: {type: string}
        state: {$ref: "#/components/schemas/ScheduleState"}
        due: {type: string, format: date-time}
        streams: {type: array, items: {type: string}}
        event_count: {type: integer}
        position: {type: integer}
        id: {type: string, format: uuid}
        actor: {type: string}
        reason_kind: {$ref: "#/components/schemas/Kind"}
        reason: {type: string}
        types: {type: array, items: {type: string}, description: The types of its events for this stream}
        correlation_id: {type: string}
        every: {$ref: "#/components/schemas/Every"}
        cron: {$ref: "#/components/schemas/Cron"}
        time_zone: {type: string, description: "Required with `cron`, such as Europe/Zurich or UTC"}
        catch_up: {$ref: "#/components/schemas/CatchUp"}
        until: {type: string, format: date-time}
        fired: {type: integer, description: How often a recurring schedule has fired}
        last_due: {type: string, format: date-time, description: The latest occurrence for which it has fired}
    StreamGroup:
      type: object
      required: [group, paused, consumers, may_consume, events, more]
      properties:
        group: {type: string}
        paused: {type: boolean}
        consumers: {type: integer}
        may_consume: {type: boolean, description: "The caller may replay, drop and redeliver"}
        events: {type: array, items: {$ref: "#/components/schemas/EventStatus"}}
        more: {type: boolean, description: There may be further unhandled events}
    EventStatus:
      type: object
      required: [revision, position, state, failures, last_error]
      properties:
        revision: {type: integer}
        position: {type: integer}
        id: {type: string, format: uuid, description: Left out if the event is hidden}
        type: {type: string, description: Left out if the event is hidden}
        state: {type: string, description: "`pending`, `in_flight`, `retrying`, `parked`, `waiting`, `handled`, `dropped` or `passed`"}
        failures: {type: integer}
        last_error: {type: string}
        time: {type: string, format: date-time, description: "The end of its lease, its next attempt, or when it was parked or dropped"}
        waits_for: {type: integer, description: The revision of the parked or retrying event that comes first}
    Waited:
      type: object
      required: [position, parked]
      properties:
        position: {type: integer}
        parked: {type: integer, description: The number of parked events up to the position}
    Idle:
      type: object
      required: [parked, retrying]
      properties:
        parked: {type: integer, description: The number of parked events in all of the groups}
        retrying: {type: integer, description: The number of events that wait for a later retry}
        next_retry: {type: string, format: date-time}
    Clock:
      type: object
      required: [now, ahead, schedules_paused]
      properties:
        now: {type: string, format: date-time}
        ahead: {type: string, description: "The sum of all advances, such as 336h0m0s"}
        schedules_paused: {type: boolean, description: "Schedules are paused, so an advance fires none"}
    AdvanceRequest:
      type: object
      required: [by]
      properties:
        by: {type: string, description: "A duration, such as 90s or 14d"}
        jump: {type: boolean, description: "Move in one step, as after an outage, and then fire what is due"}
        groups: {type: array, items: {type: string}, description: "The clock also stops at the retries of these groups, and moves only while they are idle"}
    Deliveries:
      type: object
      required: [deliveries, lease_seconds]
      properties:
        deliveries: {type: array, items: {$ref: "#/components/schemas/Delivery"}}
        lease_seconds: {type: number, description: How long the worker has to handle all of the deliveries}
    Delivery:
      type: object
      required: [token, attempt, replay, event]
      properties:
        token: {type: string}
        attempt: {type: integer, description: From 1}
        replay: {type: boolean, description: "The event was parked before or is redelivered, or the group was rewound"}
        last_attempt: {type: boolean, description: The event is parked if this attempt fails}
        event: {$ref: "#/components/schemas/Event"}
    AnswerRequest:
      type: object
      required: [answers]
      properties:
        answers: {type: array, items: {$ref: "#/components/schemas/Answer"}}
    Answer:
      type: object
      required: [token, outcome]
      properties:
        token: {type: string}
        outcome: {$ref: "#/components/schemas/Outcome"}
        delay: {$ref: "#/components/schemas/Duration"}
        reason: {type: string, description: With `retry` and `park`; shown with parked events}
    ExtendRequest:
      type: object
      required: [tokens]
      properties:
        tokens: {type: array, items: {type: string}}
    Extended:
      type: object
      required: [lease_seconds]
      properties:
        lease_seconds: {type: number, description: How long the leases last from now}
    DueRequest:
      type: object
      required: [tokens]
      properties:
        tokens: {type: array, items: {type: string}}
    StillDue:
      type: object
      required: [due]
      properties:
        due: {type: array, items: {type: string}, description: The tokens of the deliveries that may be started}
    Definition:
      type: object
      required: [name, version, position, time, source]
      properties:
        name: {type: string}
        version: {type: integer, description: From 1}
        position: {type: integer}
        time: {type: string, format: date-time}
        actor: {type: string}
        source: {type: string, description: Empty if this version deleted the definition}
        numbers: {type: string, enum: [decimal, binary], description: "The arithmetic that the rules of a fold, view or upcaster use"}
        applied: {type: boolean, description: "`firn apply` created this version"}
        affected: {$ref: "#/components/schemas/Affected"}
    Affected:
      type: object
      description: What an upcaster change or check affects, limited to what the caller is allowed to see. Omitted if nothing is affected.
      required: [tag_keys, types, untagged, schedules, schedule_count, schedules_unchecked, groups, nodes_down, notes]
      properties:
        tag_keys: {type: array, items: {type: string}, description: The tag keys whose rules change}
        types: {type: array, items: {type: string}, description: The types whose matching events change because the renames change}
        untagged: {type: array, items: {$ref: "#/components/schemas/UntaggedForm"}}
        schedules: {type: array, items: {type: string}, description: The keys of the first 100 pending schedules with a condition on these tag keys or types}
        schedule_count: {type: integer}
        schedules_unchecked: {type: integer, description: "The number of pending schedules after the first 10,000, which were not checked"}
        groups: {type: array, items: {type: string}}
        nodes_down: {type: array, items: {type: string}, description: "Nodes that are down, and so prevent the rules from becoming active"}
        notes: {type: array, items: {type: string}, description: The same information as readable sentences}
    UntaggedForm:
      type: object
      description: A stored type and version that gets no tag with this key, although upcaster steps connect it to the type in `like`, which does get the tag.
      required: [key, type, schema, like]
      properties:
        key: {type: string}
        type: {type: string}
        schema: {type: integer}
        like: {type: string}
    DefinitionList:
      type: object
      required: [definitions]
      properties:
        definitions: {type: array, items: {$ref: "#/components/schemas/Definition"}}
        managed: {type: boolean, description: "In a list of versions: `firn apply` has set or deleted this definition, so an application should not declare it"}
    DefineRequest:
      type: object
      required: [source]
      properties:
        source: {type: string, description: "The text of a fold or upcaster. For a schema, JSON with `type`, `version`, `schema` and optionally `category`"}
        expect: {$ref: "#/components/schemas/Expectation"}
        numbers: {type: string, enum: [decimal, binary], description: "The arithmetic for a fold or upcaster whose source does not specify it. By default, an existing definition keeps its setting, and a new definition gets `decimal`"}
        force: {type: boolean, description: Change `numbers` even if snapshots that cannot be recomputed depend on it}
        weaken: {type: boolean, description: "Allow a category to lose `permanent` or a constraint, and allow a change of a constraint, or of a rule or an upcaster on which one depends"}
    CheckRequest:
      type: object
      required: [source]
      properties:
        source: {type: string}
    CheckFailure:
      type: object
      required: [stream, revision, position, type, reason]
      properties:
        stream: {type: string}
        revision: {type: integer}
        position: {type: integer}
        type: {type: string}
        reason: {type: string}
    FoldCheck:
      type: object
      required: [streams, events, failed, failures]
      properties:
        streams: {type: integer}
        events: {type: integer}
        failed: {type: integer, description: The number of streams on which the fold fails}
        failures: {type: array, items: {$ref: "#/components/schemas/CheckFailure"}, description: The first 100}
        notes: {type: array, items: {type: string}, description: "Likely mistakes, such as missing fields, misspelt types, inexact results, or no events at all"}
    UpcasterCheck:
      type: object
      required: [events, changed, failed, types, failures, samples]
      properties:
        events: {type: integer}
        changed: {type: integer}
        failed: {type: integer, description: Includes events that would fail only after being erased}
        erasable: {type: integer, description: The number of events that the personal field rules would change}
        types: {type: array, items: {$ref: "#/components/schemas/TypeCount"}}
        failures: {type: array, items: {$ref: "#/components/schemas/CheckFailure"}, description: The first 100}
        samples: {type: array, items: {$ref: "#/components/schemas/Sample"}, description: "One event for each type and version that changes, up to 1 MiB in total"}
        groups: {type: array, items: {type: string}, description: The consumer groups that receive events that the upcaster applies to}
        notes: {type: array, items: {type: string}, description: "Likely mistakes, such as missing fields, misspelt types, no changed event, or an active upcaster that could not be read"}
        affected: {$ref: "#/components/schemas/Affected"}
    TypeCount:
      type: object
      required: [type, schema, events, changed, failed]
      properties:
        type: {type: string}
        schema: {type: integer}
        events: {type: integer}
        changed: {type: integer}
        failed: {type: integer}
    Sample:
      type: object
      required: [before, after]
      properties:
        before: {$ref: "#/components/schemas/Event"}
        after: {$ref: "#/components/schemas/Event"}
    SQLRequest:
      type: object
      required: [sql]
      properties:
        sql: {type: string, description: "One SELECT, of at most 64 KiB"}
        args: {description: "An array of values for `?` placeholders, or an object for `:name` placeholders. A value that is itself an array or an object is passed as JSON text"}
        at: {type: [integer, string], description: "A position, or a timestamp such as `2026-03-01`. The default is now"}
        wait_for: {type: integer, description: Run the query on this node once its views have reached this position}
        local: {type: boolean, description: Run the query on this node without contacting the leader. The result may be stale}
        strict: {type: boolean, description: Fail the query if a view has failed rows}
        fail_on_warning: {type: boolean, description: Fail the query if the result would have a warning}
        long_decimals: {type: boolean, description: "Has no effect. A node that would round an argument such as `9007199254740993e0` refuses the field"}
    SQLResult:
      type: object
      required: [columns, types, rows, position, views]
      properties:
        columns: {type: array, items: {type: string}}
        types:
          type: array
          items: {type: [string, "null"]}
          description: "Each column's type: `text`, `integer`, `real`, `decimal`, `boolean`, `time`, `json` or `blob`, or null if its values have no common type"
        rows:
          type: array
          items: {type: array, items: {}}
          description: Integers and decimals are numbers with all their digits. Times are RFC 3339 strings, blobs are base64, and an infinite real is `"Infinity"` or `"-Infinity"`
        position: {type: integer, description: The position at which all tables were read}
        views: {type: object, additionalProperties: {$ref: "#/components/schemas/ViewUsed"}, description: "The views that were read, by name"}
        static_types:
          type: array
          items: {type: [string, "null"]}
          description: Each column's type if it can be inferred from the statement alone, or null. Omitted if all are null
        warnings: {type: array, items: {$ref: "#/components/schemas/SQLWarning"}, description: Omitted if there are none}
        elapsed_ms: {type: number, description: "How long the query took on the node, including waiting. Omitted in the results of a watch"}
    SlowQueries:
      type: object
      required: [node, threshold_ms, total, queries]
      properties:
        node: {type: string}
        threshold_ms: {type: number, description: The duration at which a query counts as slow}
        total: {type: integer, description: The number of slow queries since the node started. It keeps the latest 200}
        queries: {type: array, items: {$ref: "#/components/schemas/SlowQuery"}, description: Newest first}
    SlowQuery:
      type: object
      required: [time, elapsed_ms, result, rows, user, client, watch, statement]
      properties:
        time: {type: string, format: date-time, description: When it ended}
        elapsed_ms: {type: number}
        result: {type: string, description: "`ok`, `cancelled`, or the kind of its error"}
        rows: {type: integer}
        user: {type: string, description: Empty in a store without users}
        client: {type: string, description: The address of the caller's connection}
        watch: {type: boolean, description: The query was one run of a watch}
        statement: {type: string, description: "With `?` for each literal, and without comments"}
    Unsettled:
      type: object
      required: [events, more]
      properties:
        events: {type: array, items: {$ref: "#/components/schemas/UnsettledEvent"}, description: "The events in flight, longest held first, followed by the oldest events that are waiting for a retry"}
        more: {type: boolean}
    UnsettledEvent:
      type: object
      required: [state, stream, revision, position, id, type, age_seconds, held_seconds, due, failures, last_error]
      properties:
        state: {type: string, description: "`in_flight` or `retrying`"}
        stream: {type: string}
        revision: {type: integer}
        position: {type: integer}
        id: {type: string, format: uuid}
        type: {type: string, description: As stored}
        age_seconds: {type: number, description: The time since the event was appended}
        held_seconds: {type: number, description: "How long the consumer has held the event, or 0 if it is not in flight"}
        due: {type: string, format: date-time, description: "The end of its lease, or the time of the next attempt"}
        failures: {type: integer, description: The number of failed attempts}
        last_error: {type: string, description: "Empty if there was no error, or if the event has since been erased or hidden"}
    PlanRequest:
      type: object
      required: [source]
      additionalProperties: false
      properties:
        source: {type: string, description: "One or more documents, as in a file for firn apply"}
        all: {type: boolean, description: "Compute the effects on every stored event, not on a sample"}
    Plan:
      type: object
      required: [harmful, sampled, changes, unchanged, rebuilt, refolded, findings, notes, unlisted]
      properties:
        harmful: {type: boolean, description: At least one finding is harmful}
        sampled: {type: boolean, description: "Some findings are based on a sample, which can miss a change"}
        changes: {type: array, items: {$ref: "#/components/schemas/PlanChange"}}
        unchanged: {type: integer}
        rebuilt: {type: array, items: {type: string}, description: The views that would be built}
        refolded: {type: array, items: {type: string}, description: The folds whose states would be computed again}
        findings: {type: array, items: {$ref: "#/components/schemas/PlanFinding"}}
        notes: {type: array, items: {type: string}}
        unlisted: {type: array, items: {type: string}, description: Definitions in the store that the source does not mention}
    PlanChange:
      type: object
      required: [action, kind, name, file, diff]
      properties:
        action: {type: string, description: "`create`, `update`, `delete` or `adopt`"}
        kind: {type: string}
        name: {type: string}
        file: {type: string, description: Where it is in the source}
        drift: {type: string, description: Who changed it since it was last applied}
        diff: {type: string, description: "In the unified format, without a header"}
    PlanFinding:
      type: object
      required: [kind, subject, harmful, text, total, changed, failed, sampled]
      properties:
        kind: {type: string}
        subject: {type: string}
        harmful: {type: boolean}
        text: {type: string}
        total: {type: integer}
        changed: {type: integer}
        failed: {type: integer}
        sampled: {type: boolean}
        examples: {type: array, items: {type: string}}
        roll_forward:
          type: object
          description: "In the last finding on the rollback of an upcaster: the steps to add instead, for all its types"
          required: [upcaster, steps, versions]
          properties:
            upcaster: {type: string}
            steps: {type: array, items: {type: string}, description: Each is one line of YAML}
            versions: {type: object, additionalProperties: {type: integer}, description: The schema version that readers then get for each type}
            missing: {type: array, items: {type: string}, description: The types whose steps you must write}
    SQLWarning:
      description: Why a result may be incomplete, or may not be what the query's author intended. Show it to the user.
      type: object
      required: [kind, message]
      properties:
        kind: {type: string, description: "`failed_rows`, `partial_rows`, `keyless_events`, `rounded_rows`, `outdated_view`, `failed_upcast`, `type`, `precision`, `statement` or `measurement`. The last never fails a query. Later releases may add kinds"}
        message: {type: string}
    ViewUsed:
      description: "`partial` and `keyless` are omitted if they are 0."
      type: object
      required: [version, failed]
      properties:
        version: {type: integer}
        failed: {type: integer, description: Rows that are missing because they have failed}
        partial: {type: integer, description: Rows that lack the beginning of a stream}
        keyless: {type: integer, description: "Events that have a rule but no key, and so are in no row"}
    ViewList:
      type: object
      required: [views]
      properties:
        views: {type: array, items: {$ref: "#/components/schemas/View"}}
    View:
      type: object
      required: [name, follows, columns, history, version, position, lag, rows, failed, partial, keyless]
      properties:
        name: {type: string}
        follows: {type: array, items: {type: string}, description: The prefixes of the streams that it folds}
        columns: {type: array, items: {$ref: "#/components/schemas/Column"}}
        history: {type: boolean, description: Whether the view keeps earlier versions of its rows}
        version: {type: integer, description: "The definition version that serves queries, or 0 if no version does yet"}
        position: {type: integer, description: The position up to which that version has processed events}
        lag: {type: integer, description: How many positions the view is behind this node's head position}
        rows: {type: integer}
        failed: {type: integer, description: "Rows that were removed because an event failed, and events whose key could not be computed"}
        building: {$ref: "#/components/schemas/ViewBuild"}
        trouble: {type: string, description: Why the view is not making progress on this node}
        partial: {type: integer, description: Rows that lack the beginning of a stream}
        keyless: {type: integer, description: "Events that have a rule but no key, and so are in no row"}
        first_keyless: {type: string, description: A readable description of the first keyless event}
        first_truncated: {type: string, description: "In a view with a key, the first stream whose events were truncated or have expired. Any row may lack such events"}
        outdated: {type: boolean, description: "The rows were built by an earlier release, and the node is rebuilding them"}
        rounded: {type: boolean, description: Some rows have lost digits. Omitted if false}
        bytes: {type: integer, description: "The size on this node's disk, including earlier row versions, indexes and any version that is being built. Omitted if unknown"}
        retention: {type: string, description: "How long the view keeps earlier row versions, such as `12h0m0s`. Omitted if there is no limit"}
        refolding: {type: boolean, description: "The view is folding rows again after a deletion, erasure or expiry, and its queries wait. Omitted if false"}
    Column:
      type: object
      required: [name, type]
      properties:
        name: {type: string}
        type: {type: string}
    ViewBuild:
      description: The version that will serve queries once its position reaches the head position.
      type: object
      required: [version, position, head]
      properties:
        version: {type: integer}
        position: {type: integer}
        head: {type: integer}
    FeedPage:
      type: object
      required: [columns, rows, removed, checkpoint, caught_up, pending, position, version, total, failed, partial, keyless]
      properties:
        start: {type: string, enum: [new, other-history, other-version, expired], description: Why the feed starts from the beginning with this page. Discard the rows that you have}
        columns: {type: array, items: {$ref: "#/components/schemas/Column"}, description: "`_key`, the view's columns, `_position` and `_partial`"}
        rows: {type: array, items: {type: array, items: {}}, description: "New or changed rows, with values encoded as in a SQL result"}
        removed: {type: array, items: {type: string}, description: Keys that have no row}
        checkpoint: {type: string}
        caught_up: {type: boolean, description: "After you apply this page, your rows match the view at `position`"}
        pending: {type: integer, description: The number of changes after this page}
        position: {type: integer}
        version: {type: integer}
        total: {type: integer, description: The number of rows in the view}
        failed: {type: integer, description: Rows that are missing because they have failed}
        partial: {type: integer, description: Rows that lack the beginning of a stream}
        keyless: {type: integer, description: "Events that have a rule but no key, and so are in no row"}
        first_keyless: {type: string, description: A readable description of the first keyless event}
        first_truncated: {type: string, description: "In a view with a key, the first stream whose events were truncated or have expired. Any row may lack such events"}
        outdated: {type: boolean, description: "The rows were built by an earlier release, and the node is rebuilding them"}
        rounded: {type: boolean, description: Some rows have lost digits. Omitted if false}
    ViewFailurePage:
      type: object
      required: [failures]
      properties:
        failures: {type: array, items: {$ref: "#/components/schemas/ViewFailure"}}
        next: {type: integer, description: "If the page is full, send this as `after` for the next page"}
    ViewFailure:
      type: object
      required: [stream, revision, position, type, reason]
      properties:
        key: {type: string, description: The row's key. Omitted if the key could not be computed}
        stream: {type: string}
        revision: {type: integer}
        position: {type: integer}
        type: {type: string}
        reason: {type: string}
    ViewCheck:
      type: object
      required: [name, events, complete, rows, failed, failures, largest_bytes, events_per_second, warnings, partial, keyless]
      properties:
        name: {type: string}
        events: {type: integer}
        complete: {type: boolean, description: All events were folded within the time limit}
        rows: {type: integer}
        failed: {type: integer}
        failures: {type: array, items: {$ref: "#/components/schemas/ViewFailure"}, description: The first ten}
        largest_key: {type: string, description: The key of the row with the largest state}
        largest_bytes: {type: integer}
        events_per_second: {type: integer}
        warnings: {type: array, items: {type: string}}
        partial: {type: integer, description: Rows that lack the beginning of a stream}
        keyless: {type: integer, description: "Events that have a rule but no key, and so are in no row"}
        estimated_bytes: {type: integer, description: The disk space that the view would use on each node. It is extrapolated unless `complete` is true}
        notes: {type: array, items: {type: string}, description: Advice that does not point to a likely mistake}
    ViewSuggestion:
      type: object
      required: [source]
      properties:
        source: {type: string, description: "A definition in YAML, for PUT /v1/definitions/views/{name}"}
    Cluster:
      type: object
      required: [id, history, node, leader, term, version, access, warnings, nodes]
      properties:
        id: {type: string, format: uuid}
        history: {type: string, format: uuid}
        node: {type: string, description: The node that served the request}
        leader: {type: string, description: Empty if this node knows of no leader}
        term: {type: integer}
        version: {type: integer, description: The cluster version}
        access: {type: string, description: The credentials that callers must present}
        warnings: {type: array, items: {type: string}, description: Problems that need attention}
        nodes: {type: array, items: {$ref: "#/components/schemas/Node"}}
        bucket: {$ref: "#/components/schemas/Bucket"}
        last_backup: {type: string, format: date-time, description: When a node last served a one-off backup}
        tasks:
          type: array
          items: {$ref: "#/components/schemas/Task"}
          description: All background tasks on the node that served the request, and the failing tasks on the other nodes
    Task:
      type: object
      required: [node, name, scope, failures]
      properties:
        node: {type: string}
        name: {type: string}
        scope: {type: string, description: "The task's lifetime: `node`, `replica` or `term`"}
        failures: {type: integer, description: "The number of consecutive failures, or 0 if the task is working"}
        last_error: {type: string, description: Kept after the task has recovered. The details require the `operate` permission}
        failed_at: {type: string, format: date-time, description: The time of the last error}
    Bucket:
      type: object
      description: >-
        The continuous backup. `url`, `endpoint` and the details in `trouble`, `advice` and `loss` require the
        `backup` or `operate` permission.
      required: [keep, lag_seconds, spans, stranded]
      properties:
        url: {type: string}
        endpoint: {type: string}
        keep: {type: string, description: How far back point-in-time recovery can reach}
        lag_seconds: {type: number, description: How long this node has had changes that are not in the bucket}
        upload: {type: string, format: date-time, description: The upload time of the newest object}
        base: {type: string, format: date-time, description: When the newest base backup was taken}
        spans: {type: array, items: {$ref: "#/components/schemas/BucketSpan"}, description: Oldest first. There is a gap between any two spans}
        stranded: {type: boolean, description: The newest events cannot be restored until a base backup finishes}
        trouble: {type: string, description: Why the backup is not advancing or cannot be restored}
        checked: {type: string, format: date-time, description: When the leader last read the bucket. Omitted if it never has}
        unopened_objects: {type: integer, description: Objects that the leader has listed but not yet opened}
        loss: {type: string, description: The last objects that were found missing or unreadable. This is still reported after they are repaired}
        loss_found: {type: string, format: date-time}
        advice: {type: string, description: Advice about bucket settings that harm backups}
        archive: {$ref: "#/components/schemas/Archive"}
    Archive:
      type: object
      description: The layers that are archived in the bucket, and what is on the disk of the node that served the request
      required: [state, layers, through, bytes, local_layers, local_bytes, cached_bytes, cache_bytes_max, retired, copying]
      properties:
        state: {type: string, description: "`on`, `off`, or `kept` if no further layers are being archived"}
        layers: {type: integer, description: The number of archived layers}
        through: {type: integer, description: The last archived position}
        bytes: {type: integer, description: The size of the archived layers}
        local_layers: {type: integer, description: Sealed layers whose events are on the disk}
        local_bytes: {type: integer, description: The size of the store's files}
        cached_bytes: {type: integer}
        cache_bytes_max: {type: integer}
        retired: {type: integer, description: Replaced objects that are not deleted yet}
        trouble: {type: string, description: Why layers are not being archived}
        holds: {type: array, items: {type: string}, description: Restored histories that prevent objects from being deleted}
        copying: {type: integer, description: Layers whose objects still belong to the history before a restore}
    BucketSpan:
      type: object
      description: A range of positions in which every point can be restored
      required: [from, to]
      properties:
        from: {type: integer}
        to: {type: integer}
        from_time: {type: string, format: date-time}
        to_time: {type: string, format: date-time}
    Node:
      type: object
      required: [id, role, up, address, peer, http, applied, lag, version, disk_free]
      properties:
        id: {type: string}
        role: {type: string}
        up: {type: boolean}
        address: {type: string}
        peer: {type: string}
        http: {type: string}
        applied: {type: integer, description: Index in the Raft log}
        lag: {type: integer, description: The lag in Raft log entries}
        version: {type: string}
        disk_free: {type: integer}
        damage: {type: string}
        moved_from: {type: string, description: "The peer address that the node has left, until an operator dismisses the move"}
    Stats:
      type: object
      required: [node, time, head, events, streams, layers, disk_bytes, reads, subscriptions]
      properties:
        node: {type: string, description: The node that served the request}
        time: {type: string, format: date-time, description: "The current time on the node, for computing rates"}
        head: {type: integer, description: Increases by one for each event that is appended to the cluster}
        events: {type: integer}
        streams: {type: integer}
        layers: {type: integer}
        disk_bytes: {type: integer}
        reads: {type: integer, description: "Reads of events and states on this node since it started, by any protocol"}
        subscriptions: {type: integer, description: The number of open subscriptions on this node}
    Trends:
      type: object
      required: [node, interval_seconds, samples]
      properties:
        node: {type: string, description: The node that took the samples}
        interval_seconds: {type: number}
        samples: {type: array, items: {$ref: "#/components/schemas/TrendSample"}, description: Oldest first}
    TrendSample:
      type: object
      description: |
        The interval that ends at `time`. Unknown values are omitted, never reported as 0.
        Each lag map has the 8 names that were furthest behind at `time`.
      required: [time, leader]
      properties:
        time: {type: string, format: date-time}
        leader: {type: boolean, description: Whether the node was the leader}
        events_per_second: {type: number, description: "Events appended to the cluster, excluding system events. Omitted unless the node was up to date"}
        reads_per_second: {type: number, description: "Reads of events and states, and SQL queries, on this node"}
        appends: {$ref: "#/components/schemas/Latency"}
        group_lag: {type: object, additionalProperties: {type: integer}, description: "An estimate of each group's lag in events, from its last count. Only the leader reports this"}
        view_lag: {type: object, additionalProperties: {type: integer}, description: "Each view's lag in positions, on this node"}
        node_lag: {type: object, additionalProperties: {type: integer}, description: "The lag in log entries of each node that was up, as in `/v1/cluster`"}
    Latency:
      type: object
      description: |
        The successful appends that this node served. Omitted if there were none.
        The quantiles are estimated from the buckets of `firn_append_seconds`, and are at most 10 seconds.
      required: [count, median_seconds, p99_seconds]
      properties:
        count: {type: integer}
        median_seconds: {type: number}
        p99_seconds: {type: number}
    Caller:
      type: object
      required: [name, proof, admin, roles, rights, allow, deny]
      properties:
        name: {type: string, description: "Empty if the store is open. With an identity provider's token: `USER:TENANT:SUBJECT`"}
        proof: {type: string, description: "`token`, `certificate`, `oidc`, or empty if the store is open"}
        admin: {type: boolean}
        roles: {type: array, items: {type: string}}
        rights: {type: array, items: {type: string}, description: The permissions that the caller has on at least some streams}
        allow: {type: array, items: {type: string}, description: "The caller's rules, such as `read,append:order-`. Empty for an admin"}
        deny: {type: array, items: {type: string}}
        until: {type: string, format: date-time, description: When the user or its credential expires}
