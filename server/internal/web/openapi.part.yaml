# The parts of openapi.yaml that are written by hand: what all routes share, and the routes of
# routes.go and long_query.go, which choose among several formats. A $ref without a path names a schema.
openapi: 3.1.0
info:
  title: Firn over HTTP
  version: "1"
  summary: The REST API of the Firn event store, for events, states, views and consumer groups.
  description: |
    Firn is an event-sourcing database. `firn docs guides/http` prints the guide to this API.

    The endpoints under /v1 accept and return plain JSON objects, on any node. Use these endpoints from generated clients. Their
    errors are problem documents (RFC 9457). Status 503 or 507 means that the request had no effect, and 504 that it may have taken effect.

    /streams, /categories and /all are for CloudEvents, responses of any length and server-sent events. On these endpoints, only the
    leader accepts appends, and other nodes return 307. Their errors are `{"error":{…}}`, unless the request accepts application/problem+json.

    Any request can name the cluster that it is meant for, in the `cluster-id` query parameter or the `Firn-Cluster-Id` header. A node of
    another cluster returns 421 and does nothing. Responses to authenticated callers have the node's cluster id in `Firn-Cluster-Id`.
    The `Firn-History-Id` header names the history in the same way, so that a retry cannot reach a restored cluster.

    `Firn-Checkpoint` lists the results that a request's positions come from, each as a position and its time, such as
    `17 2026-03-01T12:00:00.000000Z`. If the store has lost one, the request fails with `other-history`.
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
  /v1/events:
    post:
      operationId: readEventsByBody
      tags: [events]
      summary: Read a page of events, with the parameters in the body
      requestBody: {required: true, content: {application/json: {schema: {$ref: ReadParameters}}}}
      responses:
        "200":
          description: OK
          headers:
            Firn-After: {$ref: headers/Firn-After}
            Firn-History: {$ref: headers/Firn-History}
          content: {application/json: {schema: {$ref: EventPage}}}
        default: {$ref: responses/Problem}
  /v1/follow:
    post:
      operationId: followEventsByBody
      tags: [events]
      summary: Wait for events, with the parameters in the body
      requestBody: {required: true, content: {application/json: {schema: {$ref: ReadParameters}}}}
      responses:
        "200":
          description: OK
          headers:
            Firn-After: {$ref: headers/Firn-After}
            Firn-History: {$ref: headers/Firn-History}
          content: {application/json: {schema: {$ref: FollowPage}}}
        default: {$ref: responses/Problem}
  /v1/streams:
    post:
      operationId: listStreamsByBody
      tags: [streams]
      summary: List streams, with the parameters in the body
      requestBody: {required: true, content: {application/json: {schema: {$ref: ReadParameters}}}}
      responses:
        "200": {description: OK, content: {application/json: {schema: {$ref: StreamPage}}}}
        default: {$ref: responses/Problem}
  /v1/sql/watch:
    get:
      operationId: watchSqlByGet
      tags: [views]
      summary: Watch a query, from a browser's EventSource
      parameters:
        - {name: sql, in: query, required: true, schema: {type: string}, description: One SELECT}
        - {name: args, in: query, schema: {type: string}, description: "The query's arguments as JSON, in the same form as in SQLRequest"}
        - {name: allow-incomplete, in: query, schema: {type: boolean}, description: Answer with a warning although an event is missing from a view}
        - {name: fail-on-warning, in: query, schema: {type: boolean}, description: Fail the query if the result would have a warning}
        - $ref: parameters/local
        - $ref: parameters/wait-for
        - $ref: parameters/query-timeout
      responses:
        "200": {$ref: responses/Watched}
        default: {$ref: responses/Problem}
    post:
      operationId: watchSql
      tags: [views]
      summary: Watch a query, and receive its result again whenever it changes
      description: The request cannot have `at`.
      parameters:
        - $ref: parameters/query-timeout
      requestBody: {required: true, content: {application/json: {schema: {$ref: SQLRequest}}}}
      responses:
        "200": {$ref: responses/Watched}
        default: {$ref: responses/Problem}
  /streams/{name}:
    parameters:
      - $ref: parameters/name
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
        - $ref: parameters/timeout
      requestBody:
        content:
          application/cloudevents+json:
            schema: {$ref: CloudEvent}
          application/cloudevents-batch+json:
            schema:
              type: array
              maxItems: 4096
              items: {$ref: CloudEvent}
          application/json:
            schema: {description: The event's data. An empty body is an event without data}
          application/octet-stream:
            schema: {type: string, format: binary, description: The event's data in binary mode. Any other content type is also accepted}
      responses:
        "201":
          description: The events are on disk on a quorum of nodes.
          headers:
            ETag: {$ref: headers/ETag}
            Location: {description: Where the events can be read, schema: {type: string}}
          content:
            application/json:
              schema: {$ref: Appended}
        "204":
          description: The batch has no events.
        "200":
          description: The request is a duplicate of an earlier append. Nothing was appended.
          headers:
            ETag: {$ref: headers/ETag}
            Location: {description: Where the events can be read, schema: {type: string}}
          content:
            application/json:
              schema: {$ref: Appended}
        "307":
          description: Another node is the leader. Send the same request to the address in Location.
          headers:
            Location: {description: The same path on the leader, schema: {type: string}}
          content:
            application/json:
              schema: {$ref: Error}
        "400": {$ref: responses/Error}
        "408": {$ref: responses/Error}
        "409":
          description: The stream is not at the expected revision (see expected and actual), an event matches the append condition, or an id is already stored with different content.
          content:
            application/json:
              schema: {$ref: Error}
        "410": {$ref: responses/Error}
        "413": {$ref: responses/Error}
        "415": {$ref: responses/Error}
        "503": {$ref: responses/Unavailable}
        "504": {$ref: responses/Error}
        "507": {$ref: responses/Unavailable}
        default: {$ref: responses/Error}
    get:
      operationId: readStream
      tags: [events]
      summary: Read a stream, or follow it
      parameters:
        - name: If-None-Match
          in: header
          description: An ETag from an earlier response. If it is still the stream's ETag, the response is 304.
          schema: {type: string}
        - $ref: parameters/Last-Event-ID
        - $ref: parameters/from
        - $ref: parameters/history
        - $ref: parameters/checkpoint-time
        - $ref: parameters/at
        - $ref: parameters/limit
        - $ref: parameters/backwards
        - $ref: parameters/types
        - $ref: parameters/tag
        - $ref: parameters/query
        - $ref: parameters/type-prefix
        - $ref: parameters/raw
        - $ref: parameters/base64
        - $ref: parameters/system
        - $ref: parameters/erasures
        - $ref: parameters/began
        - $ref: parameters/accept-missed
        - $ref: parameters/local
        - $ref: parameters/wait-for
        - $ref: parameters/timeout
      responses:
        "200":
          description: |
            The events, in order. If there are none, the result is empty. With text/event-stream, the response continues with new events.
          headers:
            ETag: {$ref: headers/ETag}
            Firn-Position: {$ref: headers/Firn-Position}
            Firn-Open: {$ref: headers/Firn-Open}
            Firn-After: {$ref: headers/Firn-After}
            Firn-History: {$ref: headers/Firn-History}
          content: &events
            application/x-ndjson:
              schema: {$ref: Event}
            application/json:
              schema:
                type: array
                items: {$ref: Event}
            text/event-stream:
              schema:
                type: string
                description: |
                  Server-sent events. An unnamed message is an event, as firn read -o json prints it, and its id is its position and history id. Messages named
                  caught-up, checkpoint, life and erasure are marks, as firn subscribe --marks prints them. A message named failure is an Error, and ends the response.
        "304":
          description: The stream's ETag matches If-None-Match.
        "404": {$ref: responses/Error}
        "410": {$ref: responses/Error}
        default: {$ref: responses/Error}
  /all:
    get:
      operationId: readAll
      tags: [events]
      summary: Read or follow all streams, in position order
      parameters: &several
        - $ref: parameters/Last-Event-ID
        - $ref: parameters/history
        - $ref: parameters/checkpoint-time
        - $ref: parameters/stream-prefix
        - $ref: parameters/from
        - $ref: parameters/at
        - $ref: parameters/limit
        - $ref: parameters/backwards
        - $ref: parameters/types
        - $ref: parameters/tag
        - $ref: parameters/query
        - $ref: parameters/type-prefix
        - $ref: parameters/raw
        - $ref: parameters/base64
        - $ref: parameters/system
        - $ref: parameters/erasures
        - $ref: parameters/began
        - $ref: parameters/accept-missed
        - $ref: parameters/local
        - $ref: parameters/wait-for
        - $ref: parameters/timeout
      responses: &read
        "200":
          description: |
            The events, in order. If there are none, the result is empty. With text/event-stream, the response continues with new events.
          headers:
            Firn-Position: {$ref: headers/Firn-Position}
            Firn-Open: {$ref: headers/Firn-Open}
            Firn-After: {$ref: headers/Firn-After}
            Firn-History: {$ref: headers/Firn-History}
          content: *events
        default: {$ref: responses/Error}
    post:
      operationId: readAllByBody
      tags: [events]
      summary: Read or follow all streams, with the parameters in the body
      requestBody: {required: true, content: {application/json: {schema: {$ref: ReadParameters}}}}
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
      requestBody: {required: true, content: {application/json: {schema: {$ref: ReadParameters}}}}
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
      description: Used if the store has users; `firn docs guides/users` explains their permissions. The token can be a JWT from an identity provider. A missing or unknown token gets 401, and a user without the required permission gets 403.
    certificate:
      type: mutualTLS
      description: A client certificate that names a user.
  parameters:
    stream: {name: stream, in: query, required: true, schema: {type: string}, description: The stream's name}
    group: {name: name, in: path, required: true, schema: {type: string}, description: The group's name}
    kind: {name: kind, in: path, required: true, schema: {$ref: DefinitionKind}}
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
    Firn-Progress:
      name: Firn-Progress
      in: header
      description: An interval, such as `30s`. Until it answers, the node sends the interim response 102 at that interval, with its progress in the same header. This keeps a proxy from closing an idle connection.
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
      schema: {$ref: Point}
    history:
      name: history
      in: query
      description: The history id that from or Last-Event-ID belongs to, as reported in marks. If the store has a different history id, the response is 409.
      schema: {type: string, format: uuid}
    checkpoint-time:
      name: checkpoint-time
      in: query
      description: The time of the event before from, as reported in events, marks and pages. If the store's event there has another time, as after a rollback of all disks, the response is 409. Without from, it belongs to Last-Event-ID.
      schema: {type: string, format: date-time}
    Last-Event-ID:
      name: Last-Event-ID
      in: header
      description: With text/event-stream, the last id that was received, or a position. The subscription continues after it, and ignores from. If the store has a different history id or ends before that position, the response is 409.
      schema: {type: [integer, string], minimum: 0}
    at:
      name: at
      in: query
      description: Read the past as of this point in time.
      schema: {$ref: Point}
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
    began:
      name: began
      in: query
      description: While following, the `began` that came with the checkpoint. Events that were hidden at that point are neither sent nor missed.
      schema: {type: string}
    accept-missed:
      name: accept-missed
      in: query
      allowEmptyValue: true
      description: While following, continue past events that were truncated or scavenged before they were read. Otherwise the response is 410.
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
      description: How long to wait for the response to begin. For `POST /v1/sql`, a timeout above 12 seconds also replaces the query's time limit of 10 seconds, up to the node's `--max-query-time`.
      schema: {type: string, default: 20s}
    long-timeout:
      name: timeout
      in: query
      description: How long to wait for the response, at most 5 minutes. By default there is no time limit.
      schema: {type: string}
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
        Firn-Cluster-Id: {$ref: headers/Firn-Cluster-Id}
      content:
        application/problem+json:
          schema: {$ref: Problem}
    Error:
      description: What went wrong, the values involved, and what to do.
      content:
        application/json:
          schema: {$ref: Error}
    Unavailable:
      description: The request had no effect. Try again, or try another node.
      headers:
        Retry-After:
          description: Seconds
          schema: {type: integer}
      content:
        application/json:
          schema: {$ref: Error}
  schemas:
    Point:
      type: string
      description: |
        A point in time: `start`, `end`, a position (`@120`, or the bare number for /all and categories), a revision of a stream (`5`),
        a timestamp (`2026-03-01T14:32:07Z`, or `2026-03-01` for the start of that day in UTC), or a duration ago (`2h30m`, `30d`). Points are inclusive.
      examples: ["5", "@120", "2026-03-01", 2h30m]
    DefinitionKind:
      description: "`tags` can only be listed. It returns the keys of the derived tags whose rules are active."
      type: string
      enum: [folds, views, upcasters, schemas, tags]
    ReadParameters:
      type: object
      description: |
        The query parameters of the GET with the same path, for a query that is too long for a URL. Each field has the name of its
        parameter, and an array stands for a repeated one. Parameters in the URL count too. `cluster-id` must be in the URL.
      properties:
        query: {$ref: Query}
      additionalProperties: true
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
    AppendOutcome:
      type: object
      required: [index]
      description: Has either `result` or `problem`
      properties:
        index: {type: integer, description: "Which append of the request this is, from 0"}
        result: {$ref: AppendResult}
        problem: {$ref: Problem}
