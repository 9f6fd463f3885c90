openapi: 3.1.0
info:
  title: Firn over HTTP
  version: "1"
  summary: Events, states and consumer groups of an event store.
  description: |
    Firn is an event-sourcing database; docs/guides/http.md is the manual of this API.

    The routes under /v1 take and return plain JSON objects, on any node. They are the ones for generated clients. Their errors
    are problem documents (RFC 9457). With 503 and 507 nothing was done; with 504 the request may have been done.

    /streams, /categories and /all are for CloudEvents, answers of any length and server-sent events. There only the leader takes
    appends, and other nodes answer 307. Their errors are `{"error":{…}}`, unless the request accepts application/problem+json.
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
    description: What concerns one node
paths:
  /v1/append:
    post:
      operationId: appendEvents
      tags: [events]
      summary: Append events to one or more streams, all or none
      description: |
        An event's `expect` is about its stream before the append. If an expectation or a condition is not met, the answer is a
        problem of the kind `conflict`, with `stream`, `expected` and `actual`, or with `condition`.

        With the content type application/x-ndjson, the body is the lines that `firn append --stdin` takes.
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - $ref: "#/components/parameters/timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/AppendRequest"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/AppendResult"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/events:
    get:
      operationId: readEvents
      tags: [events]
      summary: Read a page of events
      description: |
        Give at most one of `stream`, `category`, `id`, `correlation` and `causation`; with none, all streams are read.
      parameters:
        - {name: stream, in: query, schema: {type: string}, description: Only this stream}
        - {name: category, in: query, schema: {type: string}, description: Only the streams of this category}
        - {name: id, in: query, schema: {type: string, format: uuid}, description: The events with this id}
        - {name: correlation, in: query, schema: {type: string}, description: The events with this correlation id}
        - {name: causation, in: query, schema: {type: string}, description: The events with this causation id}
        - {name: pin, in: query, schema: {type: string}, description: "The `pin` of the previous page. This page then shows the same state of the store, or fails with `conflict`"}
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
  /v1/follow:
    get:
      operationId: followEvents
      tags: [events]
      summary: Wait for events (long poll)
      description: |
        Answers as soon as there are events, and without any after `wait`. A page holds whole appends, so it can exceed `limit`.
        `from=end` is answered at once, with the `next` to continue from.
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
  /v1/head:
    get:
      operationId: getHead
      tags: [events]
      summary: The last position of the store, now or at a moment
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
        - {name: bytes, in: query, schema: {type: boolean}, description: Also their sizes. This reads all their events}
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
  /v1/names:
    get:
      operationId: searchNames
      tags: [streams]
      summary: Find streams by a part of their name
      description: Deleted streams are included. A page may be empty although `more` is true.
      parameters:
        - {name: contains, in: query, schema: {type: string}, description: "Only names that contain this, in any letter case"}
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
      description: It reads the visible events, newest first, and counts their types after upcasting.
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
      summary: Describe a stream, with its limits and metadata
      parameters:
        - $ref: "#/components/parameters/stream"
        - $ref: "#/components/parameters/at"
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Stream"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/stream/delete:
    post:
      operationId: deleteStream
      tags: [streams]
      summary: Delete a stream. Its past stays readable, and it can be written again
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
      summary: Delete a stream and retire its name for good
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
      summary: Hide the events before a revision, also from reads of the past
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
      summary: The limits of a stream or a category
      parameters:
        - {name: stream, in: query, schema: {type: string}, description: The stream}
        - {name: category, in: query, schema: {type: string}, description: Or the category}
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Limits"}}}}
        default: {$ref: "#/components/responses/Problem"}
    put:
      operationId: setLimits
      tags: [streams]
      summary: Replace the limits of a stream or a category. One that is left out is removed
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
      summary: Erase a stream, or the personal fields of a subject
      description: |
        Once it has answered, no read that is not local shows the values. An interrupted erasure finishes by itself, and repeating one is harmless.
        With `purge` it also waits until the nodes have cleaned their files; `purged` is false if one has not.
      parameters:
        - $ref: "#/components/parameters/Idempotency-Key"
        - {name: timeout, in: query, schema: {type: string}, description: "How long to wait for the answer, at most 5 minutes. Without it the work has no limit."}
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/EraseRequest"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Erasure"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/erasures:
    get:
      operationId: listErasures
      tags: [erasures]
      summary: List erasures, the oldest first
      parameters:
        - {name: after, in: query, schema: {type: string, format: uuid}, description: Only those after the erasure with this id}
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
      summary: The latest schedule with a key, with its events and conditions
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
      summary: Give a pending schedule another due time. Any other `state` says why it was not moved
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
      summary: Cancel a schedule. `state` says whether it fired first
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
      summary: Set a failed or skipped schedule again, by default for now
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
      summary: List pending schedules by due time, or others in the order in which they ended
      parameters:
        - {name: state, in: query, schema: {$ref: "#/components/schemas/ScheduleState"}, description: "By default pending"}
        - {name: prefix, in: query, schema: {type: string}, description: "Only keys that begin with this"}
        - {name: due-by, in: query, schema: {$ref: "#/components/schemas/Due"}, description: "Only those that are due by then"}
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
      summary: Whether schedules are paused, and how many there are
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
      summary: Set the failed schedules again whose keys begin with a prefix
      description: They keep their events, conditions and due times. This is not atomic; after an error, send it again to continue.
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
      summary: Set pending and failed schedules again in the caller's name
      description: They keep their events, conditions and due times. This is not atomic; after an error, send it again to continue.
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
      summary: Keep all schedules from firing
      parameters:
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Paused"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/schedules/resume:
    post:
      operationId: resumeSchedules
      tags: [schedules]
      summary: Let schedules fire again
      parameters:
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Paused"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/state:
    get:
      operationId: getState
      tags: [states]
      summary: The state of a stream, now or in the past
      parameters:
        - {name: occurred, in: query, schema: {type: boolean}, description: "`at` is when events occurred, not when they were recorded"}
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
      summary: The events of a stream, each with what it changed in the state
      parameters:
        - $ref: "#/components/parameters/stream"
        - $ref: "#/components/parameters/fold"
        - $ref: "#/components/parameters/from"
        - $ref: "#/components/parameters/at"
        - $ref: "#/components/parameters/page-limit"
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/LogPage"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/diff:
    get:
      operationId: getDiff
      tags: [states]
      summary: What changed in the state between two points
      parameters:
        - {name: from, in: query, required: true, schema: {$ref: "#/components/schemas/Point"}, description: The first point}
        - {name: to, in: query, schema: {$ref: "#/components/schemas/Point"}, description: The second point. The default is now}
        - $ref: "#/components/parameters/stream"
        - $ref: "#/components/parameters/fold"
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Diff"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/blame:
    get:
      operationId: getBlame
      tags: [states]
      summary: Which event gave each field of the state its value
      parameters:
        - {name: path, in: query, schema: {type: string}, description: "Only this field and those in it, as a JSON Pointer"}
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
        - {name: scan, in: query, schema: {type: boolean}, description: Look at every event instead of searching}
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
      summary: Change the settings or the filter of a group, which keeps its progress. What is left out stays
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
      summary: All versions of a group's settings, the oldest first. Each source is JSON in the form that the store keeps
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
        Answers as soon as there are deliveries, and without any after `wait`. The worker holds each one until it answers or the
        lease ends, whatever happens to its connection.
      parameters:
        - {name: limit, in: query, schema: {type: integer}, description: "At most so many, up to 4096. The default is 1"}
        - $ref: "#/components/parameters/group"
        - $ref: "#/components/parameters/wait"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Deliveries"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/groups/{name}/answer:
    post:
      operationId: answerDeliveries
      tags: [groups]
      summary: Answer deliveries, on any node
      description: |
        If a token is void, because its lease has ended or another node leads, the answer is a problem of the kind `stale`. The
        other answers count. Take deliveries again.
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
      summary: Start the leases of deliveries again
      description: |
        If a token is void, the answer is a problem of the kind `stale`. The other leases are extended.
      parameters:
        - $ref: "#/components/parameters/group"
        - $ref: "#/components/parameters/timeout"
      requestBody: {required: true, content: {application/json: {schema: {$ref: "#/components/schemas/ExtendRequest"}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Extended"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/groups/{name}/parked:
    get:
      operationId: listParked
      tags: [groups]
      summary: List parked events, by position
      parameters:
        - {name: after, in: query, schema: {type: integer}, description: Only those after this position}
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
      summary: List the events that are in flight or wait for a retry, up to 50 of each
      parameters:
        - $ref: "#/components/parameters/group"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Unsettled"}}}}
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
      summary: Give up parked events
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
      summary: Let a group start again after a point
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
      summary: Keep a group from delivering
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
      summary: Let a paused group deliver again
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
        - {name: position, in: query, schema: {type: integer}, description: The default is the last position of the store}
        - $ref: "#/components/parameters/group"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Waited"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/definitions/{kind}:
    get:
      operationId: listDefinitions
      tags: [definitions]
      summary: List the folds, views, upcasters or schemas in force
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
        - {name: version, in: query, schema: {type: integer}, description: The default is the one in force}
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
      summary: Make a new version of a definition. To roll back, send an older source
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
      summary: Delete a definition. Its versions stay
      parameters:
        - {name: expect, in: query, schema: {type: integer}, description: Only if this version is in force}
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
      summary: All versions of a definition, the oldest first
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
      summary: Try a fold on every stream of its category. Nothing is changed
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
      summary: Try an upcaster on the whole history. Nothing is changed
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
      summary: Try a view on the stored events for a few seconds. Nothing is changed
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
      summary: The plan of firn apply for one file. Nothing is changed
      description: It needs the right `define`, or `read` on all streams.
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
      summary: Answer one SELECT, now or as of a point in time
      description: The dialect is SQLite's. The tables are the views, NAME_history for each view, and events. Any node answers, and nothing is changed.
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
      summary: A node's latest slow queries, without their literals and arguments
      description: It needs the right `operate`.
      parameters:
        - {name: node, in: query, description: The id of the member whose queries are wanted; by default the node that is asked., schema: {type: string}}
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
        - {name: args, in: query, schema: {type: string}, description: "As in SQLRequest, as JSON"}
        - {name: strict, in: query, schema: {type: boolean}, description: Refuse to answer from a view with failed rows}
        - {name: fail-on-warning, in: query, schema: {type: boolean}, description: Refuse an answer that would have a warning}
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/query-timeout"
      responses:
        "200": {$ref: "#/components/responses/Watched"}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: watchSql
      tags: [views]
      summary: Send the answer to a query, and again whenever it has changed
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
      summary: The views that you may query, as this node has them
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
      summary: Make a definition from a sample of a category. Nothing is changed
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
      summary: The events at which a view's rows have failed, by position
      parameters:
        - $ref: "#/components/parameters/definition"
        - {name: after, in: query, schema: {type: integer, minimum: 0}, description: The `next` of the page before}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000}, description: "The default is 1000. A page exceeds it by the further failures of its last event"}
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
      summary: A page of a view's feed, which has all rows, then the changed and removed ones
      parameters:
        - $ref: "#/components/parameters/definition"
        - {name: checkpoint, in: query, schema: {type: string}, description: "That of the page before; it is valid on the node that gave it"}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 4096}, description: "Of rows and removed keys. The default is 4096; a page also ends at about 1 MiB"}
        - {name: wait, in: query, schema: {type: string}, description: "How long to wait for a change if there is none. The default is `20s`, and at most a minute is waited"}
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
      summary: Make every node build a view again. This adds a version with the same source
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
      summary: The cluster as this node sees it, also without a leader
      parameters:
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Cluster"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/stats:
    get:
      operationId: getStats
      tags: [node]
      summary: Figures of this node, also without a leader
      parameters:
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Stats"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/trends:
    get:
      operationId: getTrends
      tags: [node]
      summary: The last hour of a node's rates, latency and lag, also without a leader
      description: |
        A node takes a sample every 5 seconds, and keeps it in memory for an hour. It has none from before its start.
        All nodes sample at the same times of their clocks. The right `metrics` is needed.
      parameters:
        - {name: node, in: query, description: The id of the member whose samples are wanted; by default the node that is asked., schema: {type: string}}
        - $ref: "#/components/parameters/timeout"
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: "#/components/schemas/Trends"}}}}
        default: {$ref: "#/components/responses/Problem"}
  /v1/whoami:
    get:
      operationId: whoami
      tags: [node]
      summary: Who the caller is, and what it may do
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
        Takes one CloudEvent in structured mode, several in batched mode, one in binary mode (any content type, attributes in `ce-` headers),
        or the JSON data of one event whose type stands in the query. The subject of a CloudEvent is the stream; it may be left out.

        A repetition (the same ids with the same content) appends nothing and is answered with the first result.
      parameters:
        - name: If-Match
          in: header
          description: The stream's last revision in double quotes, as its ETag has it, or `*` for a stream that exists. Else the answer is 409.
          schema: {type: string, pattern: '^(\*|"[0-9]+")$'}
          example: '"7"'
        - name: If-None-Match
          in: header
          description: "`*`: the stream does not exist. Else the answer is 409."
          schema: {type: string}
        - name: type
          in: query
          description: The event's type. With application/json only, and needed there.
          schema: {type: string, minLength: 1, maxLength: 255}
        - name: id
          in: query
          description: The event's id. With application/json only; without it one is made.
          schema: {type: string, format: uuid}
        - name: schema
          in: query
          description: Version of the type's shape. With application/json only.
          schema: {type: integer, minimum: 0, maximum: 4294967295}
        - name: metadata
          in: query
          description: The event's metadata, as JSON. With application/json only.
          schema: {type: string}
        - name: correlation
          in: query
          description: The conversation that the event belongs to. With application/json only.
          schema: {type: string, maxLength: 255}
        - name: causation
          in: query
          description: The id of the event or command that caused it. With application/json only.
          schema: {type: string, maxLength: 255}
        - {name: tag, in: query, schema: {type: array, items: {type: string}}, description: The event's tags. With application/json only}
        - {name: unless-type, in: query, schema: {type: array, items: {type: string}}, description: Fail if an event has one of these types and all of unless-tag}
        - {name: unless-tag, in: query, schema: {type: array, items: {type: string}}, description: Fail if an event has all of these tags and one of unless-type}
        - {name: unless, in: query, schema: {type: string}, description: "Fail if an event matches this Query, as JSON"}
        - {name: unless-has, in: query, schema: {type: array, items: {type: string}}, description: Fail if this stream has an event of one of these types}
        - {name: unless-stream, in: query, schema: {type: string}, description: The condition looks only at this stream}
        - {name: unless-category, in: query, schema: {type: string}, description: The condition looks only at this category}
        - {name: unless-prefix, in: query, schema: {type: string}, description: The condition looks only at streams whose names begin so}
        - {name: after, in: query, schema: {type: integer, minimum: 0}, description: The condition ignores events up to this position}
        - {name: history, in: query, schema: {type: string, format: uuid}, description: The history that `after` comes from}
        - name: Idempotency-Key
          in: header
          description: Gives the event an id, so that the request can be sent again. With application/json and without id only.
          schema: {type: string}
        - name: ce-specversion
          in: header
          description: Must be 1.0. With ce-id, ce-source and ce-type, and any further attribute so written, an event in binary mode whose data is the body.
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
            schema: {type: string, format: binary, description: The event's data in binary mode. Any other content type is taken too}
      responses:
        "201":
          description: The events are on disk at a majority.
          headers:
            ETag: {$ref: "#/components/headers/ETag"}
            Location: {description: Where the events can be read, schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Appended"}
        "204":
          description: The batch has no events.
        "200":
          description: They had been appended before; nothing was appended now.
          headers:
            ETag: {$ref: "#/components/headers/ETag"}
            Location: {description: Where the events can be read, schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Appended"}
        "307":
          description: Another node leads. Send the same request to the address in Location.
          headers:
            Location: {description: The same path on the leader, schema: {type: string}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Error"}
        "400": {$ref: "#/components/responses/Error"}
        "408": {$ref: "#/components/responses/Error"}
        "409":
          description: The expectation is not met; expected and actual say how. Or an event matches the condition. Or an id is stored with other content.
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
          description: A tag that was answered before. Where it is still the stream's, the answer is 304.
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
        - $ref: "#/components/parameters/system"
        - $ref: "#/components/parameters/erasures"
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/timeout"
      responses:
        "200":
          description: |
            The events, in order. None is an empty answer. As text/event-stream the answer goes on with what is appended.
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
                  Server-sent events. A message without a name is an event, as firn read -o json prints it; its id is its position. Messages named
                  caught-up, checkpoint, life and erasure are marks, as firn subscribe --marks prints them. One named failure is an Error, and the last.
        "304":
          description: The stream's ETag is the one in If-None-Match.
        "404": {$ref: "#/components/responses/Error"}
        "410": {$ref: "#/components/responses/Error"}
        default: {$ref: "#/components/responses/Error"}
  /all:
    get:
      operationId: readAll
      tags: [events]
      summary: Read all streams, in order of position, or follow them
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
        - $ref: "#/components/parameters/system"
        - $ref: "#/components/parameters/erasures"
        - $ref: "#/components/parameters/local"
        - $ref: "#/components/parameters/wait-for"
        - $ref: "#/components/parameters/timeout"
      responses: &read
        "200":
          description: |
            The events, in order. None is an empty answer. As text/event-stream the answer goes on with what is appended.
          headers:
            Firn-Position: {$ref: "#/components/headers/Firn-Position"}
            Firn-Open: {$ref: "#/components/headers/Firn-Open"}
            Firn-After: {$ref: "#/components/headers/Firn-After"}
            Firn-History: {$ref: "#/components/headers/Firn-History"}
          content: *events
        default: {$ref: "#/components/responses/Error"}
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
      summary: Read the streams of a category, in order of position, or follow them
      parameters: *several
      responses: *read
  /openapi.json:
    get:
      security: []
      operationId: openapiJSON
      tags: [node]
      summary: This document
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
      summary: This document, for people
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
      summary: Can the process answer?
      responses:
        "200": &said
          description: What it says
          content:
            text/plain:
              schema: {type: string}
  /health/ready:
    get:
      security: []
      operationId: ready
      tags: [node]
      summary: Can this node answer linearizable calls?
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
      description: Asked for where there are users; docs/guides/users.md says what they may do. It can be the JWT of an identity provider. Without one that is known the answer is 401, and 403 where its user may not do this.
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
    budget: {name: budget, in: query, schema: {type: string, default: 1s}, description: "How long to scan before answering with `more`; at most 5s"}
    page-limit:
      name: limit
      in: query
      description: At most so many; the default is 1000. A page of events also ends once it has 1 MiB.
      schema: {type: integer, minimum: 1, maximum: 4096}
    wait:
      name: wait
      in: query
      description: How long to wait if there is nothing yet, from `0s` to `5m`. The default is `20s`.
      schema: {type: string}
    Idempotency-Key:
      name: Idempotency-Key
      in: header
      description: Any text that identifies this change. Sent again with the same key, the request is done once and gets its first result. Other events under a used key get 409 (id-reused), which must not be retried.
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
      description: The first event, a point in time. The default is `start`, or `end` with backwards. If it is beyond the place of the next event, the answer is 409 instead of an empty one, but for reads with at, backwards, local or wait-for.
      schema: {$ref: "#/components/schemas/Point"}
    history:
      name: history
      in: query
      description: The history of the store that from or Last-Event-ID was noted in, as marks name it. If the store has another, the answer is 409.
      schema: {type: string, format: uuid}
    Last-Event-ID:
      name: Last-Event-ID
      in: header
      description: With text/event-stream, the id that was seen last, or a position; it continues after it, whatever from says. If the store has another history, or ends before it, the answer is 409.
      schema: {type: [integer, string], minimum: 0}
    at:
      name: at
      in: query
      description: Read the past as of this point in time.
      schema: {$ref: "#/components/schemas/Point"}
    limit:
      name: limit
      in: query
      description: At most so many events. 0 is no limit, the default.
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
      description: Only events of these types; one with a comma in double quotes. May be repeated, too.
      schema: {type: array, items: {type: string}}
    tag:
      name: tag
      in: query
      description: Only events that have all of these tags. May be repeated. In a list of streams, only those with such an event.
      schema: {type: array, items: {type: string, minLength: 1}}
    query:
      name: query
      in: query
      description: Instead of `tag`, a Query as JSON.
      schema: {type: string}
      example: '{"items":[{"types":["Booked"],"tags":["room:1"]},{"tags":["guest:7"]}]}'
    type-prefix:
      name: type-prefix
      in: query
      description: Only events whose type begins so, beside those of types. May be repeated.
      schema: {type: array, items: {type: string, minLength: 1}}
    stream-prefix:
      name: stream-prefix
      in: query
      description: Only streams whose name begins so. May be repeated.
      schema: {type: array, items: {type: string, minLength: 1}}
    raw:
      name: raw
      in: query
      allowEmptyValue: true
      description: As stored, not upcast.
      schema: {type: boolean, default: false}
    erasures:
      name: erasures
      in: query
      allowEmptyValue: true
      description: While following, also tell when events of a followed stream are erased.
      schema: {type: boolean, default: false}
    system:
      name: system
      in: query
      allowEmptyValue: true
      description: Also the system's streams, whose names begin with `$`.
      schema: {type: boolean, default: false}
    local:
      name: local
      in: query
      allowEmptyValue: true
      description: Let this node answer without asking the leader; it may lag.
      schema: {type: boolean, default: false}
    wait-for:
      name: wait-for
      in: query
      description: Let this node answer once it has applied this position.
      schema: {type: integer, minimum: 0}
    timeout:
      name: timeout
      in: query
      description: How long to wait until the answer begins, at most 5 minutes.
      schema: {type: string, default: 10s}
      example: 30s
    query-timeout:
      name: timeout
      in: query
      description: How long to wait until the answer begins, at most 5 minutes. The query itself never runs for more than 10 seconds.
      schema: {type: string, default: 20s}
  headers:
    ETag:
      description: In double quotes, the stream's last revision, followed by what else the answer depends on. If-Match takes it, or the revision alone.
      schema: {type: string}
      example: '"7"'
    Firn-Position:
      description: The position that `at` was.
      schema: {type: integer}
    Firn-After:
      description: With `tag`, `query` or `types`, the position for the `after` of a condition.
      schema: {type: integer}
    Firn-History:
      description: The history that Firn-After belongs to.
      schema: {type: string, format: uuid}
    Firn-Open:
      description: Whether later events could still fall into the moment that was asked about.
      schema: {type: boolean}
  responses:
    Watched:
      description: Server-sent events, at most five a second. A message without a name is a whole SQLResult. One named failure is an Error, and the last.
      content:
        text/event-stream:
          schema: {type: string}
    Problem:
      description: The request was refused or failed (RFC 9457).
      content:
        application/problem+json:
          schema: {$ref: "#/components/schemas/Problem"}
    Error:
      description: What was wrong, with the values, and what to do.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
    Unavailable:
      description: Nothing was done. Try again, or ask another node.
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
        `start`, `end`, a position (`@120`; on /all and of categories also the bare number), on a stream a revision (`5`), a moment
        (`2026-03-01T14:32:07Z`; `2026-03-01` is its start in UTC), or how long ago (`2h30m`, `30d`). Points are inclusive.
      examples: ["5", "@120", "2026-03-01", 2h30m]
    Event:
      type: object
      description: An event, as firn read -o json prints it.
      required: [stream, revision, position, id, type, schema, time]
      properties:
        stream: {type: string}
        revision: {type: integer, minimum: 0, description: "Place in the stream, from 0"}
        position: {type: integer, minimum: 1, description: "Place in the whole store, from 1"}
        id: {type: string, format: uuid}
        type: {type: string}
        schema: {type: integer, minimum: 0, description: "0: appended without a version, which counts as 1"}
        time: {type: string, format: date-time, description: When it was recorded}
        data: {description: The data where the content type is JSON}
        data_base64: {type: string, contentEncoding: base64, description: "The data of any other content type, or of JSON that does not parse"}
        invalid: {type: boolean, description: The data is said to be JSON and is not}
        metadata: {description: "The metadata, or null"}
        metadata_base64: {type: string, contentEncoding: base64, description: Metadata that is not JSON}
        tags: {type: array, items: {type: string}, description: Left out if there are none}
        content_type: {type: string, description: "Where it is not application/json"}
        correlation_id: {type: string}
        causation_id: {type: string}
        erased: {type: boolean, description: An erasure has replaced personal fields. Left out otherwise}
        stored_type: {type: string, description: "The type under which the event is stored, if an upcaster has renamed it"}
        fault:
          type: object
          description: Why the event could not be upcast. It is then as stored.
          properties:
            kind: {type: string}
            message: {type: string}
        occurred: {type: string, format: date-time, description: "When it happened, where that is said"}
        actor: {type: string, description: "The user that a node has authenticated, where there are users"}
    CloudEvent:
      type: object
      description: A CloudEvent 1.0 in the JSON format. Attributes that are not listed here are kept with the event.
      required: [specversion, id, source, type]
      properties:
        specversion: {type: string, const: "1.0"}
        id: {type: string, minLength: 1, description: The event's id. One that is no UUID is kept; the event gets the UUIDv5 of source and id}
        source: {type: string, minLength: 1}
        type: {type: string, minLength: 1, maxLength: 255}
        subject: {type: [string, "null"], description: The stream; it may be left out}
        time: {type: [string, "null"], format: date-time, description: When it happened}
        datacontenttype: {type: [string, "null"]}
        dataschema: {type: [string, "null"]}
        data: {}
        data_base64: {type: [string, "null"], contentEncoding: base64}
        firnschema: {type: integer, minimum: 0, description: Version of the type's shape}
        firnmetadata: {type: string, description: "Metadata, as JSON in a string"}
        firntags: {type: string, description: "The tags, as a JSON list in a string, or separated by commas"}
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
        hidden: {type: boolean, description: Not all events of the repeated append can be read any more}
    Error:
      type: object
      required: [error]
      properties:
        error:
          type: object
          required: [kind, message, retry]
          properties:
            kind: {type: string, description: docs/errors.md lists them}
            message: {type: string}
            retry: {enum: [safe, "no", same-ids], description: "Is it safe to send the same request again?"}
            final: {type: boolean, description: "The same request would fail again, although its kind and status allow a retry. `retry` is then `no`"}
            stream: {type: string}
            expected: {type: [string, integer]}
            actual: {type: [string, integer], description: "The stream's last revision, or none"}
            deleted: {type: boolean}
            condition: {$ref: "#/components/schemas/FailedCondition"}
            leader: {type: string, description: The leader's address for clients over TCP}
            positions: {type: array, items: {type: integer}}
            ids: {type: array, items: {type: string, format: uuid}}
    Expectation:
      description: The last revision of a stream or the version of a definition, or `any` (the default), `none` or `exists`.
      type: [integer, string]
    Duration:
      description: A length of time, like `500ms`, `30s` or `7d`.
      type: string
    DefinitionKind:
      description: "`tags` can only be listed: the keys of derived tags whose rules are in force."
      type: string
      enum: [folds, views, upcasters, schemas, tags]
    OnPark:
      description: Whether the later events of a stream wait when one is parked. The default is `stop`.
      type: string
      enum: [stop, continue]
    Outcome:
      description: |
        `ack`: done. `retry`: deliver it again after `delay`, or after the group's backoff. `park`: set it aside for a person.
        `skip`: not wanted. `release`: not started; deliver it again without counting an attempt.
      type: string
      enum: [ack, retry, park, skip, release]
    Kind:
      description: The kind of an error, such as `conflict` or `stale`. docs/errors.md lists them; later releases may add some.
      type: string
    EventPage:
      type: object
      required: [events, next, more, history]
      properties:
        events: {type: array, items: {$ref: "#/components/schemas/Event"}}
        next: {type: string, description: Send it as `from` for the next page}
        more: {type: boolean, description: There are further events already}
        pin: {type: string, description: "With `more`: send it with `next`, if all pages must show one state of the store"}
        partial: {type: boolean, description: "With `stream`: its first events are truncated or have expired"}
        history: {type: string, format: uuid, description: "Keep it with a checkpoint, and send it with `from`"}
        after: {type: integer, description: "With `tag`, `query` or `types`: the position for a condition. Use that of the last page, or backwards of the first"}
    FollowPage:
      type: object
      required: [events, changes, next, caught_up, history]
      properties:
        events: {type: array, items: {$ref: "#/components/schemas/Event"}}
        changes: {type: array, items: {$ref: "#/components/schemas/StreamChange"}, description: "What happened to followed streams as a whole, after these events"}
        next: {type: string, description: Send it as `from` to continue. It is never inside an append}
        caught_up: {type: boolean, description: Nothing more was there}
        history: {type: string, format: uuid, description: "Keep it with a checkpoint, and send it with `from`"}
        after: {type: integer, description: "With `tag`, `query` or `types`: the position for a condition. Use that of the last page, or backwards of the first"}
    StreamChange:
      type: object
      required: [stream, change, position, time]
      properties:
        stream: {type: string}
        change: {type: string, enum: [delete, tombstone, truncate, limits, metadata, erasure], description: "`erasure` only with `erasures=true`. The members after `time` belong to it"}
        position: {type: integer}
        time: {type: string, format: date-time}
        erasure: {type: string, format: uuid}
        subject: {type: string, description: Left out if the whole stream was erased}
        first_revision: {type: integer, description: The changed events are between the two revisions. Both are 0 for a whole stream}
        last_revision: {type: integer}
    Head:
      type: object
      required: [position, open, history]
      properties:
        position: {type: integer}
        open: {type: boolean, description: Later events could still fall into the moment that was asked about}
        history: {type: string, format: uuid}
    AppendRequest:
      type: object
      required: [events]
      properties:
        events: {type: array, items: {$ref: "#/components/schemas/NewEvent"}}
        conditions: {type: array, items: {$ref: "#/components/schemas/Condition"}, description: "On streams that need not be written, and on types and tags"}
        schedules: {type: array, items: {$ref: "#/components/schemas/ScheduleChange"}}
    NewEvent:
      type: object
      required: [stream, type]
      properties:
        stream: {type: string}
        type: {type: string}
        data: {description: "Any JSON, null too. Without this and `data_base64`, the event has no data"}
        data_base64: {type: string}
        content_type: {type: string}
        metadata: {}
        metadata_base64: {type: string}
        tags: {type: array, items: {type: string}, maxItems: 128, description: "Each of 1 to 255 bytes, like `course:c1`"}
        expect: {$ref: "#/components/schemas/Expectation"}
        unless_has: {type: array, items: {type: string}, description: Fail if the stream has an event of one of these types}
        id: {type: string, format: uuid, description: Not together with an Idempotency-Key}
        schema: {type: integer, description: Version of the type's shape}
        correlation_id: {type: string}
        causation_id: {type: string}
        occurred: {type: string, format: date-time}
    Condition:
      type: object
      description: >-
        `stream` with `expect` or `unless_has`. Or `failIfEventsMatch`, which looks at all streams unless it has one of
        `stream`, `category` and `prefix`. `after` and `history` go with `failIfEventsMatch` and `unless_has`.
      properties:
        stream: {type: string}
        category: {type: string}
        prefix: {type: string, description: Of the streams' names}
        unless_has: {type: array, items: {type: string}, description: Fail if the stream has an event of one of these types}
        expect: {$ref: "#/components/schemas/Expectation"}
        check: {type: boolean, description: "True in answers, which makes it a line for `firn append --stdin`"}
        failIfEventsMatch: {$ref: "#/components/schemas/Query"}
        after: {type: integer, description: "Events up to this position are ignored. A read by `tag`, `query` or `types` returns it"}
        history: {type: string, format: uuid, description: From the same read}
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
        index: {type: integer, description: "Which `failIfEventsMatch` of the append, from 0"}
        head: {type: integer, description: The last position of the store at that moment}
        position: {type: integer}
        stream: {type: string}
        revision: {type: integer}
        type: {type: string, description: As stored}
        id: {type: string, format: uuid}
    AppendResult:
      type: object
      required: [writes, position, repeated]
      properties:
        writes: {type: array, items: {$ref: "#/components/schemas/Written"}, description: One for each stream that was written}
        position: {type: integer, description: "Of the last event, or where the conditions held"}
        time: {type: string, format: date-time}
        repeated: {type: boolean, description: "An earlier attempt stored the events, and this is its result"}
        hidden: {type: boolean, description: Some events of that attempt can no longer be read}
        schedules: {type: array, items: {$ref: "#/components/schemas/ScheduleResult"}, description: One for each in the request}
    Written:
      type: object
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
        detail: {type: string, description: "What was wrong, with the values, and what to do"}
        kind: {$ref: "#/components/schemas/Kind"}
        retry: {type: string, enum: [safe, "no", same-ids], description: Whether to send the same request again}
        final: {type: boolean, description: "The same request would fail again, although its kind and status allow a retry. `retry` is then `no`"}
        stream: {type: string}
        expected: {$ref: "#/components/schemas/Expectation"}
        actual: {$ref: "#/components/schemas/Expectation"}
        deleted: {type: boolean}
        positions: {type: array, items: {type: integer}}
        ids: {type: array, items: {type: string, format: uuid}}
        condition: {$ref: "#/components/schemas/FailedCondition"}
    Stream:
      type: object
      required: [stream, category, life, revision, first_revision, events]
      properties:
        stream: {type: string}
        category: {type: string}
        life: {type: string, enum: [live, deleted, tombstoned]}
        revision: {type: integer, description: "The last one, visible or not"}
        first_revision: {type: integer, description: "The first visible one, if there are events"}
        events: {type: integer, description: How many are visible}
        bytes: {type: integer, description: "Their size as stored, if asked for"}
        first_time: {type: string, format: date-time}
        last_time: {type: string, format: date-time}
        max_age: {$ref: "#/components/schemas/Duration"}
        max_count: {type: integer}
        metadata: {description: Not in lists. Metadata that is not JSON is a string}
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
        more: {type: boolean, description: The counts are partial. Add those of the next pages}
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
        category: {type: string, description: Instead of a stream. Holds where a stream has no such limit of its own}
        max_age: {$ref: "#/components/schemas/Duration"}
        max_count: {type: integer}
    Changed:
      type: object
      required: [position]
      properties:
        position: {type: integer, description: Of the event that records the change}
    EraseRequest:
      type: object
      description: Give either a stream or a subject.
      properties:
        stream: {type: string, description: "It is tombstoned, its events lose their content, and its schedules are cancelled"}
        subject: {type: string, description: "A tag, like `customer:78`. Its events lose the fields that upcasters declare as personal"}
        prefix: {type: string, minLength: 1, description: "Erase the subject only in streams whose names begin with this. It needs cluster version 5; earlier releases refuse it"}
        id: {type: string, format: uuid, description: A request with a known id returns that erasure}
        dry_run: {type: boolean, description: Only say what would change}
        purge: {type: boolean, description: "Clean the nodes' files at once, and wait for that"}
        force: {type: boolean, description: "Also remove snapshots that cover hidden events, and cannot be computed again"}
    Erasure:
      type: object
      required: [id, events, schedules, purged]
      properties:
        id: {type: string, description: "A UUID; all zeros in a dry run"}
        stream: {type: string}
        subject: {type: string}
        prefix: {type: string}
        rules: {description: The rules for the subject when it was erased. A restore erases by them again}
        actor: {type: string, description: Who asked}
        requested: {type: string, format: date-time}
        finished: {type: string, format: date-time, description: "Left out while it is under way, and in a dry run"}
        through: {type: integer, description: Events after this position are not erased}
        events: {type: integer, description: That were changed}
        schedules: {type: integer, description: Whose events were changed}
        types: {type: array, items: {$ref: "#/components/schemas/ErasureType"}}
        unruled: {type: array, items: {$ref: "#/components/schemas/ErasureType"}, description: "Types of the subject's events that stay as they are, because no rule fits"}
        findings: {type: array, items: {$ref: "#/components/schemas/ErasureFinding"}, description: "Up to 100 signs that personal data is left. They have no influence on `purged`"}
        checked: {type: boolean, description: The store has looked for findings. Earlier releases did not}
        streams: {type: array, items: {type: string}, description: "In a dry run: the first 100 streams whose stored or scheduled events would change"}
        stream_count: {type: integer, description: "In a dry run: the number of all such streams"}
        shared_events: {type: integer, description: "In a dry run: how many of these events also have another subject with the same key"}
        needs_force: {type: array, items: {type: string}, description: "In a dry run: up to 100 streams that need `force`"}
        unattributed: {type: array, items: {type: string}, description: "Up to 100 streams whose snapshots cover scavenged events, and which nothing ties to the subject. They stay"}
        repeated: {type: boolean, description: "The erasure was made before, and this request has changed nothing"}
        nodes: {type: array, items: {$ref: "#/components/schemas/ErasureNode"}, description: Today's members}
        purged: {type: boolean, description: Every node has confirmed that none of its files holds the values}
        backups_until: {type: string, format: date-time, description: When the last continuous backup with the values expires; 9999-12-31 if no end is known}
        other_histories: {type: array, items: {type: string, format: uuid}, description: "In the bucket. They may hold the values, and never expire"}
    ErasureType:
      type: object
      required: [type, events]
      properties:
        type: {type: string}
        events: {type: integer}
        fields: {type: array, items: {type: string}, description: That were replaced in any of them}
    ErasureFinding:
      type: object
      required: [kind]
      properties:
        kind: {type: string, description: "`value_remains`, `still_read`, `unfollowed_step`, `unmatched_path`, `unchanged_type`, `no_rule`, `similar_subject`, `no_events` or `unchecked`. Later releases may add kinds"}
        type: {type: string, description: As stored}
        path: {type: string, description: "Like `/note`, `metadata /imported/name` or `tag mail`. A `*` is an item of a list, or a key that may be a value itself"}
        detail: {type: string, description: "The step, the version, the similar subject, or why the check is incomplete"}
        events: {type: integer, description: Stored or scheduled}
        positions: {type: array, items: {type: integer}, description: Of the first 10 stored ones}
    ErasureNode:
      type: object
      required: [id]
      properties:
        id: {type: string}
        purged: {type: string, format: date-time, description: When it confirmed that its files are clean. Left out if it has not}
    ErasurePage:
      type: object
      required: [erasures, more]
      properties:
        erasures: {type: array, items: {$ref: "#/components/schemas/Erasure"}}
        next: {type: string, format: uuid, description: Send it as `after` for the next page}
        more: {type: boolean}
    Due:
      type: string
      description: A length of time from now (90s, 14d, P14D), a moment (2027-03-01T09:00:00Z, 2027-03-01 09:00 Europe/Zurich), or `now`
    ScheduleState:
      type: string
      enum: [none, pending, fired, cancelled, skipped, failed]
      description: With `none` there is no such schedule. It is `skipped` if a condition did not hold, and `failed` for any other reason
    ScheduleChange:
      type: object
      description: The key is in `schedule` to set it (with `due` and `events`), in `reschedule` to move it (with `due`), or in `cancel`.
      properties:
        schedule: {type: string}
        reschedule: {type: string}
        cancel: {type: string}
        due: {$ref: "#/components/schemas/Due"}
        withheld: {type: boolean, description: Events or conditions that the caller may not read are left out}
        events: {type: array, items: {$ref: "#/components/schemas/NewEvent"}, description: Without `id` and `causation_id`}
        conditions: {type: array, items: {$ref: "#/components/schemas/Condition"}, description: A match at any time since the setting stops it}
        id: {type: string, format: uuid, description: "Sent again, it changes nothing. Not together with an Idempotency-Key"}
        require_pending: {type: boolean, description: Fail with `conflict` unless the key has a pending schedule}
        correlation_id: {type: string}
        causation_id: {type: string}
    SetScheduleRequest:
      type: object
      required: [key, due, events]
      properties:
        key: {type: string}
        due: {$ref: "#/components/schemas/Due"}
        events: {type: array, items: {$ref: "#/components/schemas/NewEvent"}, description: Without `id` and `causation_id`}
        conditions: {type: array, items: {$ref: "#/components/schemas/Condition"}, description: A match at any time since the setting stops it}
        id: {type: string, format: uuid, description: "Sent again, it changes nothing. Not together with an Idempotency-Key"}
        require_pending: {type: boolean, description: Fail with `conflict` unless the key has a pending schedule}
        correlation_id: {type: string}
        causation_id: {type: string}
    MoveScheduleRequest:
      type: object
      required: [key, due]
      properties:
        key: {type: string}
        due: {$ref: "#/components/schemas/Due"}
        id: {type: string, format: uuid, description: "Sent again, it changes nothing. Not together with an Idempotency-Key"}
        require_pending: {type: boolean, description: Fail with `conflict` unless the key has a pending schedule}
        correlation_id: {type: string}
        causation_id: {type: string}
    CancelScheduleRequest:
      type: object
      required: [key]
      properties:
        key: {type: string}
        id: {type: string, format: uuid, description: "Sent again, it changes nothing. Not together with an Idempotency-Key"}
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
      description: Give one of the two, or both.
      properties:
        prefix: {type: string}
        user: {type: string, description: Only schedules that this user has set}
    SetAgain:
      type: object
      required: [set, left, reasons]
      properties:
        set: {type: integer}
        left: {type: integer, description: How many stay as they were}
        reasons: {type: array, items: {$ref: "#/components/schemas/LeftSchedule"}, description: For the first 100 that were left}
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
        position: {type: integer, description: "Of its last change, or of the last event that it has appended"}
        id: {type: string, format: uuid, description: Of the setting. It is the causation id of its events}
        overdue: {type: boolean, description: "Its time has come, so it fires at once unless schedules are paused"}
        repeated: {type: boolean, description: An earlier attempt made the change}
    Schedule:
      type: object
      description: Lists leave out `events` and `conditions`. Both are empty once a scavenge has erased them.
      required: [key, state, due, streams, event_count, position, id]
      properties:
        key: {type: string}
        state: {$ref: "#/components/schemas/ScheduleState"}
        due: {type: string, format: date-time}
        streams: {type: array, items: {type: string}}
        event_count: {type: integer}
        position: {type: integer, description: "Of its last change, or of the last event that it has appended"}
        id: {type: string, format: uuid, description: Of the setting. It is the causation id of its events}
        actor: {type: string, description: The user who set it}
        reason_kind: {$ref: "#/components/schemas/Kind"}
        reason: {type: string, description: Why it was skipped or has failed}
        events: {type: array, items: {$ref: "#/components/schemas/NewEvent"}, description: Without `id` and `causation_id`}
        conditions: {type: array, items: {$ref: "#/components/schemas/Condition"}, description: A match at any time since the setting stops it}
    SchedulePage:
      type: object
      required: [schedules, next, more]
      properties:
        schedules: {type: array, items: {$ref: "#/components/schemas/Schedule"}}
        next: {type: string, description: "Send it as `after` for the next page, or later for those that have ended since"}
        more: {type: boolean}
    ScheduleStatus:
      type: object
      description: The counts are 0 unless the caller may see metrics or append to every stream.
      required: [paused, time, pending, skipped, failed]
      properties:
        paused: {type: boolean}
        time: {type: string, format: date-time, description: The clock of the node}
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
        state: {description: Left out where another answer only says which state it is about}
        revision: {type: integer, description: Of the last event in the state; left out before the first event}
        position: {type: integer}
        time: {type: string, format: date-time}
        as_of: {type: integer, description: The position that `at` meant}
        open: {type: boolean, description: Later events could still fall into the moment that was asked about}
        partial: {type: boolean, description: "The stream's first events are hidden, and are not in the state"}
    PatchOperation:
      type: object
      required: [op, path]
      properties:
        op: {type: string, enum: [add, remove, replace]}
        path: {type: string, description: A JSON Pointer}
        value: {}
        was: {description: The value before}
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
        claimed_actor: {type: string, description: "The name in the event's metadata, which nobody has checked"}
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
        claimed_actor: {type: string, description: "The name in the event's metadata, which nobody has checked"}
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
        state: {description: After the event}
        had: {description: The state before the event}
        at_start: {type: boolean, description: The condition holds after the first event already}
        at_end: {type: boolean, description: It holds after the last event}
        doubtful: {type: boolean, description: "It changes more than once, so an earlier event may be the first. Ask again with `scan`"}
        exact: {type: boolean, description: Every event was looked at}
        skipped: {type: integer, description: "The number of events left out at the start, because their states would lack hidden events that a later snapshot covers"}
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
        from: {type: string, description: "The first event, a point in time. The default is `start`"}
        ordered: {type: boolean, description: A stream's next event waits for the answer to the one before. The default is true}
        on_park: {$ref: "#/components/schemas/OnPark"}
        max_attempts: {type: integer, description: Deliveries of an event before it is parked. The default is 10}
        lease: {$ref: "#/components/schemas/Duration"}
        in_flight_max: {type: integer, description: Deliveries that one request can take. The default is 256}
        retry_min: {$ref: "#/components/schemas/Duration"}
        retry_max: {$ref: "#/components/schemas/Duration"}
        erasures: {type: boolean, description: "Also deliver the `$erased` events of the streams that the group follows. The default is false"}
    GroupSettings:
      type: object
      properties:
        types: {type: array, items: {type: string}, description: "This and the next two replace a part of the filter; an empty list ends it"}
        type_prefixes: {type: array, items: {type: string}}
        stream_prefixes: {type: array, items: {type: string}}
        query: {$ref: "#/components/schemas/Query"}
        ordered: {type: boolean, description: A stream's next event waits for the answer to the one before. The default is true}
        on_park: {$ref: "#/components/schemas/OnPark"}
        max_attempts: {type: integer, description: Deliveries of an event before it is parked. The default is 10}
        lease: {$ref: "#/components/schemas/Duration"}
        in_flight_max: {type: integer, description: Deliveries that one request can take. The default is 256}
        retry_min: {$ref: "#/components/schemas/Duration"}
        retry_max: {$ref: "#/components/schemas/Duration"}
        erasures: {type: boolean, description: "Also deliver the `$erased` events of the streams that the group follows. The default is false"}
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
        passed: {type: integer, description: "Every event up to here is done or parked, or waits for a parked one"}
        head: {type: integer}
        lag: {type: integer, description: Events that are not done yet}
        lag_exact: {type: boolean, description: "If false, `lag` is an estimate"}
        lag_seconds: {type: number, description: Age of the oldest of them}
        in_flight: {type: integer}
        retrying: {type: integer}
        parked: {type: integer}
        waiting_streams: {type: integer, description: Streams that wait for a parked event}
        consumers: {type: integer, description: A worker over HTTP counts while it waits for deliveries or holds some}
        delivered_per_second: {type: number}
        settled_per_second: {type: number}
        may_consume: {type: boolean, description: "The caller may take deliveries, replay, drop and rewind"}
        hidden: {type: integer, description: "Events that were deleted, truncated or expired before the group handled them"}
        paused: {type: boolean, description: The group delivers nothing until it is resumed}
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
        behind: {type: integer, description: Events of its stream that wait for it}
    ParkedSelection:
      type: object
      properties:
        stream: {type: string, description: "Give exactly one of `stream`, `id` and `all`"}
        id: {type: string, format: uuid}
        all: {type: boolean}
        dry_run: {type: boolean, description: Only count them}
    Count:
      type: object
      required: [count]
      properties:
        count: {type: integer}
    RewindRequest:
      type: object
      required: [to]
      properties:
        to: {type: string, description: "The group continues after this position or moment, or at `start` or `end`"}
        dry_run: {type: boolean, description: Only say what would be delivered again}
    Rewound:
      type: object
      required: [from, to, redelivered]
      properties:
        from: {type: integer}
        to: {type: integer}
        redelivered: {type: integer}
    Waited:
      type: object
      required: [position, parked]
      properties:
        position: {type: integer}
        parked: {type: integer, description: Events up to the position that are parked}
    Deliveries:
      type: object
      required: [deliveries, lease_seconds]
      properties:
        deliveries: {type: array, items: {$ref: "#/components/schemas/Delivery"}}
        lease_seconds: {type: number, description: How long the worker has for all of them}
    Delivery:
      type: object
      required: [token, attempt, replay, event]
      properties:
        token: {type: string}
        attempt: {type: integer, description: From 1}
        replay: {type: boolean, description: "The event was parked before, or the group was rewound"}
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
        numbers: {type: string, enum: [decimal, binary], description: "How the rules of a fold, view or upcaster compute"}
        applied: {type: boolean, description: "`firn apply` has made this version"}
        affected: {$ref: "#/components/schemas/Affected"}
    Affected:
      type: object
      description: What depends on a change or a check of an upcaster, as far as the caller may see it. Left out if nothing does.
      required: [tag_keys, types, untagged, schedules, schedule_count, schedules_unchecked, groups, nodes_down, notes]
      properties:
        tag_keys: {type: array, items: {type: string}, description: Whose rules change}
        types: {type: array, items: {type: string}, description: That match other events because renames change}
        untagged: {type: array, items: {$ref: "#/components/schemas/UntaggedForm"}}
        schedules: {type: array, items: {type: string}, description: The keys of the first 100 pending schedules with a condition on these}
        schedule_count: {type: integer}
        schedules_unchecked: {type: integer, description: "Pending schedules after the first 10,000, which were not looked at"}
        groups: {type: array, items: {type: string}}
        nodes_down: {type: array, items: {type: string}, description: They keep the rules from coming into force}
        notes: {type: array, items: {type: string}, description: All of it in sentences}
    UntaggedForm:
      type: object
      description: A stored type and version that gets no tag with the key, although steps connect it with the type `like`, which does.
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
        managed: {type: boolean, description: "In a list of versions: `firn apply` has set or deleted this name, so a program should not declare it"}
    DefineRequest:
      type: object
      required: [source]
      properties:
        source: {type: string, description: "The text of a fold or upcaster. For a schema, JSON with `type`, `version`, `schema` and optionally `category`"}
        expect: {$ref: "#/components/schemas/Expectation"}
        numbers: {type: string, enum: [decimal, binary], description: "For a fold or upcaster whose text states none. By default a name keeps its numbers, and a new one gets `decimal`"}
        force: {type: boolean, description: Switch the numbers even if snapshots that cannot be computed again depend on them}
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
        failed: {type: integer, description: Streams in which the fold fails}
        failures: {type: array, items: {$ref: "#/components/schemas/CheckFailure"}, description: The first 100}
        notes: {type: array, items: {type: string}, description: "What looks like a mistake: rounded decimals, rules for types that no event has, or no events at all"}
    UpcasterCheck:
      type: object
      required: [events, changed, failed, types, failures, samples]
      properties:
        events: {type: integer}
        changed: {type: integer}
        failed: {type: integer, description: "Also counts what fails only once an event is erased"}
        erasable: {type: integer, description: The events that the rules for personal fields would change}
        types: {type: array, items: {$ref: "#/components/schemas/TypeCount"}}
        failures: {type: array, items: {$ref: "#/components/schemas/CheckFailure"}, description: The first 100}
        samples: {type: array, items: {$ref: "#/components/schemas/Sample"}, description: "An event of each type and version that changes, up to 1 MiB in all"}
        groups: {type: array, items: {type: string}, description: The consumer groups that get events which the upcaster is about}
        notes: {type: array, items: {type: string}, description: "What looks like a mistake: no event changes, or an upcaster in force cannot be read and was left out"}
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
        args: {description: "A list with the values of `?`, or an object with those of `:name`. A value that is a list or an object is passed as JSON text"}
        at: {type: [integer, string], description: "A position, or a moment like `2026-03-01`. The default is now"}
        wait_for: {type: integer, description: Let this node answer once its views have reached this position}
        local: {type: boolean, description: Let this node answer without asking the leader; it may lag}
        strict: {type: boolean, description: Refuse to answer from a view with failed rows}
        fail_on_warning: {type: boolean, description: Refuse an answer that would have a warning}
    SQLResult:
      type: object
      required: [columns, types, rows, position, views]
      properties:
        columns: {type: array, items: {type: string}}
        types:
          type: array
          items: {type: [string, "null"]}
          description: For each column `text`, `integer`, `real`, `decimal`, `boolean`, `time`, `json` or `blob`; null if its values have no one type
        rows:
          type: array
          items: {type: array, items: {}}
          description: Integers and decimals are numbers with all their digits. A time is RFC 3339, a blob base64, an infinite real `"Infinity"` or `"-Infinity"`
        position: {type: integer, description: At which all tables were read}
        views: {type: object, additionalProperties: {$ref: "#/components/schemas/ViewUsed"}, description: "The views that were read, by name"}
        static_types:
          type: array
          items: {type: [string, "null"]}
          description: For each column the type that follows from the statement alone, or null. Missing if all are null
        warnings: {type: array, items: {$ref: "#/components/schemas/SQLWarning"}, description: Missing if there are none}
        elapsed_ms: {type: number, description: "How long the node took to answer, waiting included. Missing in the answers of a watch"}
    SlowQueries:
      type: object
      required: [node, threshold_ms, total, queries]
      properties:
        node: {type: string}
        threshold_ms: {type: number, description: From which a query is slow}
        total: {type: integer, description: "Slow queries since the node's start, of which it keeps the latest 200"}
        queries: {type: array, items: {$ref: "#/components/schemas/SlowQuery"}, description: The newest first}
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
        watch: {type: boolean, description: It was one run of a watch}
        statement: {type: string, description: "With `?` for each literal, and without comments"}
    Unsettled:
      type: object
      required: [events, more]
      properties:
        events: {type: array, items: {$ref: "#/components/schemas/UnsettledEvent"}, description: "Those in flight, the longest held first; then the oldest that wait for a retry"}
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
        age_seconds: {type: number, description: Since it was appended}
        held_seconds: {type: number, description: How long its consumer has had it; 0 unless it is in flight}
        due: {type: string, format: date-time, description: "The end of its lease, or the time of the next attempt"}
        failures: {type: integer, description: Attempts that have failed}
        last_error: {type: string, description: "Empty if there is none, or the event was erased or hidden since"}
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
        harmful: {type: boolean, description: A finding is harmful}
        sampled: {type: boolean, description: "Some findings are about a sample, which can miss a change"}
        changes: {type: array, items: {$ref: "#/components/schemas/PlanChange"}}
        unchanged: {type: integer}
        rebuilt: {type: array, items: {type: string}, description: The views that would be built}
        refolded: {type: array, items: {type: string}, description: The folds whose states would be computed again}
        findings: {type: array, items: {$ref: "#/components/schemas/PlanFinding"}}
        notes: {type: array, items: {type: string}}
        unlisted: {type: array, items: {type: string}, description: What the store has and the source does not name}
    PlanChange:
      type: object
      required: [action, kind, name, file, diff]
      properties:
        action: {type: string, description: "`create`, `update`, `delete` or `adopt`"}
        kind: {type: string}
        name: {type: string}
        file: {type: string, description: Its place in the source}
        drift: {type: string, description: Who has changed it since it was last applied}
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
    SQLWarning:
      description: Why an answer may be incomplete, or not what the statement's author meant. Show it to the user.
      type: object
      required: [kind, message]
      properties:
        kind: {type: string, description: "`failed_rows`, `partial_rows`, `keyless_events`, `outdated_view`, `failed_upcast`, `type`, `precision` or `statement`. More may come"}
        message: {type: string}
    ViewUsed:
      description: "`partial` and `keyless` are missing if they are 0."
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
        history: {type: boolean, description: It keeps the earlier versions of its rows}
        version: {type: integer, description: "Of the definition that answers queries; 0: none does yet"}
        position: {type: integer, description: Up to which that version has folded}
        lag: {type: integer, description: Positions from there to this node's head}
        rows: {type: integer}
        failed: {type: integer, description: "Rows that a failing event has removed, and events whose key has failed"}
        building: {$ref: "#/components/schemas/ViewBuild"}
        trouble: {type: string, description: Why the view makes no progress on this node}
        partial: {type: integer, description: Rows that lack the beginning of a stream}
        keyless: {type: integer, description: "Events that have a rule but no key, and so are in no row"}
        first_keyless: {type: string, description: "Names the first of these, for people"}
        outdated: {type: boolean, description: "An earlier release made the rows, and the node is building them again"}
        bytes: {type: integer, description: "On this node's disk, with its past, its indexes and a version that is being built; missing if not known"}
        retention: {type: string, description: "How long it keeps earlier versions, like `12h0m0s`; missing if there is no limit"}
    Column:
      type: object
      required: [name, type]
      properties:
        name: {type: string}
        type: {type: string}
    ViewBuild:
      description: The version that will answer next, once its position has reached the head.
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
        start: {type: string, enum: [new, other-history, other-version, expired], description: "Why the feed starts with this page. Forget the rows that you have"}
        columns: {type: array, items: {$ref: "#/components/schemas/Column"}, description: "`_key`, the view's columns, `_position` and `_partial`"}
        rows: {type: array, items: {type: array, items: {}}, description: "New or changed rows, with values as in an answer to SQL"}
        removed: {type: array, items: {type: string}, description: Keys without a row}
        checkpoint: {type: string}
        caught_up: {type: boolean, description: "With this page, your rows are the view at `position`"}
        pending: {type: integer, description: Changes after this page}
        position: {type: integer}
        version: {type: integer}
        total: {type: integer, description: The rows of the view}
        failed: {type: integer, description: Rows that are missing because they have failed}
        partial: {type: integer, description: Rows that lack the beginning of a stream}
        keyless: {type: integer, description: "Events that have a rule but no key, and so are in no row"}
        first_keyless: {type: string, description: "Names the first of these, for people"}
        outdated: {type: boolean, description: "An earlier release made the rows, and the node is building them again"}
    ViewFailurePage:
      type: object
      required: [failures]
      properties:
        failures: {type: array, items: {$ref: "#/components/schemas/ViewFailure"}}
        next: {type: integer, description: "If the page is full, the `after` of the next one"}
    ViewFailure:
      type: object
      required: [stream, revision, position, type, reason]
      properties:
        key: {type: string, description: Of the row; missing if computing the key has failed}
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
        complete: {type: boolean, description: All events were folded before the time was over}
        rows: {type: integer}
        failed: {type: integer}
        failures: {type: array, items: {$ref: "#/components/schemas/ViewFailure"}, description: The first ten}
        largest_key: {type: string, description: Of the row with the largest state}
        largest_bytes: {type: integer}
        events_per_second: {type: integer}
        warnings: {type: array, items: {type: string}}
        partial: {type: integer, description: Rows that lack the beginning of a stream}
        keyless: {type: integer, description: "Events that have a rule but no key, and so are in no row"}
        estimated_bytes: {type: integer, description: "What the view would take on each node's disk; extrapolated unless `complete`"}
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
        node: {type: string, description: The node that answers}
        leader: {type: string, description: Empty if it knows none}
        term: {type: integer}
        version: {type: integer, description: The cluster version}
        access: {type: string, description: What callers have to present}
        warnings: {type: array, items: {type: string}, description: What needs attention}
        nodes: {type: array, items: {$ref: "#/components/schemas/Node"}}
        bucket: {$ref: "#/components/schemas/Bucket"}
        last_backup: {type: string, format: date-time, description: When a member last sent a single backup}
        tasks:
          type: array
          items: {$ref: "#/components/schemas/Task"}
          description: All background tasks of the node that answers, and the failing ones of the other members
    Task:
      type: object
      required: [node, name, scope, failures]
      properties:
        node: {type: string}
        name: {type: string}
        scope: {type: string, description: "How long it runs: `node`, `replica` or `term`"}
        failures: {type: integer, description: In a row; 0 if the task works}
        last_error: {type: string, description: Kept after the task has recovered. The details need the right operate}
        failed_at: {type: string, format: date-time, description: Of the last error}
    Bucket:
      type: object
      description: >-
        The continuous backup. The URL, the endpoint and the details of trouble, advice and loss need the
        right backup or operate.
      required: [keep, lag_seconds, spans, stranded]
      properties:
        url: {type: string}
        endpoint: {type: string}
        keep: {type: string, description: How far back a restore can reach}
        lag_seconds: {type: number, description: For how long this node has had changes that the bucket lacks}
        upload: {type: string, format: date-time, description: Of the newest object}
        base: {type: string, format: date-time, description: When the newest full copy was taken}
        spans: {type: array, items: {$ref: "#/components/schemas/BucketSpan"}, description: The oldest first; between two is a gap}
        stranded: {type: boolean, description: The newest events cannot be restored until a base is finished}
        trouble: {type: string, description: Why the backup does not advance or cannot be restored}
        checked: {type: string, format: date-time, description: When the leader last read the bucket; missing if it never has}
        unopened_objects: {type: integer, description: Objects that it has listed and not opened yet}
        loss: {type: string, description: The last objects that were found missing or unreadable; it outlasts their repair}
        loss_found: {type: string, format: date-time}
        advice: {type: string, description: About settings of the bucket that harm backups}
        archive: {$ref: "#/components/schemas/Archive"}
    Archive:
      type: object
      description: Which layers are in the bucket, and what the node that answers has on its disk
      required: [state, layers, through, bytes, local_layers, local_bytes, cached_bytes, cache_bytes_max, retired, copying]
      properties:
        state: {type: string, description: "`on`, `kept` if no further layers move, or `off`"}
        layers: {type: integer, description: Archived}
        through: {type: integer, description: The last archived position}
        bytes: {type: integer, description: Of the archived layers}
        local_layers: {type: integer, description: Sealed layers whose events are on the disk}
        local_bytes: {type: integer, description: "Of the store's files"}
        cached_bytes: {type: integer}
        cache_bytes_max: {type: integer}
        retired: {type: integer, description: Replaced objects that are not deleted yet}
        trouble: {type: string, description: Why layers do not move}
        holds: {type: array, items: {type: string}, description: Restored histories for whose sake no object is deleted}
        copying: {type: integer, description: Layers whose objects are still those of the history before a restore}
    BucketSpan:
      type: object
      description: Positions between which every point can be restored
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
        lag: {type: integer, description: Entries of the Raft log}
        version: {type: string}
        disk_free: {type: integer}
        damage: {type: string}
    Stats:
      type: object
      required: [node, time, head, events, streams, layers, disk_bytes, reads, subscriptions]
      properties:
        node: {type: string, description: The node that answers}
        time: {type: string, format: date-time, description: "Its clock, to compute rates with"}
        head: {type: integer, description: Grows by one with each event appended in the cluster}
        events: {type: integer}
        streams: {type: integer}
        layers: {type: integer}
        disk_bytes: {type: integer}
        reads: {type: integer, description: "Reads of events and states on this node since it started, by any protocol"}
        subscriptions: {type: integer, description: Open on this node}
    Trends:
      type: object
      required: [node, interval_seconds, samples]
      properties:
        node: {type: string, description: The node that has taken the samples}
        interval_seconds: {type: number}
        samples: {type: array, items: {$ref: "#/components/schemas/TrendSample"}, description: Oldest first}
    TrendSample:
      type: object
      description: |
        The interval that ends at `time`. What the node did not know is absent, and never 0.
        Each map of lags has the 8 names that were furthest behind at `time`.
      required: [time, leader]
      properties:
        time: {type: string, format: date-time}
        leader: {type: boolean, description: Whether the node led}
        events_per_second: {type: number, description: "Appended in the cluster, without system events. Absent unless the node was up to date"}
        reads_per_second: {type: number, description: "Reads of events and states, and SQL queries, on this node"}
        appends: {$ref: "#/components/schemas/Latency"}
        group_lag: {type: object, additionalProperties: {type: integer}, description: "Events by group, as in its `lag`. Only the leader has them"}
        view_lag: {type: object, additionalProperties: {type: integer}, description: "Positions by view, on this node"}
        node_lag: {type: object, additionalProperties: {type: integer}, description: "Log entries by member that was up, as in `/v1/cluster`"}
    Latency:
      type: object
      description: |
        The successful appends that this node has answered; absent if there were none.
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
        rights: {type: array, items: {type: string}, description: Those that it has on at least some streams}
        allow: {type: array, items: {type: string}, description: "Its rules, like `read,append:order-`; none for an admin"}
        deny: {type: array, items: {type: string}}
        until: {type: string, format: date-time, description: When the user or its proof expires}
